import { type Failure, grouped, isSlowDigest, type Result } from "#model/index.js";
import { hostList, list, plural } from "#model/text/index.js";
import { type ChangedFile, newFileMode, type PlannedText, provedFilesOf } from "#plan/file/index.js";
import { findStages } from "#plan/story/index.js";
import { CAVEATS_ARE, caveatLines, onlyExplains } from "./caveat-text.js";
import { renderGuardedText } from "./guarded-text.js";
import { listHolderCommands, listHolderFiles } from "./holder-files.js";
import { bulletList, countedList, shortList, wrap } from "./layout.js";
import { listManualSteps, listSwitchSteps } from "./manual-steps.js";
import { listPeersInUse } from "./peers-text.js";
import { listPlanChanges, renderPlanChanges } from "./plan-changes.js";
import { type ListedFinding, listNewFindings } from "./plan-findings.js";
import { commitLines, describeFinding, renderPlanVerdict } from "./plan-headline.js";
import { renderPhases } from "./plan-phases.js";
import type { PlanView } from "./plan-view.js";
import { renderChangedLines, renderDiff } from "./render-diff.js";
import { renderStages } from "./stage-text.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { describeTemporarySetting, TEMPORARY_SETTINGS_ARE } from "./temporary-setting-text.js";
import { listUnreadFiles } from "./unaccounted-text.js";

/** What the text of a plan or refusal shows that is not in a plan file. */
export interface PlanDetails {
  readonly isVerbose?: boolean;
  /** Notes on the edits for a change file. */
  readonly notes?: readonly string[];
  /** Findings that the change neither adds nor fixes. */
  readonly existing?: readonly ListedFinding[];
  /** Measurements that contradict the model. */
  readonly measured?: readonly ListedFinding[];
  /** Reads the files for a diff. Called only if one is shown. */
  readonly readTexts?: () => Result<readonly PlannedText[], Failure>;
}

/** A plan: its verdict, what changes, its stages, warnings, commands and files. */
export function renderPlanText(plan: PlanView, style: TextStyle = PLAIN, details: PlanDetails = {}): string {
  const { isVerbose = false } = details;
  const proved = { ...plan, files: [...provedFilesOf(plan)] };
  const stages = findStages(plan);
  const changes =
    plan.result === "nothing-to-do"
      ? []
      : listPlanChanges(plan, isVerbose ? Number.POSITIVE_INFINITY : undefined);
  const warnings = [
    ...listNewFindings(plan.findings ?? [], style, isVerbose),
    ...countedList(CAVEATS_ARE, caveatLines(isVerbose ? plan : withoutReasons(plan)), style),
    ...shortList("Assumptions", isVerbose ? [] : (plan.fleetAssumptions ?? []), style),
    ...listDetails(details, style),
    ...shortList("At the switch", listSwitchSteps(plan, isVerbose), style),
    ...countedList("Manual steps", listManualSteps(plan), style),
  ];
  const blocks = [
    wrap(renderPlanVerdict(plan, style), style),
    renderPlanChanges(changes, style).join("\n"),
    renderStages(plan, stages, style),
    warnings.join("\n"),
    ...renderPhases(plan, stages, style, isVerbose),
    ...countedList(`Temporary settings, ${TEMPORARY_SETTINGS_ARE}`, listTemporary(plan, isVerbose), style),
    ...[...listHolderFiles(plan), ...(isVerbose ? listHolderCommands(plan) : [])].map(
      ({ title, text }) => `${wrap(style.bold(title), style)}\n${text}`,
    ),
    ...renderDiffs(proved, details, style),
    renderGuardedText(plan, style, isVerbose),
    ...listPeersInUse(plan, style, isVerbose),
    ...listUnreadFiles(plan, style),
    ...countedList("Assumptions", isVerbose ? plan.assumptions : [], style),
    renderFooter(proved, style, isVerbose),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}

function withoutReasons({ caveats }: PlanView): Pick<PlanView, "caveats"> {
  return caveats === undefined ? {} : { caveats: caveats.filter((caveat) => !onlyExplains(caveat)) };
}

/** The blocks that a plan and a refusal have in common. */
export function listDetails(
  { notes = [], measured = [], existing = [], isVerbose }: PlanDetails,
  style: TextStyle,
): readonly string[] {
  return [
    ...countedList("Notes", joinNotes(notes), style),
    ...countedList("Measurements that differ from the model", measured.map(describeFinding), style),
    ...countedList(
      "Existing findings, not affected by this change",
      isVerbose ? existing.map(describeFinding) : [],
      style,
    ),
  ];
}

/** Notes of the form "HOST: text" with the same text are one entry. */
function joinNotes(notes: readonly string[]): readonly string[] {
  const split = notes.map((note) => {
    const host = /^[^\s:`]+(?=: )/.exec(note)?.[0] ?? "";
    return { host, rest: note.slice(host.length) };
  });
  return grouped(split, ({ rest }) => rest).map(
    (same) => hostList([...new Set(same.map(({ host }) => host))]) + same[0].rest,
  );
}

function listTemporary({ helpers }: PlanView, isVerbose: boolean): readonly string[] {
  if (isVerbose) return helpers.map(describeTemporarySetting);
  const lasting = helpers.filter(({ kind }) => kind !== "trial");
  return grouped(lasting, ({ kind }) => kind).map(([first, ...others]) => {
    const hosts = hostList([...new Set(others.map(({ host }) => host))], MAX_LISTED);
    return `${describeTemporarySetting(first)}${others.length === 0 ? "" : ` (${others.length} more on ${hosts})`}`;
  });
}

/** Commands show what happens to the network. A k3s setting has no command, so the short text has the changed lines of its files. */
function renderDiffs(
  plan: PlanView,
  { readTexts, isVerbose }: PlanDetails,
  style: TextStyle,
): readonly string[] {
  const isShown = ({ dialect }: ChangedFile): boolean => isVerbose === true || dialect === "k3s";
  const count = plan.files.filter(isShown).length;
  if (readTexts === undefined || count === 0) return [];
  const omitted = [wrap(`Not shown: the changes to ${plural(count, "Kubernetes config file")}.`, style)];
  if (!isVerbose && count > MAX_COMPARED_FILES) return omitted;
  const texts = readTexts();
  if (!texts.ok) return isVerbose ? [wrap(`Cannot show the diff. ${texts.error.message}`, style)] : omitted;
  const shown = texts.value.filter(({ file }) => isShown(file) && plan.files.includes(file));
  const diffs = grouped(shown, ({ file }) => file.path).map(([first]) =>
    diffOf(first, isVerbose === true, style),
  );
  const blocks = grouped(diffs, ({ text }) => text).map((same) => {
    const paths = list(
      same.flatMap(({ path }) => path ?? []),
      isVerbose ? undefined : MAX_LISTED,
    );
    return `${paths && `${wrap(style.bold(paths), style, 0)}\n`}${same[0].text}`;
  });
  return isVerbose || blocks.length <= MAX_LISTED ? blocks : omitted;
}

/** `path` is left out if the text already names the file. */
function diffOf(
  { file: { path }, before, after }: PlannedText,
  isVerbose: boolean,
  style: TextStyle,
): { readonly path?: string; readonly text: string } {
  if (before === null || after === null)
    return { path, text: wrap("Cannot show the diff: the file in the checkout has changed.", style) };
  if (before === after) return { path, text: "Only secrets change." };
  const edit = { path, before, after };
  return isVerbose
    ? { text: renderDiff([edit], style).trimEnd() }
    : { path, text: renderChangedLines(edit, style) };
}

/** Reading the files again would slow down the plans of larger fleets. */
const MAX_COMPARED_FILES = 50;
const MAX_LISTED = 6;

function renderFooter(plan: PlanView, style: TextStyle, isVerbose: boolean): string {
  const start = plan.snapshot === undefined ? "" : `, starting from ${plan.snapshot}`;
  const inputs = wrap(
    `Plan:   ${plan.from} -> ${plan.to}${plan.fleet && ` for ${plan.fleet}`}${start}`,
    style,
    8,
  );
  const files = listFiles(plan.files, isVerbose);
  const unwritten = bulletList("These files differ, but will not be written:", files, style);
  if (plan.result === "nothing-to-do") return [...unwritten, inputs].join("\n");
  return [
    ...(plan.phases.length === 0
      ? unwritten
      : files.map((file, at) => wrap(`${at === 0 ? "Files: " : "       "} ${file}`, style, 2))),
    inputs,
    ...commitLines(plan, isVerbose),
    `Digest: ${plan.digest}`,
    ...(isVerbose && files.length > 0
      ? [wrap("Only the network settings in these files were checked. Review the diff for the rest.", style)]
      : []),
  ].join("\n");
}

/** Files whose paths differ only in the name of their host are one entry. */
function listFiles(files: readonly ChangedFile[], isVerbose: boolean): readonly string[] {
  const status = ({ at, before, after }: ChangedFile): string => {
    if (after === null) return " (removed)";
    if (before !== null) return "";
    return at === null ? " (new)" : ` (new, mode ${newFileMode(at).mode})`;
  };
  if (isVerbose)
    return files.map(
      (file) =>
        `${file.at ?? file.path}${status(file)} on ${file.host}${file.after === null || isSlowDigest(file.after) ? "" : `, sha256:${file.after.slice(0, 12)}`}`,
    );
  const pattern = ({ at, path, host }: ChangedFile): string =>
    (at ?? path)
      .split("/")
      .map((part) =>
        part.startsWith(host) && /^(?:$|[.-])/.test(part.slice(host.length))
          ? part.replace(host, "<host>")
          : part,
      )
      .join("/");
  const lines = grouped(files, (file) => pattern(file) + status(file)).map((same) => {
    const [file] = same;
    const hosts = hostList(
      same.map(({ host }) => host),
      MAX_LISTED,
    );
    return `${same.length > 1 ? pattern(file) : (file.at ?? file.path)}${status(file)} on ${hosts}`;
  });
  const more = lines.length - MAX_LISTED;
  return more < 2 ? lines : [...lines.slice(0, MAX_LISTED), `and ${more} more`];
}
