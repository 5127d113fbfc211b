import { type LinkName, memoized } from "#model/index.js";
import type { UnknownWay } from "../routing/stop.js";
import type { BondDoubt, DomainEdge } from "./domain-graph.js";
import type { Leg } from "./leg.js";

/** A port as a frame goes through it. */
export interface PortOnWay extends Pick<Leg, "host" | "link"> {
  /** The frame enters the bridge or bond here. */
  readonly isIncoming: boolean;
  /** The frame has a VLAN tag outside the port. */
  readonly isTagged: boolean;
  readonly isIsolated: boolean;
  /** For a bond whose cables end on separate switch ports: the path from this cable to each of the others. */
  readonly forks?: readonly (readonly PortOnWay[])[];
  readonly doubt?: BondDoubt;
  readonly isMain?: DomainEdge["isMain"];
}

/** Between two neighbouring places, the bridge or bond port that joins them, as seen from the parent. */
interface Branch {
  readonly parent: string | null;
  readonly depth: number;
  readonly port: PortOnWay | null;
}

/**
 * The ingress and egress ports of the bridges and bonds that a frame crosses between two legs of a domain. The places of a domain form
 * a tree, so the path is unique.
 */
export function buildPortPaths(
  plugs: ReadonlyMap<Leg, string>,
  edgesOf: (place: string) => readonly DomainEdge[],
): (from: Leg, to: Leg) => readonly PortOnWay[] {
  let tree: ReadonlyMap<string, Branch> | null = null;
  // A flow asks for the same two paths again and again. Keeping all pairs would take memory in the square of the legs.
  const last = new Map<Leg, { readonly to: Leg; readonly ports: readonly PortOnWay[] }>();
  return (from, to) => {
    const known = last.get(from);
    if (known?.to === to) return known.ports;
    const [start, end] = [plugs.get(from), plugs.get(to)];
    if (start === undefined || end === undefined || start === end) return [];
    tree ??= growTree(start, edgesOf);
    const ports = climb(tree, start, end);
    last.set(from, { to, ports });
    return ports;
  };
}

/** The path itself, and each other one that its bonds may choose. */
export function listPaths(ports: readonly PortOnWay[]): readonly (readonly PortOnWay[])[] {
  const at = ports.findIndex(({ forks }) => forks !== undefined);
  const found = ports[at];
  if (found === undefined) return [ports];
  const { forks = [], ...port } = found;
  return [[], ...(port.isMain && port.isIncoming ? [] : forks)].flatMap((fork) => {
    const there = fork.map(({ forks: _, ...each }) => each);
    const back = there.map(reverse).reverse();
    return listPaths(
      shorten(ports.toSpliced(at, 1, ...(port.isIncoming ? [...there, port] : [port, ...back]))),
    );
  });
}

/** The outcome is unknown if a bond on one of the paths may lose the frame. `findSpreadLoss` covers ignored cables, and `findEchoLoss` may cover echoes. */
export function doubtBonds(ports: readonly PortOnWay[], areEchoesFollowed: boolean): UnknownWay | null {
  const doubt = listPaths(ports)
    .flatMap((path) => path.filter(mayLose))
    .find((port) => !areEchoesFollowed || port.doubt?.frames === "sent")?.doubt;
  return doubt === undefined ? null : { kind: "unknown", why: doubt.why };
}

function mayLose({ doubt, isIncoming }: PortOnWay, at: number, path: readonly PortOnWay[]): boolean {
  if (doubt === undefined || doubt.frames === "spread") return false;
  if (doubt.frames !== "bridged") return !isIncoming;
  const above = isIncoming ? path.slice(at) : path.slice(0, at);
  return above.some((port) => port.isIncoming !== isIncoming);
}

/** Leaves out each port that a path crosses only to come straight back. */
function shorten(path: readonly PortOnWay[]): readonly PortOnWay[] {
  const kept: PortOnWay[] = [];
  for (const port of path) {
    const last = kept.at(-1);
    if (last?.host === port.host && last.link === port.link) kept.pop();
    else kept.push(port);
  }
  return kept;
}

function growTree(
  root: string,
  edgesOf: (place: string) => readonly DomainEdge[],
): ReadonlyMap<string, Branch> {
  const tree = new Map<string, Branch>([[root, { parent: null, depth: 0, port: null }]]);
  const forked: Fork[] = [];
  for (const [place, { depth }] of tree) {
    for (const { to, port, isIsolated = false, forks, ...traits } of edgesOf(place)) {
      if (tree.has(to)) continue;
      const [inner, outer] = port === null ? [to, place] : [place, to];
      const name = port ?? edgesOf(to).find((edge) => edge.to === place)?.port ?? null;
      tree.set(to, {
        parent: place,
        depth: depth + 1,
        port: portOf({ inner, outer }, name, {
          isIncoming: port === null,
          isIsolated,
          ...traits,
        }),
      });
      if (forks !== undefined) forked.push({ ...traits, place: to, inner, outer, others: forks });
    }
  }
  addEchoes(tree, edgesOf, forked);
  return addForks(tree, forked);
}

/**
 * A broadcast that comes back through a bond reaches every bridge behind it, and each learns the sender on the wrong port. So even
 * frames that never cross the bond may miss a port that leads away from it.
 */
function addEchoes(
  tree: Map<string, Branch>,
  edgesOf: (place: string) => readonly DomainEdge[],
  forked: readonly Fork[],
): void {
  const seen = new Set<string>();
  const visit = (from: string, place: string, why: string): void => {
    if (seen.has(`${from}, ${place}`)) return;
    seen.add(`${from}, ${place}`);
    for (const { to, port } of edgesOf(place).filter((edge) => edge.to !== from)) {
      const child = tree.get(to)?.parent === place ? to : place;
      const branch = tree.get(child);
      if (port !== null && place.startsWith("bridge ") && branch?.port)
        tree.set(child, { ...branch, port: { ...branch.port, doubt: { frames: "echoed", why } } });
      visit(place, to, why);
    }
    // The tree has only the first cable of each bond.
    for (const { outer, inner } of forked.filter(({ others }) => others.includes(place)))
      visit(outer, inner, why);
  };
  for (const { outer, inner, doubt } of forked)
    if (doubt?.frames === "bridged") visit(outer, inner, doubt.why);
}

/** The bond at `inner`, with the places behind its first port and its others. The branch of `place` is that port. */
interface Fork extends Readonly<Record<"place" | "inner" | "outer", string>>, Pick<DomainEdge, "doubt"> {
  readonly others: readonly string[];
}

function addForks(tree: Map<string, Branch>, forked: readonly Fork[]): ReadonlyMap<string, Branch> {
  for (const { place, outer, others } of forked) {
    const branch = tree.get(place);
    const forks = others.map((other) => climb(tree, outer, other));
    if (branch?.port) tree.set(place, { ...branch, port: { ...branch.port, forks } });
  }
  return tree;
}

/** The place of a bridge or bond has its host's index as its second word; every place has its VLAN as its last. */
function portOf(
  { inner, outer }: Readonly<Record<"inner" | "outer", string>>,
  link: LinkName | null,
  traits: Pick<PortOnWay, "isIncoming" | "isIsolated" | "doubt" | "isMain">,
): PortOnWay | null {
  return link === null
    ? null
    : { host: Number(inner.split(" ")[1]), link, ...traits, isTagged: !outer.endsWith(" 0") };
}

const reverse = memoized((port: PortOnWay): PortOnWay => ({ ...port, isIncoming: !port.isIncoming }));

function climb(tree: ReadonlyMap<string, Branch>, start: string, end: string): readonly PortOnWay[] {
  const [up, down]: [PortOnWay[], PortOnWay[]] = [[], []];
  let [a, b] = [start, end];
  while (a !== b) {
    const [left, right] = [tree.get(a), tree.get(b)];
    if (left === undefined || right === undefined) return [];
    if (left.depth >= right.depth) {
      if (left.port !== null) up.push(reverse(left.port));
      a = left.parent ?? b;
    } else {
      if (right.port !== null) down.push(right.port);
      b = right.parent ?? a;
    }
  }
  return [...up, ...down.reverse()];
}
