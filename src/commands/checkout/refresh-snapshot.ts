import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  findRecentTraces,
  type HostsRequest,
  listRunsBeside,
  openHosts,
  type RunFolder,
} from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import type { HostSurvey } from "#hosts/discover/index.js";
import { inParallel, type SessionOf } from "#hosts/probe/index.js";
import { type Fleet, type HostId, hostId, loginsOf, ok } from "#model/index.js";
import { writeOutputTree } from "#output/terminal/index.js";
import { lastingStepsOf, type ReadPlan } from "#plan/file/index.js";
import { type AppliedFiles, newSnapshotFolder, renderAppliedFiles } from "#workspace/index.js";
import { collectFrom, isComplete } from "../collect/collect.js";
import { askMachine } from "../init/machine.js";
import { recordFiles } from "./record-files.js";

interface RefreshRequest {
  readonly folder: RunFolder;
  readonly fleet: Fleet;
  readonly fleetFile: string;
  readonly hosts: HostsRequest;
  readonly read: ReadPlan;
}

/** What was read from the hosts after a run. */
export interface RefreshedSnapshot {
  /** null if a host was not read, unless it is down and the run did not change it. */
  readonly directory: string | null;
  /** Of the hosts that the run changed, as `init` asks them. */
  readonly surveys: ReadonlyMap<HostId, HostSurvey>;
}

/** Saves a snapshot next to the fleet file. Hosts are reached as in the run, so renumbered ones need no new entry in `known_hosts`. */
export async function refreshSnapshot(
  { folder, fleet, fleetFile, hosts, read }: RefreshRequest,
  applied: AppliedFiles,
  isSurveyed: boolean,
): Promise<RefreshedSnapshot> {
  const directory = await findFreeSnapshotFolder(fleetFile);
  const runs = listRunsBeside(folder);
  const startMs = Date.now();
  const changed = findChangedHosts(read.plan).filter((host) => loginsOf(fleet).includes(host));
  const answers = await closeAfter(openHosts(hosts), async ({ sessionOf }) => {
    const collected = await collectFrom(fleet, sessionOf, findRecentTraces(runs, read));
    const isUsable = isComplete({
      ...collected,
      hosts: collected.hosts.filter(
        ({ host, outcome }) => outcome !== "not-reached" || changed.includes(host),
      ),
    });
    if (!isUsable) return ok(null);
    const surveys = await surveyHosts(sessionOf, isSurveyed ? changed : []);
    const hosts = collected.hosts.flatMap(({ host, outcome }) => (outcome === "whole" ? host : []));
    const { files } = await recordFiles({
      fleet,
      fleetFile,
      sessionOf,
      hosts,
      surveys,
      earlier: applied.files ?? [],
    });
    return ok({ collected, surveys, files });
  });
  if (!answers.ok || answers.value === null) return { directory: null, surveys: new Map() };
  const { collected, surveys, files } = answers.value;
  await writeOutputTree(
    directory,
    new Map([...collected.files, ...renderAppliedFiles({ ...applied, files })]),
    {
      tree: dirname(fleetFile),
    },
  );
  await passSecond(startMs);
  return { directory, surveys };
}

/** The directory for a snapshot that is taken now. Waits if this second has one already. */
export async function findFreeSnapshotFolder(fleetFile: string): Promise<string> {
  if (existsSync(newSnapshotFolder(fleetFile, Date.now()))) await passSecond(Date.now());
  return newSnapshotFolder(fleetFile, Date.now());
}

function findChangedHosts(plan: ReadPlan["plan"]): readonly HostId[] {
  const parts = [...plan.phases.flatMap(({ steps }) => steps), ...lastingStepsOf(plan), ...plan.files];
  return [...new Set(parts.map(({ host }) => hostId(host)))];
}

/** Asks hosts for their config files, as `init` does. One that does not answer is left out. */
export async function surveyHosts(
  sessionOf: SessionOf,
  hosts: readonly HostId[],
): Promise<RefreshedSnapshot["surveys"]> {
  const answers = await inParallel(hosts, 16, async (host) => {
    const answer = await askMachine(sessionOf, host);
    return answer.ok ? [[host, answer.value] as const] : [];
  });
  return new Map(answers.flat());
}

/** A snapshot is named after a second, which the commands before and after this one must not share. */
function passSecond(timeMs: number): Promise<void> {
  return sleep(Math.max(0, timeMs - (timeMs % 1000) + 1001 - Date.now()));
}
