import { dottedSysctl, wordSet } from "#formats/reading/index.js";
import type { Sysctls } from "#model/index.js";
import { say } from "./messages.js";
import { linesOf } from "./plain-words.js";
import type { FolderReading } from "./reading.js";

const LINE = /^([^=\s]+)\s*=\s*(.*)$/;
/** Comments, and sysctl(8) errors about unreadable keys that do not affect routing, such as `tcp_fastopen_key`. */
const PASSED_OVER = /^(?:[#;]|sysctl: .* key ["'](?!net\.ipv4\.(?:conf\.|ip_forward)))/;

/** The keys of `net.ipv6.conf.LINK` that decide which addresses and routes a host gets, and where packets go. */
export const IPV6_LINK_KEYS: ReadonlySet<string> =
  wordSet(`accept_dad accept_ra accept_redirects addr_gen_mode autoconf disable_ipv6
  force_forwarding forwarding ignore_routes_with_linkdown keep_addr_on_down mtu proxy_ndp use_oif_addrs_only use_tempaddr`);

/** The sysctls of both families. */
export interface BothSysctls {
  readonly ipv4: Sysctls;
  /** null if the file does not mention any. */
  readonly ipv6: Sysctls | null;
}

/**
 * Reads `sysctl` lines (`net.ipv4.conf.eth0/100.rp_filter = 1`, dots and slashes in either role as sysctl(8) allows) and keeps the
 * numbers below `net.ipv4.` and `net.ipv6.`; a key that is not there has the kernel's default.
 */
export function readSysctls(reading: FolderReading, file: string, text: string): BothSysctls {
  const [ipv4, ipv6] = [new Map<string, number>(), new Map<string, number>()];
  const byVersion = new Map<string | undefined, typeof ipv4>().set("4", ipv4).set("6", ipv6);
  for (const { line, source } of linesOf(file, text)) {
    const trimmed = line.trim();
    if (PASSED_OVER.test(trimmed)) continue;
    const match = LINE.exec(trimmed);
    if (match === null) {
      reading.errors.push(say.badLine(source, "a `key = value` line", trimmed.slice(0, 80)));
      continue;
    }
    const [, name = "", value = ""] = match;
    const [, version, rest = ""] = /^net\.ipv([46])\.(.+)$/.exec(dottedSysctl(name)) ?? [];
    const key = canonicalKey(rest);
    if (/^-?\d+$/.test(value)) byVersion.get(version)?.set(key, Number(value));
    else if (version === "4" && isModelled(key))
      reading.errors.push(say.badValue(source, "a number", value.slice(0, 80)));
  }
  return { ipv4, ipv6: /net.ipv6/.test(text) ? ipv6 : null };
}

/** Dots in a link name become slashes. */
function canonicalKey(rest: string): string {
  const perLink = /^(conf|neigh)\.(.+)\.([a-z0-9_]+)$/.exec(rest);
  return perLink === null ? rest : `${perLink[1]}.${(perLink[2] ?? "").replaceAll(".", "/")}.${perLink[3]}`;
}

function isModelled(key: string): boolean {
  return key === "ip_forward" || key.startsWith("conf.");
}
