import {
  type Address,
  applyAll,
  groupBy,
  type Host,
  isDevice,
  isOfEtcd,
  isPlaceholder,
  isSameList,
  type LinkName,
  linkOf,
  linksBelow,
  mayHaveRole,
  memoized,
  type Operation,
  ownerOfLink,
  portsOfLink,
  tryOperation,
  viewOf,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import { isTwoWay, type StackHop, walkStack } from "#model/stack/index.js";
import { holdsTarget } from "./sameness.js";

/** Operations, with the host before the first and after each. */
interface Way {
  readonly operations: readonly Operation[];
  readonly stages: readonly Host[];
}

/** Stage `from` is the last before a gap, and `to` the first after it. */
export interface CutoverSpan {
  readonly from: number;
  readonly to: number;
}

/** Where the stages have a cutover, or null. */
export function cutoverOf({ stages }: Pick<Way, "stages">): CutoverSpan | null {
  const first = stages.findIndex(({ isInCutover }) => isInCutover);
  if (first < 0) return null;
  return { from: first - 1, to: stages.findLastIndex(({ isInCutover }) => isInCutover) + 1 };
}

/**
 * If the way cuts the host off, makes a cutover of the operations on the links concerned. Software that builds on these links acts
 * right after the batch. Returns the input if there is no gap, or if the operations cannot run as one batch.
 *
 * @param alsoCut links that the switch cuts off meanwhile, or whose neighbours must learn of another NIC.
 */
export function withCutover<T extends Way>(way: T, alsoCut: readonly LinkName[] = []): T {
  const { operations, stages } = way;
  const [first, last] = [stages[0], stages.at(-1)];
  const cut = [...findCutLinks(stages), ...alsoCut];
  if (cut.length === 0 || first === undefined || last === undefined || isDevice(first)) return way;
  const stack = stackOf(stages, cut);
  const facts = stages.map((stage) => factsOn(stage, stack));
  const concerns = (_: Operation, at: number): boolean => !isSameList(facts[at] ?? [], facts[at + 1] ?? []);
  const start = operations.findIndex(concerns);
  // Sysctls that only prepare the batch would otherwise cost the host a step in another's turn.
  const from = operations
    .slice(0, start)
    .every((each) => (each.kind === "ipv6" ? each.operation : each).kind === "sysctl")
    ? 0
    : start;
  const to = operations.findLastIndex((each, at) => concerns(each, at) || each.kind === "owner-acts") + 1;
  const batch = operations.slice(from, to).filter(({ kind }) => kind !== "owner-acts");
  const acts = operations.slice(from, to).findLast(({ kind }) => kind === "owner-acts");
  if (batch.some(isOfEtcd)) return way;
  const links = [...stack].filter((link) => canAnnounce(last, link));
  // Deleting a link takes longer than all the rest, so it comes last if it can.
  const isSlow = ({ kind }: Operation): number => Number(kind === "link-delete");
  for (const ordered of [batch.toSorted((a, b) => isSlow(a) - isSlow(b)), batch]) {
    const marked: readonly Operation[] = [
      ...operations.slice(0, from),
      { kind: "cutover-begin" },
      ...ordered,
      { kind: "cutover-end", links, awaitsOwner: acts !== undefined },
      ...(acts === undefined ? [] : [withRestartOf(operations.slice(from, to), acts)]),
      ...operations.slice(to),
    ];
    const known = from < 0 ? [first] : keptStages(way, from, ordered);
    const later = applyAll(known.at(-1) ?? first, marked.slice(known.length - 1));
    if (later !== null && holdsTarget(later.at(-1) ?? first, last))
      return { ...way, operations: marked, stages: [...known, ...later] };
  }
  return way;
}

/** The stages of a way with this batch after stage `from`, as long as the batch keeps the way's order. */
function keptStages({ operations, stages }: Way, from: number, batch: readonly Operation[]): readonly Host[] {
  const moved = batch.findIndex((each, at) => each !== operations[from + at] || each.kind === "cutover-end");
  const inBatch = stages.slice(from, from + 1 + (moved < 0 ? batch.length : moved));
  return [
    ...stages.slice(0, from + 1),
    ...inBatch.map((stage) => tryOperation(stage, { kind: "cutover-begin" })),
  ];
}

/**
 * The links that lose their way to the wire in between, although the first and the last stage have one: those with an address that
 * stays or is replaced, and bridges, which may have guests. A new MAC address cuts a link off too.
 */
export function findCutLinks(stages: readonly Host[]): readonly LinkName[] {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return [];
  const resized = findResized(first, last);
  if (stages.every(({ links }) => links === first.links)) return resized;
  const isCut = (works: (stage: Host) => boolean): boolean =>
    works(first) && works(last) && !stages.every(works);
  const old = new Set(ownAddresses(first).map(({ ip }) => ip));
  const heirs = ownAddresses(last).flatMap(({ ip, link }) => (old.has(ip) ? [] : link));
  const addressed = [...old].flatMap((ip) => {
    const holders = (stage: Host): readonly LinkName[] =>
      indexByIp(viewOf(stage, familyOf(ip)).addresses)
        .get(ip)
        ?.map(({ link }) => link) ?? [];
    const passes =
      (test: typeof receives) =>
      (stage: Host): boolean =>
        (holders(stage).length > 0 ? holders(stage) : holders(first)).every((link) => test(stage, link));
    const works = passes(receives);
    if (holders(last).length > 0)
      return isCut(works) || isCut(passes(hasVlanToWire)) ? [...holders(first), ...holders(last)] : [];
    const endsEarly = works(first) && stages.some((stage) => holders(stage).length > 0 && !works(stage));
    return endsEarly && heirs.length > 0 ? [...holders(first), ...heirs] : [];
  });
  const bridges = first.links.flatMap(({ name, type }) =>
    type.kind === "bridge" && isCut((stage) => receives(stage, name)) ? name : [],
  );
  return [...new Set([...addressed, ...bridges, ...resized, ...findNewMacs(first, last)])];
}

const indexByIp = memoized((addresses: readonly Address[]) => groupBy(addresses, ({ ip }) => ip));

/** The addresses of both families, without those that routers or the kernel have given the host. */
export function ownAddresses({ addresses, ipv6 }: Host): readonly Address[] {
  return ipv6 === undefined ? addresses : [...addresses, ...ipv6.addresses.filter(({ origin }) => !origin)];
}

/** A link cannot have an IPv6 address under two prefix lengths, so the address is gone for a moment. */
function findResized({ ipv6: old }: Host, { ipv6: next }: Host): readonly LinkName[] {
  if (old === undefined || next === undefined || old.addresses === next.addresses) return [];
  const lengths = new Map(next.addresses.map(({ link, ip, length }) => [`${link} ${ip}`, length]));
  return old.addresses.flatMap(({ link, ip, length }) =>
    (lengths.get(`${link} ${ip}`) ?? length) === length ? [] : link,
  );
}

/** A link that gets a new MAC address which no cutover can announce, or null. */
export function findUnannouncedMac([first, ...later]: readonly Host[]): LinkName | null {
  const last = later.at(-1);
  if (first === undefined || last === undefined) return null;
  return findNewMacs(first, last).find((link) => isDevice(last) || !canAnnounce(last, link)) ?? null;
}

/** Neighbours send to the old MAC address until the new one is announced. A bridge still takes the frames for its ports' addresses. */
function findNewMacs(first: Host, last: Host): readonly LinkName[] {
  const addressed = new Set(ownAddresses(first).map(({ link }) => link));
  return [...addressed].filter((name) => {
    const old = linkOf(first, name)?.mac;
    const link = linkOf(last, name);
    if (!old || !link?.mac || old === link.mac || isPlaceholder(old) || isPlaceholder(link.mac)) return false;
    const isKept = link.type.kind === "bridge" && portsOfLink(last, name).some(({ mac }) => mac === old);
    return !isKept && receives(first, name) && receives(last, name);
  });
}

/** Whether the VLAN-aware bridges below a link pass its frames in both directions. */
function hasVlanToWire(host: Host, name: LinkName): boolean {
  return walkStack(host, linkOf(host, name), isTwoWay).some(isNic);
}

/** Whether frames from the wire reach an interface. A bridge or bond takes all frames of its ports. */
export function receives(host: Host, name: LinkName): boolean {
  const link = linkOf(host, name);
  const above = link?.master ? linkOf(host, link.master)?.type.kind : undefined;
  return (
    above !== "bridge" && above !== "bond" && walkStack(host, link, (hop) => hop.link.hasCarrier).some(isNic)
  );
}

function isNic({ link }: StackHop): boolean {
  return (
    link.type.kind === "ethernet" &&
    ownerOfLink(link) === null &&
    !mayHaveRole(link.name, "pod", "veth", "guest", "guest-firewall")
  );
}

function stackOf(stages: readonly Host[], tops: readonly LinkName[]): ReadonlySet<LinkName> {
  const below = [stages[0], stages.at(-1)].flatMap(
    (end) =>
      end?.links.flatMap((link) => (tops.includes(link.name) ? linksBelow(end.links, link) : [])) ?? [],
  );
  const stack = new Set([...tops, ...below.map(({ name }) => name)]);
  return new Set([...stack, ...findMovedVlans(stages, stack)]);
}

/** The VLANs that move from one link of the stack to another. While both interfaces exist, the lower one takes all frames. */
function findMovedVlans(stages: readonly Host[], stack: ReadonlySet<LinkName>): readonly LinkName[] {
  const [old = [], now = []] = [stages[0], stages.at(-1)].map((end) =>
    end?.links.flatMap(({ name, type }) =>
      type.kind === "vlan" && stack.has(type.lower) ? { name, ...type } : [],
    ),
  );
  return old.flatMap(({ name, id, lower }) =>
    now.flatMap((heir) => (heir.id === id && heir.lower !== lower ? [name, heir.name] : [])),
  );
}

function factsOn(host: Host, stack: ReadonlySet<LinkName | null>): readonly unknown[] {
  return [
    ...host.links.filter(({ name }) => stack.has(name)),
    ...[host, host.ipv6 ?? []]
      .flat()
      .flatMap(({ addresses, routes, neighbours }) =>
        [...addresses, ...routes, ...neighbours].filter(({ link }) => stack.has(link)),
      ),
  ];
}

/** The announcement would delete the link's permanent neighbours. */
function canAnnounce(host: Host, name: LinkName): boolean {
  const neighbours = [...host.neighbours, ...(host.ipv6?.neighbours ?? [])];
  return (
    ownAddresses(host).some(({ link }) => link === name) &&
    !neighbours.some(({ link, state }) => link === name && state === "permanent")
  );
}

/** Software that would have acted twice acts once. */
function withRestartOf(all: readonly Operation[], last: Operation): Operation {
  return all.findLast((each) => each.kind === "owner-acts" && each.isRestart) ?? last;
}
