import type { HostId } from "#model/index.js";
import { formatIPv4 } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import { type Network, nodeAddressOf } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** Members that have another node address after the change, and that no step restarts: the network can be there for both, k3s has to restart for the new one. */
export function findRestartCaveats(
  before: Network,
  after: Network,
  restarted: ReadonlySet<HostId>,
): readonly Caveat[] {
  return (
    (after.fleet ?? before.fleet)?.clusters.flatMap(({ name, distribution, servers, agents }) => {
      if (distribution === "other") return [];
      const moves = [...servers, ...agents].flatMap(({ host }) => {
        const [old, young] = [nodeAddressOf(before, host), nodeAddressOf(after, host)];
        if (restarted.has(host) || old === young || old === null || young === null) return [];
        return [`\`${host}\` (\`${formatIPv4(old)}\` to \`${formatIPv4(young)}\`)`];
      });
      return moves.length === 0 ? [] : [caveat.restart(name, moves)];
    }) ?? []
  );
}
