import { type Address, addressesOfLink, type Host, type Link } from "#model/index.js";
import { formatIp, isIPv6 } from "#model/ip/index.js";
import { renderAttributes } from "./link-attributes.js";

/** A link with its addresses as `ip -d -j addr` prints it. */
export function rawLink(link: Link, { addresses, firewall, ipv6 }: Host): unknown {
  const isPlain = link.type.kind === "loopback" || link.type.kind === "ethernet";
  const { top, own, port } = renderAttributes(link);
  const kind: LinkInfo = isPlain
    ? {}
    : linkInfo(link, firewall?.filteredBridges.includes(link.name) === true);
  const linkinfo = {
    ...kind,
    ...(Object.keys(own).length > 0 && { info_data: { ...kind.info_data, ...own } }),
    ...(firewall?.hairpinPorts.includes(link.name) ? { info_slave_data: { hairpin: true } } : {}),
    ...port,
  };
  return {
    ifname: link.name,
    flags: flagsOf(link),
    mtu: link.mtu,
    ...(link.type.kind === "vlan" ? { link: link.type.lower } : {}),
    ...(link.master === null ? {} : { master: link.master }),
    link_type: linkType(link),
    ...(link.mac === null ? {} : { address: link.mac }),
    ...(link.permanentMac === undefined ? {} : { permaddr: link.permanentMac }),
    promiscuity: 0,
    ...top,
    ...(Object.keys(linkinfo).length === 0 ? {} : { linkinfo }),
    addr_info: [{ addresses }, ...(ipv6 ? [ipv6] : [])]
      .flatMap((stack) => addressesOfLink(stack, link.name))
      .map(rawAddress),
  };
}

function linkType(link: Link): string {
  if (link.type.kind === "loopback") return "loopback";
  return link.mac === null && link.type.kind === "other" ? "none" : "ether";
}

function flagsOf(link: Link): readonly string[] {
  return [
    ...(link.type.kind === "loopback" ? ["LOOPBACK"] : []),
    ...(link.isNoArp ? ["NOARP"] : []),
    ...(link.isUp ? ["UP"] : []),
    ...(link.hasCarrier ? ["LOWER_UP"] : []),
  ];
}

type LinkInfo = { readonly info_kind?: string; readonly info_data?: object };

function linkInfo({ type }: Link, isFiltered: boolean): LinkInfo {
  switch (type.kind) {
    case "loopback":
    case "ethernet":
    case "dummy":
      return { info_kind: type.kind };
    case "bridge":
      return {
        info_kind: "bridge",
        info_data: {
          vlan_filtering: type.isVlanAware ? 1 : 0,
          ...(isFiltered ? { nf_call_iptables: 1 } : {}),
        },
      };
    case "vlan":
      return { info_kind: "vlan", info_data: { protocol: "802.1Q", id: type.id } };
    case "bond":
      return { info_kind: "bond", info_data: { mode: type.mode } };
    case "vxlan":
      return {
        info_kind: "vxlan",
        info_data: {
          id: type.id,
          ...(type.local === null ? {} : { [isIPv6(type.local) ? "local6" : "local"]: formatIp(type.local) }),
          ...(type.lower === null ? {} : { link: type.lower }),
          port: type.port,
          learning: type.isLearning,
        },
      };
    case "vrf":
      return { info_kind: "vrf", info_data: { table: type.table } };
    case "other":
      return { info_kind: type.name };
  }
}

function rawAddress(address: Address): unknown {
  return {
    family: isIPv6(address.ip) ? "inet6" : "inet",
    local: formatIp(address.ip),
    ...(address.peer === null ? {} : { address: formatIp(address.peer) }),
    prefixlen: address.length,
    ...(address.broadcast === null ? {} : { broadcast: formatIp(address.broadcast) }),
    scope: address.scope,
    ...(address.isSecondary ? { secondary: true } : {}),
    ...(address.hasNoPrefixRoute ? { noprefixroute: true } : {}),
    ...(isIPv6(address.ip) ? rawLife(address) : { label: address.link }),
  };
}

function rawLife({ origin, dad, isDeprecated, scope }: Address): object {
  return {
    ...(origin === "kernel" ? { protocol: "kernel_ll" } : origin && { [origin]: true }),
    ...(origin === undefined && scope !== "global" && { protocol: "static" }),
    ...(dad && { tentative: true }),
    ...(dad === "failed" && { dadfailed: true }),
    ...(isDeprecated && { deprecated: true }),
  };
}
