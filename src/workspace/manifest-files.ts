import { dirname } from "node:path";
import { MANIFEST_NAME } from "#formats/pins/index.js";
import { findSavedError, isTooLarge, openInput } from "#formats/reading/index.js";
import {
  attempt,
  type ConfigurationTree,
  type Failure,
  type Fleet,
  type Issue,
  need,
  ok,
  withOwnMark,
} from "#model/index.js";
import { MAX_SNAPSHOT_BYTES, readNamedFile } from "./folder-tree.js";
import { listFiles } from "./open-scans.js";

/** The files that may be manifests or their values, and the issues of those that matter and cannot be used. */
interface ManifestFiles {
  readonly texts: ReadonlyMap<string, string>;
  readonly issues: readonly Issue[];
}

const VARIABLES_NAME = /\.(?:env|tf|tfvars)$/;

const OF_POD_NETWORK = /cilium|calico|canal|tigera/i;
/** In the path or the text of a file that a check may need. Most files in a repository are about something else. */
const MAY_MATTER = /cilium|calico|canal|tigera|metallb|kube-?vip|address-?pool|\bpools?\.(?:ya?ml|json)/i;

/** Opens them. A file about something else stops no command, whatever is wrong with it. */
export function openManifestFiles(tree: ConfigurationTree, fleet: Fleet | null): ManifestFiles {
  const [texts, issues] = [new Map<string, string>(), [] as Issue[]];
  for (const path of listCandidates(tree, fleet)) {
    const read = attempt(() => ok(tree.read(path)));
    if (!read.ok && !mayMatter(path, read.error)) continue;
    const what = { input: OF_POD_NETWORK.test(path) ? "pod-network" : "pools" } as const;
    const opened = openInput(what, path, () => need(read));
    if (!opened.ok) issues.push(opened.error);
    if (!opened.ok || opened.value === null || !mayBeManifest(path, opened.value)) continue;
    const error = findSavedError(withOwnMark(opened.value), path);
    if (error !== null && mentionsNetwork(path, opened.value)) issues.push(error);
    texts.set(path, opened.value);
  }
  return { texts, issues };
}

function listCandidates(tree: ConfigurationTree, fleet: Fleet | null): readonly string[] {
  const listed = attempt(() => ok(listFiles(tree, [])));
  const paths = listed.ok ? listed.value : [];
  const known = new Set(fleet?.hosts.flatMap(({ configuration }) => configuration.map(({ path }) => path)));
  const ofSnapshots = new Set(paths.filter((path) => path.endsWith("/addr.json")).map(dirname));
  return paths
    .filter((path) => MANIFEST_NAME.test(path) || VARIABLES_NAME.test(path))
    .filter((path) => !known.has(path) && !ofSnapshots.has(dirname(path)));
}

/** A file that is too large to parse can still be searched, if it is on disk. */
function mayMatter(path: string, failure: Failure): boolean {
  const whole = isTooLarge(failure)
    ? readNamedFile(failure.where ?? "", "config directory", MAX_SNAPSHOT_BYTES)
    : null;
  return whole?.ok
    ? mayBeManifest(path, whole.value) && mentionsNetwork(path, whole.value)
    : MAY_MATTER.test(path);
}

function mentionsNetwork(path: string, text: string): boolean {
  return MAY_MATTER.test(path + text.replace(/(?:^|[ \t])#.*/gm, ""));
}

/** Other JSON, such as a plan, may quote a pool. */
function mayBeManifest(path: string, text: string): boolean {
  return !path.endsWith(".json") || (text.includes('"apiVersion"') && !/^\{\s*"schemaVersion"/.test(text));
}
