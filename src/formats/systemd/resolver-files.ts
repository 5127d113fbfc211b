import { filesIn } from "#formats/reading/index.js";
import {
  attempt,
  type ConfigurationTree,
  type DnsConfiguration,
  etcOf,
  type FleetHost,
  ok,
  parseResolvConf,
  RESOLV_CONF,
} from "#model/index.js";
import { parseResolvedConf, readResolvedDns, withTransport } from "./dns.js";

/** The texts of resolv.conf, resolved.conf and its drop-ins, by their place on the host. No entry of the fleet file names them. */
export type ResolverFiles = ReadonlyMap<string, string>;

/** The copies of those files in a host's directory. */
export function findResolverFiles(tree: ConfigurationTree, host: FleetHost): ResolverFiles {
  const files = new Map<string, string>();
  const etc = etcOf(host);
  if (etc === null) return files;
  const dropIns = filesIn(tree, `${etc}/systemd/resolved.conf.d`, /\.conf$/);
  for (const path of [`${etc}/resolv.conf`, `${etc}/systemd/resolved.conf`, ...dropIns]) {
    // In a copy of /etc, resolv.conf is often a link that leads out of the directory.
    const text = attempt(() => ok(tree.read(path)));
    if (text.ok && text.value !== null) files.set(`/etc${path.slice(etc.length)}`, text.value);
  }
  return files;
}

/** All DNS settings of a host. Those of its network files take their default transport from resolved.conf. */
export function withResolverFiles(
  ofNetwork: readonly DnsConfiguration[],
  files: ResolverFiles,
): readonly DnsConfiguration[] {
  // Sorted by path, resolved.conf comes before its drop-ins, as systemd reads them.
  const entries = [...files.keys()]
    .filter((at) => at !== RESOLV_CONF)
    .sort()
    .flatMap((at) => parseResolvedConf(files.get(at) ?? "", at));
  return [
    ...ofNetwork.map((dns) => withTransport(dns, entries)),
    parseResolvConf(files.get(RESOLV_CONF) ?? ""),
    ...readResolvedDns(entries),
  ];
}
