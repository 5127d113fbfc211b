import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { readSnapshot } from "#formats/iproute2/index.js";
import { type Host, mapHosts, type PodNetworkSetup, type Snapshot, treeOf } from "#model/index.js";

/**
 * Parts of two snapshots of real Calico 3.31.7 with VXLAN on kubeadm: the nodes `cp1`, `w1` and `w2`, and their router `gw`. In
 * `wrong-address`, `first-found` has taken 192.168.77.22 on the second NIC of `w2`.
 */
export type Recording = "healthy" | "wrong-address";

/** The files of a recording. The second has only those that differ from the first. */
export function recordedFiles(recording: Recording): ReadonlyMap<string, string> {
  return new Map(["healthy", recording].flatMap(readFolder));
}

function readFolder(name: string): readonly (readonly [string, string])[] {
  const folder = fileURLToPath(new URL(`fixtures/calico/${name}`, import.meta.url));
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((path) => [relative(folder, path), readFileSync(path, "utf8")]);
}

/** A recording whose nodes have these settings. With null, only their interfaces show the pod network. */
export function recordedCalico(
  recording: Recording,
  settings: Partial<PodNetworkSetup> | null = {},
): Snapshot {
  const read = readSnapshot(treeOf(recordedFiles(recording)));
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  const { snapshot } = read.value;
  const recorded = {
    name: "Calico",
    origin: "the cluster's objects",
    modes: ["VXLAN"],
    detection: "first-found",
  };
  return mapHosts(snapshot, (host) =>
    settings === null || host.id === "gw" ? host : { ...host, podNetwork: { ...recorded, ...settings } },
  );
}

/** A snapshot in which `w2` has changed. */
export function withW2(snapshot: Snapshot, change: (host: Host) => Host): Snapshot {
  return mapHosts(snapshot, (host) => (host.id === "w2" ? change(host) : host));
}
