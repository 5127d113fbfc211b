import { groupBy, type HostId } from "#model/index.js";
import type { HostProgram } from "../ports/ports.js";
import type { ClusterBatch } from "../terms/cluster-batch.js";
import type { HostStep, RunProgram } from "../terms/run-program.js";

type Need = readonly [host: HostId, script: string];

/**
 * The host program as a run installs it: with each script that the run, its `resume` or its rollback may call on a host. They arrive
 * before the first change, because a disk may be full afterwards.
 *
 * What is asked only before that change, such as `movable`, comes on demand. So does `ask`: gates repeat only the baseline's questions.
 */
export function withScriptsOfRun(hostProgram: HostProgram, program: RunProgram): HostProgram {
  const { phases, starts = [], boots = [] } = program;
  const batches = [
    ...phases.flatMap(({ turns = [] }) => turns),
    ...starts,
    ...boots.flatMap(({ turn }) => turn ?? []),
  ];
  const needs = groupBy<Need, HostId>(
    [
      ...phases.flatMap(({ steps }) => steps).flatMap((step) => needsOf([step.host], listOfStep(step))),
      ...needsOf(batches.flatMap(listNodes), requests("connections", "holds", "kube", "node", "pod-routes")),
      ...boots.flatMap(({ host }) => needsOf([host], requests("trial-boot"))),
    ],
    ([host]) => host,
  );
  return { ...hostProgram, scriptsOf: (host) => (needs.get(host) ?? []).map(([, script]) => script) };
}

function needsOf(hosts: readonly HostId[], scripts: readonly string[]): readonly Need[] {
  return [...new Set(hosts)].flatMap((host) => scripts.map((script): Need => [host, script]));
}

/**
 * The scripts that a step may call. Every command is listed as if it were a script, which gives names such as
 * `steps/ip.sh`. That does no harm, because the installation ignores a name for which there is no script.
 */
function listOfStep({ forward, revert, guarded, released }: HostStep): readonly string[] {
  const saves = (guarded?.activations ?? []).map(({ save = "" }) => save);
  const takesAddress = guarded !== undefined || forward.some((words) => words.includes("addr"));
  return [
    ...new Set([...forward, ...revert].map(([name]) => `steps/${name}.sh`)),
    // As `find_activation` of host/2-scripts.sh does.
    ...saves
      .flatMap((save) => /sh "\$SAVED\/([^"]+)"/.exec(save)?.[1] ?? [])
      .map((name) => `activation/${name}`),
    ...(guarded === undefined ? [] : requests("track")),
    // Pre-flight may add `address-probe` to the step.
    ...(takesAddress ? [...requests("who-has"), "steps/address-probe.sh"] : []),
    ...(released === undefined ? [] : requests("connections")),
  ];
}

function listNodes({
  servers,
  restarts,
  restartsBack = [],
  flannelNodes = [],
}: ClusterBatch): readonly HostId[] {
  return [...[...servers, ...restarts, ...restartsBack].map(({ host }) => host), ...flannelNodes];
}

function requests(...names: readonly string[]): readonly string[] {
  return names.map((name) => `requests/${name}.sh`);
}
