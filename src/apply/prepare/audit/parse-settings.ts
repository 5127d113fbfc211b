import { memoized } from "#model/index.js";
import type { ObservedFact } from "./fact.js";

/** Routers set these through their advertisements, and a module sets `nf_log` when it is loaded. */
const OTHERS_SYSCTLS =
  /^net\/ipv6\/(?:conf\/[^/]+\/(?:mtu|hop_limit)|neigh\/[^/]+\/(?:base_reachable|retrans)_time.*)$|\/nf_log\//;

/** A line of `grep -H` in /proc/sys. Most lines of a reading are such, and the same on every host. */
export const parseSysctl = memoized((line: string): readonly ObservedFact[] => {
  const [path, value] = splitAtColon(line);
  if (OTHERS_SYSCTLS.test(path)) return [];
  const [, link = ""] = /^net\/[^/]+\/(?:conf|neigh)\/([^/]+)\//.exec(path) ?? [];
  const name = path.replaceAll(/[./]/g, (mark) => (mark === "." ? "/" : "."));
  return [{ kind: "sysctl", link: link === "all" || link === "default" ? "" : link, name, value }];
});

function splitAtColon(line: string): readonly [string, string] {
  const at = line.indexOf(":");
  return [
    line.slice(0, at),
    line
      .slice(at + 1)
      .replaceAll(/\s+/g, " ")
      .trim(),
  ];
}

/** A bond chooses its active port and lists its ports by itself. The cost of a port follows its speed. */
const CHOSEN_OPTIONS = /^(?:active_slave|slaves|queue_id|path_cost)$/;

/** Under STP, a bridge shows the times of the root bridge. */
const STP_TIMES = /^(?:forward_delay|hello_time|max_age|ageing_time)$/;

/** All lines of `grep -H` in /sys/class/net. */
export function parseOptions(lines: readonly string[]): readonly ObservedFact[] {
  const facts = lines.map((line): ObservedFact => {
    const [path, value] = splitAtColon(line);
    const [, link = "", , name = ""] = path.split("/");
    return { kind: "option", link, name, value };
  });
  const underStp = new Set(
    facts.flatMap(({ link, name, value }) => (name === "stp_state" && value !== "0" ? link : [])),
  );
  return facts.filter(
    ({ link, name }) => !CHOSEN_OPTIONS.test(name) && !(underStp.has(link) && STP_TIMES.test(name)),
  );
}

/** The lines of resolv.conf(5). The order of the servers counts. */
export function parseResolvConf(lines: readonly string[]): readonly ObservedFact[] {
  const values = new Map<string, string>();
  for (const line of lines) {
    const [name = "", ...words] = line.trim().split(/\s+/);
    values.set(name, [values.get(name) ?? [], words].flat().join(" "));
  }
  return [...values].map(([name, value]) => ({ kind: "resolver", link: "", name, value }));
}

/** The output of `resolvectl status`, without what resolved chooses or finds out by itself. */
export function parseResolved(lines: readonly string[]): readonly ObservedFact[] {
  const facts: ObservedFact[] = [];
  let link = "";
  for (const line of lines) {
    const heading = /^(?:Global|Link \d+ \((.*)\))$/.exec(line);
    const [, name, value = line.trim()] =
      /^\s*([A-Za-z][A-Za-z. ]+?):? (?<=: |Servers |Domain )(.*)$/.exec(line) ?? [];
    const last = facts.at(-1);
    if (heading !== null) link = heading[1] ?? "";
    else if (name !== undefined) facts.push({ kind: "resolver", link, name, value });
    else if (last !== undefined) facts[facts.length - 1] = { ...last, value: `${last.value} ${value}` };
  }
  return facts
    .filter(({ name }) => !/^Current |supported$/.test(name))
    .map((fact) => ({ ...fact, value: fact.value.replace(/\/(?:un)?supported/, "") }));
}

/** A chain that is built in and accepts is there as soon as anyone lists its table. */
const EMPTY_FRAME = /^(?:}|:\S+ ACCEPT)$/;

/** OpenWrt compiles this anew from its files whenever an interface changes. */
const OPENWRT_TABLE = "inet fw4";

/** A line of the host program's `firewall`: tool, table, chain and text. */
export function parseFirewallLine(line: string): readonly ObservedFact[] {
  const [tool = "", table = "", chain = "", ...rest] = line.split("\t");
  const text = rest.join(" ").replace(/\s*\{$/, "");
  if (text === "" || EMPTY_FRAME.test(text) || table === OPENWRT_TABLE) return [];
  const place = tool.startsWith("nft")
    ? `nft ${table}${chain === "-" ? "" : ` ${chain}`}:`
    : `${tool.replace(/-.*/, "")} -t ${table}`;
  const [, link = ""] = /(?:^| )(?:-[io]|[io]if(?:name)?(?: !=)?) "?([^ "]+)/.exec(text) ?? [];
  return [{ kind: "firewall", link, name: `${place} ${text}`, value: "" }];
}

/** Our own files, those that netplan generates, and the copies that editors, ufw and package managers leave, which no program reads. */
const UNREAD_FILES =
  /^\/dev\/null$|^\/run\/.*pointsman|\/\.pointsman-|^\/run\/systemd\/network\/10-netplan-|(?:~|\.(?:old|bak|swp|dpkg-\w+|rules\.\d{8}_\d{6}))$/;

/** A line of `sha256sum`. */
export function parseDigest(line: string): readonly ObservedFact[] {
  const [, value = "", name = ""] = /^\\?([0-9a-f]{64}) [ *](.*)$/.exec(line) ?? [];
  return name === "" || UNREAD_FILES.test(name) ? [] : [{ kind: "file", link: "", name, value }];
}
