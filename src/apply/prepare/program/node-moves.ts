import type { NodeAddresses } from "#apply/engine/index.js";
import { familyOfHost, type Host, type NodeMove, settingProbe, viewOf } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { nodeAddressOf, nodeMovesOf, nodeViewsOf } from "#model/nodes/index.js";
import type { HostChange } from "#plan/search/index.js";
import { lastRestartOf } from "#plan/steps/index.js";

/**
 * The addresses by which the cluster knows a node in a stage. Its own address changes with its last restart, whatever the kernel holds
 * before.
 */
export function nodeAddressesAt(change: HostChange, stage: number): NodeAddresses {
  const end = stage >= lastRestartOf(change) ? change.stages.at(-1) : change.stages[0];
  const now = change.stages[stage];
  const [first, second] = (end === undefined ? [] : nodeViewsOf(end)).flatMap((view) => {
    const [address, announced] = [
      nodeAddressOf(view),
      now && viewOf(now, familyOfHost(view)).owners?.announced,
    ];
    if (address === null) return [];
    return { address: formatIp(address), announced: announced ? formatIp(announced.ip) : null };
  });
  const { backend } = settingProbe(now);
  return {
    ...(backend && { backend }),
    address: "",
    announced: null,
    ...first,
    ...(second && { second }),
  };
}

/** The node's addresses before and after the whole change, if it restarts at new ones. */
export function movesOf(change: HostChange): readonly NodeMove[] {
  return lastRestartOf(change) === 0 ? [] : nodeMovesOf(change.stages[0], change.stages.at(-1));
}

/** The addresses in a member's peer URLs; empty if the host has no member. */
export function peersAt({ etcdPeer, etcdMove }: Host): readonly string[] {
  const listed = etcdMove?.isListed === true ? [etcdMove.oldIp, etcdMove.newIp] : [etcdPeer];
  return listed.flatMap((ip) => (ip === undefined ? [] : formatIp(ip)));
}
