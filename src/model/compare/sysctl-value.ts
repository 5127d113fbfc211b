import type { Host } from "../host.js";
import { type LinkName, linkName } from "../identifiers.js";
import { memoized } from "../memoized.js";
import { ownedPart } from "../owners/owned-part.js";
import { linkSysctl, readSysctl } from "../sysctl.js";

/** Keys of one link: `conf.LINK.KEY`, dots of the link's name as slashes. */
export const LINK_KEY = /^conf\.(.+)\.([a-z0-9_]+)$/;

/** The effective value of a key on a host: the one set, otherwise the kernel's fallback. */
export function sysctlValue({ sysctls }: Host, key: string): number {
  const own = sysctls.get(key);
  if (own !== undefined) return own;
  const [, owner, name = ""] = LINK_KEY.exec(key) ?? [];
  if (key === "ip_forward" || name === "forwarding") {
    const fallbacks = owner === "all" || owner === undefined ? [] : ["conf.default.forwarding"];
    const found = [...fallbacks, "ip_forward", "conf.all.forwarding"].find((each) => sysctls.has(each));
    return found === undefined ? 0 : (sysctls.get(found) ?? 0);
  }
  const link = linkOfSysctl(key);
  return link === null ? readSysctl(sysctls, key) : linkSysctl(sysctls, link, name);
}

/** The link that a key belongs to, or null for host-wide keys. */
export const linkOfSysctl = memoized((key: string): LinkName | null => {
  const [, owner] = LINK_KEY.exec(key) ?? [];
  if (owner === undefined || owner === "all" || owner === "default") return null;
  return linkName(owner.replaceAll("/", "."));
});

/** Keys that may differ: those set on either side, except for links that the target lacks or other software owns. */
export function sysctlKeys(host: Host, after: Host): readonly string[] {
  if (host.sysctls === after.sysctls) return [];
  const owned = new Set(ownedPart(after).links);
  const links = new Set(after.links.filter((link) => !owned.has(link)).map((link) => link.name));
  return [...new Set([...after.sysctls.keys(), ...host.sysctls.keys()])].filter((key) => {
    const link = linkOfSysctl(key);
    return link === null || links.has(link);
  });
}
