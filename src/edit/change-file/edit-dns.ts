import type { DesiredDns, EditRefusal, SettingEdit } from "#formats/editing/index.js";
import { findResolverFiles, type ResolverFiles } from "#formats/systemd/index.js";
import {
  type ConfigurationFile,
  type ConfigurationTree,
  err,
  etcOf,
  isNetworkEntry,
  ok,
  RESOLV_CONF,
  type Result,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { readFormat } from "#simulate/boot/index.js";
import type { HostAim } from "./host-aim.js";
import { editResolvConf, editResolvedConf, renumberResolverFile } from "./resolver-files.js";
import { say } from "./setting-messages.js";

/** A host takes its DNS settings from two places. */
interface DnsChanges {
  /** For its network files. */
  readonly edits: readonly SettingEdit[];
  /** The changed files of its resolver. They may exist only on the host, so they are written like those under `files`. */
  readonly resolverFiles: ResolverFiles;
}

/** What gives a host its desired DNS settings, and its renumbered servers their new addresses. */
export function findDnsChanges(
  desired: HostAim,
  tree: ConfigurationTree,
  moves: ReadonlyMap<Ip, Ip>,
): Result<DnsChanges, EditRefusal> {
  const { host, dns, configuration } = desired;
  const files = dns.length + moves.size === 0 ? new Map<string, string>() : findPlainFiles(desired, tree);
  const refusal = refuseDns(desired, files);
  if (refusal !== null) return err(refusal);
  // Without resolvconf, nothing reads the `dns-` options of ifupdown. They are kept up to date, but not added.
  const isIgnored = (entry: ConfigurationFile): boolean =>
    entry.dialect === "ifupdown" && files.has(RESOLV_CONF) && readFormat(tree, entry).dns?.length === 0;
  const written = host.configuration.filter(isNetworkEntry).every(isIgnored) ? [] : dns;
  const edits = written.map((to): SettingEdit => ({ subject: "dns", link: null, from: null, to }));
  const usesMoved = configuration.dns?.some(({ servers }) => servers.some(({ ip }) => moves.has(ip)));
  // The servers that `dhcp: false` has just taken from a lease may move too.
  if (usesMoved || (moves.size > 0 && written.length > 0))
    edits.push({ subject: "dns-renumber", link: null, from: null, to: moves });
  const resolverFiles = new Map<string, string>();
  for (const [at, old] of files) {
    const edited = dns.reduce((text, each) => editResolverFile(at, text, each), old);
    const text = renumberResolverFile(at, edited, moves);
    if (text !== old) resolverFiles.set(at, text);
  }
  return ok({ edits, resolverFiles });
}

/** The resolver's files that no program generates. Proxmox VE always has a plain resolv.conf, and OpenWrt never. */
function findPlainFiles({ host, live }: HostAim, tree: ConfigurationTree): ResolverFiles {
  if (etcOf(host) === null || host.os === "openwrt") return new Map();
  const copies = findResolverFiles(tree, host);
  const isPlain = live?.resolver === undefined ? host.os === "proxmox" : !live.resolver.isGenerated;
  return isPlain ? new Map([[RESOLV_CONF, live?.resolver?.text ?? ""], ...copies]) : copies;
}

function refuseDns({ host, live, dns }: HostAim, files: ResolverFiles): EditRefusal | null {
  if (dns.length === 0) return null;
  const isUnread = live?.resolver === undefined && files.get(RESOLV_CONF) === "";
  if (isUnread && dns.some(({ scope }) => scope !== "lease")) return say.resolverUnread();
  if (!files.has(RESOLV_CONF) && !host.configuration.some(isNetworkEntry)) return say.noFile("DNS");
  // A later entry may have removed the interface that was to get them.
  const isHomeless = dns.some(({ servers, links }) =>
    servers?.some((server) => !links.some((share) => share.servers?.includes(server))),
  );
  return isHomeless ? say.noDnsLink(host.source) : null;
}

/** resolv.conf knows no interfaces, so it also takes what is meant for some of them. A lease never reaches a plain file. */
function editResolverFile(at: string, text: string, dns: DesiredDns): string {
  if (at === RESOLV_CONF) return dns.scope === "lease" ? text : editResolvConf(text, dns);
  return dns.scope === "host" ? editResolvedConf(text, dns) : text;
}
