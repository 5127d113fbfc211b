import { type Ip, parseCidr, parseIPv4, parseNetmask, prefix, UNSPECIFIED } from "#model/ip/index.js";
import type { NetworkFact } from "./links.js";
import type { Line, Piece } from "./pieces.js";

const LINK =
  /^(?:iface |interface(?:-name=| "?)|Name=|DEVICE="?|(?=(?:eth\d|en[opsx]|bond|br|vlan|vmbr|wl)\S*:$))([\w.-]+)/;
const WITH_LENGTH =
  /^(?:- |(?:ip |ipv?4\.|static ip_)?address(?:es|\d|\[\d\])?[=: ]+\[? ?)["']?([\d.]+\/\d+)/i;
const ADDRESS = /^(?:(?:fixed-)?address|(?:option )?ipaddr\d?|your-ip)[ =:]+["']?([\d.]+)(?![\d./])/i;
const MASK = /^(?:option )?(?:net\w+|mask|subnet.mask.*?|prefix\d?)[ =:]+["']?(255\.[\d.]+|\d\d?)["';]?$/i;

/** Parses the addresses that ifupdown, ifcfg, netplan, networkd, NetworkManager or a DHCP lease assigns to a link. */
export function parseDeclared({ command, lines }: Piece): readonly NetworkFact[] {
  let link = /ifcfg-(\S+)/.exec(command)?.[1] ?? "";
  let own: Ip | null = null;
  let length: number | null = null;
  return lines.flatMap((line) => {
    const text = withPlainKey(line.text);
    link = LINK.exec(text)?.[1] ?? link;
    const mask = MASK.exec(text)?.[1];
    const cidr = parseCidr(WITH_LENGTH.exec(text)?.[1] ?? "");
    own = cidr?.address ?? parseIPv4(ADDRESS.exec(text)?.[1] ?? "") ?? own;
    length = cidr?.length ?? (mask === undefined ? length : lengthOf(mask));
    if (own === null || length === null) return [];
    const fact = { line, link, own, prefix: prefix(own, length) };
    [own, length] = [null, null];
    return fact.own === fact.prefix.address && fact.prefix.length < 31 ? [] : [fact];
  });
}

/** `"gateway": "10.0.0.1",` and `lxc.net.0.ipv4.gateway = 10.0.0.1` as `gateway=10.0.0.1`; the key `ip` or `ipv4` is an address. */
function withPlainKey(text: string): string {
  const [, key, value] = /^(?:"|(?:[\w-]+\.){2,})(\w+)"? ?[=:] ?["']?([\d./]+)["']?,?$/.exec(text) ?? [];
  return key === undefined ? text : `${key.replace(/^ip(?:v4)?$/, "address")}=${value}`;
}

function lengthOf(mask: string): number | null {
  return Number(mask) <= 32 ? Number(mask) : parseNetmask(mask);
}

/** A gateway that a file, a lease or a command names. */
export interface GatewayFact {
  readonly line: Line;
  readonly ip: Ip;
}

const GATEWAY =
  /(?:^(?:- |option |static |ipv4\.)?(?:gateway4?|via|routers?)|\b(?:ip (?:-4 )?r\w*|route) (?:add|replace|append)\b.*?\b(?:via|gw))["=: ']+([\d.]+)/i;

/** Parses gateways. One that appears in a command is attributed to the command's first output line. */
export function parseGateways({ command, lines }: Piece): readonly GatewayFact[] {
  return lines.flatMap((line, index) => {
    const ip = parseIPv4(
      (GATEWAY.exec(withPlainKey(line.text)) ?? (index === 0 ? GATEWAY.exec(command) : null))?.[1] ?? "",
    );
    return ip === null || ip === UNSPECIFIED ? [] : [{ line, ip }];
  });
}
