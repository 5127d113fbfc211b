import {
  askAsRoot,
  askHost,
  inParallel,
  type RootReading,
  type ScriptAnswer,
  TOOL_PATH,
} from "#hosts/probe/index.js";
import type { CommandWords, FleetHost, HostId } from "#model/index.js";
import type { PreflightContext, PreflightFinding } from "./check.js";
import { say } from "./messages.js";

/** All is well, and this is what was found. */
export function fine(detail: string): PreflightFinding {
  return { outcome: "ok", detail, hint: "" };
}

/** The check does not concern this plan. Text output omits it. */
export function notApplicable(detail: string): PreflightFinding {
  return { ...passedOver(detail), reason: "no-host" };
}

/** The check could not be made. */
export function passedOver(detail: string): PreflightFinding {
  return { outcome: "skipped", detail, hint: "" };
}

/** A note: a possible harm, or one that the run does not cause. It never stops a run. */
export function warning(detail: string, hint: string): PreflightFinding {
  return { outcome: "warning", detail, hint };
}

/** An objection: a known harm, or a missing answer that the change needs. It stops the run unless its name is accepted. */
export function failed(detail: string, hint: string, waiver: string | null): PreflightFinding {
  return { outcome: "failed", detail, hint, waiver };
}

/** A note for each of these names that is accepted. Only the run can raise them, so pre-flight must not call them unused. */
export function acceptedForLater(
  { accepted = [] }: PreflightContext,
  names: readonly string[],
): readonly PreflightFinding[] {
  return [...new Set(names)]
    .filter((name) => accepted.includes(name))
    .map((waiver) => ({ outcome: "warning", detail: say.acceptedForLater(waiver), hint: "", waiver }));
}

/** The name of an objection. It needs no quotes in a shell. */
export function nameOf(kind: string, ...subjects: readonly string[]): string {
  return [kind, ...subjects].join(":").replaceAll(/[^\w.:/-]+/g, "-");
}

/**
 * The objection to a host that has not answered a check's question.
 *
 * @accept `unanswered:CHECK:HOST`: The host did not answer a pre-flight check, and its answer could have stopped the
 * run.
 */
export function unanswered(check: string, host: HostId, detail: string): PreflightFinding {
  return { ...failed(detail, say.unansweredHint, nameOf("unanswered", check, host)), host };
}

/** The hosts that have a step in the program, once each, in its order. */
export function changedHosts({ program }: PreflightContext): readonly HostId[] {
  return [...new Set(program.phases.flatMap(({ steps }) => steps.map(({ host }) => host)))];
}

/** All forward commands of a host, in order. */
export function commandsOf({ program }: PreflightContext, host: HostId): readonly CommandWords[] {
  return program.phases.flatMap(({ steps }) =>
    steps.flatMap((step) => (step.host === host ? step.forward : [])),
  );
}

/** The addresses that a host's commands and guarded steps add and remove, with their prefix lengths, once for each time. */
export function addressChangesOf(
  context: PreflightContext,
  host: HostId,
): Readonly<Record<"added" | "removed", readonly string[]>> {
  const commands = commandsOf(context, host).map((words) => words.filter((word) => word !== "-6"));
  const guarded = (context.guardedSteps ?? []).filter((step) => step.host === host);
  const list = (verb: string, key: "added" | "removed"): readonly string[] => [
    ...commands.flatMap(([tool, object, subcommand, cidr = ""]) =>
      tool === "ip" && object === "addr" && subcommand === verb ? cidr : [],
    ),
    ...guarded.flatMap(({ addresses }) => addresses?.[key] ?? []),
  ];
  return { added: list("add", "added"), removed: list("del", "removed") };
}

/** The fleet file's hosts that have a step and satisfy `is`; null if there is no fleet file. */
export function changedHostsThat(
  context: PreflightContext,
  is: (host: FleetHost) => boolean,
): readonly HostId[] | null {
  const { fleet } = context;
  if (fleet === null) return null;
  const changed = new Set(changedHosts(context));
  return fleet.hosts.flatMap((host) => (changed.has(host.id) && is(host) ? [host.id] : []));
}

/** A query for hosts of one kind, and how to evaluate an answer. */
export interface HostQuestion {
  readonly hosts: readonly HostId[] | null;
  /** The check that needs the answer; null if no answer could stop the run. */
  readonly neededBy: string | null;
  /** Fixed text of `sh`, or a reading that needs root. */
  readonly script: string | RootReading;
  /** Its arguments. Missing: none. */
  readonly words?: readonly string[];
  /** What is read; follows "cannot check". */
  readonly what: string;
  /** What the hosts are or do, as a verb phrase, for the message if there are none. */
  readonly kind: string;
  readonly judge: (answer: ScriptAnswer, host: HostId) => readonly PreflightFinding[];
  /** The message if no host has anything to report. */
  readonly well: string;
}

const QUESTION_MS = 20_000;

/** Asks all hosts of a kind one thing; if an answer could stop the run, so does the lack of one. */
export async function askAll(
  context: PreflightContext,
  question: HostQuestion,
): Promise<readonly PreflightFinding[]> {
  const { hosts, script, words = [], what, judge, neededBy } = question;
  if (hosts === null) return [passedOver(say.noFleet)];
  if (hosts.length === 0) return [notApplicable(say.onlyOthers(question.kind))];
  const found = await inParallel(hosts, 32, async (host) => {
    const asked = { words, timeoutMs: QUESTION_MS };
    const answer = await (typeof script === "string"
      ? askHost(context.sessionOf, host, { ...asked, script: `${TOOL_PATH}\n${script}` })
      : askAsRoot(context.sessionOf, host, script, asked));
    if (answer.ok) return judge(answer.value, host).map((finding) => ({ ...finding, host }));
    const detail = say.notRead(what, answer.error.why);
    return [neededBy === null ? { ...warning(detail, ""), host } : unanswered(neededBy, host, detail)];
  });
  const findings = found.flat();
  return findings.length === 0 ? [fine(question.well)] : findings;
}
