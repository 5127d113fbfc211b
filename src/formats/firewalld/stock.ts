import { type Family, IPV4 } from "#model/ip/index.js";
import { STOCK_SERVICES, WIDENED_SERVICES } from "./stock-services.js";

const services = (...names: readonly string[]): string =>
  names.map((name) => `<service name="${name}"/>`).join("");
const AT_HOME = services("ssh", "mdns", "samba-client", "dhcpv6-client");
const DISCOVERY = ["neighbour-advertisement", "neighbour-solicitation", "router-advertisement", "redirect"]
  .map((name) => `<rule family="ipv6"><icmp-type name="${name}"/><accept/></rule>`)
  .join("");

/** The effect of the zones and policies that firewalld 1.3 installs, by their paths in /usr/lib/firewalld. */
export const STOCK_FILES: Readonly<Record<string, string>> = {
  "zones/block.xml": '<zone target="%%REJECT%%"><forward/></zone>',
  "zones/dmz.xml": `<zone>${services("ssh")}<forward/></zone>`,
  "zones/drop.xml": '<zone target="DROP"><forward/></zone>',
  "zones/external.xml": `<zone>${services("ssh")}<masquerade/><forward/></zone>`,
  "zones/home.xml": `<zone>${AT_HOME}<forward/></zone>`,
  "zones/internal.xml": `<zone>${AT_HOME}<forward/></zone>`,
  "zones/public.xml": `<zone>${services("ssh", "dhcpv6-client")}<forward/></zone>`,
  "zones/trusted.xml": '<zone target="ACCEPT"><forward/></zone>',
  "zones/work.xml": `<zone>${services("ssh", "dhcpv6-client")}<forward/></zone>`,
  "policies/allow-host-ipv6.xml": `<policy priority="-15000"><ingress-zone name="ANY"/><egress-zone name="HOST"/>${DISCOVERY}</policy>`,
};

/** A stock service as a file would state it; null if there is none of this name. `settings` are those of firewalld.conf. */
export function renderStockService(name: string, settings: ReadonlyMap<string, unknown>): string | null {
  if (!Object.hasOwn(STOCK_SERVICES, name)) return null;
  // The firewalld.conf of 2.2 is the first with this key.
  const words = (settings.has("NftablesTableOwner") ? WIDENED_SERVICES[name] : null) ?? STOCK_SERVICES[name];
  return words === undefined ? null : `<service>${words.split(" ").map(renderWord).join("")}</service>`;
}

function renderWord(word: string): string {
  const rest = word.slice(1);
  if (word.startsWith("+")) return `<include service="${rest}"/>`;
  if (word.startsWith("/")) return `<protocol value="${rest}"/>`;
  if (word.startsWith("@")) return `<destination ${word.includes(":") ? "ipv6" : "ipv4"}="${rest}"/>`;
  const [port, protocol] = word.replace("<", "").split("/");
  return `<${word.startsWith("<") ? "source-port" : "port"} port="${port}" protocol="${protocol}"/>`;
}

/** `TYPE` or `TYPE/CODE` in ICMP and in ICMPv6; ICMP_TYPES_FRAGMENTS in firewall/core/nftables.py. */
const ICMP_TYPES: ReadonlyMap<string, readonly [ipv4: string | null, ipv6: string | null]> = new Map([
  ["echo-request", ["8", "128"]],
  ["echo-reply", ["0", "129"]],
  ["destination-unreachable", ["3", "1"]],
  ["communication-prohibited", ["3/13", "1/1"]],
  ["network-unreachable", ["3/0", null]],
  ["host-unreachable", ["3/1", null]],
  ["port-unreachable", ["3/3", "1/4"]],
  ["fragmentation-needed", ["3/4", null]],
  ["packet-too-big", [null, "2"]],
  ["source-quench", ["4", null]],
  ["redirect", ["5", "137"]],
  ["time-exceeded", ["11", "3"]],
  ["parameter-problem", ["12", "4"]],
  ["timestamp-request", ["13", null]],
  ["timestamp-reply", ["14", null]],
  ["router-solicitation", ["10", "133"]],
  ["router-advertisement", ["9", "134"]],
  ["neighbour-solicitation", [null, "135"]],
  ["neighbour-advertisement", [null, "136"]],
]);

/** The ICMP type of a name: null if the family has none, undefined if the name is not known. */
export function findIcmpType(name: string, family: Family): string | null | undefined {
  return ICMP_TYPES.get(name)?.[family === IPV4 ? 0 : 1];
}
