import { cutIssues } from "#formats/reading/index.js";
import { isDnsmasqForward, parseDnsmasqServer } from "#model/dns/index.js";
import {
  buildDns,
  type ConfigurationTree,
  type DhcpRange,
  type DnsConfiguration,
  emptyConfiguration,
  type HostConfiguration,
  type Issue,
  linkName,
  parseServedOption,
  parseServedRecords,
  readDnsServers,
  type ServedAnswer,
} from "#model/index.js";
import { formatIp, type Ip, prefix } from "#model/ip/index.js";
import { type Client, type DnsmasqRange, parseClient, parseOption, parseRange } from "./entries.js";
import { loadSettings } from "./files.js";
import { say } from "./messages.js";
import { type DnsmasqSetting, refuse } from "./parse.js";
import { findReservations } from "./reservations.js";
import { readService } from "./service.js";
import { readTagRules } from "./tags.js";

/** Reads a dnsmasq file or directory and returns what it hands out by DHCP and where it forwards queries; it sets nothing in the kernel. Never throws. */
export function readDnsmasq(tree: ConfigurationTree, path: string): HostConfiguration {
  const issues: Issue[] = [];
  const settings = loadSettings(tree, path, issues);
  const all = (pattern: RegExp): readonly DnsmasqSetting[] =>
    settings.filter(({ name }) => pattern.test(name));
  const advertisersOf = (range: DnsmasqSetting) => listAdvertisers(range, all(/^interface$/));
  const ipv6Daemons = all(/^dhcp-range$/).flatMap(advertisersOf);
  const ranges = all(/^dhcp-range$/)
    .filter((setting) => advertisersOf(setting).length === 0)
    .flatMap((setting) => parseRange(setting, issues) ?? []);
  const clients = readClients(all(/^dhcp-host$/), issues);
  const options = all(/^dhcp-option(?:-force)?$/).flatMap((setting) => parseOption(setting) ?? []);
  const ignored = all(/^dhcp-ignore$/).map(({ fields }) =>
    fields.flatMap((field) => field.replace(/^(?:tag|net):/, "") || []),
  );
  const rules = readTagRules(settings, [...ranges, ...clients]);
  const isRunning = issues.every(({ severity }) => severity !== "error");
  for (const { name, source } of all(/^(?:conf-script|read-ethers|shared-network)$/))
    issues.push(say.unreadOption(source, name));
  const server = { ranges: isRunning ? ranges : [], clients, options, ignored, rules };
  const dhcpReservations = findReservations(server, issues);
  const answers = all(/^(?:dhcp-option(?:-force)?|address|host-record)$/).flatMap(readAnswers);
  return {
    ...emptyConfiguration(),
    ...(answers.length > 0 && { answers }),
    ...(isRunning && { dnsmasq: [readService(settings, ranges, rules)] }),
    dhcpRanges: server.ranges.flatMap(poolOf),
    dhcpReservations,
    ...(ipv6Daemons.length > 0 && { ipv6Daemons }),
    dns: all(/^(?:server|local|rev-server)$/).flatMap(readUpstream),
    issues: cutIssues(issues, say.tooMany),
  };
}

/** A range that only sends router advertisements hands out no address. Empty for other ranges, and if its interfaces are not known. */
function listAdvertisers(
  { fields, source }: DnsmasqSetting,
  interfaces: readonly DnsmasqSetting[],
): NonNullable<HostConfiguration["ipv6Daemons"]> {
  if (!fields.includes("ra-stateless") && !fields.includes("ra-only")) return [];
  const constructed = fields.flatMap((field) => /^constructor:(.+)/.exec(field)?.[1] ?? []);
  const names = constructed.length > 0 ? constructed : interfaces.flatMap((each) => each.fields);
  if (!names.every((name) => /^[\w.-]{1,15}$/.test(name))) return [];
  return names.map((name) => ({ role: "advertises", link: linkName(name), protocol: "ra", source }));
}

/** `rev-server` has a subnet before its server. */
function readUpstream({ name, fields, source }: DnsmasqSetting): readonly DnsConfiguration[] {
  const value = fields[name === "rev-server" ? 1 : 0] ?? "";
  if (!isDnsmasqForward(value)) return [];
  return [buildDns(source, { role: "upstream", ...readDnsServers([{ value, source }], parseDnsmasqServer) })];
}

function readAnswers({ name, fields, source }: DnsmasqSetting): readonly ServedAnswer[] {
  if (name.startsWith("dhcp-")) return parseServedOption(fields, source);
  return parseServedRecords(
    fields.flatMap((field) => field.split("/")),
    source,
  );
}

function readClients(settings: readonly DnsmasqSetting[], issues: Issue[]): readonly Client[] {
  const taken = new Set<Ip>();
  return settings.flatMap((setting) => {
    const client = parseClient(setting, issues);
    if (client === null || client.ip === null) return client ?? [];
    const isTaken = taken.has(client.ip);
    taken.add(client.ip);
    if (isTaken)
      issues.push(refuse(setting, "an address that no other `dhcp-host` uses", formatIp(client.ip)));
    return isTaken ? [] : client;
  });
}

function poolOf({ first, last, length, source }: DnsmasqRange): readonly DhcpRange[] {
  return last === null
    ? []
    : [{ link: null, network: length === null ? null : prefix(first, length), first, last, source }];
}
