import { forBothFamilies, type RuleDraft, sayOfRules } from "#formats/netfilter/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type Source,
} from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { backendOf, findBackends, rootOf } from "./backend.js";
import { convertGuest, convertNode } from "./convert.js";
import { say } from "./messages.js";
import { type FirewallDocument, parseFirewall } from "./parse.js";

/** Reads `cluster.fw` for a node without rules of its own, or `host.fw` or a guest's file with the `cluster.fw` that belongs to it. Never throws. */
export function readProxmox(tree: ConfigurationTree, path: string): HostConfiguration {
  return { ...emptyConfiguration(), ...forBothFamilies((family) => readRules(tree, path, family)) };
}

function readRules(tree: ConfigurationTree, path: string, family: Family): RuleDraft {
  const start = { file: path, line: 1, column: 1 };
  const kind = /(?:^|[/.-])(cluster|host|\d+)\.fw$/.exec(path)?.[1];
  if (kind === undefined) return { rules: [], issues: [sayOfRules.unread(start, say.fileName, path)] };
  const shared = (kind === "cluster" ? [path] : placesOfCluster(path)).find(
    (file) => tree.read(file) !== null,
  );
  if (shared === undefined) return { rules: [], issues: [sayOfRules.missingFile(start, "cluster.fw")] };
  const open = (file: string): FirewallDocument => parseFirewall(tree.read(file) ?? "", file);
  const [cluster, own] = [open(shared), kind === "cluster" ? parseFirewall("", path) : open(path)];
  const draft: RuleDraft = { rules: [], issues: [...cluster.issues, ...own.issues] };
  const scope = { ...backendOf(own), draft, family, cluster, guest: null, written: new Set<string>() };
  const [forAll, forGuest] = [enabledAt(cluster), enabledAt(own)];
  if (forAll === null) return draft;
  if (!/^\d/.test(kind)) convertNode(scope, own, forAll);
  else if (forGuest !== null)
    convertGuest({ ...scope, guest: own }, own, findBackends(tree, shared), forGuest);
  for (const file of scope.isNft ? tree.list(`${rootOf(shared)}sdn/firewall`) : []) {
    const source = enabledAt(open(file));
    if (source !== null) draft.issues.push(sayOfRules.unread(source, say.noVnet, file));
  }
  return draft;
}

/** Next to the file, or as laid out in /etc/pve for `local/host.fw` and `nodes/NAME/host.fw`. */
function placesOfCluster(path: string): readonly string[] {
  const names = path.split("/");
  return [1, 2, 3].flatMap((up) =>
    ["cluster.fw", "firewall/cluster.fw"].map((file) => [...names.slice(0, -up), file].join("/")),
  );
}

function enabledAt({ options }: FirewallDocument): Source | null {
  const enable = options.get("enable");
  return enable === undefined || enable.text === "0" ? null : enable.source;
}
