import { combine, isForeignAddress, openChain, ruleWord, sayOfRules } from "#formats/netfilter/index.js";
import {
  type Cidr,
  contains,
  type Family,
  formatIp,
  formatPrefix,
  IPV4,
  parseIPv4,
  prefix,
} from "#model/ip/index.js";
import { isFalse, isTrue, type UciSection } from "./document.js";
import type { FirewallZone, Fw4 } from "./firewall-reading.js";
import { isZone } from "./firewall-rules.js";
import {
  addressTest,
  listTest,
  portTest,
  protocolTests,
  sectionTests,
  textOf,
  unreadOptions,
  wordsOf,
} from "./firewall-tests.js";

/** Converts a `redirect` with its reflection; returns the zones whose packets it redirects. fw4.uc, parse_redirect. */
export function convertRedirect(fw4: Fw4, section: UciSection): readonly FirewallZone[] {
  if (textOf(section, "target").toLowerCase() === "snat") {
    const target = `-j SNAT --to-source ${endOf(section, "src_dip", "src_dport")}`;
    const zone = textOf(section, "dest");
    if (isZone(zone) && !isForeignAddress(textOf(section, "src_dip"), fw4.family))
      add(fw4, section, `srcnat_${zone}`, sectionTests(fw4, section), target);
    return [];
  }
  const outer = fw4.zones.get(textOf(section, "src"));
  if (outer === undefined) return [];
  const tests = sectionTests(fw4, section, ["src_dip", "src_dport"]);
  if (isForeignAddress(textOf(section, "dest_ip"), fw4.family)) return [outer];
  add(fw4, section, `dstnat_${outer.name}`, tests, destinationOf(section));
  if (fw4.family !== IPV4) {
    if (isMasquerading(outer.section, fw4.family) && !isFalse(section, "reflection"))
      fw4.draft.issues.push(sayOfRules.ofIpv6(section.source, "reflection"));
    return [outer];
  }
  const inner = findReflecting(fw4, section, outer);
  for (const zone of inner) reflect(fw4, section, outer, zone);
  return [outer, ...inner];
}

/** A `nat`, whose `src` is the zone by which packets leave; fw4.uc, parse_nat. */
export function convertNat(fw4: Fw4, section: UciSection): void {
  if (isForeignAddress(textOf(section, "snat_ip"), fw4.family)) return;
  const [zone, kind] = [textOf(section, "src"), textOf(section, "target").toLowerCase()];
  const other = kind === "accept" ? "-j ACCEPT" : "-j MASQUERADE";
  const target = kind === "snat" ? `-j SNAT --to-source ${endOf(section, "snat_ip", "snat_port")}` : other;
  const device = listTest("-o", wordsOf(section, "device"));
  const chain = isZone(zone) ? `srcnat_${zone}` : "POSTROUTING";
  add(fw4, section, chain, device, sectionTests(fw4, section), target);
}

/** Whether a zone has `masq`, or `masq6` for IPv6. */
export function isMasquerading(zone: UciSection, family: Family): boolean {
  return isTrue(zone, family === IPV4 ? "masq" : "masq6");
}

/** The rule of such a zone. */
export function convertMasquerade(fw4: Fw4, { name, section }: FirewallZone): void {
  if (!isMasquerading(section, fw4.family)) return;
  const test = (option: string, list: string): readonly string[] =>
    addressTest(
      fw4,
      option,
      wordsOf(section, list).filter((word) => !isForeignAddress(word, fw4.family)),
    );
  add(fw4, section, `srcnat_${name}`, test("-s", "masq_src"), test("-d", "masq_dest"), "-j MASQUERADE");
}

function add(
  { draft }: Fw4,
  { source }: UciSection,
  chain: string,
  ...parts: readonly (string | readonly string[])[]
): void {
  openChain(draft, "nat", chain, source).add(source, ...combine(...parts));
}

function endOf(section: UciSection, address: string, port: string): string {
  const ports = textOf(section, port).replace(":", "-");
  const ip = textOf(section, address).replace(/\/\d+$/, "");
  return ruleWord(`${ip.includes(":") ? `[${ip}]` : ip}${ports && `:${ports}`}`);
}

function destinationOf(section: UciSection): string {
  return textOf(section, "dest_ip") === ""
    ? `-j REDIRECT ${listTest("--to-ports", wordsOf(section, "dest_port"))}`
    : `-j DNAT --to-destination ${endOf(section, "dest_ip", "dest_port")}`;
}

function holdsServer(section: UciSection): (network: Cidr) => boolean {
  const server = parseIPv4(textOf(section, "dest_ip"));
  return ({ address, length }) => server !== null && contains(prefix(address, length), server);
}

function findReflecting({ zones }: Fw4, section: UciSection, outer: FirewallZone): readonly FirewallZone[] {
  if (isFalse(section, "reflection") || !isTrue(outer.section, "masq") || textOf(section, "dest_ip") === "")
    return [];
  const own =
    zones.get(textOf(section, "dest")) ??
    [...zones.values()].find(({ addresses }) => addresses.some(holdsServer(section)));
  if (own === undefined) return [];
  const listed = wordsOf(section, "reflection_zone").flatMap((name) => zones.get(name) ?? []);
  return listed.length > 0 ? listed : [own];
}

/**
 * An internal client reaches the server at the external address, and appears as the router, so that the reply returns through the
 * router.
 */
function reflect(
  fw4: Fw4,
  section: UciSection,
  outer: FirewallZone,
  { name, addresses }: FirewallZone,
): void {
  const stated = wordsOf(section, "src_dip");
  const outside = stated.length > 0 ? stated : outer.addresses.map(({ address }) => formatIp(address));
  const own = addresses.find(holdsServer(section)) ?? addresses[0];
  if (own === undefined || outside[0] === undefined) return;
  const inside = listTest(
    "-s",
    addresses.map(({ address, length }) => formatPrefix(prefix(address, length))),
  );
  const asked = protocolTests(section, portTest(section, "src_dport"), IPV4);
  const there = addressTest(fw4, "-d", outside);
  add(fw4, section, `dstnat_${name}`, inside, there, asked, unreadOptions(section), destinationOf(section));
  const port = listTest(
    "--dport",
    wordsOf(section, textOf(section, "dest_port") === "" ? "src_dport" : "dest_port"),
  );
  const seen = textOf(section, "reflection_src") === "external" ? outside[0] : formatIp(own.address);
  const server = listTest("-d", wordsOf(section, "dest_ip"));
  const target = `-j SNAT --to-source ${ruleWord(seen)}`;
  add(fw4, section, `srcnat_${name}`, inside, server, protocolTests(section, port, IPV4), target);
}
