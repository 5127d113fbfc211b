import {
  type Host,
  isContainerNetworkLink,
  type Link,
  linkOf,
  type Operation,
  portsOfLink,
  roleOfLink,
} from "#model/index.js";
import type { BootedEnds } from "./carry-links.js";

/**
 * A hypervisor gives a guest's port the MTU of its bridge only when the guest starts. So the ports that have a bridge's old MTU rise
 * with it. They do not fall with it, because the guests still send their large frames.
 */
export function raiseGuestPorts(live: Host, { was, is }: BootedEnds): readonly Operation[] {
  return is.links.flatMap(({ name, type, mtu }) => {
    const old = linkOf(was, name);
    if (type.kind !== "bridge" || old === null || old.mtu >= mtu || isContainerNetworkLink(name)) return [];
    return findGuestLinks(live, old)
      .filter(
        (link) =>
          link.mtu === old.mtu &&
          linkOf(was, link.name) === null &&
          roleOfLink(link.name)?.certainty !== "reserved",
      )
      .map((link) => ({ kind: "link-mtu", link: link.name, mtu }) as const);
  });
}

/** Proxmox VE puts tagged guests of a plain `vmbr0` on `vmbr0vTAG`, and a guest with a firewall on `fwbr100i0` behind `fwpr100p0`. */
function findGuestLinks(live: Host, bridge: Link): readonly Link[] {
  const ports = portsOfLink(live, bridge.name).filter(({ type }) => type.kind !== "vxlan");
  const firewalls = ports
    .flatMap(({ name }) => /^fwpr(\d+)p(\d+)$/.exec(name)?.slice(1).join("i") ?? [])
    .map((id) => `fwbr${id}`);
  const further = live.links.filter(
    ({ name }) =>
      name !== bridge.name &&
      (/^(.+)v\d+$/.exec(name)?.[1] === bridge.name ||
        (!bridge.name.startsWith("fwbr") && firewalls.includes(name))),
  );
  return [...ports, ...further.flatMap((each) => [...findGuestLinks(live, each), each])];
}
