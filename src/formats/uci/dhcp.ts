import { type ConfigurationDraft, newDraft, parseUnsigned } from "#formats/reading/index.js";
import type { DhcpRange, HostConfiguration, HostFacts } from "#model/index.js";
import { addressCount, hostPart, offsetIp, parseIPv4, prefix } from "#model/ip/index.js";
import { readReservations } from "./dhcp-hosts.js";
import { buildPool, isServed, type Pool, type ServerAddress } from "./dhcp-pools.js";
import { convertDnsmasqDns, listAnswers } from "./dns.js";
import { isFalse, optionValue, type UciDocument, type UciSection } from "./document.js";
import { finishDraft } from "./draft.js";
import { say } from "./messages.js";

/** Defaults of OpenWrt's /etc/init.d/dnsmasq. */
const DEFAULT_START = "100";
const DEFAULT_LIMIT = "150";

/**
 * The ranges and reservations of a `dhcp` file. `addresses` has the first address of each static interface, as only those are served;
 * null where there is no `network` file.
 */
export function convertDhcp(
  document: UciDocument,
  addresses: ReadonlyMap<string, ServerAddress> | null,
  host: HostFacts | undefined,
): HostConfiguration {
  const draft = newDraft(document.issues);
  const servers = document.sections.filter(({ type }) => type === "dnsmasq" || type === "odhcpd");
  const pools: Pool[] = [];
  for (const section of document.sections) {
    const name = optionValue(section, "interface")?.text;
    if (section.type !== "dhcp" || name === undefined || !isServed(section, servers, host)) continue;
    const server = addresses?.get(name);
    if (server !== undefined) pools.push(buildPool(section, server));
    else if (addresses === null) draft.issues.push(say.dhcpRange(section, name, rangeFacts(section)));
  }
  for (const pool of pools) if (hasRange(pool.section)) addRange(pool, draft);
  const dhcpReservations = readReservations(document, pools);
  const answers = listAnswers(document);
  return {
    ...finishDraft(draft),
    ...(answers.length > 0 && { answers }),
    dns: convertDnsmasqDns(document),
    ...(dhcpReservations.length === 0 ? {} : { dhcpReservations }),
  };
}

function hasRange(section: UciSection): boolean {
  return !isFalse(section, optionValue(section, "dynamicdhcpv4") === null ? "dynamicdhcp" : "dynamicdhcpv4");
}

function boundsOf(section: UciSection): { readonly start: string; readonly limit: string } {
  return {
    start: optionValue(section, "start")?.text ?? DEFAULT_START,
    limit: optionValue(section, "limit")?.text ?? DEFAULT_LIMIT,
  };
}

function rangeFacts(section: UciSection): string {
  const { start, limit } = boundsOf(section);
  const lease = optionValue(section, "leasetime");
  return `\`limit\` \`${limit}\` addresses from offset \`start\` \`${start}\`${lease === null ? "" : `, \`leasetime\` \`${lease.text}\``}`;
}

function addRange({ section, server, length }: Pool, draft: ConfigurationDraft): void {
  const bounds = boundsOf(section);
  const dotted = parseIPv4(bounds.start);
  const start = dotted === null ? parseBound(bounds.start) : hostPart(dotted, length);
  const limit = parseBound(bounds.limit);
  const range = start === null || limit === null ? null : rangeOf({ ...server, length }, start, limit);
  const { source } = optionValue(section, "start") ?? section;
  if (range === null) draft.issues.push(say.badRange(source, section, rangeFacts(section)));
  else draft.dhcpRanges.push({ ...range, link: server.link, source });
}

/** A script reads these, not netifd. Its releases differ on a leading zero, which is taken for padding. */
function parseBound(text: string): number | null {
  return parseUnsigned(text.replace(/^0+(?=\d)/, ""));
}

/** The arithmetic of OpenWrt's ipcalc.sh: the range excludes the network and broadcast addresses and, at its ends, the server. */
function rangeOf(
  server: ServerAddress,
  start: number,
  limit: number,
): Pick<DhcpRange, "network" | "first" | "last"> | null {
  const network = prefix(server.ip, server.length);
  const own = hostPart(server.ip, server.length);
  const highest = addressCount(server.length) - 2;
  let first = Math.max(start, 1);
  if (first === own) first += 1;
  let last = Math.min(first + limit - 1, highest);
  if (last === own) last -= 1;
  if (first > last) return null;
  return { network, first: offsetIp(network.address, first), last: offsetIp(network.address, last) };
}
