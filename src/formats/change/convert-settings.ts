import type { PathStep } from "#formats/document/index.js";
import { dottedSysctl } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { parseIPv6 } from "#model/ip/index.js";
import type { Wish } from "./change.js";
import { checkSysctl } from "./check-sysctl.js";
import type { EntryDocument } from "./schema.js";

interface Entry {
  readonly document: EntryDocument;
  readonly keyAt: (...path: readonly PathStep[]) => Source;
  readonly issues: Issue[];
}

/** The requests of `dns` and `sysctls`. */
export function convertSettings({ document: { dns, sysctls = {} }, keyAt, issues }: Entry): readonly Wish[] {
  const settings = Object.entries(sysctls).map(([name, written]) => {
    const wish = {
      kind: "sysctl",
      key: keyOf(name),
      value: String(written)
        .trim()
        .replace(/[ \t]+/g, " "),
      source: keyAt("sysctls", name),
    } as const;
    issues.push(...checkSysctl(wish));
    return wish;
  });
  if (dns === undefined) return settings;
  const servers = dns.servers === undefined ? null : [...new Set(dns.servers.map(canonicalAddress))];
  return [{ kind: "dns", servers, search: dns.search ?? null, source: keyAt("dns") }, ...settings];
}

/** People write the dot in `eth0.100`, where sysctl.d(5) needs a slash. */
function keyOf(name: string): string {
  return dottedSysctl(name.replace(/^\/proc\/sys\//, "")).replace(
    /(?<=^net\.ipv[46]\.(?:conf|neigh)\.).+(?=\.\w+$)/,
    (link) => link.replaceAll(".", "/"),
  );
}

function canonicalAddress(text: string): string {
  return parseIPv6(text) ?? text;
}
