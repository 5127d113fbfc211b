import { roleOfLink } from "#model/index.js";
import {
  type Cidr,
  type Ip,
  type Mac,
  type Prefix,
  parseCidr,
  parseIPv4,
  parseNetmask,
} from "#model/ip/index.js";
import type { LinkRole } from "#model/software/index.js";
import type { Line, Piece } from "./pieces.js";
import { behind, macsIn } from "./words.js";

/** The facts about a link from one line. Its name is empty if the paste lacks it. */
export interface LinkFact {
  readonly line: Line;
  readonly link: string;
  readonly mtu: number | null;
  readonly mac: Mac | null;
  readonly cidr: Cidr | null;
}

/** A network that a host has on a link, by an address or by a route without a gateway. */
export interface NetworkFact {
  readonly line: Line;
  readonly link: string;
  readonly prefix: Prefix;
  readonly own: Ip | null;
}

const HEADS = [
  /^(?:\d+: )?([^\s:@]+)(?:@\S+)?:? (?:<[A-Z_,-]*>|flags=\d+<|Link encap:)/,
  /^\d+: ([^\s@]+)(?:@\S+)? inet /,
  /^([^\s@]+)(?:@\S+)? (?:UP|DOWN|UNKNOWN|LOWERLAYERDOWN)\b(?! (?:BROADCAST|LOOPBACK))/,
];
const ASKED = /^(?:ifconfig|ip .*\b(?:dev|show|sh|s|list)) (?!dev\b)([a-z][\w.@-]*)(?: \||$)/;

/**
 * Parses `ip address` and `ip link` (also with `-br`, `-o` or filtered by `grep`) and `ifconfig`. Skips wires that are down or have ARP
 * disabled.
 */
export function parseLinks({ command, lines }: Piece): readonly LinkFact[] {
  let current = ASKED.exec(command)?.[1] ?? "";
  let isIdle = false;
  return lines.flatMap((line) => {
    const { text } = line;
    const head = HEADS.map((each) => each.exec(text)?.[1]).find((name) => name !== undefined);
    current = head ?? current;
    if (head !== undefined) isIdle = kindOfLink(head) === "wire" && /NOARP|\bDOWN\b/.test(text);
    if (isIdle) return [];
    if (head === undefined && !/^(?:inet |link\/ether |ether |UP )/.test(text)) return [];
    const facts = { line, link: labelOf(text) ?? current, mtu: mtuOf(text), mac: macsIn(text)[0] ?? null };
    const [cidr = null, ...more] = parseAddresses(text);
    return [{ ...facts, cidr }, ...more.map((each) => ({ ...facts, cidr: each }))];
  });
}

/** A label is the link's name, or that and a colon: ip-address(8). */
function labelOf(text: string): string | undefined {
  const last = /^inet .* scope (?:.* )?(\w[^\s:]*)(?::\S+)?$/.exec(text)?.[1];
  return /^(?:global|link|host|dynamic|secondary)$/.test(last ?? "") ? undefined : last;
}

function mtuOf(text: string): number | null {
  const mtu = /\bmtu[ :](\d+)/i.exec(text)?.[1];
  return mtu === undefined ? null : Number(mtu);
}

function parseAddresses(text: string): readonly Cidr[] {
  const ifconfig = /^inet (?:addr:)?([\d.]+) .*(?:Mask:|netmask )([\d.]+)/.exec(text);
  if (ifconfig !== null) {
    const [address, length] = [parseIPv4(ifconfig[1] ?? ""), parseNetmask(ifconfig[2] ?? "")];
    return address === null || length === null ? [] : [{ address, length }];
  }
  const own = behind("inet", text);
  const words = own === null ? text.split(" ") : [own.includes("/") ? own : `${own}/32`];
  return words.flatMap((word) => parseCidr(word) ?? []);
}

const KINDS: Readonly<Partial<Record<LinkRole, string>>> = {
  "pod-gateway": "tunnel",
  "pod-tunnel": "tunnel",
  pod: "pods",
  veth: "pods",
  "pod-bridge": "pods",
  cni: "pods",
  "container-bridge": "docker",
  "guest-bridge": "docker",
  service: "local",
  vpn: "vpn",
  "mesh-vpn": "vpn",
};

/** What a link is for, by the name that its software gives it; `wire` leads to other hosts. */
export function kindOfLink(name: string): string {
  // `route -n` has `*` for a route that discards packets.
  if (name === "lo" || name === "*" || name.startsWith("dummy")) return "local";
  if (name.startsWith("vxlan")) return "tunnel";
  // Cilium's gateway encapsulates nothing.
  if (name === "cilium_host") return "pods";
  const known = roleOfLink(name);
  return (known && KINDS[known.role]) ?? "wire";
}
