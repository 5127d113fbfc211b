import {
  type Host,
  isCniLink,
  isTransientLink,
  type Link,
  type LinkName,
  linkOf,
  portsOfLink,
  roleOfLink,
} from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { FoundHost } from "./found.js";
import type { HostSurvey } from "./survey/host-survey.js";

/** Names that container networks and hypervisors give to the host's end of a guest's link. */
function isVirtual(name: string): boolean {
  return isTransientLink(name) || isCniLink(name) || roleOfLink(name)?.software === "QEMU";
}

/**
 * The links that lead out of a host by cable, by radio or through its hypervisor. If the kernel reports hardware, only those links
 * count. A container has no hardware, so its plain links count.
 */
export function cablesOf(host: Host, survey: Pick<HostSurvey, "hardware">): readonly Link[] {
  const plain = host.links.filter(({ type }) => type.kind === "ethernet");
  const hard = plain.filter(({ name }) => survey.hardware.has(name));
  return hard.length > 0 ? hard : plain.filter(({ name }) => !isVirtual(name));
}

/** The names of {@link cablesOf}. */
export function cableNames({ state, survey }: Pick<FoundHost, "state" | "survey">): ReadonlySet<LinkName> {
  return new Set(cablesOf(state, survey).map(({ name }) => name));
}

/**
 * Busybox does not print link types, so a port outside a bridge has an unknown type. Such a link is a port if the kernel reports
 * hardware for it. In a container, which has no hardware, it is a port unless an earlier link has the same MAC address, as the parent
 * of a VLAN link does.
 */
export function withPorts(host: Host, { hardware }: Pick<HostSurvey, "hardware">): Host {
  const isPort = ({ name, type, mac, isNoArp }: Link): boolean => {
    if (type.kind !== "other" || type.name !== "unknown" || mac === null || isNoArp) return false;
    return hardware.size > 0 ? hardware.has(name) : host.links.find((one) => one.mac === mac)?.name === name;
  };
  return {
    ...host,
    links: host.links.map((link) => (isPort(link) ? { ...link, type: { kind: "ethernet" } } : link)),
  };
}

/** The cables through which a link's frames leave. Empty for tunnels and guest-only bridges. */
export function cablesBelow(host: Host, name: LinkName, cables: ReadonlySet<LinkName>): readonly LinkName[] {
  const link = linkOf(host, name);
  if (link === null) return [];
  if (cables.has(name)) return [name];
  switch (link.type.kind) {
    case "vlan":
      return cablesBelow(host, link.type.lower, cables);
    case "bridge":
    case "bond":
      return host.links
        .filter(({ master }) => master === name)
        .flatMap((port) => cablesBelow(host, port.name, cables));
    default:
      return [];
  }
}

/** The VLAN tag on the cable of frames that a link sends with `tag`; 0 if untagged. */
export function tagOf(host: Host, name: LinkName, cables: ReadonlySet<LinkName>, tag = 0): number {
  const link = linkOf(host, name);
  if (link?.type.kind === "vlan") return tagOf(host, link.type.lower, cables, link.type.id);
  const uplinks = portsOfLink(host, name).filter((port) => cablesBelow(host, port.name, cables).length > 0);
  if (link?.type.kind !== "bridge" || !link.type.isVlanAware)
    return Math.max(0, ...uplinks.map((port) => tagOf(host, port.name, cables, tag))) || tag;
  const vlan = tag || (link.bridgeVlans?.pvid ?? 0);
  if (uplinks.some(({ bridgeVlans }) => bridgeVlans?.tagged.includes(vlan))) return vlan;
  const untagged = uplinks.find(({ bridgeVlans }) => bridgeVlans?.untagged.includes(vlan));
  return untagged === undefined ? tag : tagOf(host, untagged.name, cables);
}

/** The permanent MAC address of each cable's NIC, and of any other plain link whose address appears in a copied file. */
export function realMacs(
  host: Host,
  survey: Pick<HostSurvey, "hardware" | "files">,
): ReadonlyMap<LinkName, Mac> {
  const cables = new Set(cablesOf(host, survey));
  const texts = [...survey.files.values()].join("\n").toLowerCase();
  return new Map(
    host.links.flatMap((link) => {
      const mac = link.permanentMac ?? link.mac;
      if (mac === null || link.type.kind !== "ethernet") return [];
      const isPort = cables.has(link) || (!isVirtual(link.name) && texts.includes(mac));
      return isPort ? [[link.name, mac] as const] : [];
    }),
  );
}
