import { type Host, MAIN_TABLE } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import {
  type FactName,
  factOfKey,
  isAutomaticAddress,
  keyOfFact,
  type ObservedFact,
  subjectOf,
  wordAfter,
} from "./fact.js";
import type { MovingParts } from "./parse-ip.js";
import { hasOthersLinks, listListeners, parseReading, splitParts } from "./parse-reading.js";

const NOTHING_MOVES: MovingParts = { addresses: new Set(), networks: [] };

/**
 * Whether a host that has booted from its files has this fact; null if the model cannot tell. Metrics are not compared, because each
 * daemon has its own defaults.
 */
export function holdsAfterBoot(booted: Host, fact: ObservedFact): boolean | null {
  const { kind, link, name, value } = fact;
  const stacks = [booted, booted.ipv6 ?? []].flat();
  const words = name.split(" ");
  const own = booted.links.find((each) => each.name === link);
  switch (kind) {
    case "link":
      if (name === "mtu") return own?.mtu === Number(value);
      return name === "master" ? own?.master === value : null;
    case "address":
      if (isAutomaticAddress(fact)) return null;
      return stacks.some(({ addresses }) =>
        addresses.some(
          (each) =>
            each.link === link && [formatIp(each.ip), `${formatIp(each.ip)}/${each.length}`].includes(name),
        ),
      );
    case "route":
      return stacks
        .flatMap(({ routes }) => routes)
        .filter(
          ({ destination, table }) =>
            formatPrefix(destination) === subjectOf(fact) &&
            (table !== MAIN_TABLE) === words.includes("table"),
        )
        .flatMap((route) => route.nextHops ?? route)
        .some(({ gateway }) => (gateway === null ? "" : formatIp(gateway)) === wordAfter(words, "via"));
    case "rule":
      return stacks.some(({ rules }) => rules.some(({ priority }) => String(priority) === subjectOf(fact)));
    default:
      return null;
  }
}

/** Network daemons write these for each link, from their own files and defaults. */
const OF_DAEMONS =
  /\.(?:accept_ra\w*|autoconf|use_tempaddr|temp_\w+_lft|addr_gen_mode|promote_secondaries|proxy_ndp|router_solicitation\w+)$/;

/** systemd raises this when it starts (src/core/main.c, bump_unix_max_dgram_qlen). */
const OF_SYSTEMD = "net.unix.max_dgram_qlen";

/** Kubernetes, container runtimes and VPNs write these when they start. */
const OF_RUNTIMES =
  /\.(?:ip_forward|(?:force_)?forwarding|accept_redirects|route_localnet|src_valid_mark|rp_filter)$/;

/**
 * What kube-proxy writes when it starts, by default and in IPVS mode (Kubernetes, pkg/proxy/conntrack/sysctls.go and
 * pkg/proxy/ipvs/proxier.go). People also tune these by hand, so another value counts as typed.
 */
const OF_KUBE_PROXY: ReadonlyMap<string, string> = new Map([
  ["net.netfilter.nf_conntrack_tcp_timeout_established", "86400"],
  ["net.netfilter.nf_conntrack_tcp_timeout_close_wait", "3600"],
  ["net.ipv4.vs.conntrack", "1"],
  ["net.ipv4.vs.conn_reuse_mode", "0"],
  ["net.ipv4.vs.expire_nodest_conn", "1"],
  ["net.ipv4.vs.expire_quiescent_template", "1"],
]);

/** The answers of a host to `network` and to `network-at-boot`. */
export interface BootAnswers {
  readonly now: string;
  readonly atBoot: string;
}

/**
 * What a host has now, and would not get from a boot: listeners that no unit starts, firewall rules and sysctls that no file has, and DNS
 * settings that a program has set. Null if an answer is incomplete.
 *
 * @param booted the host as its network files make it, if they are known.
 */
export function findRuntimeFacts(
  { now, atBoot }: BootAnswers,
  booted: Host | undefined,
): readonly ObservedFact[] | null {
  const [present, fresh] = [now, atBoot].map((answer) => parseReading(answer, NOTHING_MOVES));
  if (!present || !fresh || [present, fresh].some(({ unread }) => unread.length > 0)) return null;
  const [parts, boot] = [splitParts(now), splitParts(atBoot)];
  const started = ["init.scope", ...(boot.get("unit") ?? [])];
  const listeners = listListeners(parts);
  const kept = new Set(listeners.flatMap(({ unit, name }) => (started.includes(unit) ? name : [])));
  const runtimeDns = (boot.get("runtime-dns") ?? []).map((line) => line.split("\t")[0]);
  const hasRuntime = hasOthersLinks(parts);
  const isLost = ({ value, ...fact }: ObservedFact): boolean => {
    const later = fresh.facts.get(keyOfFact(fact));
    switch (fact.kind) {
      case "listener":
        return !kept.has(fact.name);
      case "resolver":
        return runtimeDns.includes(fact.link) && /^DNS (?:Servers|Domain)$/.test(fact.name);
      case "firewall":
        // A rule that no file has may still come back. ufw loads its own chains and policies when it starts, and a
        // container runtime such as Docker sets the policy of FORWARD to DROP.
        return (
          later === undefined &&
          !(boot.has("ufw") && / :?ufw|-j ufw| :[A-Z]+ DROP$/.test(fact.name)) &&
          !(hasRuntime && fact.name.endsWith(" :FORWARD DROP"))
        );
      case "sysctl":
        return later !== undefined && later !== value && !isSetAtBoot({ ...fact, value }, booted, hasRuntime);
      case "rule":
        return booted !== undefined && !hasRuntime && holdsAfterBoot(booted, { ...fact, value }) === false;
      default:
        return false;
    }
  };
  const programs = new Map(listeners.map(({ name, program }) => [name, program]));
  return [...present.facts]
    .map(([key, value]) => ({ ...factOfKey(key), value }))
    .filter(isLost)
    .map((fact) => (fact.kind === "listener" ? { ...fact, value: programs.get(fact.name) ?? "" } : fact));
}

function isSetAtBoot(
  { link, name, value }: ObservedFact,
  booted: Host | undefined,
  hasRuntime: boolean,
): boolean {
  if (name === OF_SYSTEMD || (link !== "" && OF_DAEMONS.test(name))) return true;
  if (hasRuntime && (OF_RUNTIMES.test(name) || OF_KUBE_PROXY.get(name) === value)) return true;
  // ifupdown2 and NetworkManager turn IPv6 off on the ports of bridges and bonds.
  if (
    name.endsWith(".disable_ipv6") &&
    booted?.links.some((each) => each.name === link && each.master !== null)
  )
    return true;
  const [, family, key = ""] = /^net\.ipv([46])\.(.*)$/.exec(name) ?? [];
  const sysctls = (family === "6" ? booted?.ipv6 : booted)?.sysctls;
  if (String(sysctls?.get(key)) === value) return true;
  // ifupdown2 turns forwarding on for a bridge with an address, in both families (addons/address.py, _set_bridge_forwarding).
  if (link !== "" && key.endsWith(".forwarding") && String(booted?.sysctls.get(key)) === value) return true;
  // Forwarding spreads to each link, and switches redirects off.
  const forwards = sysctls?.get(family === "6" ? "conf.all.forwarding" : "ip_forward") === 1;
  return forwards && /(?:forwarding|accept_redirects)$/.test(key);
}

/** Whether the host's files give it this sysctl or firewall rule at boot; null if the answer to `network-at-boot` cannot tell. */
export function isLoadedAtBoot(atBoot: string, fact: FactName, value: string | null): boolean | null {
  const fresh = parseReading(atBoot, NOTHING_MOVES);
  if (fresh === null || fresh.unread.length > 0) return null;
  const later = fresh.facts.get(keyOfFact(fact)) ?? null;
  return fact.kind === "sysctl" && later === null ? null : later === value;
}
