import {
  changeViews,
  type FilterTable,
  familyOfHost,
  type Host,
  type HostId,
  mapHosts,
  type RequestedFile,
  roleOf,
  viewOf,
} from "#model/index.js";
import { isAllOwn } from "#plan/differential/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { isRunning, listCopiedFiles } from "./copied-rules.js";

const OF_NFT = /nftables|\.nft$/;
const MAIN_FILE = /\/(?:nftables\.conf|rules\.v[46]|ip6?tables(?:\.rules)?)$/;

/** What a running table is to the firewall files of a change: they leave it alone, replace it, or say what becomes of it. */
type Fate = "kept" | "replaced" | "described";

/**
 * Adds to both ends, whose rules come from files, what only a snapshot shows. Unless an old file describes them, the start has the tables
 * that the new one replaces. Both ends have those that the files leave alone, such as Docker's beside a file of nft.
 */
export function withRunningRules(loaded: NetworkEnds, change: OpenedChange): NetworkEnds {
  const { before } = change;
  if (before.directory === undefined) return loaded;
  const fateOf = buildFateOf(loaded.after, change);
  const add = (network: Network, fates: readonly Fate[]): Network => {
    const addTo = (view: Host): Host => {
      const host = before.snapshot.hosts.get(view.id);
      const { firewall: running, filter } = host ? viewOf(host, familyOfHost(view)) : view;
      if (!running || running === view.firewall || filter || view.filter) return view;
      const tables = running.tables.filter((table) => fates.includes(fateOf(view.id, table)));
      if (tables.length === 0) return view;
      const own = view.firewall;
      const firewall = {
        ...(own ?? running),
        tables: [...tables, ...(own?.tables ?? [])],
        ipsets: new Map([...(running.ipsets ?? []), ...(own?.ipsets ?? [])]),
        isTracking: running.isTracking || own?.isTracking === true,
      };
      return { ...view, firewall };
    };
    return { ...network, snapshot: mapHosts(network.snapshot, (host) => changeViews(host, addTo)) };
  };
  return { before: add(loaded.before, ["kept", "replaced"]), after: add(loaded.after, ["kept"]) };
}

/**
 * Decides what becomes of each running table. One that the files do not replace is usually kept beside their rules, as
 * Docker's tables are beside a file of nft. In two cases it counts as described instead, and is left out. On a node,
 * the rules from files already come with a model of the cluster's own. And a file of iptables shares its tables with
 * the other programs, so theirs cannot stand beside it.
 */
function buildFateOf(target: Network, change: OpenedChange): (host: HostId, table: FilterTable) => Fate {
  const copied = listCopiedFiles(change);
  return (host, table) => {
    const rules = target.configurations.get(host)?.rules ?? [];
    const isNft = rules.every(({ source }) => OF_NFT.test(source.file));
    const isNode = target.fleet?.clusters.some((cluster) => roleOf(cluster, host) !== null) === true;
    const stays = isNft && !isNode ? "kept" : "described";
    if (!isAllOwn(table)) return stays;
    const prefix = `nft_${table.name.replace(/\W/g, "_")}_`;
    const isDeclared = rules.some((rule) => [rule.table, rule.name].some((name) => name.startsWith(prefix)));
    const isOfTool = isNft ? table.backEnd === "nftables" || isDeclared : table.backEnd !== "nftables";
    if (!isOfTool) return stays;
    const isListed = change.before.configurations.get(host)?.rules !== undefined;
    return isListed
      ? "described"
      : fateUnder(
          copied.get(host) ?? [],
          isDeclared,
          (file) => file.old !== undefined && !isRunning(change, host, file),
        );
  };
}

/** A tool's main file replaces all its tables, and any other file those that it declares. */
function fateUnder(
  files: readonly RequestedFile[],
  isDeclared: boolean,
  isDescribed: (file: RequestedFile) => boolean,
): Fate {
  const main = files.filter(({ at }) => MAIN_FILE.test(at));
  if (main.length === 0 && !isDeclared) return "kept";
  return (main.length > 0 ? main : files).some(isDescribed) ? "described" : "replaced";
}
