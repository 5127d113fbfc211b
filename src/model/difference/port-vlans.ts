import {
  attributeOf,
  cached,
  consecutiveRuns,
  type Host,
  type Link,
  linkOf,
  memoized,
  type Operation,
  type PortVlans,
  vlansUnder,
} from "#model/index.js";

/** The VLANs that bridge ports have to get. A bridge filters by them only once they are all there, and stops before they go. */
export function addPortVlans(state: Host, after: Host): readonly Operation[] {
  const toggled = toggledBridges(state, after).map(
    (link) =>
      ({
        kind: "link-set",
        link: link.name,
        attribute: FILTERING,
        value: attributeOf(link, FILTERING) ?? "0",
      }) as const,
  );
  return [
    ...toggled.filter(({ value }) => value === "0"),
    ...pairs(state, after).flatMap((pair) => operationsOf(pair).early),
    ...toggled.filter(({ value }) => value === "1"),
  ];
}

const FILTERING = "bridge.vlan_filtering";

function toggledBridges(state: Host, after: Host): readonly Link[] {
  return after.links.filter(({ name, type }) => {
    const old = type.kind === "bridge" ? linkOf(state, name)?.type : undefined;
    return type.kind === "bridge" && old?.kind === "bridge" && old.isVlanAware !== type.isVlanAware;
  });
}

/** Bridges that start or stop filtering by VLANs that are not known, in words: neither the plan nor its rollback could set them. */
export function changesOfUnknownVlans(before: Host, after: Host): readonly string[] {
  return toggledBridges(before, after)
    .filter((bridge) => (bridge.bridgeVlans ?? linkOf(before, bridge.name)?.bridgeVlans) === undefined)
    .map(({ name }) => `\`vlan_filtering\` changes on \`${name}\`, but the VLANs of its ports are unknown`);
}

/**
 * Tagged VLANs are added first. An untagged VLAN is replaced by removing the old one and then adding the new one: with both, the port
 * would receive frames into one VLAN and send those of two, and only this order avoids that.
 */
function changeVlans({ link, old, next }: Pair): readonly Operation[] {
  const fresh = next.tagged.filter((vlan) => !isMember(old, vlan) && vlan !== next.pvid);
  const differs = (vlan: number): boolean => flagsOf(old, vlan) !== flagsOf(next, vlan);
  const wrong = plainOf(old).filter(differs);
  const leaving = wrong.filter((vlan) => !isMember(next, vlan));
  const demoted = wrong.filter((vlan) => isMember(next, vlan) && !isPlain(next, vlan));
  const promoted = plainOf(next).filter(differs);
  return [
    ...add(link, fresh, next),
    ...remove(link, leaving),
    ...add(link, demoted, next),
    ...add(link, promoted, next),
  ];
}

/** The tagged VLANs that a port is to lose. */
export function removePortVlans(state: Host, after: Host): readonly Operation[] {
  return pairs(state, after).flatMap((pair) => operationsOf(pair).late);
}

type PortOperations = Readonly<Record<"early" | "late", readonly Operation[]>>;

/** Trunks share their lists of thousands of VLANs, so each two lists are compared once. */
const knownOperations = memoized((_old: PortVlans) =>
  memoized((_next: PortVlans) => new Map<string, PortOperations>()),
);

function operationsOf(pair: Pair): PortOperations {
  const { link, old, next } = pair;
  return cached(knownOperations(old)(next), `${link.type.kind} ${link.name}`, () => {
    const lost = old.tagged.filter((vlan) => vlan !== old.pvid && !isMember(next, vlan));
    return { early: changeVlans(pair), late: remove(link, lost) };
  });
}

interface Pair {
  readonly link: Link;
  readonly old: PortVlans;
  readonly next: PortVlans;
}

/** Links of which the VLANs are known at both ends; a port of another bridge gets its own in the next round. */
function pairs(state: Host, after: Host): readonly Pair[] {
  return after.links.flatMap((link) => {
    const old = linkOf(state, link.name);
    const isSame = old !== null && old.master === link.master && old.type.kind === link.type.kind;
    if (!isSame || old.bridgeVlans === link.bridgeVlans) return [];
    const [held, next] = [vlansIn(state, old), vlansIn(after, link)];
    return held === undefined || next === undefined ? [] : [{ link, old: held, next }];
  });
}

function vlansIn(host: Host, link: Link): PortVlans | undefined {
  const bridge = link.type.kind === "bridge" || link.master === null ? link : linkOf(host, link.master);
  return bridge?.type.kind === "bridge" ? vlansUnder(bridge, link) : undefined;
}

function isMember(vlans: PortVlans, vlan: number): boolean {
  return listMembers(vlans).has(vlan);
}

const listMembers = memoized(
  ({ untagged, tagged }: PortVlans): ReadonlySet<number> => new Set([...untagged, ...tagged]),
);

function plainOf({ pvid, untagged, tagged }: PortVlans): readonly number[] {
  return pvid !== null && tagged.includes(pvid) ? [...untagged, pvid] : untagged;
}

/** Whether the VLAN carries untagged frames in either direction. */
function isPlain({ pvid, untagged }: PortVlans, vlan: number): boolean {
  return vlan === pvid || untagged.includes(vlan);
}

function flagsOf(vlans: PortVlans, vlan: number): string {
  return `${isMember(vlans, vlan)} ${vlans.pvid === vlan} ${vlans.untagged.includes(vlan)}`;
}

function add(link: Link, ids: readonly number[], next: PortVlans): readonly Operation[] {
  const plain = ids.filter((vlan) => isPlain(next, vlan)).map((vlan) => [vlan, vlan] as const);
  const tagged = consecutiveRuns(ids.filter((vlan) => !isPlain(next, vlan)));
  return [...tagged, ...plain].map(([vlan, lastVlan]) => ({
    kind: "bridge-vlan-add",
    link: link.name,
    vlan,
    lastVlan,
    isPvid: vlan === next.pvid,
    isUntagged: next.untagged.includes(vlan),
    isSelf: link.type.kind === "bridge",
  }));
}

function remove(link: Link, ids: readonly number[]): readonly Operation[] {
  return consecutiveRuns(ids).map(([vlan, lastVlan]) => ({
    kind: "bridge-vlan-delete",
    link: link.name,
    vlan,
    lastVlan,
    isSelf: link.type.kind === "bridge",
  }));
}
