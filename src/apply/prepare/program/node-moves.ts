import type { NodeAddresses } from "#apply/engine/index.js";
import { type Host, nodeAddressOf, settingProbe } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { HostChange } from "#plan/search/index.js";
import { lastRestartOf } from "#plan/steps/index.js";

/**
 * The addresses by which the cluster knows a node in a stage. Its own address changes with its last restart, whatever the kernel holds
 * before.
 */
export function nodeAddressesAt(change: HostChange, stage: number): NodeAddresses {
  const end = stage >= lastRestartOf(change) ? change.stages.at(-1) : change.stages[0];
  const address = end === undefined ? null : nodeAddressOf(end);
  const announced = change.stages[stage]?.owners?.announced?.ip;
  const { backend } = settingProbe(change.stages[stage]);
  return {
    ...(backend === undefined ? {} : { backend }),
    address: address === null ? "" : formatIp(address),
    announced: announced === undefined ? null : formatIp(announced),
  };
}

/** The node's address before and after the whole change, if it restarts at a new one; otherwise null. */
export function moveOf(change: HostChange): { readonly from: string; readonly to: string } | null {
  const from = nodeAddressesAt(change, 0).address;
  const to = nodeAddressesAt(change, change.operations.length).address;
  return from === to || from === "" || to === "" ? null : { from, to };
}

/** The addresses in a member's peer URLs; empty if the host has no member. */
export function peersAt({ etcdPeer, etcdMove }: Host): readonly string[] {
  const listed = etcdMove?.isListed === true ? [etcdMove.oldIp, etcdMove.newIp] : [etcdPeer];
  return listed.flatMap((ip) => (ip === undefined ? [] : formatIp(ip)));
}
