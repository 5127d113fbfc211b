import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import {
  NODES_FILE,
  PINS_FILE,
  POD_NETWORK_FILE,
  POOLS_FILE,
  renderScan,
  type Scan,
} from "#formats/pins/index.js";
import {
  ASK_KUBECTL,
  CLUSTER_PINS_SCRIPT,
  HOST_PINS_SCRIPT,
  POOLS_SCRIPT,
  parsePins,
  parsePodNetwork,
  parsePools,
} from "#hosts/discover/index.js";
import { askAsRoot, inParallel, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import type { HostId } from "#model/index.js";
import { parseFlannel, parseNodes } from "./parse-flannel.js";

/** What to scan. */
export interface PinsRequest {
  readonly sessionOf: SessionOf;
  readonly hosts: readonly HostId[];
  /** The servers of each cluster. */
  readonly clusters: readonly (readonly HostId[])[];
}

/** What was found on one host. */
export interface HostPins {
  /** For its snapshot directory, by name. */
  readonly files: readonly (readonly [name: string, text: string])[];
  readonly isWhole: boolean;
}

/** A few files take milliseconds; one below `/etc/pve` may hang. */
const FILES_MS = 20_000;
/** Sixteen calls of kubectl, each with 8 s for a request. */
const OBJECTS_MS = 135_000;
/** Three more. */
const FLANNEL_MS = 30_000;
const FLANNEL_SCRIPT = packagePath("host/read/flannel.sh");
const MAX_SERVERS = 3;
const AT_ONCE = 16;

const OF_FILES: RootReading = { name: "host-pins", script: () => `${TOOL_PATH}\n${HOST_PINS_SCRIPT}` };
const OF_OBJECTS: RootReading = {
  name: "cluster-pins",
  script: () => `${TOOL_PATH}\n${CLUSTER_PINS_SCRIPT}`,
};
const OF_POOLS: RootReading = { name: "pools", script: () => `${TOOL_PATH}\n${POOLS_SCRIPT}` };
const OF_FLANNEL: RootReading = {
  name: "flannel",
  script: () => [TOOL_PATH, ASK_KUBECTL, readFileSync(FLANNEL_SCRIPT, "utf8"), "print_flannel"].join("\n"),
};

/** The scans. They print addresses, interfaces and a few known settings, never a whole file or object. */
export const SCAN_READINGS: readonly RootReading[] = [OF_FILES, OF_OBJECTS, OF_POOLS, OF_FLANNEL];

/**
 * Scans each host for hard-coded addresses and interfaces, and each cluster through its first server that responds. That server
 * also reads the address pools and the pod network's settings. Never throws.
 */
export async function scanForPins({
  sessionOf,
  hosts,
  clusters,
}: PinsRequest): Promise<ReadonlyMap<HostId, HostPins>> {
  const asked = new Set(hosts);
  const [ofHosts, ofClusters] = await Promise.all([
    inParallel(hosts, AT_ONCE, async (host) => ({ host, look: await ask(sessionOf, host, FILES) })),
    inParallel(clusters, AT_ONCE, (servers) =>
      askServers(sessionOf, servers.filter((host) => asked.has(host)).slice(0, MAX_SERVERS)),
    ),
  ]);
  return new Map(
    ofHosts.map(({ host, look }) => {
      const scans = [look, ...ofClusters.flatMap((one) => (one?.host === host ? [one.look] : []))];
      const unread = scans.flatMap((one) => one.unread);
      const text = renderScan({ found: scans.flatMap((one) => one.found), unread });
      const others = scans.flatMap(({ files }) => files);
      return [host, { files: [[PINS_FILE, text], ...others], isWhole: unread.length === 0 }];
    }),
  );
}

/** A gate or a diagnosis cannot wait for each of its calls to time out. */
const POOLS_MS = 25_000;

/** The load balancers of a cluster as manifests, from the first of its servers that has an answer; null if none has. Never throws. */
export async function askPools(
  sessionOf: SessionOf,
  servers: readonly HostId[],
): Promise<{ readonly host: HostId; readonly text: string } | null> {
  for (const host of servers.slice(0, MAX_SERVERS)) {
    const answer = await askAsRoot(sessionOf, host, OF_POOLS, { timeoutMs: POOLS_MS });
    const text = answer.ok ? parsePools(answer.value.stdout) : null;
    if (text !== null) return { host, text };
  }
  return null;
}

/**
 * The same as files of a snapshot, for clusters that are given by their servers. None unless each has answered and uses a load balancer: a
 * snapshot with some pools is taken to have all.
 */
export async function collectPools(
  sessionOf: SessionOf,
  clusters: PinsRequest["clusters"],
): Promise<ReadonlyMap<string, string>> {
  // In an outage each server may take its whole timeout, so they are asked at once.
  const found = await inParallel(clusters, AT_ONCE, async (servers) => {
    const answers = await Promise.all(
      servers.slice(0, MAX_SERVERS).map((host) => askPools(sessionOf, [host])),
    );
    return answers.find((each) => each !== null);
  });
  const files = found.flatMap((each) =>
    each?.text ? [[`hosts/${each.host}/${POOLS_FILE}`, each.text] as const] : [],
  );
  return new Map(files.length === clusters.length ? files : []);
}

type Answer = Scan & Pick<HostPins, "files">;

const FILES = { reading: OF_FILES, timeoutMs: FILES_MS, place: "all files" };
const OBJECTS = { reading: OF_OBJECTS, timeoutMs: OBJECTS_MS, place: "Kubernetes" };

async function askServers(
  sessionOf: SessionOf,
  [host, ...others]: readonly HostId[],
): Promise<{ readonly host: HostId; readonly look: Answer } | null> {
  if (host === undefined) return null;
  const look = await ask(sessionOf, host, OBJECTS);
  const isSilent = look.unread.some(({ place }) => place === OBJECTS.place);
  if (isSilent) return others.length > 0 ? askServers(sessionOf, others) : { host, look };
  return { host, look: await addFlannel(sessionOf, host, look) };
}

async function addFlannel(sessionOf: SessionOf, host: HostId, look: Answer): Promise<Answer> {
  const answer = await askAsRoot(sessionOf, host, OF_FLANNEL, { timeoutMs: FLANNEL_MS });
  const objects = answer.ok ? parseFlannel(answer.value.stdout) : null;
  if (objects === null)
    return { ...look, unread: [...look.unread, { place: "flannel's settings", why: "failed" }] };
  const nodes = answer.ok ? parseNodes(answer.value.stdout) : [];
  const files = Object.entries({ "flannel.json": objects, ...(nodes.length > 0 && { [NODES_FILE]: nodes }) });
  return {
    ...look,
    files: [...look.files, ...files.map(([name, json]) => [name, `${JSON.stringify(json)}\n`] as const)],
  };
}

async function ask(
  sessionOf: SessionOf,
  host: HostId,
  { reading, timeoutMs, place }: typeof FILES,
): Promise<Answer> {
  const answer = await askAsRoot(sessionOf, host, reading, { timeoutMs });
  const stdout = answer.ok ? answer.value.stdout : "";
  const texts = { [POOLS_FILE]: parsePools(stdout), [POD_NETWORK_FILE]: parsePodNetwork(stdout) };
  return {
    ...(parsePins(stdout) ?? { found: [], unread: [{ place, why: "failed" }] }),
    files: Object.entries(texts).flatMap(([name, text]) => (text === null ? [] : [[name, text] as const])),
  };
}
