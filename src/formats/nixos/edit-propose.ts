import {
  type AddressEdit,
  type EditedRoute,
  type EditorRequest,
  familyOfEdit,
  type MtuEdit,
  type Proposal,
  type Proposed,
  type RouteEdit,
  stepsOfLink,
} from "#formats/editing/index.js";
import {
  type BootStep,
  configurationIn,
  type HostConfiguration,
  isDefaultRoute,
  isSameList,
  memoized,
  memoizedSlot,
  type Source,
} from "#model/index.js";
import { formatIp, formatPrefix, IPV4 } from "#model/ip/index.js";
import { truncate } from "#model/text/index.js";
import { NETWORKD_UNIT } from "./boot-plan.js";
import { readFiles } from "./edit-files.js";
import {
  insertItemBehind,
  insertItemInto,
  insertOption,
  listOfOne,
  removePiece,
  writeString,
} from "./edit-insert.js";
import { type LiteralChange, literalWays } from "./edit-literals.js";
import { type NixPiece, type NixSource, pieceAt } from "./edit-source.js";
import { type LinkOptions, linkOptions, writeAddress, writeRoute } from "./edit-style.js";

/** A change with the files that it may touch. */
interface Work {
  readonly request: EditorRequest;
  /** The file containing the old value comes first. */
  readonly sources: readonly NixSource[];
  readonly near: NixPiece | null;
  readonly options: LinkOptions;
}

/** The files of each state that changes are proposed for. */
const opened = memoizedSlot<HostConfiguration, readonly NixSource[]>();

/** Ways to make one change in NixOS modules: literals first, then whole items and options. */
export function proposeNixos(request: EditorRequest): Proposed {
  const { edit, place } = request;
  const all = opened(request.configuration);
  all.value ??= readFiles(request.tree, request.path);
  const sources = all.value.toSorted(
    (a, b) => Number(b.path === place?.file) - Number(a.path === place?.file),
  );
  const near = pieceAt(sources, place);
  const family = familyOfEdit(edit) ?? IPV4;
  const options = linkOptions(request.configuration, edit.link, family);
  const configuration = configurationIn(request.configuration, family);
  const ways = waysTo({ request: { ...request, configuration }, sources, near, options })[Symbol.iterator]();
  const first = ways.next();
  if (first.done !== true) return chained([first.value], { [Symbol.iterator]: () => ways });
  const written = quoteOf(near);
  const found = written === null ? "a computed value" : `\`${written}\`, which is partly computed`;
  return { found, source: place };
}

/** Later candidates are computed only if the earlier ones fail. */
function* chained(first: Iterable<Proposal>, then: Iterable<Proposal>): Generator<Proposal> {
  yield* first;
  yield* then;
}

/** Longer excerpts are not quoted in a message. */
const LONGEST_QUOTE = 100;

/** The text at the location, on one line and without message markup. */
function quoteOf(near: NixPiece | null): string | null {
  if (near === null || near.end <= near.start) return null;
  const text = near.source.text.slice(near.start, near.end).replaceAll(/\s+/g, " ").replaceAll("`", "'");
  return truncate(text, LONGEST_QUOTE);
}

function waysTo(work: Work): Iterable<Proposal> {
  const { edit } = work.request;
  switch (edit.subject) {
    case "address":
      return addressWays(work, edit);
    case "route":
      return routeWays(work, edit);
    case "mtu":
      return mtuWays(work, edit);
  }
}

function addressWays(work: Work, { from, to, link }: AddressEdit): Iterable<Proposal> {
  const { request, sources, options, near } = work;
  if (from === null && to !== null) {
    const siblings = stepsOfLink(request.configuration, link).flatMap(({ operation, source }) =>
      operation.kind === "address-add" ? [source] : [],
    );
    const last = pieceAt(sources, siblings.at(-1) ?? null);
    const item = writeAddress(to, options, last?.source.text.slice(last.start, last.end) ?? "");
    return addItem(work, siblings, { option: options.addresses, item });
  }
  if (from === null || near === null) return [];
  if (to === null) return [removePiece(near)];
  const whole: LiteralChange = { kind: "word", from: formatPrefix(from), to: formatPrefix(to) };
  const parts: readonly LiteralChange[] = [
    { kind: "word", from: formatIp(from.address), to: formatIp(to.address) },
    { kind: "integer", from: String(from.length), to: String(to.length) },
  ];
  return chained(literalWays(sources, [whole], near), literalWays(sources, parts, near));
}

function routeWays(work: Work, { from, to }: RouteEdit): Iterable<Proposal> {
  const { sources, options, near } = work;
  const isDefault = (to ?? from)?.destination.length === 0;
  if (from === null && to !== null) return addRoute(work, to);
  if (from === null || near === null) return [];
  if (to === null) return [removePiece(near)];
  const words: LiteralChange[] = [{ kind: "word", from: from.link, to: to.link }];
  if (from.gateway !== null && to.gateway !== null)
    words.unshift({ kind: "word", from: formatIp(from.gateway), to: formatIp(to.gateway) });
  const start = near.binding?.valueStart ?? near.start;
  const again = { path: near.path, start, end: near.end, text: writeRoute(to, options, false).value };
  if (!isDefault || !needsItem(work, to)) return chained(literalWays(sources, words, near), [[again]]);
  const { option, value: item } = writeRoute(to, options, true);
  const moved = [...addItem(work, [], { option, item })].map((way) => [...removePiece(near), ...way]);
  return chained(literalWays(sources, words, near), moved);
}

function addRoute(work: Work, route: EditedRoute): Iterable<Proposal> {
  const { request, sources, options } = work;
  const isDefault = ({ operation }: BootStep): boolean =>
    operation.kind === "route-replace" && isDefaultRoute(operation.route);
  const isItem =
    route.destination.length > 0 || request.configuration.steps.some(isDefault) || needsItem(work, route);
  const { option, value } = writeRoute(route, options, isItem);
  if (option !== options.routes) return insertOption(sources, option, () => value);
  const siblings = findRoutePlaces(stepsOfLink(request.configuration, route.link));
  return addItem(work, siblings, { option, item: value });
}

const findRoutePlaces = memoized((steps: readonly BootStep[]): readonly Source[] =>
  steps.flatMap(({ operation: { kind }, source }) =>
    kind === "route-add" || kind === "route-append" ? source : [],
  ),
);

/** With `useNetworkd`, `defaultGateway` cannot say that a gateway is on-link. */
function needsItem({ request }: Work, route: EditedRoute): boolean {
  return route.isOnlink && request.configuration.steps.some(({ unit }) => unit === NETWORKD_UNIT.name);
}

/** Adds after the link's last item, else to its list if that is empty, else in a new list. */
function* addItem(
  { sources }: Work,
  siblings: readonly Source[],
  added: { readonly option: readonly string[]; readonly item: string },
): Generator<Proposal> {
  for (const place of siblings.toReversed()) {
    const piece = pieceAt(sources, place);
    const way = piece === null ? null : insertItemBehind(piece, added.item);
    if (way !== null) yield way;
  }
  yield* sources.flatMap((source) =>
    source.bindings
      .filter(({ path }) => isSameList(path, added.option))
      .flatMap((binding) => insertItemInto(source, binding, added.item) ?? [])
      .map((splice) => [splice]),
  );
  yield* insertOption(sources, added.option, listOfOne(added.item));
}

/** A netdev is created with its MTU, so no step shows whether or where the MTU is set. */
function mtuWays({ sources, options, request }: Work, { link, to: mtu }: MtuEdit): Iterable<Proposal> {
  const value = options.isNetworkd ? writeString(String(mtu)) : String(mtu);
  const inserted = insertOption(sources, options.mtu, () => value);
  const replacing = (old: number, place: Source): Iterable<Proposal> => {
    const near = pieceAt(sources, place);
    return near === null
      ? []
      : literalWays(sources, [{ kind: "integer", from: String(old), to: String(mtu) }], near);
  };
  for (const { operation, source } of stepsOfLink(request.configuration, link).toReversed()) {
    if (operation.kind === "link-mtu") return replacing(operation.mtu, source);
    if (operation.kind === "link-add") return chained(inserted, replacing(operation.link.mtu, source));
  }
  return inserted;
}
