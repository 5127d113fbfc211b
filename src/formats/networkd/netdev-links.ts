import { type Issue, type LinkAttributes, type LinkType, linkName } from "#model/index.js";
import type { Documents, NamedLink, NetdevDocument, NetworkDocument, UnitSurroundings } from "./document.js";
import { STACKED_KINDS } from "./known-keys.js";
import { say } from "./messages.js";
import type { Assignment } from "./select.js";

/** The type of the link that networkd creates; null for hardware. */
export function createdType({ netdev, lower }: Assignment): LinkType | null {
  if (netdev === null) return null;
  const { own } = netdev;
  switch (own.kind) {
    case "ready":
      return own.type;
    case "bridge":
      return { kind: "bridge", isVlanAware: own.isVlanAware };
    case "vrf":
      return own;
    case "wireguard":
      return { kind: "other", name: own.kind };
    case "veth":
      return { kind: "ethernet" };
    case "vlan":
      return { kind: "vlan", id: own.id, lower: linkName(lower ?? "") };
    case "vxlan":
      return { ...own.type, lower: lower === null ? null : linkName(lower) };
    case "incomplete":
      return null;
  }
}

/** Names the link below a macvlan or a similar link, as `ip link` does. */
export function parentAttribute({ netdev, lower }: Assignment): LinkAttributes {
  return lower !== null && /^(?:(?:mac|ip)v(?:lan|tap)|macsec)$/.test(netdev?.kind ?? "")
    ? { "link.link": lower }
    : {};
}

/** Reports the netdevs that no file puts on a lower link: they are not created, unless files are missing. */
export function reportUnattached(
  netdevs: readonly NetdevDocument[],
  assignments: readonly Assignment[],
  isFolder: boolean,
): readonly Issue[] {
  const created = new Set(assignments.map(({ netdev }) => netdev));
  return netdevs.flatMap((netdev) => {
    const { name, kind, own, stackedBy, source } = netdev;
    if (created.has(netdev) || stackedBy === null || own.kind === "incomplete") return [];
    const issue = say.neverAttached(source, name, own.kind === "vlan" ? `VLAN ${own.id}` : kind, stackedBy);
    return [isFolder ? { ...issue, severity: "warning" } : issue];
  });
}

const MASTER_KINDS: ReadonlyMap<string, string> = new Map([
  ["bridge", "Bridge"],
  ["bond", "Bond"],
  ["vrf", "VRF"],
  ["batadv", "BatmanAdvanced"],
]);

/**
 * The files after networkd has resolved their netdevs: a master that no `.netdev` file creates is dropped, and so is addressing on a
 * bond port (networkd-network.c, network_verify).
 */
export function resolveNetdevs(
  documents: Documents,
  { isFolder, otherLinks }: UnitSurroundings,
  issues: Issue[],
): Documents {
  const keys = new Map(
    documents.netdevs.map(({ name, kind }) => [name, MASTER_KINDS.get(kind) ?? STACKED_KINDS.get(kind)]),
  );
  const isFound = ({ value, key, source }: NamedLink): boolean => {
    if (keys.has(value) ? keys.get(value) === key : !isFolder || otherLinks.includes(value)) return true;
    issues.push(say.unknownMaster(source, value, key));
    return false;
  };
  const resolve = (network: NetworkDocument): NetworkDocument => {
    const master = network.master !== null && isFound(network.master) ? network.master : null;
    const resolved = { ...network, master, stacked: network.stacked.filter(isFound) };
    if (master?.key !== "Bond") return resolved;
    const [lost] = [...network.addresses, ...network.routes, ...network.dynamic];
    if (lost !== undefined) issues.push(say.bondPort(lost.source, master.value));
    return { ...resolved, addresses: [], routes: [], leasedRoutes: [], dynamic: [], ipv6Daemons: [] };
  };
  return { ...documents, networks: documents.networks.map(resolve) };
}
