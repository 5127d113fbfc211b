import type { UnknownWay } from "../routing/stop.js";
import type { Domain } from "./layer2.js";
import type { Leg } from "./leg.js";
import { listPaths, type PortOnWay } from "./port-paths.js";

type IsolatedPair = readonly [PortOnWay, PortOnWay];

/** Two isolated ports of one bridge between two legs, if every path has such a pair; otherwise null. */
export function findIsolation(domain: Domain, from: Leg, to: Leg, isArp = false): IsolatedPair | null {
  const ports = domain.portsBetween(from, to);
  const pair = findIsolatedPair(ports);
  if (pair === null) return null;
  const open = ports.map((port) => (isArp && port.isMain ? { ...port, forks: [] } : port));
  return listPaths(open).every(findIsolatedPair) ? pair : null;
}

/** The outcome for legs that `findIsolation` does not separate is unknown if a bond may choose a path with such a pair. */
export function doubtIsolation(domain: Domain, from: Leg, to: Leg): UnknownWay | null {
  const [one, other] = listPaths(domain.portsBetween(from, to)).flatMap(
    (path) => findIsolatedPair(path) ?? [],
  );
  if (one === undefined || other === undefined || findIsolation(domain, from, to) !== null) return null;
  return {
    kind: "unknown",
    why: `\`${one.link}\` and \`${other.link}\` are isolated, but a bond may send the frame another way`,
  };
}

/** Two isolated ports in a row, which no frame passes; net/bridge/br_forward.c, should_deliver. */
export function findIsolatedPair(path: readonly PortOnWay[]): IsolatedPair | null {
  let last: PortOnWay | undefined;
  for (const port of path) {
    if (last?.isIsolated && last.isIncoming && port.isIsolated && !port.isIncoming) return [last, port];
    last = port;
  }
  return null;
}
