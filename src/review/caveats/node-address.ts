import { type Network, nodeAddress } from "#derive/index.js";
import { formatIPv4, type IPv4 } from "#ip/index.js";
import type { HostId } from "#model/index.js";
import type { Caveat } from "#plan-file/index.js";
import { caveat } from "./messages.js";

/** The address that k3s gives its node when it starts: `--node-ip`, else that of the link it takes; null where nobody can tell. */
export function nodeAddressOf({ snapshot, configurations }: Network, id: HostId): IPv4 | null {
  const host = snapshot.hosts.get(id);
  const k3s = configurations.get(id)?.k3s ?? null;
  return k3s?.nodeIp ?? (host === undefined ? null : nodeAddress(host, k3s));
}

/** Members that have another node address after the change: the network can be there for both, k3s has to restart for the new one. */
export function findRestartCaveats(before: Network, after: Network): readonly Caveat[] {
  return (
    (after.fleet ?? before.fleet)?.clusters.flatMap(({ name, distribution, servers, agents }) => {
      if (distribution === "other") return [];
      const moves = [...servers, ...agents].flatMap(({ host }) => {
        const [old, young] = [nodeAddressOf(before, host), nodeAddressOf(after, host)];
        if (old === young || old === null || young === null) return [];
        return [`\`${host}\` (\`${formatIPv4(old)}\` to \`${formatIPv4(young)}\`)`];
      });
      return moves.length === 0 ? [] : [caveat.restart(name, moves)];
    }) ?? []
  );
}
