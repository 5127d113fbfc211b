import { type Host, linkOf, type Operation, portsOfLink } from "#model/index.js";
import type { BootedEnds } from "./carry-links.js";

const TRUNK = { vlan: 2, lastVlan: 4094, isPvid: false, isUntagged: false, isSelf: false } as const;

/**
 * A plain bridge passes every tag that a guest sends. When it starts to filter, its guests' ports keep them all, as Proxmox VE sets up
 * the port of a guest without a tag (pve-common, Network.pm, bridge_add_interface).
 */
export function trunkGuestPorts(live: Host, { was, is }: BootedEnds): readonly Operation[] {
  return is.links.flatMap(({ name, type }) => {
    const old = linkOf(was, name)?.type;
    if (type.kind !== "bridge" || !type.isVlanAware || old?.kind !== "bridge" || old.isVlanAware) return [];
    return portsOfLink(live, name)
      .filter((port) => port.bridgeVlans === undefined && [was, is].every((end) => !linkOf(end, port.name)))
      .map((port) => ({ kind: "bridge-vlan-add", link: port.name, ...TRUNK }) as const);
  });
}
