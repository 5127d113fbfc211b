import { type HostId, linkName } from "#model/index.js";
import { familyOf, type Ip, parseIp } from "#model/ip/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import type { Scan } from "./look.js";

/**
 * The VRRP instances of a keepalived.conf(5). One is left out if its advertisements are not plain VRRP between known addresses, as with
 * AH, another multicast group, or a variable.
 */
export function parseVrrpInstances(text: string, host: HostId): readonly VrrpInstance[] {
  const bare = text.replace(/[#!].*/g, "");
  if (/\bvrrp_mcast_group[46]\b/.test(bare)) return [];
  return bare
    .split(/\bvrrp_instance\s/)
    .slice(1)
    .map(firstBlock)
    .filter((block) => !/\bauth_type\s+AH\b|\buse_vmac\b|[$@]/.test(block))
    .map((block) => {
      const link = /\binterface\s+([\w.-]{1,15})(?!\S)/.exec(block)?.[1];
      return {
        host,
        link: link === undefined ? null : linkName(link),
        addresses: listedIn(block, /\bvirtual_ipaddress\s*\{([^{}]*)/),
        peers: listedIn(block, /\bunicast_peer\s*\{([^{}]*)/),
        sender: listedIn(block, /\b(?:unicast|mcast)_src_ip\s+(\S+)/)[0] ?? null,
      };
    })
    .filter(({ addresses, peers }) => addresses.length + peers.length > 0);
}

/** The text up to the brace that closes its first block. */
function firstBlock(text: string): string {
  let depth = 0;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    depth += brace === "{" ? 1 : -1;
    if (depth <= 0) return text.slice(0, index);
  }
  return text;
}

function listedIn(block: string, list: RegExp): readonly Ip[] {
  const words = (list.exec(block)?.[1] ?? "").replace(/\b(?:brd|peer)\s+\S+/g, "");
  return words.split(/\s+/).flatMap(addressOf);
}

function addressOf(word: string): readonly Ip[] {
  const ip = parseIp(word.replace(/\/\d+$/, ""));
  return ip === null ? [] : [ip];
}

/** The same from the scan of a host, which has only addresses: one instance for each virtual address, with all peers of its family. */
export function findScannedInstances({ found }: Scan, host: HostId): readonly VrrpInstance[] {
  const lines = found.flatMap((place) => place.lines).filter(({ kind }) => kind === "keepalived");
  const named = (key: string): readonly Ip[] => [
    ...new Set(lines.flatMap((line) => (line.key === key ? line.addresses.flatMap(addressOf) : []))),
  ];
  return named("virtual_ipaddress").map((address) => {
    const isOfFamily = (ip: Ip): boolean => familyOf(ip) === familyOf(address);
    const senders = named("unicast_src_ip").filter(isOfFamily);
    return {
      host,
      link: null,
      addresses: [address],
      peers: named("unicast_peer").filter(isOfFamily),
      sender: senders.length === 1 ? (senders[0] ?? null) : null,
    };
  });
}
