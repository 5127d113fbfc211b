import type { DnsSettings } from "#formats/editing/index.js";

/** A resolv.conf(5) with these settings. Other lines stay. */
export function editResolvConf(text: string, { servers, search }: DnsSettings): string {
  const domains = search && (search.length === 0 ? [] : [`search ${search.join(" ")}`]);
  const searched = replaceMatches(text, /^(?:search|domain)\s/, domains);
  return replaceMatches(searched, /^nameserver\s/, servers?.map((server) => `nameserver ${server}`) ?? null);
}

/**
 * A resolved.conf(5) whose global settings, if it has any, are these. They are used along with those of the interfaces. Routing domains
 * stay, and so does a file that only sends some domains to a server of their own, as `Domains=~consul` does.
 */
export function editResolvedConf(text: string, { servers, search }: DnsSettings): string {
  const linesOf = (key: string): RegExp => new RegExp(`^([ \\t]*${key}[ \\t]*=[ \\t]*)(\\S.*)`, "gm");
  const domains = [...text.matchAll(linesOf("Domains"))].flatMap(([, , value = ""]) =>
    value.trim().split(/\s+/),
  );
  if (domains.length > 0 && domains.every((domain) => /^~[^.]/.test(domain))) return text;
  const set = (old: string, key: string, items: readonly string[] | null): string =>
    old.replace(linesOf(key), (line, start: string, value: string) => {
      const words = value.trim().split(/\s+/);
      const routed = words.filter((word) => word.startsWith("~"));
      return items === null || routed.length === words.length
        ? line
        : start + [...items, ...routed].join(" ");
    });
  return set(set(text, "DNS", servers), "Domains", search);
}

function replaceMatches(text: string, pattern: RegExp, added: readonly string[] | null): string {
  if (added === null) return text;
  const lines = text === "" ? [] : text.replace(/\n$/, "").split("\n");
  const first = lines.findIndex((line) => pattern.test(line));
  const kept = lines.filter((line) => !pattern.test(line));
  return kept
    .toSpliced(first === -1 ? kept.length : first, 0, ...added)
    .map((line) => `${line}\n`)
    .join("");
}
