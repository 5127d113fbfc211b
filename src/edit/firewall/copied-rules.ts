import { NETFILTER_FORMAT } from "#formats/netfilter/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import {
  type FleetHost,
  type Host,
  type HostConfiguration,
  type HostId,
  type RequestedFile,
  type RuleCommand,
  treeOf,
} from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { findLooseFiles } from "#plan/guarded/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";

/** nft scripts, and the saved rules of iptables. */
const RULE_FILE =
  /^\/etc\/(?:(?:sysconfig\/)?nftables\.conf|nftables(?:\.d)?\/.+|.+\.nft|iptables\/(?:rules\.v[46]|ip6?tables\.rules)|sysconfig\/ip6?tables)$/;
const INCLUDED = /^\/etc\/nftables(?:\.d)?\//;

/**
 * A change whose ends also have the rules of the firewall files that its guarded steps write, as if the fleet file listed those. Without
 * a copy of the old file, the start has none of its rules; see `withRunningRules`.
 */
export function withCopiedRules<T extends OpenedChange>(change: T): T {
  const { before, after } = change;
  const copied = listCopiedFiles(change);
  if (copied.size === 0) return change;
  return { ...change, before: addRules(before, copied, "old"), after: addRules(after, copied, "text") };
}

/** The start of a change without the old texts for which a snapshot has the running rules. Those may have been edited by hand since. */
export function withoutStaleRules(change: OpenedChange): Network {
  const copied = [...listCopiedFiles(change)].map(([host, files]) => {
    const own = files.map(({ old, ...file }) =>
      old === undefined || isRunning(change, host, file) ? file : { ...file, old },
    );
    return [host, own] as const;
  });
  return copied.length === 0 ? change.before : addRules(change.before, new Map(copied), "old");
}

/** Whether a snapshot shows all that a file has loaded. Only nft keeps its tables apart from those of other programs. */
export function isRunning({ before }: OpenedChange, id: HostId, { at }: RequestedFile): boolean {
  const { firewall, filter } = before.snapshot.hosts.get(id) ?? {};
  const isRead = before.directory !== undefined && firewall !== undefined && filter === undefined;
  return isRead && at.endsWith("/nftables.conf");
}

/** The firewall files that guarded steps write, and that the fleet file does not list. */
export function listCopiedFiles(change: OpenedChange): ReadonlyMap<HostId, readonly RequestedFile[]> {
  const { after, requested } = change;
  const loose = findLooseFiles(change, "none");
  return new Map(
    (after.fleet?.hosts ?? []).flatMap((host) => {
      const files = [...(requested.get(host.id)?.files ?? []), ...(loose.get(host.id) ?? [])];
      const own = files.filter((file) => isUnlistedRuleFile(host, file, change));
      return own.length === 0 ? [] : [[host.id, own] as const];
    }),
  );
}

/** fw4 includes OpenWrt's files in its own table. */
function isUnlistedRuleFile(host: FleetHost, file: RequestedFile, { before, after }: OpenedChange): boolean {
  if (host.os === "openwrt" || !RULE_FILE.test(file.at)) return false;
  const isListed = [before, after].some(
    ({ tree }) => tree !== null && listHostFiles(host, tree).some(({ at }) => at === file.at),
  );
  return !isListed && !(INCLUDED.test(file.at) && joinsTable(file, before.snapshot.hosts.get(host.id)));
}

/** Other included files may fill the same table, so this one alone would show too few of its rules. */
function joinsTable({ text }: RequestedFile, host: Host | undefined): boolean {
  const names = [...(text ?? "").matchAll(/^\s*table +(?:\w+ +)?([\w.-]+)/gm)].map(([, name]) => name);
  return host?.firewall?.tables.some(({ name }) => names.includes(name)) === true;
}

function addRules(
  network: Network,
  copied: ReadonlyMap<HostId, readonly RequestedFile[]>,
  side: "old" | "text",
): Network {
  const configurations = [...network.configurations].map(([host, own]): [HostId, HostConfiguration] => {
    const files = copied.get(host);
    if (files === undefined) return [host, own];
    const read = files.flatMap((file) => readRules(file, file[side] ?? null));
    const rules = [
      ...[own, ...read].flatMap(({ rules = [] }) => rules),
      ...emptyChains(files[0]?.path ?? ""),
    ];
    return [host, { ...own, rules, issues: [own, ...read].flatMap(({ issues }) => issues) }];
  });
  return { ...network, configurations: new Map(configurations) };
}

/** A cluster's own rules, such as masquerading, are derived only where files have rules. Both ends need them, or they would differ. */
export function emptyChains(file: string): readonly RuleCommand[] {
  const chain = {
    verb: "new-chain",
    table: "filter",
    name: "unused",
    text: "",
    source: { file, line: 1, column: 1 },
  } as const;
  return [chain, { ...chain, isIpv6: true }];
}

/** The reader tells ip6tables by the file's name, so it gets the one on the host. Findings name the copy that the operator can edit. */
function readRules({ at, path }: RequestedFile, text: string | null): readonly HostConfiguration[] {
  if (text === null) return [];
  const read = NETFILTER_FORMAT.read(treeOf(new Map([[at, maskSecrets(at, text)]])), at);
  const rules = (read.rules ?? []).map((rule) => ({ ...rule, source: { ...rule.source, file: path } }));
  const issues = read.issues.map((issue) => ({
    ...issue,
    source: issue.source && { ...issue.source, file: path },
  }));
  return [{ ...read, rules, issues }];
}
