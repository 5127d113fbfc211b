import type { Domain } from "./layer2.js";
import type { Leg } from "./leg.js";
import type { PortOnWay } from "./port-paths.js";

/** The two isolated ports of one bridge that lie between two legs, or null; net/bridge/br_forward.c, should_deliver. */
export function findIsolation(domain: Domain, from: Leg, to: Leg): readonly [PortOnWay, PortOnWay] | null {
  let last: PortOnWay | undefined;
  for (const port of domain.portsBetween(from, to)) {
    if (last?.isIsolated && last.isIncoming && port.isIsolated && !port.isIncoming) return [last, port];
    last = port;
  }
  return null;
}
