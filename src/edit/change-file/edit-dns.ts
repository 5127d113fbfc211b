import { type EditRefusal, mentionsLink, offsetOf, type Splice } from "#formats/editing/index.js";
import { DNS_WRITERS } from "#formats/index.js";
import { type FileStatement, filesIn } from "#formats/reading/index.js";
import { type ConfigurationFile, etcOf } from "#model/index.js";
import { findIps, formatIp, type Ip, replaceIps } from "#model/ip/index.js";
import { dnsStatements, filesOfEntry, namesServers } from "#plan/review/index.js";
import { readFormat } from "#simulate/boot/index.js";
import type { AimedDns } from "./host-aim.js";
import { type HostDraft, propose } from "./host-draft.js";
import { editResolvConf, editResolvedConf } from "./resolver-files.js";
import { say } from "./setting-messages.js";

const RESOLV_CONF = "/etc/resolv.conf";

/** Writes DNS settings wherever the host takes them from: its network files, and the files of its resolver. */
export function writeDns(draft: HostDraft, dns: AimedDns): EditRefusal | null {
  const files = resolverFiles(draft);
  if (replacesUnread(draft, dns)) return say.resolverUnread();
  for (const [at, text] of files) {
    if (dns.scope === "host" || (dns.scope === "links" && at === RESOLV_CONF))
      setResolverFile(draft, at, text, (at === RESOLV_CONF ? editResolvConf : editResolvedConf)(text, dns));
  }
  const isInert = (entry: ConfigurationFile): boolean =>
    entry.dialect === "ifupdown" && files.has(RESOLV_CONF) && dnsStatements(draft.tree, entry).length === 0;
  const entries = networkEntries(draft).filter((entry) => !isInert(entry));
  if (entries.length === 0) return files.has(RESOLV_CONF) ? null : say.noFile("DNS");
  return (
    entries.reduce<EditRefusal | null>((found, entry) => found ?? writeEntry(draft, entry, dns), null) ??
    checkStated(draft, dns)
  );
}

function replacesUnread(draft: HostDraft, { scope }: AimedDns): boolean {
  return (
    scope !== "lease" &&
    draft.aim.live?.resolver === undefined &&
    resolverFiles(draft).get(RESOLV_CONF) === ""
  );
}

/** The entries that configure interfaces and routes, in a format that Pointsman writes. */
export function networkEntries({ aim }: HostDraft): readonly ConfigurationFile[] {
  return aim.host.configuration.filter(({ dialect }) => dialect in DNS_WRITERS);
}

/** The resolver's files that no program generates, by their place on the host. Proxmox VE always has a plain resolv.conf. */
function resolverFiles({ aim: { host, live }, tree, resolver }: HostDraft): ReadonlyMap<string, string> {
  const etc = etcOf(host);
  if (etc === null || host.os === "openwrt") return new Map();
  const paths = [
    `${etc}/resolv.conf`,
    `${etc}/systemd/resolved.conf`,
    ...filesIn(tree, `${etc}/systemd/resolved.conf.d`, /\.conf$/),
  ];
  const copies = paths.flatMap((path) => {
    const text = tree.read(path);
    return text === null ? [] : [[`/etc${path.slice(etc.length)}`, text] as const];
  });
  const isPlain = live?.resolver === undefined ? host.os === "proxmox" : !live.resolver.isGenerated;
  return new Map([
    ...(isPlain ? [[RESOLV_CONF, live?.resolver?.text ?? ""] as const] : []),
    ...copies,
    ...resolver,
  ]);
}

function setResolverFile({ resolver }: HostDraft, at: string, old: string, text: string): void {
  if (text !== old) resolver.set(at, text);
}

function writeEntry(draft: HostDraft, entry: ConfigurationFile, { links }: AimedDns): EditRefusal | null {
  const configuration = readFormat(draft.tree, entry);
  for (const dns of links.filter(({ link }) => mentionsLink(configuration, link))) {
    const proposed = DNS_WRITERS[entry.dialect]?.({ ...draft.tree, host: entry.host }, entry.path, dns) ?? [];
    const obstacle = "found" in proposed ? proposed : propose(draft, entry, proposed);
    if (obstacle !== null) return say.obstacle("DNS", obstacle);
  }
  return null;
}

/** Reads the result again. The servers of profiles and units that no interface uses may stay. */
function checkStated(draft: HostDraft, dns: AimedDns): EditRefusal | null {
  const { servers, search, scope } = dns;
  const entries = networkEntries(draft);
  const statements = entries.flatMap((entry) => dnsStatements(draft.tree, entry));
  const used = new Set(draft.aim.configuration.steps.map(({ source }) => source.file));
  const isMerged = entries.some(({ dialect }) => dialect === "netplan" || dialect === "nixos");
  const left = statements
    .filter((each) => scope === "host" && namesServers(each) && (isMerged || used.has(each.source.file)))
    .find((each) => wordsOf(each).some((word) => servers?.includes(word) === false));
  if (left !== undefined)
    return say.obstacle("DNS", {
      found: `\`${left.key}\`, which would keep other servers`,
      source: left.source,
    });
  const words = statements.flatMap(wordsOf);
  const missing = [...(servers ?? []), ...(search ?? [])].find((word) => !words.includes(word));
  return missing === undefined
    ? null
    : say.obstacle("DNS", { found: `no place for \`${missing}\``, source: statements[0]?.source ?? null });
}

function wordsOf({ value }: FileStatement): readonly string[] {
  return value.match(/[^\s,;[\]]+/g) ?? [];
}

/** Gives renumbered DNS servers their new addresses. A line that cannot be edited is left to the plan's list of old addresses. */
export function moveDnsServers(draft: HostDraft, moved: ReadonlyMap<Ip, Ip>): void {
  const move = (text: string): string => replaceIps(text, (ip) => moved.get(ip));
  for (const [at, text] of resolverFiles(draft))
    setResolverFile(draft, at, text, text.replace(/^[ \t]*(?:nameserver\s|DNS\s*=).*/gm, move));
  for (const entry of networkEntries(draft)) {
    const texts = new Map(filesOfEntry(draft.tree, entry).map((path) => [path, draft.tree.read(path) ?? ""]));
    if ([...texts.values()].every((text) => move(text) === text)) continue;
    const statements = dnsStatements(draft.tree, entry).filter(
      (each) => namesServers(each) || /(?:DNS|\.dhcp_option|\.server)$/.test(each.key),
    );
    const splices = statements.flatMap((each) => moveIn(each, texts.get(each.source.file) ?? "", moved));
    propose(draft, entry, [...new Map(splices.map((each) => [`${each.start} ${each.path}`, each])).values()]);
  }
}

/** The addresses of a statement are the next ones in its file, unless its value is computed. */
function moveIn(
  { source, value }: FileStatement,
  text: string,
  moved: ReadonlyMap<Ip, Ip>,
): readonly Splice[] {
  const from = offsetOf(text, source) ?? text.length;
  const written = findIps(text.slice(from));
  return findIps(value).flatMap(({ ip }, at) => {
    const [match, to] = [written[at], moved.get(ip)];
    if (match?.ip !== ip || to === undefined) return [];
    const start = from + match.start;
    return [{ path: source.file, start, end: start + match.text.length, text: formatIp(to) }];
  });
}
