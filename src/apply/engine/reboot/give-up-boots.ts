import { distinctBy, err, type HostId, ok, type Result } from "#model/index.js";
import { uncordonNodes } from "../kubernetes/drain-nodes.js";
import type { BootReport } from "../protocol/parse-answers.js";
import { note, type RunContext } from "../rounds/context.js";
import { keepTrying } from "../rounds/keep-trying.js";
import { rebootSecondsOf } from "../terms/trial-boot.js";
import { askBoot, stepOfBoot } from "./ask-boot.js";
import { say } from "./messages.js";

/** The firmware's time, then the timer's, and then the boot from the old files. */
export const BOOTS_TO_WAIT = 3;

/**
 * Comes before a rollback. A host whose boot is still on trial boots from its old files, because the state in which it came up may be
 * one that no rollback command expects. Drained nodes are uncordoned.
 */
export async function giveUpBoots(run: RunContext): Promise<void> {
  const { boots = [], policy } = run.program;
  for (const { host } of boots.filter((boot) => stepOfBoot(run, boot.host) === "begun")) {
    const seconds = BOOTS_TO_WAIT * rebootSecondsOf(policy);
    const report = await keepTrying(run, "back", () => askForOldFiles(run, host), seconds);
    await noteGivenUp(run, host, report.ok ? report.value : undefined);
  }
  const turns = boots.flatMap(({ turn }) => turn ?? []);
  for (const turn of distinctBy(turns, ({ servers }) => servers[0]?.host)) {
    const left = await uncordonNodes(run, turn);
    if (left !== null) await note(run, "pods-left", left);
  }
}

/** After this, nothing waits for the host. */
export function noteGivenUp(run: RunContext, host: HostId, report?: BootReport): Promise<void> {
  return note(run, "boot-given-up", say.givenUp(host, report), {
    kind: "trial-boot",
    host,
    step: "given-up",
  });
}

async function askForOldFiles(run: RunContext, host: HostId): Promise<Result<BootReport, string>> {
  const report = await askBoot(run, host, "revert");
  if (!report.ok) return err(say.awaitedOld(host));
  const { state, hasRebooted } = report.value;
  const isUnderWay = state === "switched" || state === "reverting" || (state === "reverted" && !hasRebooted);
  return isUnderWay ? err(say.awaitedOld(host)) : ok(report.value);
}
