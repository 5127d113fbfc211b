import {
  compact,
  type DescribedFleet,
  isTreeList,
  isTreeMap,
  mapOf,
  type Tree,
  type TreeMap,
  unlessEmpty,
} from "./described.js";
import { followNames } from "./follow-names.js";
import type { KnownFleet } from "./known-fleet.js";

/** Findings that retain the hosts not found in this run. */
export interface KeptFindings {
  readonly described: DescribedFleet;
  /** The hosts of the fleet file whose earlier findings stand in for new ones. */
  readonly absent: readonly string[];
}

/**
 * Carries over the previous entries, ports and clusters of fleet file hosts that are now absent. A silent host yields no new
 * information, and the next run must still distinguish what `init` wrote from manual edits. A cluster whose servers are all absent or
 * `stopped` is kept too, because no host can report on it.
 */
export function keepAbsent(
  now: DescribedFleet,
  before: DescribedFleet | null,
  known: KnownFleet,
  stopped: readonly string[] = [],
): KeptFindings {
  if (before === null) return { described: now, absent: [] };
  const named = known.hosts.map(({ name, macs }) => [name, { macs: Object.fromEntries(macs.entries()) }]);
  const last = followNames(before, { hosts: Object.fromEntries(named) });
  const [had, has] = [mapOf(last.tree["hosts"]), mapOf(now.tree["hosts"])];
  const absent = known.hosts.map(({ name }) => name).filter((name) => name in had && !(name in has));
  if (absent.length + stopped.length === 0) return { described: now, absent };
  const isAbsent = (item: Tree): boolean => absent.includes(hostOf(item));
  const groups = (key: string): TreeMap => keepGroups(mapOf(now.tree[key]), mapOf(last.tree[key]), isAbsent);
  const down = Object.entries(mapOf(last.tree["clusters"])).filter(([, cluster]) => {
    const servers = itemsOf({ servers: mapOf(cluster)["servers"] ?? [] }).map(hostOf);
    const awake = servers.filter((name) => !absent.includes(name));
    return awake.length > 0 && awake.every((name) => stopped.includes(name));
  });
  const [segments, clusters] = [groups("segments"), { ...groups("clusters"), ...Object.fromEntries(down) }];
  const members = new Set(Object.values(clusters).flatMap(itemsOf).map(hostOf));
  // Only its servers can identify an agent as a node.
  const present = Object.entries(has).map(([name, host]) => [
    name,
    members.has(name) ? { ...mapOf(host), role: "node" } : host,
  ]);
  const hosts = Object.fromEntries([...present, ...absent.map((name) => [name, mapOf(had[name])])]);
  const tree: Record<string, Tree> = { ...now.tree, hosts };
  for (const [key, kept] of Object.entries({ segments, clusters }))
    if (Object.keys(kept).length > 0) tree[key] = { ...mapOf(tree[key]), ...kept };
  const isKept = ({ path: [top, name = ""] }: DescribedFleet["comments"][number]): boolean =>
    top === "hosts" ? absent.includes(name) : top === "clusters" && name in clusters;
  const comments = [...now.comments.filter((one) => !isKept(one)), ...last.comments.filter(isKept)];
  return { described: { tree, comments }, absent };
}

/** Earlier findings without these hosts, so that a merge takes them for new, and not for deleted by the operator. */
export function forgetHosts(last: DescribedFleet, names: readonly string[]): DescribedFleet {
  const prune = (tree: Tree): Tree | undefined => {
    if (isTreeList(tree)) {
      const items = tree.filter((item) => !names.includes(hostOf(item)));
      return items.length === 0 && tree.length > 0 ? undefined : items;
    }
    if (!isTreeMap(tree)) return tree;
    return unlessEmpty(
      compact(Object.fromEntries(Object.entries(tree).map(([key, one]) => [key, prune(one)]))),
    );
  };
  if (names.length === 0) return last;
  const { segments = {}, clusters = {}, ...rest } = last.tree;
  const hosts = Object.entries(mapOf(rest["hosts"])).filter(([name]) => !names.includes(name));
  return {
    ...last,
    tree: { ...rest, hosts: Object.fromEntries(hosts), ...mapOf(prune({ segments, clusters })) },
  };
}

/** The segments or clusters that contained an absent host, with that host in its old position. */
function keepGroups(now: TreeMap, last: TreeMap, isAbsent: (item: Tree) => boolean): TreeMap {
  const groups = Object.entries(last).filter(([, group]) => itemsOf(group).some(isAbsent));
  return Object.fromEntries(
    groups.map(([name, group]) => {
      const found = mapOf(now[name]);
      const lists = Object.entries(mapOf(group)).flatMap(([key, list]) => {
        if (!isTreeList(list)) return [];
        const fresh = found[key];
        const isUntold = key !== "ports" && now[name] === undefined;
        return [[key, isUntold ? list : keepItems(isTreeList(fresh) ? fresh : [], list, isAbsent)] as const];
      });
      return [name, { ...mapOf(group), ...found, ...Object.fromEntries(lists) }];
    }),
  );
}

function keepItems(
  now: readonly Tree[],
  last: readonly Tree[],
  isAbsent: (item: Tree) => boolean,
): readonly Tree[] {
  const items = [...now];
  for (const [index, item] of last.entries()) if (isAbsent(item)) items.splice(index, 0, item);
  return items;
}

function itemsOf(group: Tree): readonly Tree[] {
  return Object.values(mapOf(group)).flatMap((list) => (isTreeList(list) ? list : []));
}

function hostOf(item: Tree): string {
  return String(isTreeMap(item) ? item["host"] : item);
}
