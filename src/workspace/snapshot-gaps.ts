import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { TRAFFIC_FILE } from "#formats/iproute2/index.js";
import {
  PINS_FILE,
  POD_NETWORK_FILE,
  POOLS_FILE,
  type Scans,
  type UnreadPlace,
} from "#formats/pins/index.js";
import { type Host, type Issue, type NotRead, notRead } from "#model/index.js";
import { findUnlistedConnections } from "#model/inputs/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findEarlierWith, findFullSnapshot, hasFile } from "./collected-inputs.js";
import { noteIssues } from "./note-issues.js";
import { readScans } from "./open-scans.js";

/** `diagnose` saves its result under this name in its snapshot. */
export const DIAGNOSIS_FILE = "diagnosis.json";

const COLLECT = "Run `pointsman collect` as root.";

/** The files of a cluster's objects, each with the place that a scan names if it could not get them. */
const OF_CLUSTER = [
  { input: "pools", file: POOLS_FILE, place: "address pools" },
  { input: "pod-network", file: POD_NETWORK_FILE, place: "pod network settings" },
] as const;

/** A network with an issue for each part of a full snapshot that its own lacks. A file that no host has is only noted. */
export function withSnapshotGaps(network: Network): Network {
  const { directory, snapshot, fleet } = network;
  if (directory === undefined) return network;
  const devices = new Set(fleet?.hosts.flatMap(({ id, device }) => (device ? id : [])));
  const hosts = [...snapshot.hosts.values()].filter(
    ({ id }) => !devices.has(id) && !existsSync(join(directory, "hosts", id, "not-reached.txt")),
  );
  const full = findFullSnapshot(directory);
  const isPartial =
    full !== null || (existsSync(join(directory, DIAGNOSIS_FILE)) && !hasFile(directory, PINS_FILE));
  const { scans, issues } = readScans(directory, [...snapshot.hosts.keys()]);
  // A host that is not in the snapshot at all is taken from its files, and may not exist yet.
  const isCollected = ({ id }: Host): boolean => existsSync(join(directory, "hosts", id));
  const hasTraffic = hosts.some(({ traffic }) => traffic);
  const unread = [...scans.values()].flatMap((scan) => scan.unread);
  // The kernel's state alone says as much about uses as no snapshot does.
  const neverCollected =
    isPartial || hasTraffic === scans.size > 0
      ? []
      : [hasTraffic ? noteAbsence("scan", PINS_FILE) : noteAbsence("connections", TRAFFIC_FILE)];
  const noted = noteIssues({ ...network, neverCollected }, [
    ...issues,
    ...findMissingObjects(directory, unread),
    ...(scans.size === 0 ? [] : findMissingScans(hosts, scans, isCollected)),
    ...findMissingTraffic(hosts.filter((host) => isPartial || (hasTraffic && isCollected(host)))),
    ...hosts.flatMap(({ id, traffic }) => (traffic && findUnlistedConnections(id, traffic)) ?? []),
    ...(isPartial ? listLeftOut(network, full) : []).map((input) =>
      notRead({ input }, null, "the snapshot is partial", COLLECT),
    ),
  ]);
  if (full === null) return noted;
  return { ...noted, assumptions: [...noted.assumptions, describePartial(full)] };
}

/** Says which parts a partial snapshot takes from the full one before it. */
export function describePartial(full: string): string {
  return `The snapshot is partial, so the pools, pod network settings and hard-coded addresses that it lacks are taken from \`${basename(full)}\`.`;
}

function noteAbsence(input: NotRead["input"], file: string): Issue {
  return notRead({ input, isNote: true }, null, `no host of the snapshot has \`${file}\``, COLLECT);
}

/** A cluster that never answered may have no such objects at all. */
function findMissingObjects(directory: string, unread: readonly UnreadPlace[]): readonly Issue[] {
  const lacks = (wanted: string): boolean => unread.some(({ place }) => place === wanted);
  return OF_CLUSTER.filter(
    ({ file, place }) => lacks(place) || (lacks("Kubernetes") && findEarlierWith(directory, file) !== null),
  ).map(({ input }) =>
    notRead({ input }, null, "the cluster did not answer when the snapshot was taken", COLLECT),
  );
}

/** The hosts that were not scanned although others were, and the files that a scan could not open. */
function findMissingScans(
  expected: readonly Host[],
  scans: Scans["hosts"],
  isCollected: (host: Host) => boolean,
): readonly Issue[] {
  return expected.flatMap((host) => {
    const { id } = host;
    const what = { input: "scan", hosts: [id] } as const;
    const scan = scans.get(id);
    if (scan === undefined)
      return notRead(
        { ...what, ...(!isCollected(host) && { isNote: true }) },
        null,
        `the snapshot has no \`${PINS_FILE}\` for \`${id}\``,
        COLLECT,
      );
    const files = scan.unread.filter(hidesAddresses).map(({ place }) => place);
    const why = `on \`${id}\`, ${fewQuoted(files)} could not be opened or searched to the end`;
    return files.length === 0 ? [] : notRead(what, null, why, COLLECT);
  });
}

/** The others have an issue of their own, or show no use that a plan protects. */
function hidesAddresses({ place, why }: UnreadPlace): boolean {
  const others: readonly string[] = ["flannel's settings", ...OF_CLUSTER.map((each) => each.place)];
  return place.startsWith("/") || (why === "failed" && !others.includes(place));
}

function findMissingTraffic(expected: readonly Host[]): readonly Issue[] {
  const hosts = expected.flatMap(({ id, traffic }) => (traffic === undefined ? id : []));
  const why = `the snapshot has no \`${TRAFFIC_FILE}\` for ${fewQuoted(hosts)}`;
  return hosts.length === 0 ? [] : [notRead({ input: "connections", hosts }, null, why, COLLECT)];
}

/** flannel's objects name the nodes' addresses, so those of an older snapshot could contradict the state. */
function listLeftOut({ fleet, directory = "" }: Network, full: string | null): readonly NotRead["input"][] {
  if (full !== null) return hasFile(full, "flannel.json") ? ["pod-network"] : [];
  if (!fleet?.clusters.length) return ["scan"];
  return hasFile(directory, POOLS_FILE) ? ["scan", "pod-network"] : ["scan", "pools", "pod-network"];
}
