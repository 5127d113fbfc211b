import { startOf, withoutMark } from "#formats/reading/index.js";
import {
  type Firewall,
  groupBy,
  type Host,
  hasRole,
  type Issue,
  iptablesOf,
  isReservedBy,
  linkName,
  roleOfLink,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { POD_NETWORKS } from "#model/software/index.js";
import { parseIpsets } from "./ipset.js";
import type { RuleCache } from "./iptables-save.js";
import { parseIpvs } from "./ipvs.js";
import { say } from "./messages.js";
import { readTables } from "./read-tables.js";
import { ipv6NameOf, ruleFilesOf, SHARED_FILES } from "./rule-files.js";

/** The available data about one host's firewall. */
export interface FirewallInput extends Pick<Firewall, "filteredBridges" | "hairpinPorts"> {
  /** The prefix of file names in source locations. */
  readonly folder: string;
  /** The text of a file listed in docs/snapshot.md; null if it was not read. */
  readonly read: (name: string) => string | null;
  /** The names of the host's links. */
  readonly links: readonly string[];
  readonly cache: RuleCache;
}

/**
 * Reads a host's firewall for one family. An empty file means no rules; a missing or broken file leaves unknown filters in addition to those that were
 * read.
 */
export function readFirewall(input: FirewallInput, family: Family = IPV4): Pick<Host, "firewall" | "filter"> {
  const { folder, cache, filteredBridges, hairpinPorts } = input;
  const files = readFiles(input, family);
  const missing = ruleFilesOf(family).filter((name) => !files.has(name));
  const { tables, native, broken } = readTables({ folder, texts: files, cache, family });
  if (files.has("nft.json")) files.set("nft.json", native);
  for (const name of broken.keys()) files.delete(name);
  const sets = readIpsets(input, files, family);
  const ipvs = files.get("ipvs.txt");
  const bridged = settingOf(files.get("bridge.txt"), `bridge-nf-call-${iptablesOf(family)}`);
  const firewall: Firewall = {
    tables,
    ipsets: sets.ipsets,
    isTracking: needsConntrack(files, family),
    isLoose: settingOf(files.get("conntrack.txt"), "nf_conntrack_tcp_loose") !== 0,
    seesBridged: bridged === null ? null : bridged !== 0,
    seesTagged: settingOf(files.get("bridge.txt"), "bridge-nf-filter-vlan-tagged") === 1,
    filteredBridges,
    hairpinPorts,
    virtualServers: ipvs === undefined ? null : parseIpvs(`${folder}/ipvs.txt`, ipvs, family),
    ...findProgrammed(input.links, files.get("bpf.txt")),
    // Both families share one table.
    connections: family === IPV4 ? readConnections(folder, files.get("conntrack.txt")) : null,
    files,
  };
  const unread = missing.length === 0 ? null : say.notRead(startOf(`${folder}/${missing[0]}`), missing);
  const issue = [...broken.values()][0] ?? unread ?? sets.issue;
  const seesBridged = bridged !== 0 || filteredBridges.length > 0 || !files.has("nft.json");
  const isThere =
    tables.length +
      firewall.programmedLinks.length +
      (firewall.virtualServers?.length ?? 0) +
      (firewall.connections?.count ?? 0) >
    0;
  return { ...(isThere ? { firewall } : {}), ...(issue === null ? {} : { filter: { issue, seesBridged } }) };
}

function readFiles({ read }: FirewallInput, family: Family): Map<string, string> {
  const files = new Map<string, string>();
  for (const name of new Set([...ruleFilesOf(family), ...SHARED_FILES])) {
    const text = (family === IPV4 ? null : read(ipv6NameOf(name))) ?? read(name);
    if (text !== null) files.set(name, withoutMark(text));
  }
  // A node's sets are large, and usually all for IPv4.
  if (
    family !== IPV4 &&
    !ruleFilesOf(family)
      .slice(0, 2)
      .some((name) => files.get(name)?.includes("-set "))
  )
    files.set("ipset.txt", "");
  return files;
}

function readIpsets(
  { folder, cache }: FirewallInput,
  files: Firewall["files"],
  family: Family,
): Pick<Firewall, "ipsets"> & { readonly issue: Issue | null } {
  const text = files.get("ipset.txt");
  if (text === undefined) return { ipsets: null, issue: null };
  const changes =
    text === ""
      ? []
      : ruleFilesOf(family).flatMap((name) => [
          ...(files.get(name) ?? "").matchAll(/ --(?:add|del)-set (\S+)/g),
        ]);
  const sets = parseIpsets(`${folder}/ipset.txt`, text, {
    cache,
    family,
    written: new Set(changes.map(([, name = ""]) => name)),
  });
  return sets.ok ? { ipsets: sets.value, issue: null } : { ipsets: null, issue: sets.error };
}

/** Words, outside quotes, that enable conntrack when a rule is loaded (nf_ct_netns_get). */
const TRACKING =
  /^[^"#\n]*(?:"(?:[^"\\\n]|\\.)*"[^"\n]*)* (?:-m (?:state|conn\w+|helper)|-j (?:[DS]NAT|MASQUERADE|REDIRECT|NETMAP|CONN(?:SEC)?MARK|SYNPROXY|CT(?! --notrack)))(?!\S)/m;
const NATIVE_TRACKING =
  /\{"(?:ct|ct count|ct helper|[ds]nat|masquerade|redirect|flow|synproxy)":|"type":"(?:match|target)","name":"(?:conn|state|[DS]NAT|MASQ)/;

function needsConntrack(files: Firewall["files"], family: Family): boolean {
  return ruleFilesOf(family).some((name) =>
    (name === "nft.json" ? NATIVE_TRACKING : TRACKING).test(files.get(name) ?? ""),
  );
}

/** Links that Cilium and Calico create only to attach their programs to; they reveal those programs if `tc` was not queried. */
function isProgrammed(name: string): boolean {
  return isReservedBy(name, "Cilium") || (isReservedBy(name, "Calico") && hasRole(name, "cni"));
}

const NODE_PROGRAMS = POD_NETWORKS.flatMap(({ podNetwork }) => podNetwork?.nodePrograms ?? []);

/** Each line of `listed` has a link, a kind of hook and, if it is known, the program's name. */
function findProgrammed(
  links: readonly string[],
  listed = "",
): Pick<Firewall, "programmedLinks" | "podNetworkLinks"> {
  const seen = groupBy(
    listed.split("\n").map((line) => line.trim().split(" ")),
    ([link]) => link,
  );
  const isCilium = links.includes("cilium_host");
  const programmedLinks = links
    .filter(
      (name) => seen.has(name) || isProgrammed(name) || (isCilium && roleOfLink(name)?.software === "Cilium"),
    )
    .map(linkName);
  const podNetworkLinks = programmedLinks.filter(
    (name) =>
      !isProgrammed(name) &&
      seen.get(name)?.every(([, , program = ""]) => NODE_PROGRAMS.some((known) => known.test(program))),
  );
  return { programmedLinks, ...(podNetworkLinks.length > 0 && { podNetworkLinks }) };
}

function readConnections(folder: string, text: string | undefined): Firewall["connections"] {
  const [count, limit] = [settingOf(text, "nf_conntrack_count"), settingOf(text, "nf_conntrack_max")];
  return count === null || limit === null
    ? null
    : { count, limit, source: startOf(`${folder}/conntrack.txt`) };
}

function settingOf(text: string | undefined, name: string): number | null {
  const value = new RegExp(`^[ \\t]*net\\.\\w+\\.${name}\\s*=\\s*(\\d+)`, "m").exec(text ?? "")?.[1];
  return value === undefined ? null : Number(value);
}
