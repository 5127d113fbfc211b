import type { FileStatement } from "#formats/reading/index.js";
import type { HostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangedStatement } from "./compare-statements.js";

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
