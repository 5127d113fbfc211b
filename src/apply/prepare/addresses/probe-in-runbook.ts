import type { RunbookPhase, RunbookProgram, RunbookTask } from "#apply/engine/index.js";
import { distinctBy, groupBy, holdsIp } from "#model/index.js";
import { guardedStepsOf, listAccepted, placeOf } from "#plan/file/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { nameOfConflict } from "./ask-owners.js";
import { listNewAddresses } from "./list-new-addresses.js";
import { probeInSteps, wordOf } from "./probe-in-steps.js";

/**
 * A runbook with the probes of `apply`: before the first phase, or in the step that connects the interface. A plan may not know the MAC
 * addresses of its hosts, so an address that one of them gives up is not probed.
 */
export function probeInRunbook(program: RunbookProgram, { plan, states }: ReadyPlan): RunbookProgram {
  const hosts = [...states[0].hosts].filter(([id, host]) => placeOf(id, host) === "host");
  const live = { ...states[0], hosts: new Map(hosts) };
  const accepted = listAccepted(plan);
  const addresses = listNewAddresses({ program, guardedSteps: guardedStepsOf(plan), live, states }).filter(
    ({ ip }) => !accepted.includes(nameOfConflict(ip)) && !hosts.some(([, host]) => holdsIp(host, ip)),
  );
  const probes = [...groupBy(addresses, ({ host }) => host)].flatMap(([host, own]) => {
    const words = own.flatMap((address) => address.askOn.map((link) => wordOf({ ...address, link })));
    return words.length === 0 ? [] : { host, words: distinctBy(words, (word) => word) };
  });
  const { phases } = probeInSteps(program, addresses, accepted);
  return {
    ...program,
    probes,
    phases: program.phases.map((old, index) => withSteps(old, phases[index] ?? old)),
  };
}

/** A phase whose records have the steps of `probed`, which are in the same order as its own. */
function withSteps(phase: RunbookPhase, { steps }: Pick<RunbookPhase, "steps">): RunbookPhase {
  const probed = new Map(phase.steps.map((step, index) => [step, steps[index] ?? step]));
  const swap = <Task extends RunbookTask>(task: Task): Task =>
    task.kind === "record" ? { ...task, step: probed.get(task.step) ?? task.step } : task;
  const manual = [...phase.manual].map(
    ([host, turn]) => [host, { ...turn, forward: turn.forward.map(swap) }] as const,
  );
  return { ...phase, steps, records: phase.records.map(swap), manual: new Map(manual) };
}
