import { type DescribedFleet, isTreeList, isTreeMap, mapOf, type Tree, type TreeMap } from "./described.js";

/** Updates earlier findings to the current host names, since the operator may have renamed a host. Hosts are matched by MAC address. */
export function followNames(last: DescribedFleet, now: TreeMap): DescribedFleet {
  const owners = new Map(macsByHost(now).flatMap(([name, macs]) => macs.map((mac) => [mac, name] as const)));
  const names = new Map(
    macsByHost(last.tree).flatMap(([name, macs]) => {
      const own = macs.flatMap((mac) => owners.get(mac) ?? [])[0];
      return own === undefined || own === name ? [] : [[name, own] as const];
    }),
  );
  return renameHosts(last, names);
}

/** Gives hosts new names, wherever findings name them. */
export function renameHosts(last: DescribedFleet, names: ReadonlyMap<string, string>): DescribedFleet {
  if (names.size === 0) return last;
  const renamePath = ([top = "", name = "", ...rest]: readonly string[]): readonly string[] =>
    top === "hosts"
      ? [top, names.get(name) ?? name, ...rest]
      : [top, name, ...rest].filter((one) => one !== "");
  return {
    tree: rename(last.tree, names) as TreeMap,
    comments: last.comments.map(({ path, text }) => ({ path: renamePath(path), text })),
  };
}

function macsByHost(tree: TreeMap): readonly (readonly [string, readonly string[]])[] {
  const hosts = Object.entries(mapOf(tree["hosts"]));
  return hosts.map(([name, host]) => [name, Object.values(mapOf(mapOf(host)["macs"])).map(String)]);
}

/** Names appear as keys of `hosts`, as `host` of a port or member, and as a bare value for a member or the operator. */
function rename(tree: Tree, names: ReadonlyMap<string, string>, key = ""): Tree {
  if (isTreeList(tree)) return tree.map((item) => rename(item, names, key));
  if (isTreeMap(tree))
    return Object.fromEntries(
      Object.entries(tree).map(([name, value]) => [
        key === "hosts" ? (names.get(name) ?? name) : name,
        rename(value, names, name),
      ]),
    );
  const isName = /^(?:host|servers|agents|operator)$/.test(key);
  return isName ? (names.get(String(tree)) ?? tree) : tree;
}
