import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { readSnapshot } from "#formats/iproute2/index.js";
import { type ConfigurationTree, type Snapshot, snapshotIn } from "#model/index.js";
import { formatIp, IPV6, type Ip, isIPv6, parseIp } from "#model/ip/index.js";
import {
  buildChooser,
  buildSnapshotWorld,
  departPacket,
  evaluateFlow,
  evaluateMatrix,
  startWalk,
  type World,
} from "#simulate/dataplane/index.js";
import { type SimulatedFlow, simulatedMatrix } from "./compare.js";

/** The simulator's verdicts from every host of a snapshot directory to these destinations. */
export type Simulator = (
  snapshot: string,
  destinations: readonly string[],
) => Promise<readonly SimulatedFlow[]>;

const POINTSMAN = fileURLToPath(new URL("../../bin/pointsman", import.meta.url));
const MAX_OUTPUT_BYTES = 1 << 28;
const run = promisify(execFile);

/** The simulator as an operator has it: the command line, from its public JSON. */
async function simulateByCommand(
  snapshot: string,
  destinations: readonly string[],
): Promise<readonly SimulatedFlow[]> {
  const targets = destinations.flatMap((address) => ["--to", address]);
  if (destinations.some((address) => address.includes(":"))) targets.push("--ipv6");
  const { stdout } = await run(
    process.execPath,
    [POINTSMAN, "matrix", "--snapshot", snapshot, ...targets, "--json"],
    {
      maxBuffer: MAX_OUTPUT_BYTES,
    },
  );
  return simulatedMatrix.parse(JSON.parse(stdout)).flows;
}

/** The same simulator without a process of its own: the snapshot's reader and the data plane, as the command line joins them. */
function simulateInProcess(
  snapshot: string,
  destinations: readonly string[],
): Promise<readonly SimulatedFlow[]> {
  const extra = destinations.flatMap((address) => parseIp(address) ?? []);
  const read = readLabSnapshot(snapshot);
  const flows = extra.some(isIPv6)
    ? simulateIpv6(read, extra)
    : evaluateMatrix(read, { extra, isTraced: false });
  return Promise.resolve(simulatedMatrix.shape.flows.parse(flows));
}

/** Most wrong source addresses would not show in a path, so they are compared too. */
function simulateIpv6(snapshot: Snapshot, destinations: readonly Ip[]): unknown {
  const world = buildSnapshotWorld(snapshotIn(snapshot, IPV6));
  return world.hosts.flatMap((_, host) =>
    destinations.map((to) => ({
      ...evaluateFlow(world, { host, to }, false),
      sources: sourcesOf(world, host, to),
    })),
  );
}

function sourcesOf(world: World, host: number, destination: Ip): readonly string[] {
  const sources: Ip[] = [];
  const chooser = buildChooser();
  do {
    const departure = departPacket(startWalk(world, chooser, false), { host, source: null, destination });
    sources.push((departure.kind === "ended" ? departure.way : departure).source);
  } while (chooser.advance());
  return sources.map(formatIp);
}

/** The snapshot in a directory; throws if it cannot be read. */
export function readLabSnapshot(directory: string): Snapshot {
  const reading = readSnapshot(treeOf(directory));
  if (!reading.ok) {
    throw new Error(`expected a snapshot that can be read, found ${JSON.stringify(reading.error)}`);
  }
  return reading.value.snapshot;
}

function treeOf(directory: string): ConfigurationTree {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(directory.length + 1))
    .sort();
  return {
    read: (path) => (files.includes(path) ? readFileSync(join(directory, path), "utf8") : null),
    list: (folder) => files.filter((file) => file.startsWith(`${folder}/`)),
  };
}

/**
 * POINTSMAN_LAB_SIMULATOR: `none` observes only the kernel, `command` uses the command line; otherwise the simulator runs in this
 * process.
 */
export function chosenSimulator(): Simulator | null {
  switch (process.env["POINTSMAN_LAB_SIMULATOR"]) {
    case "none":
      return null;
    case "command":
      return simulateByCommand;
    default:
      return simulateInProcess;
  }
}
