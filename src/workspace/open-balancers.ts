import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type BalancerManifest,
  findBalancers,
  MANIFEST_NAME,
  POOLS_FILE,
  readManifest,
  readManifestTree,
} from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { attempt, type ConfigurationTree, type Fleet, ok } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readNamedFile } from "./folder-tree.js";
import { listFiles } from "./open-scans.js";
import { pathOnDisk } from "./stored-path.js";

/** A network with the load balancers of its snapshot and of the manifests in its config directory; the same one if there are none. */
export function withBalancers(network: Network): Network {
  const stated = readManifestTree(readOwnFiles(network));
  const collected = readCollected(network);
  const read = [...collected, stated];
  const [objects, unread] = [read.flatMap((each) => each.objects), read.flatMap((each) => each.unread)];
  return objects.length + unread.length === 0
    ? network
    : {
        ...network,
        balancers: { ...stated, ...findBalancers({ objects, unread }), isCollected: collected.length > 0 },
      };
}

/** The manifests with such objects. A copy of the config directory without some of them would remove those. */
export function readBalancerFiles(network: Network): ReadonlyMap<string, string> {
  const files = readOwnFiles(network);
  const { objects, unread, unreadVariables, valueLines } = readManifestTree(files);
  const sources = [...objects, ...unread, ...unreadVariables].map(({ source }) => source);
  const paths = new Set([...sources, ...valueLines].map(({ file }) => file));
  return new Map([...files].filter(([path]) => paths.has(path)));
}

function readOwnFiles({ tree, fleet }: Network): ReadonlyMap<string, string> {
  return tree === null ? new Map() : readManifestFiles(originalTree(tree), fleet);
}

const VARIABLES_NAME = /\.(?:env|tf|tfvars)$/;

/** The texts of the files that may be manifests or their values. One that cannot be opened must not stop a command that does not need it. */
export function readManifestFiles(tree: ConfigurationTree, fleet: Fleet | null): ReadonlyMap<string, string> {
  const listed = attempt(() => ok(listFiles(tree, [])));
  const paths = listed.ok ? listed.value : [];
  const known = new Set(fleet?.hosts.flatMap(({ configuration }) => configuration.map(({ path }) => path)));
  const ofSnapshots = new Set(paths.filter((path) => path.endsWith("/addr.json")).map(dirname));
  return new Map(
    paths.flatMap((path) => {
      const mayHavePools = MANIFEST_NAME.test(path) || VARIABLES_NAME.test(path);
      if (!mayHavePools || known.has(path) || ofSnapshots.has(dirname(path))) return [];
      const text = attempt(() => ok(tree.read(path)));
      if (!text.ok || text.value === null) return [];
      // Other JSON, such as a plan, may quote a pool.
      return path.endsWith(".json") && !text.value.includes('"apiVersion"') ? [] : [[path, text.value]];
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
