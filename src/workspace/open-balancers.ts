import { existsSync } from "node:fs";
import { join } from "node:path";
import { type BalancerManifest, findBalancers, POOLS_FILE, readManifest } from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { attempt, type ConfigurationTree, type Fleet, ok } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readNamedFile } from "./folder-tree.js";
import { listFiles } from "./open-scans.js";
import { pathOnDisk } from "./stored-path.js";

/** A network with the load balancers of its snapshot and of the manifests in its config directory; the same one if there are none. */
export function withBalancers(network: Network): Network {
  const { tree, fleet } = network;
  const stated = tree === null ? [] : [...readYamlFiles(originalTree(tree), fleet)];
  const collected = readCollected(network);
  const read = [...collected, ...stated.map(([path, text]) => readManifest(text, path))];
  const [objects, unread] = [read.flatMap((each) => each.objects), read.flatMap((each) => each.unread)];
  return objects.length + unread.length === 0
    ? network
    : { ...network, balancers: { ...findBalancers({ objects, unread }), isCollected: collected.length > 0 } };
}

/** The manifests with such objects. A copy of the config directory without some of them would remove those. */
export function readBalancerFiles({ tree, fleet }: Network): ReadonlyMap<string, string> {
  const files = tree === null ? [] : [...readYamlFiles(originalTree(tree), fleet)];
  return new Map(files.filter(([path, text]) => Object.values(readManifest(text, path)).flat().length > 0));
}

/** The texts of the files that may be manifests. One that cannot be opened must not stop a command that does not need it. */
export function readYamlFiles(tree: ConfigurationTree, fleet: Fleet | null): ReadonlyMap<string, string> {
  const listed = attempt(() => ok(listFiles(tree, [])));
  const paths = listed.ok ? listed.value : [];
  const known = new Set([
    ...(fleet?.hosts ?? []).flatMap(({ configuration }) => configuration.map(({ path }) => path)),
    ...paths.flatMap((path) => (path.endsWith("/addr.json") ? path.replace(/[^/]+$/, POOLS_FILE) : [])),
  ]);
  return new Map(
    paths.flatMap((path) => {
      const text = /\.ya?ml$/.test(path) && !known.has(path) ? attempt(() => ok(tree.read(path))) : null;
      return text?.ok && text.value !== null ? [[path, text.value]] : [];
    }),
  );
}

function readCollected({ directory, snapshot }: Network): readonly BalancerManifest[] {
  if (directory === undefined) return [];
  return [...snapshot.hosts.keys()].flatMap((host) => {
    const file = `hosts/${host}/${POOLS_FILE}`;
    const path = join(directory, pathOnDisk(`hosts/${host}`, directory), POOLS_FILE);
    if (!existsSync(path)) return [];
    const text = readNamedFile(path, "snapshot directory");
    if (text.ok) return readManifest(text.value, file, host);
    return {
      objects: [],
      unread: [{ why: "the file cannot be opened", digest: "", source: { file, line: 1, column: 1 } }],
    };
  });
}
