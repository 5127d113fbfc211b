import { type Activation, effectOfPath, grouped, inUndoOrder } from "#model/index.js";
import { hostList, list, plural } from "#model/text/index.js";
import { explainActivation } from "#plan/activation/index.js";
import type { GuardedStep, PlanFile } from "#plan/file/index.js";
import { allGuardedStepsOf, batchesBetween, newFileMode } from "#plan/file/index.js";
import { wrap } from "./layout.js";
import { PLAIN, type TextStyle } from "./style-text.js";

/** What is needed of a plan file, or of its view. */
type GuardedPlan = Pick<PlanFile, "guarded"> & { readonly phases: readonly unknown[] };

/** A diff or a list of commands, with the hosts that share it in its title. */
export interface GuardedEntry {
  readonly kind: "diff" | "commands";
  readonly title: string;
  readonly lines: readonly string[];
}

/** The guarded part of a plan: the order of its hosts, each diff, and each command that runs as root. Empty if it has none. */
export function renderGuardedText(plan: GuardedPlan, style: TextStyle = PLAIN, isVerbose = false): string {
  if (plan.guarded === undefined) return "";
  const paint = (line: string): string =>
    line.startsWith("+") ? style.green(line) : line.startsWith("-") ? style.red(line) : line;
  const entries = listGuardedEntries(plan, isVerbose).flatMap(({ title, lines }) => [
    wrap(`  ${style.bold(title)}`, style, 0),
    ...lines.map((line) => (line.startsWith("! ") ? wrap(`    ${line}`, style) : `    ${paint(line)}`)),
  ]);
  return [wrap(describeGuardedOrder(plan), style), ...entries].join("\n");
}

/** "Phases 2 to 4 of 4, guarded: a1; then a2, a3; then s1". */
export function describeGuardedOrder(plan: GuardedPlan): string {
  const { guarded, phases } = plan;
  const batches = (guarded?.batches ?? []).map(namesOf);
  const first = (guarded?.first ?? []).map(namesOf);
  const last = phases.length + batches.length;
  const describe = (own: readonly string[], end: number): string =>
    `${own.length === 1 ? "Phase" : `Phases ${end - own.length + 1} to`} ${end} of ${last}, guarded: ${own.join("; then ")}`;
  // The batches of one stretch have consecutive phases.
  const stretches = grouped(
    [...batchesBetween(plan).entries()],
    ([index, [step]]) => `${(step?.inPhase ?? 0) - index}`,
  );
  const parts = [
    { own: first, end: first.length },
    ...stretches.map((each) => ({
      own: each.map(([, batch]) => namesOf(batch)),
      end: each.at(-1)?.[1][0]?.inPhase ?? 0,
    })),
    { own: batches, end: last },
  ];
  return parts.flatMap(({ own, end }) => (own.length === 0 ? [] : describe(own, end))).join(". ");
}

/** Hosts with the same diff or the same commands are one entry. `isVerbose` adds unchanged lines, and the commands of Pointsman's own activations. */
export function listGuardedEntries(plan: GuardedPlan, isVerbose: boolean): readonly GuardedEntry[] {
  const steps = allGuardedStepsOf(plan);
  const shorten = (diff: readonly string[]): readonly string[] =>
    isVerbose ? diff : diff.filter((line) => !/^(?: |@@)/.test(line));
  const diffs = steps.flatMap(({ host, pass, files, modules = [] }) =>
    [
      ...files.map((file) => ({
        name: describeFile(file) + describeTurn(pass),
        diff: file.diff,
      })),
      ...modules.map(({ path, diff }) => ({ name: `${path} (NixOS module)`, diff })),
    ].map(({ name, diff }) => ({ kind: "diff" as const, host, name, lines: shorten(diff) })),
  );
  const commands = steps
    .filter((step) => listCommands(step, isVerbose).length > 0)
    .map((step) => ({
      kind: "commands" as const,
      host: step.host,
      name: step.pass === undefined ? "as root" : `${PASS_TITLES[step.pass]}, as root`,
      lines: listCommands(step, isVerbose),
    }));
  const starts = steps.flatMap(({ host, movedVip: vip }) => {
    if (vip === undefined) return [];
    const lines = listCommands({ activations: [vip.start], checks: [] }, isVerbose);
    return {
      kind: "commands" as const,
      host,
      name: `bring ${vip.to} up ${vip.beside ? "with the new addresses" : "in phase 1"}, as root`,
      lines,
    };
  });
  return grouped([...diffs, ...starts, ...commands], ({ name, lines }) => JSON.stringify([name, lines])).map(
    (same) => {
      const { kind, name, lines } = same[0];
      return { kind, title: showInvisible(`${namesOf(same)}: ${name}`), lines: lines.map(showInvisible) };
    },
  );
}

/** These passes write the same file. */
function describeTurn(pass: GuardedStep["pass"]): string {
  if (pass === "dns-rest") return ", after its clients have changed";
  if (pass === "new-rules") return ", before the change";
  return pass === "old-rules" ? ", after the change" : "";
}

const PASS_TITLES: Readonly<Record<NonNullable<GuardedStep["pass"]>, string>> = {
  "new-rules": "let the new traffic through the firewall",
  "dns-servers": "before the clients of DNS change",
  "dns-clients": "change DNS settings and names",
  "dns-rest": "after the clients of DNS have changed",
  prepare: "prepare the rollback",
  servers: "restart with the new backend",
  agents: "restart after the servers",
  "new-tunnel": "send through the new tunnel",
  "old-tunnel": "remove the old tunnel",
  pools: "change the address pools",
  "old-vip": "give up the old virtual IP",
  "old-rules": "load the final firewall rules",
};

/** The verdict of a guarded plan, without its first word. */
export function describeGuardedSize(plan: GuardedPlan): string {
  const { guarded, phases } = plan;
  const batches = guarded?.batches ?? [];
  const early = (guarded?.first?.length ?? 0) + batchesBetween(plan).length;
  const hosts = new Set(allGuardedStepsOf(plan).map(({ host }) => host));
  const proved =
    phases.length === 0
      ? ""
      : `, ${guarded?.between ? "among" : early === 0 ? "after" : "around"} ${plural(phases.length - early, "proved phase")}`;
  return `${plural(hosts.size, "host changes", "hosts change")} without a proof in ${plural(early + batches.length, "phase")}${proved}.`;
}

/** What protects the steps that are not proved. Nothing does if all that they write acts at the next boot. */
export function describeGuardedMeans(plan: GuardedPlan): string {
  const isAtBoot = ({ files, modules = [] }: GuardedStep): boolean =>
    files.length > 0 && modules.length === 0 && files.every(({ at }) => effectOfPath(at).kind === "boot");
  const steps = allGuardedStepsOf(plan);
  if (steps.every(isAtBoot))
    return "The files act at the next boot. The rollback timer and the tests cover only what the commands do now.";
  return new Set(steps.map(({ host }) => host)).size === 1
    ? "Each step runs under the rollback timer, and is rolled back if a test fails."
    : "One host goes first, under the rollback timer. If a test fails, every host is rolled back.";
}

function namesOf(steps: readonly { readonly host: string }[]): string {
  return hostList(steps.map(({ host }) => host));
}

function describeFile({ at, source, before, mode, owner, isPrivate }: GuardedStep["files"][number]): string {
  const written =
    before === undefined
      ? "new, or replaced in full"
      : before === null
        ? "new"
        : before === source?.sha256
          ? "same text"
          : "";
  const mayBeNew = source !== null && typeof before !== "string";
  const ifNew = `mode ${newFileMode(at, isPrivate).mode}${before === null ? "" : " if new"}`;
  const remarks = [
    source === null ? "removed" : written,
    mode === undefined ? mayBeNew && ifNew : `mode ${mode}`,
    owner && `owner ${owner}`,
  ].flatMap((each) => each || []);
  return remarks.length === 0 ? at : `${at} (${list(remarks)})`;
}

type GuardedWork = Pick<GuardedStep, "activations" | "checks" | "newDnsServers" | "pass">;

/** What guarded work runs, in order. The operator's commands are always there in full; Pointsman's own are in words unless `isVerbose`. */
export function listCommands(work: GuardedWork, isVerbose: boolean): readonly string[] {
  const { activations, checks, newDnsServers = [] } = work;
  const explain = (activation: Activation) => (isVerbose ? null : explainActivation(activation, work));
  const shown = activations.filter((activation) => explain(activation) === null);
  const labelled = (when: string) => (line: string) => `${`${when}:`.padEnd(9)} ${line}`;
  const rollback = inUndoOrder(shown).map(({ activate, undo }) =>
    undo === activate && activations.length === 1 ? "# the same as activate" : undo,
  );
  return [
    ...(newDnsServers.length === 0 ? [] : [`# DNS servers that must answer first: ${list(newDnsServers)}`]),
    ...shown.flatMap(({ save }) => save ?? []).map(labelled("save")),
    ...activations.flatMap((activation) => {
      const { does: words, isIdle } = explain(activation) ?? {};
      if (isIdle) return [];
      return words === undefined ? labelled("activate")(activation.activate) : `! ${words}`;
    }),
    ...checks.map(labelled("check")),
    ...shown.flatMap(({ confirm }) => confirm ?? []).map(labelled("confirm")),
    ...rollback.map(labelled("rollback")),
  ];
}

/** Spells out characters that could move the cursor, reorder text or go unseen. */
function showInvisible(text: string): string {
  return text.replace(
    /(?!\t)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu,
    (each) => `<U+${each.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0")}>`,
  );
}
