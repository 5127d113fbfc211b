import { type FdbEntry, type LinkName, linkName, portsOfLink } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { DomainEdge, HostStates } from "./domain-graph.js";
import type { Leg } from "./leg.js";

/** The places of a domain as a tree, each with what it knows of MAC addresses before the flow. */
export interface Wiring {
  readonly places: ReadonlyMap<string, SwitchPlace>;
  readonly placeOf: ReadonlyMap<Leg, string>;
  /** The addresses whose frames may be directed away from their owner. */
  readonly strays: ReadonlySet<Mac>;
  /** The neighbour of `from` on the path to `to`, or null if they are the same. */
  readonly stepTowards: (from: string, to: string) => string | null;
}

/** A segment, bridge or bond, in one VLAN. */
export interface SwitchPlace {
  readonly name: string;
  readonly kind: "segment" | "bridge" | "bond";
  readonly edges: readonly DomainEdge[];
  readonly legs: readonly Leg[];
  /** A bridge's forwarding entries from the snapshot; those for its own addresses are its `legs`. */
  readonly entries: ReadonlyMap<Mac, PortEntry>;
}

/** A bridge's forwarding entry. */
export interface PortEntry {
  /** The place that its port leads to, or null if there is none. */
  readonly to: string | null;
  /** `permanent`: an address of the bridge itself, so incoming frames for it are not forwarded. */
  readonly isLocal: boolean;
  /** Learning does not move it. */
  readonly isSticky: boolean;
}

interface Given {
  readonly domain: { readonly byMac: { readonly get: (mac: Mac) => readonly Leg[] | undefined } };
  readonly plugs: ReadonlyMap<Leg, string>;
  readonly hosts: HostStates;
  readonly edgesOf: (place: string) => readonly DomainEdge[];
  /** The domain was joined through a guest's tap, or one of a bond's cables. Its topology is not the real one, so learnt bridge entries do not match it. */
  readonly isGuessed: boolean;
}

/** The wiring of a domain, or null if no bridge entry points away from the owner of its address. */
export function buildWiring(given: Given): Wiring | null {
  const { domain, plugs, edgesOf } = given;
  const start = plugs.values().next().value;
  if (start === undefined) return null;
  const tree = walkTree(start, edgesOf);
  if (![...tree.keys()].some((name) => name.startsWith("bridge "))) return null;
  const places = new Map([...tree.keys()].map((name) => [name, placeOf(name, given)]));
  for (const [leg, plug] of plugs) places.get(plug)?.legs.push(leg);
  const stepTowards = (from: string, to: string): string | null => step(tree, edgesOf, { from, to });
  const isAstray = (place: SwitchPlace, mac: Mac, entry: PortEntry): boolean => {
    const owners = domain.byMac.get(mac) ?? [];
    if (owners.length !== 1 || entry.isLocal) return owners.length > 0;
    return owners.some((leg) => stepTowards(place.name, plugs.get(leg) ?? "") !== entry.to);
  };
  const strays = new Set([...places.values()].flatMap((place) => straysAt(place, isAstray)));
  return strays.size === 0 ? null : { places, placeOf: plugs, strays, stepTowards };
}

/** The addresses that its entries misdirect, and port addresses: a bridge accepts frames for those only from that port. */
function straysAt(
  place: SwitchPlace,
  isAstray: (place: SwitchPlace, mac: Mac, entry: PortEntry) => boolean,
): readonly Mac[] {
  const portMacs = place.edges.length > 1 ? place.legs.filter((leg) => leg.port !== null) : [];
  const drawn = [...place.entries].filter(([mac, entry]) => isAstray(place, mac, entry));
  return [...portMacs.map(({ mac }) => mac), ...drawn.map(([mac]) => mac)];
}

type DraftPlace = SwitchPlace & { readonly legs: Leg[] };

function placeOf(name: string, { hosts, edgesOf, isGuessed }: Given): DraftPlace {
  const [kind = "", host = "", bridge = "", vlan = "0"] = name.split(" ");
  const edges = edgesOf(name);
  if (kind !== "bridge") {
    return { name, kind: kind === "bond" ? "bond" : "segment", edges, legs: [], entries: new Map() };
  }
  const compiled = hosts[Number(host)];
  const link = compiled?.linkByName.get(linkName(bridge))?.link;
  const isAware = link?.type.kind === "bridge" && link.type.isVlanAware;
  const ports = compiled === undefined ? [] : portsOfLink(compiled.host, linkName(bridge));
  const own = new Set([link?.mac, ...ports.map(({ mac }) => mac)]);
  // An address learnt on a port that is in no segment is a guest, which the segments place next to its hypervisor.
  const taps = new Set(edges.flatMap(({ port, to }) => (to.startsWith("unwired ") ? [port] : [])));
  const isFollowed = ({ isPermanent, link }: FdbEntry): boolean =>
    isPermanent || !(isGuessed || taps.has(link));
  const entries = (compiled?.host.fdb ?? []).filter(
    (entry) =>
      entry.master === bridge && entry.vlan === (isAware ? Number(vlan) : null) && !own.has(entry.mac),
  );
  return { name, kind: "bridge", edges, legs: [], entries: readEntries(entries.filter(isFollowed), edges) };
}

function readEntries(
  entries: readonly FdbEntry[],
  edges: readonly DomainEdge[],
): ReadonlyMap<Mac, PortEntry> {
  const behind = new Map<LinkName | null, string>(edges.map(({ port, to }) => [port, to]));
  return new Map(
    entries.map((entry) => [
      entry.mac,
      {
        to: behind.get(entry.link) ?? null,
        isLocal: entry.isPermanent && entry.isStatic !== true,
        isSticky: entry.isSticky === true,
      },
    ]),
  );
}

/** A place's parent and the interval of its subtree in the order of a depth-first walk. */
interface TreePlace {
  readonly parent: string | null;
  readonly enter: number;
  exit: number;
}

function walkTree(start: string, edgesOf: Given["edgesOf"]): ReadonlyMap<string, TreePlace> {
  const tree = new Map<string, TreePlace>([[start, { parent: null, enter: 0, exit: 0 }]]);
  const open = [{ name: start, next: 0 }];
  for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
    const edge = edgesOf(top.name)[top.next];
    top.next += 1;
    if (edge === undefined) {
      const place = tree.get(top.name);
      if (place !== undefined) place.exit = tree.size;
      open.pop();
    } else if (!tree.has(edge.to)) {
      tree.set(edge.to, { parent: top.name, enter: tree.size, exit: 0 });
      open.push({ name: edge.to, next: 0 });
    }
  }
  return tree;
}

function step(
  tree: ReadonlyMap<string, TreePlace>,
  edgesOf: Given["edgesOf"],
  { from, to }: { readonly from: string; readonly to: string },
): string | null {
  const [here, there] = [tree.get(from), tree.get(to)];
  if (here === undefined || there === undefined || from === to) return null;
  const isBelow = (place: TreePlace): boolean => there.enter >= place.enter && there.enter < place.exit;
  if (!isBelow(here)) return here.parent;
  const child = edgesOf(from).find((edge) => {
    const place = tree.get(edge.to);
    return place !== undefined && edge.to !== here.parent && isBelow(place);
  });
  return child?.to ?? null;
}
