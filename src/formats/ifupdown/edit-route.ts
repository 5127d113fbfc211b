import {
  addEntries,
  asGatewayKey,
  countingEntry,
  dropEntry,
  type EditedRoute,
  entriesOf,
  familyOfRoute,
  formatRoute,
  type Old,
  type Proposal,
  type RouteWays,
  type SectionEntry,
  setEntry,
  statedMetric,
} from "#formats/editing/index.js";
import {
  bareOperation,
  groupBy,
  type LinkName,
  memoized,
  memoizedSlot,
  type Operation,
} from "#model/index.js";
import { contains, IPV6, type Ip, type Prefix, prefix } from "#model/ip/index.js";
import { addAddresses } from "./addresses.js";
import { newDraft } from "./draft.js";
import { deletesRoute, onlyOperation, rewriteCommand } from "./edit-route-line.js";
import {
  addressLines,
  DOWN,
  type EditedStanza,
  isStanzaFor,
  type StanzaLine,
  type Stanzas,
  spellingOf,
  stanzasOf,
} from "./edit-stanza.js";

/** `gateway` means an on-link default route; any other route is a pair of commands. */
export const ROUTE_WAYS: RouteWays<Stanzas, StanzaLine> = { add, drop, replace };

type OldRoute = Old<StanzaLine, EditedRoute>;

function add(files: Stanzas, route: EditedRoute, old?: OldRoute): readonly Proposal[] {
  const stanzas = stanzasOf(files, route.link);
  const own = stanzas.filter((stanza) => isStanzaFor(stanza, familyOfRoute(route)));
  const home = own.find((stanza) => addressLines(stanza, familyOfRoute(route)).length > 0);
  const stanza =
    old !== undefined && canStay(files, old, route)
      ? old.section
      : (stanzaTowards(files, route) ?? home ?? own[0] ?? stanzas[0]);
  if (stanza === undefined) return [];
  const gateway = asGatewayKey(route, { isOnlink: true });
  if (gateway === null || home === undefined || statedMetric(route) !== null)
    return [addCommands(stanza, route)];
  const behind = entriesOf(home, "address", "netmask", "broadcast", "network");
  return [addEntries(home, { gateway }, behind), addCommands(stanza, route)];
}

/** Appends to the stanza, using the same keywords as its other lines. */
function addCommands(section: EditedStanza, route: EditedRoute): Proposal {
  const up = (countingEntry(section, "up") ?? countingEntry(section, "post-up"))?.key ?? "up";
  const entry = entriesOf(section, ...DOWN).at(-1);
  const down = entry === undefined ? "down" : spellingOf({ section, entry });
  const ip = familyOfRoute(route) === IPV6 ? "ip -6" : "ip";
  return addEntries(section, {
    [up]: `${ip} route add ${formatRoute(route)}`,
    [down]: `${ip} route del ${formatRoute({ ...route, isOnlink: false })}`,
  });
}

function drop(old: OldRoute, files: Stanzas): readonly Proposal[] {
  const lines = linesOf(old, files);
  return lines.length === 0 ? [] : [lines.flatMap(dropEntry)];
}

function replace(old: OldRoute, to: EditedRoute, files: Stanzas): readonly Proposal[] {
  if (!canStay(files, old, to)) return [];
  const [own = [], ...downs] = linesOf(old, files).map((entry) => {
    const after =
      entry.key === "gateway"
        ? asGatewayKey(to, { isOnlink: true })
        : rewriteCommand(entry.value, old.from, to);
    return after === null ? [] : setEntry(entry, after);
  });
  return own.length === 0 ? [] : [[...own, ...downs.flat()]];
}

/** The line that adds a route, then the teardown lines that delete it; none if the line does more than add this route. */
function linesOf(
  { section: { name }, entry, from }: OldRoute,
  { stanzas }: Stanzas,
): readonly SectionEntry[] {
  if (entry.key === "gateway") return [entry];
  if (onlyOperation(entry.value, name) === null) return [];
  const downs = stanzas.flatMap((stanza) =>
    stanza.name === name ? (readTeardowns(stanza).get(from.destination.address) ?? []) : [],
  );
  return [entry, ...downs.filter(({ operation }) => deletesRoute(operation, from)).map((down) => down.entry)];
}

/** A stanza's teardown lines, by the address of the route that they delete. */
type Teardowns = ReadonlyMap<
  Ip | null,
  readonly { readonly entry: SectionEntry; readonly operation: Operation | null }[]
>;

const readTeardowns = memoized((stanza: EditedStanza): Teardowns => {
  return groupBy(
    entriesOf(stanza, ...DOWN).map((entry) => ({
      entry,
      operation: onlyOperation(entry.value, stanza.name),
    })),
    ({ operation }) => (operation?.kind === "route-delete" ? operation.route.destination.address : null),
  );
});

/**
 * A route must move if its stanza's commands run before its next hop is reachable: ifupdown finishes one stanza before starting the
 * next.
 */
function canStay(files: Stanzas, { section, from }: OldRoute, to: EditedRoute): boolean {
  const home = to.isOnlink ? null : stanzaTowards(files, to);
  return from.link === to.link && files.stanzas.indexOf(section) >= files.stanzas.indexOf(home ?? section);
}

/** The stanza that gives the link the network of the next hop, or null. */
function stanzaTowards(files: Stanzas, { gateway, link }: EditedRoute): EditedStanza | null {
  if (gateway === null) return null;
  const reaches = (stanza: EditedStanza): boolean => {
    const networks = knownNetworks(stanza);
    networks.value ??= networksOf(files, stanza, link);
    return networks.value.some((network) => contains(network, gateway));
  };
  return stanzasOf(files, link).find(reaches) ?? null;
}

const knownNetworks = memoizedSlot<EditedStanza, readonly Prefix[]>();

function networksOf({ flavour }: Stanzas, { parsed }: EditedStanza, link: LinkName): readonly Prefix[] {
  const draft = newDraft(flavour, [], {});
  addAddresses({ stanzas: [parsed], link, unit: "" }, draft);
  return draft.steps.flatMap((step) => {
    const operation = bareOperation(step.operation);
    return operation.kind === "address-add" ? prefix(operation.address.ip, operation.address.length) : [];
  });
}
