import { readQuestion } from "#apply/engine/index.js";
import { isOfPerson, type ReadyPlan, requestConfirm } from "#apply/prepare/index.js";
import { operationWords } from "#formats/iproute2/index.js";
import { type LabPlaces, labExec } from "#hosts/lab/index.js";
import { revertOperations } from "#plan/planner/index.js";

/** Where somebody has to stand in for the person at devices. */
export interface StandInPlace {
  readonly ready: ReadyPlan;
  readonly lab: string;
  readonly places: LabPlaces;
  /** Of the run that asks. */
  readonly stateFolder: string;
}

/**
 * Hears the events of a run on a twin, does at its devices what the run asks a person for, and says that it is done. Anything else is passed
 * over; resolves when all that was asked for until now is done.
 */
export async function standIn(event: unknown, place: StandInPlace): Promise<void> {
  const question = readQuestion(event);
  if (question === null) return;
  const { ready, lab, places, stateFolder } = place;
  for (const { host, fromStage, toStage } of ready.phases[question.phase - 1]?.steps ?? []) {
    if (!isOfPerson(ready.states[0], host)) continue;
    const { operations = [], stages = [] } = ready.changes.get(host) ?? {};
    const asked =
      question.way === "there"
        ? operations.slice(fromStage, toStage)
        : revertOperations(stages.slice(fromStage, toStage + 1));
    for (const operation of asked) {
      const words = operationWords(operation);
      if (words !== null) await labExec(lab, host, words, { places });
    }
  }
  await requestConfirm({ stateFolder, fleetPath: null, run: null });
}
