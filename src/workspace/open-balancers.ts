import { findBalancers, POOLS_FILE, readManifest, readManifestTree } from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import { type ConfigurationTree, type Issue, notRead } from "#model/index.js";
import type { UnreadPool } from "#model/pools/index.js";
import type { Network } from "#simulate/boot/index.js";
import { readCollectedInputs } from "./collected-inputs.js";
import { openManifestFiles } from "./manifest-files.js";
import { noteIssues } from "./note-issues.js";

/** A network with the load balancers of its snapshot and of the manifests in its config directory; the same one if nothing is known of them. */
export function withBalancers(network: Network): Network {
  const { directory, snapshot } = network;
  const { texts, issues } = openOwnFiles(network);
  const stated = readManifestTree(texts);
  const files =
    directory === undefined
      ? []
      : readCollectedInputs(directory, [...snapshot.hosts.keys()], POOLS_FILE, "pools");
  const collected = files.flatMap(({ host, file, text, isEarlier }) => {
    if (!text.ok) return [];
    const { objects, unread } = readManifest(text.value, file, host);
    return { objects: isEarlier ? objects.map(({ reported: _, ...lasting }) => lasting) : objects, unread };
  });
  const noted = noteIssues(network, [...issues, ...files.flatMap(({ text }) => (text.ok ? [] : text.error))]);
  const read = [...collected, stated];
  const [objects, unread] = [read.flatMap((each) => each.objects), read.flatMap((each) => each.unread)];
  if (objects.length + unread.length + collected.length === 0) return noted;
  const balancers = { ...stated, ...findBalancers({ objects, unread }), isCollected: collected.length > 0 };
  const ofPools = balancers.unread.map((pool) =>
    issueOf(pool, balancers.isCollected && texts.has(pool.source.file)),
  );
  return noteIssues({ ...noted, balancers }, ofPools);
}

/** No verdict depends on a manifest if the cluster's own pools are known. */
function issueOf({ source, why }: UnreadPool, isSuperseded: boolean): Issue {
  const hint =
    "Correct the manifest. If it is a template, run `pointsman collect` to read the pool from the cluster.";
  return notRead({ input: "pools", ...(isSuperseded && { isSuperseded }) }, source, why, hint);
}

type OwnFiles = Pick<Network, "fleet"> & { readonly tree: ConfigurationTree | null };

/** The manifests with such objects. A copy of the config directory without some of them would remove those. */
export function readBalancerFiles(network: OwnFiles): ReadonlyMap<string, string> {
  const { texts } = openOwnFiles(network);
  const { objects, unread, unreadVariables, valueLines } = readManifestTree(texts);
  const sources = [...objects, ...unread, ...unreadVariables].map(({ source }) => source);
  const paths = new Set([...sources, ...valueLines].map(({ file }) => file));
  return new Map([...texts].filter(([path]) => paths.has(path)));
}

function openOwnFiles({ tree, fleet }: OwnFiles): ReturnType<typeof openManifestFiles> {
  return tree === null ? { texts: new Map(), issues: [] } : openManifestFiles(originalTree(tree), fleet);
}
