import type { FileStatement } from "#formats/reading/index.js";
import { fixedAddresses, type HostId, holdsIp, networkOf } from "#model/index.js";
import { contains, findIps, type Ip, replaceIps } from "#model/ip/index.js";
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

/** The lines of a dnsmasq that only get other addresses in the place of some that no host keeps, or in a subnet that its own host leaves. */
export function findMovedLines<Changed extends ChangedStatement<FileStatement>>(
  changed: readonly Changed[],
  id: HostId,
  { before, after }: Readonly<Record<"before" | "after", Network>>,
): readonly Changed[] {
  const isHeld = ({ snapshot }: Network, ip: Ip): boolean =>
    [...snapshot.hosts.values()].some((host) => holdsIp(host, ip));
  const isOnLink = ({ snapshot }: Network, ip: Ip): boolean =>
    fixedAddresses(snapshot.hosts.get(id)).some((own) => contains(networkOf(own), ip));
  const isLeft = (ip: Ip): boolean => [isHeld, isOnLink].some((has) => has(before, ip) && !has(after, ip));
  const follows = (old: string, next: string): boolean => {
    const [was, is] = [findIps(old), findIps(next)];
    const [oldRest, nextRest] = [old, next].map((text) => replaceIps(text, () => was[0]?.ip));
    return oldRest === nextRest && was.every(({ ip }, at) => ip === is[at]?.ip || isLeft(ip));
  };
  return changed.filter(({ side, statement: { value }, others }) =>
    others.some((other) => (side === "before" ? follows(value, other) : follows(other, value))),
  );
}

/** The order of one key's values matters. */
function byKey(a: string, b: string): number {
  return a.replace(/=.*/, "").localeCompare(b.replace(/=.*/, ""), "en");
}
