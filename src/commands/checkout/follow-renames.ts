import { basename, dirname } from "node:path";
import { type FleetChange, renameNicsInFleet } from "#hosts/discover/index.js";
import { type Fleet, linkName } from "#model/index.js";
import { addOutputFiles, orFail } from "#output/terminal/index.js";
import { listRenames, type ReadPlan } from "#plan/file/index.js";
import { openTree } from "#workspace/index.js";
import type { RunEnd } from "./sync-files.js";

interface RenamingRun {
  readonly read: ReadPlan;
  readonly end: RunEnd;
  readonly fleet: Fleet;
  readonly fleetFile: string;
}

/** Gives the NICs in the fleet file the names that they have at that end of a run. */
export async function followRenames(run: RenamingRun): Promise<readonly FleetChange[]> {
  const renames = findRenames(run);
  if (renames.length === 0) return [];
  const name = basename(run.fleetFile);
  const { text, changes } = renameNicsInFleet(orFail(openTree(run.fleetFile)).read(name) ?? "", renames);
  if (changes.length > 0) await addOutputFiles(dirname(run.fleetFile), new Map([[name, text]]));
  return changes;
}

/** The fleet with those names in its wiring, which a snapshot must fit. */
export function withRenamedPorts(run: RenamingRun): Fleet {
  const renames = findRenames(run);
  const segments = run.fleet.segments.map((segment) => ({
    ...segment,
    ports: segment.ports.map((port) => {
      const rename = renames.find(({ host, from }) => host === port.host && from === port.link);
      return rename === undefined ? port : { ...port, link: linkName(rename.to) };
    }),
  }));
  return { ...run.fleet, segments };
}

function findRenames({ read, end }: RenamingRun): ReturnType<typeof listRenames> {
  const renames = listRenames(read.plan);
  return end === "after" ? renames : renames.map(({ host, from, to }) => ({ host, from: to, to: from }));
}
