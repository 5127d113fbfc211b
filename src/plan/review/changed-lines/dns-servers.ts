import { STATEMENT_PARSERS } from "#formats/index.js";
import { listNixosStatements } from "#formats/nixos/index.js";
import type { FileStatement } from "#formats/reading/index.js";
import type { ConfigurationFile, ConfigurationTree, HostId } from "#model/index.js";
import { type Network, readFormat, recordingTree } from "#simulate/boot/index.js";
import type { ChangedStatement } from "./compare-statements.js";

/** Whether a statement names servers that the host itself asks, unlike those that it hands out by DHCP or announces as a router. */
export function namesServers({ effect, key }: FileStatement): boolean {
  return (
    effect === "dns" &&
    /^(?!dhcp\.|.*(?:dhcpserver|sendra)).*(?:nameservers?(?:\.addresses)?|\.dns)$/i.test(key)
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
