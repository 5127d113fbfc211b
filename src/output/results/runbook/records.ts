import { type RunbookRecord, waitSecondsOf } from "#apply/engine/index.js";
import { hostList, oneLine, singleQuote } from "#model/text/index.js";
import { escapeMarkdown } from "../markdown.js";
import type { PhaseView } from "../plan-view.js";
import { callHost, renderCall } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { hostOf } from "./members.js";
import { stageRecord } from "./stage.js";
import { section } from "./words.js";

/** How long the operator has for the tests of a phase. */
const TEST_SECONDS = 900;

/** A login and the commands of one host. The hosts take turns, while all their timers run. */
const HOST_SECONDS = 10;

/** The host program accepts five digits. */
const LONGEST_MINUTES = 1600;

/** Where records are applied or rolled back. */
interface Occasion {
  /** Missing for guarded steps. */
  readonly phase?: PhaseView | undefined;
  /** The operator's steps at the switch. A host may be cut off until they are done. */
  readonly atSwitch?: readonly string[];
}

/** Stages, arms and applies records. */
export function applyRecords(
  page: RunbookPage,
  records: readonly RunbookRecord[],
  occasion: Occasion,
): readonly string[] {
  const planned = new Map(occasion.phase?.steps.map((step) => [step.host, step]));
  const seconds = records.reduce(
    (sum, { step }) => sum + HOST_SECONDS + waitSecondsOf({ steps: [step] }),
    TEST_SECONDS,
  );
  const minutes = Math.min(Math.floor(seconds / 60), LONGEST_MINUTES);
  return [
    ...records.flatMap((record) => stageRecord(page, record, planned.get(record.step.host))),
    ...warnOfOneWay(records),
    ...section(
      `Start the rollback timers. You then have ${minutes} minutes to confirm:`,
      records.map(({ id, step }) => callHost(page, step.host, "arm", id, String(minutes * 60))),
    ),
    ...changeHosts(page, records, "switch", occasion),
  ];
}

/** Keeps records that were applied. */
export function confirmRecords(page: RunbookPage, records: readonly RunbookRecord[]): readonly string[] {
  const writes = records.some(({ step }) => step.persist.length > 0) ? ", and writes the config to disk" : "";
  return [
    ...checkSwitched(page, records),
    ...section(
      `Confirm. This stops the rollback timers${writes}:`,
      records.map(({ id, step }) => callHost(page, step.host, "confirm", id)),
    ),
  ];
}

/** Pings also pass on a host that was skipped or has rolled back. Its `confirm` would say so only after the others are confirmed. */
function checkSwitched(page: RunbookPage, records: readonly RunbookRecord[]): readonly string[] {
  if (records.length < 2) return [];
  return section(
    "Check that every host has the change. `left` is the seconds on its timer:",
    records.map(({ id, step: { host } }) => {
      const failure = singleQuote(`FAILED: ${oneLine(host)} is not waiting for confirmation`);
      return `${callHost(page, host, "status")} | grep '^record ${id} switched rebooted no' || echo ${failure}`;
    }),
  );
}

/** Rolls records back, from any state. */
export function revertRecords(
  page: RunbookPage,
  records: readonly RunbookRecord[],
  occasion: Occasion,
): readonly string[] {
  return [...warnOfOneWay(records), ...changeHosts(page, records, "revert", occasion)];
}

function warnOfOneWay(records: readonly RunbookRecord[]): readonly string[] {
  const hosts = records.flatMap(({ step }) =>
    step.revert.some(([name]) => name === "reboot-if-stuck") ? step.host : [],
  );
  if (hosts.length === 0) return [];
  const warning = `There are no rollback commands for ${hostList(hosts)}. If the timer or a failed \`switch\` cannot restore the saved state, the host reboots. It may then lose its earlier phases too, which no proof covers, so have its console ready. If \`revert\` fails, reboot it yourself.`;
  return [`> **Warning:** ${escapeMarkdown(warning)}`];
}

const WORDS = {
  switch: { title: "Apply the change. A host that fails rolls back at once:", done: "switched" },
  revert: { title: "Restore the network and the files:", done: "reverted" },
};

/** The host program outlives a session that it cuts. Calling it again then only reports the result. */
function changeHosts(
  page: RunbookPage,
  records: readonly RunbookRecord[],
  subcommand: "switch" | "revert",
  { phase, atSwitch = [] }: Occasion,
): readonly string[] {
  const { plan, logins } = page;
  const calls: string[] = [];
  const repeats: string[] = [];
  for (const { id, step, before, after } of records) {
    const host = hostOf(plan, step.host);
    const { line, mayBeCut } = logins.change(host, renderCall(page, step.host, subcommand, id), {
      target: subcommand === "switch" ? after : before,
      phase: subcommand === "switch" ? phase : undefined,
      interrupts:
        phase === undefined ||
        atSwitch.length > 0 ||
        [...step.forward, ...step.revert].some(([name]) => name === "cutover-begin"),
    });
    calls.push(line);
    if (mayBeCut) repeats.push(callHost(page, step.host, subcommand, id));
  }
  const { title, done } = WORDS[subcommand];
  return [
    ...section(title, calls),
    ...atSwitch,
    ...section(
      `That may cut the session, so ask again. Each host must print \`${done}\`. Repeat this while one is busy or does not answer yet:`,
      repeats,
    ),
  ];
}
