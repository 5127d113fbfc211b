import { buildSnapshotWorld, judgeFlow } from "#dataplane/index.js";
import { formatIPv4 } from "#ip/index.js";
import type { Network } from "../network.js";
import { findNewlyClosed } from "./closed-ports.js";

/** Every pair is walked. */
export const MAX_COMPARED_HOSTS = 128;

/** The echoes and ports of clusters that pass in one network and are not known to in the same with other rules, in words. */
export function findLostFlows(own: Network, other: Network): readonly string[] {
  const [first, second] = [buildSnapshotWorld(own.snapshot), buildSnapshotWorld(other.snapshot)];
  const addresses = [...own.snapshot.hosts.values()].flatMap((host) =>
    host.addresses.filter(({ scope }) => scope === "global"),
  );
  const echoes = first.hosts.flatMap(({ id }, host) =>
    addresses.flatMap(({ ip: to }) => {
      const passes = (world: typeof first): boolean =>
        judgeFlow(world, { host, to }, false).verdicts.join() === "delivered";
      return !passes(second) && passes(first) ? [`\`${id}\` to \`${formatIPv4(to)}\``] : [];
    }),
  );
  const ports = findNewlyClosed(own, other).map(
    ({ from, to, port }) => `\`${from}\` to ${port.protocol.toUpperCase()} ${port.number} of \`${to}\``,
  );
  return [...ports, ...echoes];
}
