import type { CheckInput } from "#checks/index.js";
import { STATEMENT_PARSERS } from "#formats/index.js";
import { listNixosStatements } from "#formats/nixos/index.js";
import type { FileStatement } from "#formats/reading/index.js";
import {
  attempt,
  type ConfigurationFile,
  type ConfigurationTree,
  type FleetHost,
  type HostId,
  ok,
} from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { type Network, readFormat, recordingTree } from "#simulate/boot/index.js";
import type { ChangedStatement } from "./compare-statements.js";

/** Whether a statement names servers that the host itself asks, unlike those that it hands out by DHCP or announces as a router. */
export function namesServers({ effect, key }: FileStatement): boolean {
  return (
    effect === "dns" &&
    /^(?!dhcp\.|.*(?:dhcpserver|sendra)).*(?:nameservers?(?:\.addresses)?|\.dns)$/i.test(key)
  );
}

/** The DNS servers that only the statements of the target name. */
export function findAddedServers(
  statements: Readonly<Record<"before" | "after", readonly FileStatement[]>>,
): readonly string[] {
  const [old = [], young = []] = [statements.before, statements.after].map((side) =>
    side.filter(namesServers).flatMap(({ value }) => listDnsServers(value)),
  );
  return young.filter((address) => !old.includes(address));
}

/** The addresses in a list of DNS servers. Loopback is left out: a local resolver may only start with the change. */
export function listDnsServers(text: string): readonly string[] {
  return text.split(/[^\w.:%-]+/).filter((word) => parseIp(word) !== null && !/^(?:127\.|::1$)/.test(word));
}

/** The DNS servers in each host's config files. An unreadable file has already been reported by its reader. */
export function findStatedServers(network: Network): NonNullable<CheckInput["statedDns"]> {
  return network.fleet?.hosts.flatMap((host) => listStatedServers(network, host)) ?? [];
}

/** The same for one host. */
export function listStatedServers(
  { tree }: Network,
  { id: host, configuration }: FleetHost,
): NonNullable<CheckInput["statedDns"]> {
  if (tree === null) return [];
  const read = attempt(() => ok(configuration.flatMap((entry) => dnsStatements(tree, entry))));
  return (read.ok ? read.value : []).filter(namesServers).flatMap(({ value, source }) =>
    listDnsServers(value)
      .flatMap((text) => parseIp(text) ?? [])
      .map((ip) => ({ host, ip, source })),
  );
}

/** The statements of an entry that concern name resolution. */
export function dnsStatements(tree: ConfigurationTree, entry: ConfigurationFile): readonly FileStatement[] {
  const { dialect, path, host } = entry;
  if (dialect === "k3s") return [];
  const all: readonly FileStatement[] =
    dialect === "nixos"
      ? listNixosStatements({ ...tree, host }, path, "dns")
      : filesOfEntry(tree, entry).flatMap((file) => STATEMENT_PARSERS[dialect](tree.read(file) ?? "", file));
  return all.filter(({ effect }) => effect === "dns");
}

/** The files that an entry of a host's configuration reads. */
export function filesOfEntry(tree: ConfigurationTree, entry: ConfigurationFile): readonly string[] {
  const recording = recordingTree(tree);
  readFormat(recording, entry);
  return [...recording.opened];
}

/** Whether the same DNS settings only go along as an interface gives up its addresses. The host's daemon reads them with that change. */
export function followsAddresses(
  changed: readonly ChangedStatement<FileStatement>[],
  id: HostId,
  ends: Readonly<Record<"before" | "after", Network>>,
): boolean {
  if (changed.length === 0) return false;
  const settingsOf = (wanted: "before" | "after"): string =>
    changed
      .flatMap(({ side, statement: { key, value } }) =>
        side === wanted ? `${key.split(/[. ]/).at(-1)}=${value}` : [],
      )
      .sort(byKey)
      .join("\n");
  const linksOf = ({ snapshot }: Network) => snapshot.hosts.get(id)?.addresses.map(({ link }) => link) ?? [];
  const [old, now] = [linksOf(ends.before), linksOf(ends.after)];
  const isMove = old.some((link) => !now.includes(link)) && now.some((link) => !old.includes(link));
  return isMove && settingsOf("before") === settingsOf("after");
}

/** The order of one key's values matters. */
function byKey(a: string, b: string): number {
  return a.replace(/=.*/, "").localeCompare(b.replace(/=.*/, ""), "en");
}
