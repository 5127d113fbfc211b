import { err, type HostId, type Result } from "#model/index.js";
import { notesIn } from "../journal/where-it-stood.js";
import { type BootReport, parseBootReport } from "../protocol/parse-answers.js";
import { type RunContext, speakTo } from "../rounds/context.js";
import { stopIfTakenOver } from "../rounds/stopped.js";
import { listElectedOn } from "../terms/run-rules.js";
import { rebootSecondsOf } from "../terms/trial-boot.js";

/** Why a host has given no report. */
export interface NoReport {
  readonly why: string;
  /** It has answered that it will not do this. */
  readonly isRefused: boolean;
}

/** Saving or restoring an initramfs copies up to some hundred megabytes. */
const COPYING_MS = 120_000;

/** Sends one action of `trial-boot`. Each may be repeated, so a lost answer needs no special care. */
export async function askBoot(
  run: RunContext,
  host: HostId,
  action: "save" | "start" | "confirm" | "revert",
): Promise<Result<BootReport, NoReport>> {
  const { program } = run;
  const { client } = speakTo(run, host);
  const words = ["trial-boot", program.runId, action];
  const moving = [...program.movingAddresses, ...listElectedOn(program, host)].map((each) => `${each}\n`);
  await client.share();
  const reply = await (action === "start"
    ? client.tell([...words, String(rebootSecondsOf(program.policy))], moving.join(""))
    : client.tell(words, "", Math.max(COPYING_MS, client.requestTimeoutMs)));
  stopIfTakenOver(reply);
  const mayBeDown = reply.kind === "unknown" || reply.kind === "unreachable";
  if (mayBeDown && (action === "start" || action === "revert")) await client.renew("booting");
  if (reply.kind !== "done")
    return err({ why: reply.why, isRefused: reply.kind === "refused" && reply.reason?.code !== "busy" });
  const report = parseBootReport(reply.value);
  // A session does not always end when its host goes down.
  if (report.ok && !report.value.hasRebooted && action !== "save") await client.renew("booting");
  return report.ok ? report : err({ why: report.error, isRefused: false });
}

/** How far the journal has got with a host's trial boot; undefined if it has not begun. */
export function stepOfBoot(run: RunContext, host: HostId): "begun" | "passed" | "given-up" | undefined {
  return notesIn(run.ports.journal.entries(), "trial-boot").findLast((each) => each.host === host)?.step;
}
