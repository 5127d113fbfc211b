import { originalTree } from "#formats/secrets/index.js";
import { findResolverFiles, withResolverFiles } from "#formats/systemd/index.js";
import { type DnsEndpoint, dnsPortOf, formatDnsServer } from "#model/dns/index.js";
import {
  type DnsConfiguration,
  type FleetHost,
  grouped,
  type HostId,
  type RequestedFile,
} from "#model/index.js";
import { formatIp, isLoopbackIp, isOnEveryLink } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { AccountedLines } from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The DNS servers that a host uses only after a change. Each is in one of the two lists. */
interface NewDnsServers {
  readonly queried: readonly string[];
  readonly skipped: readonly SkippedServer[];
}

interface SkippedServer {
  readonly host: HostId;
  /** Its address, or its place in the files if it has none. */
  readonly label: string;
  readonly reason: keyof typeof REASONS;
}

const REASONS = {
  tls: "DNS over TLS is not tested",
  local: "a resolver on the host itself may only start with the change",
  "no-interface": "the interface of a link-local address is not known",
  "no-step": "their lines do not change, and only come into effect",
  unread: "the value is not a valid server address, or cannot be evaluated",
} as const;

/** Whether a file on a host holds only settings of its resolver. */
export function isResolverFile({ at }: Pick<RequestedFile, "at">): boolean {
  return /^\/etc\/(?:resolv\.conf|systemd\/resolved\.conf(?:\.d\/[^/]+\.conf)?)$/.test(at);
}

/** Whether a file on a host decides only how names are resolved. Like other DNS settings, it is guarded without an option. */
export function onlyResolvesNames(file: Pick<RequestedFile, "at">): boolean {
  return isResolverFile(file) || file.at === "/etc/hosts";
}

/** Compares a host's DNS settings at both ends. `files`: what the change writes there besides its config files. */
export function findNewDnsServers(
  host: FleetHost,
  { before, after, lines }: NetworkEnds & { readonly lines: AccountedLines },
  files: readonly RequestedFile[],
): NewDnsServers {
  const { old, next } = readBothEnds(host, { before, after }, files);
  const queried = new Set<string>();
  const skipped: SkippedServer[] = [];
  for (const server of listAdded(old, next)) {
    const reason = whyNotQueried(server);
    if (reason === null) queried.add(formatDnsServer(server));
    else skipped.push({ host: host.id, label: formatDnsServer(server), reason });
  }
  const oldWords = new Set(old.flatMap(({ unread }) => unread.map(({ value }) => value)));
  for (const { value, source } of next.flatMap(({ unread }) => unread)) {
    // A value that only nix can evaluate looks the same at both ends, even if it changes.
    const mayBeNew = !oldWords.has(value) || lines.dns.some(({ hosts }) => hosts.includes(host.id));
    if (mayBeNew) skipped.push({ host: host.id, label: `${source.file}:${source.line}`, reason: "unread" });
  }
  return { queried: [...queried], skipped };
}

/** The servers that a host asks after a change, and those of them that are new to it. */
export function listLaterDnsServers(
  host: FleetHost,
  ends: NetworkEnds,
  files: readonly RequestedFile[],
): Readonly<Record<"all" | "added", readonly DnsEndpoint[]>> {
  const { old, next } = readBothEnds(host, ends, files);
  const asked = next.filter(({ role }) => role === "client");
  return { all: asked.flatMap(listEndpoints), added: listAdded(old, asked) };
}

/** The DNS settings that a host uses at both ends. */
export function readBothEnds(
  host: FleetHost,
  { before, after }: NetworkEnds,
  files: readonly RequestedFile[],
): Readonly<Record<"old" | "next", readonly DnsConfiguration[]>> {
  const written = files.filter(isResolverFile);
  const replaced = written.map(({ at, old: text = null }) => ({ at, text }));
  return { old: readUsedDns(before, host, replaced), next: readUsedDns(after, host, written) };
}

/** The caveat for servers that a proved line brings into use, such as `auto` for a stanza that has them. */
export function findAwakenedServers({
  before,
  after,
  lines,
}: NetworkEnds & { readonly lines: AccountedLines }): readonly Caveat[] {
  // These hosts get a guarded step, or a caveat for their lines.
  const named = new Set([...lines.dns, ...lines.unmodelled].flatMap(({ hosts }) => hosts));
  const skipped = [...after.configurations].flatMap(([host, { dns = [] }]) => {
    const old = before.configurations.get(host);
    if (old === undefined || named.has(host)) return [];
    const added = listAdded(
      old.dns ?? [],
      dns.filter(({ role }) => role === "client"),
    );
    return added.map(
      (server): SkippedServer => ({ host, label: formatDnsServer(server), reason: "no-step" }),
    );
  });
  return describeSkippedServers(skipped);
}

/**
 * A check that a NixOS host has taken up its new DNS servers: an activation exits 0 even if it has skipped the unit that sets them.
 * resolvconf also lists the servers that a resolver on the host hides. The text of an IPv6 address may differ, so only IPv4 counts.
 */
export function listResolverChecks(host: HostId, { before, after }: NetworkEnds): readonly string[] {
  const clientsOf = ({ configurations }: Network): readonly DnsConfiguration[] =>
    (configurations.get(host)?.dns ?? []).filter(({ role }) => role === "client");
  const added = listAdded(clientsOf(before), clientsOf(after)).map(({ ip }) => formatIp(ip));
  return [...new Set(added)]
    .filter((address) => !address.includes(":"))
    .map(
      (address) =>
        `{ cat /etc/resolv.conf; resolvconf -l; resolvectl dns; } 2>/dev/null | grep -qwF ${address}`,
    );
}

function readUsedDns(
  { tree, configurations }: Network,
  host: FleetHost,
  written: readonly Pick<RequestedFile, "at" | "text">[],
): readonly DnsConfiguration[] {
  const files = new Map(tree === null ? [] : findResolverFiles(originalTree(tree), host));
  for (const { at, text } of written) files.set(at, text ?? "");
  return withResolverFiles(configurations.get(host.id)?.dns ?? [], files).filter(
    ({ role }) => role !== "announced" && role !== "cleared",
  );
}

function listAdded(
  old: readonly DnsConfiguration[],
  next: readonly DnsConfiguration[],
): readonly DnsEndpoint[] {
  const keyOf = (server: DnsEndpoint): string => `${dnsPortOf(server).protocol} ${formatDnsServer(server)}`;
  const stated = new Set(old.flatMap(listEndpoints).map(keyOf));
  const used = new Set(
    old
      .filter(({ role }) => role === "client")
      .flatMap(listEndpoints)
      .map(keyOf),
  );
  return next.flatMap((dns) => {
    // A server that was only a fallback, or in a spare profile, may never have answered this host.
    const known = dns.role === "client" ? used : stated;
    return listEndpoints(dns).filter((server) => !known.has(keyOf(server)));
  });
}

/** A link-local server of an interface is on that interface. */
function listEndpoints({ servers, link }: DnsConfiguration): readonly DnsEndpoint[] {
  return servers.map((server) => ({ ...server, zone: server.zone ?? link }));
}

function whyNotQueried({ ip, zone, transport }: DnsEndpoint): SkippedServer["reason"] | null {
  if (transport === "tls") return "tls";
  if (isLoopbackIp(ip)) return "local";
  return isOnEveryLink(ip) && zone === null ? "no-interface" : null;
}

/** One caveat for each reason. */
export function describeSkippedServers(skipped: readonly SkippedServer[]): readonly Caveat[] {
  return grouped(skipped, ({ reason }) => reason).map((group) => {
    const hosts = fewQuoted([...new Set(group.map(({ host }) => host))]);
    const labels = fewQuoted([...new Set(group.map(({ label }) => label))]);
    return {
      kind: "dns",
      message: `New DNS servers of ${hosts} are not queried before the change, because ${REASONS[group[0].reason]}: ${labels}. Check them yourself.`,
    };
  });
}
