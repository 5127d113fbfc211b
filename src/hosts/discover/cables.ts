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
import type { HostSurvey } from "./survey/host-survey.js";

/** Names that container networks and hypervisors give to the host's end of a guest's link. */
function isVirtual(name: string): boolean {
  return isTransientLink(name) || isCniLink(name) || roleOfLink(name)?.software === "QEMU";
}

/**
 * The links that lead out of a host by a cable, a radio or the host that it is a guest of. Where the kernel names hardware, those alone;
 * a container has none, and its plain links count.
 */
export function cablesOf(host: Host, survey: Pick<HostSurvey, "hardware">): readonly Link[] {
  const plain = host.links.filter(({ type }) => type.kind === "ethernet");
  const hard = plain.filter(({ name }) => survey.hardware.has(name));
  return hard.length > 0 ? hard : plain.filter(({ name }) => !isVirtual(name));
}

/**
 * Busybox prints no kinds of links, so a port outside of a bridge is of an unknown one. It is a port where the kernel names hardware for it;
 * in a container, which has none, where no earlier link has its Ethernet address, as that below a VLAN link does.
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

/** The cables that frames of a link leave by; none for tunnels and for bridges of guests alone. */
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

/** The VLAN whose tag a link's frames carry on the cable, also from a bridge above a VLAN link; 0: none. */
export function tagOf(host: Host, name: LinkName): number {
  const type = linkOf(host, name)?.type;
  const types = type?.kind === "bridge" ? portsOfLink(host, name).map((port) => port.type) : [type];
  return types.find((each) => each?.kind === "vlan")?.id ?? 0;
}

/** The card's own Ethernet address of each cable, and of each other plain link whose address a copied file names. */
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
