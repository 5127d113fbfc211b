import { operationWords } from "#formats/iproute2/index.js";
import type { LabLink, LabSpecification, NamespaceHost } from "#hosts/lab/index.js";
import {
  err,
  type FleetSegment,
  fixedAddresses,
  type Host,
  type HostId,
  linksBelow,
  ok,
  type Result,
  type Snapshot,
  sha256Of,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { isHardware, operationsToReach } from "#simulate/boot/index.js";
import { specifySegments } from "./specify-segments.js";

/** A fleet's state as one namespace per host, or a message explaining why that is impossible. */
export function specifyNamespaces(
  snapshot: Snapshot,
  { name, operator }: { readonly name: string; readonly operator: HostId | null },
  stated: readonly FleetSegment[] = [],
): Result<LabSpecification, string> {
  const hosts: NamespaceHost[] = [];
  for (const host of snapshot.hosts.values()) {
    const made = specifyNamespace(host);
    if (!made.ok) return made;
    hosts.push(made.value);
  }
  return ok({ name, hosts, segments: specifySegments(snapshot, stated), operator });
}

/** One host as a namespace: its cables, and the commands of a boot that ends in this state. */
export function specifyNamespace(host: Host): Result<NamespaceHost, string> {
  const operations = operationsToReach([host]);
  if (!operations.ok) return err(operations.error);
  const commands = operations.value.flatMap((operation) => {
    const words = operationWords(operation);
    return words === null ? [] : [words];
  });
  return ok({ kind: "netns", id: host.id, links: specifyLinks(host), commands });
}

/** The cables of a host. The port of a bond starts with its own MAC address. */
export function specifyLinks(host: Host): readonly LabLink[] {
  const bonds = new Set<string | null>(
    host.links.flatMap(({ name, type }) => (type.kind === "bond" ? name : [])),
  );
  return host.links.filter(isHardware).map(({ name, mac, permanentMac, master, mtu, hasCarrier, isUp }) => ({
    name,
    mac: (bonds.has(master) ? permanentMac : null) ?? mac ?? unknownMac(host.id, name),
    mtu,
    isPlugged: hasCarrier || !isUp,
  }));
}

/** A deterministic, locally administered MAC address for a port whose address is unknown. No vendor assigns these. */
function unknownMac(host: HostId, link: string): string {
  const digest = sha256Of(`${host}\n${link}`);
  return `02:70:6d:${digest.slice(0, 2)}:${digest.slice(2, 4)}:${digest.slice(4, 6)}`;
}

/** The address at which others reach a host: its first on a cable, or on a bond, bridge or VLAN on top of one. */
export function reachAddress(host: Host): string | null {
  const above = host.links.filter(
    (link) => isHardware(link) || linksBelow(host.links, link).some(isHardware),
  );
  const names = new Set(above.map(({ name }) => name));
  const found = fixedAddresses(host).find(
    ({ link, scope, isSecondary }) => names.has(link) && scope === "global" && !isSecondary,
  );
  return found === undefined ? null : formatIp(found.ip);
}
