import {
  listElectedOn,
  listStagedRows,
  patchStep,
  type RunbookRecord,
  type StagedRow,
} from "#apply/engine/index.js";
import type { CommandWords } from "#model/index.js";
import { isSlowDigest } from "#model/index.js";
import { oneLine } from "#model/text/index.js";
import { newFileMode, type RunStep } from "#plan/file/index.js";
import { renderAction } from "#plan/steps/index.js";
import { escapeMarkdown } from "../markdown.js";
import { commentTemporarySetting } from "../temporary-setting-text.js";
import { explainCommand } from "./explain-command.js";
import { stageFile } from "./files.js";
import { feedHost, systemLinkOf } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { block, feedText, octal } from "./words.js";

/** Uploads a record as the text that `stage ID text` reads, and then its files. `planned` is the step that it comes from. */
export function stageRecord(page: RunbookPage, record: RunbookRecord, planned?: RunStep): readonly string[] {
  const { program, fileOf } = page.facts;
  const { host, forward, revert, persist, guarded } = patchStep(record.step, ({ path, before }) =>
    isSlowDigest(before) || (before && fileOf(record.step.host, path)?.mayBeMasked) ? { before: "any" } : {},
  );
  const rows = listStagedRows(persist, guarded);
  const actions = planned?.forward ?? [];
  const marks = new Map(
    actions.flatMap((action) =>
      action.kind === "shell"
        ? [[String(action.commands), commentTemporarySetting(action, page.plan.helpers)] as const]
        : [],
    ),
  );
  const lines = [
    "[forward]",
    ...forward.flatMap((words) => renderCommand(words, marks.get(String(words)))),
    ...actions.flatMap((action) => (action.kind === "automatic" ? oneLine(renderAction(action)) : [])),
    "[revert]",
    ...revert.flatMap((words) => renderCommand(words)),
    ...renderList(
      "[guarded]  # `switch` writes the files and runs `activate`; a rollback restores them and runs `undo`",
      rows.guarded,
    ),
    ...renderList("[persist]", rows.persist),
    ...renderList(
      "[keep]  # a rollback leaves these alone",
      [...new Set([...program.keep, ...listElectedOn(program, host)])].map((address) => ({
        words: [address],
      })),
    ),
    "[end]",
  ];
  const system = program.rebuilt.includes(host) ? [systemLinkOf(page)] : [];
  return [
    escapeMarkdown(`Upload the step of \`${host}\`. This changes nothing yet:`),
    block(feedText(feedHost(page, host, "stage", record.id, "text", ...system), `${lines.join("\n")}\n`)),
    ...[...rows.persist, ...rows.guarded].flatMap((row) => stageFile(page, record, row)),
  ];
}

function renderCommand(words: CommandWords, mark = ""): readonly string[] {
  return [...renderComment(explainCommand(words)), `${renderWords(words)}${mark}`];
}

function renderList(head: string, rows: readonly StagedRow[]): readonly string[] {
  const lines = rows.flatMap((row) => [
    ...renderComment(explainRow(row)),
    renderWords(row.words),
    ...(row.script?.split("\n").map((line) => `  | ${line}`) ?? []),
  ]);
  return lines.length === 0 ? [] : [head, ...lines];
}

function explainRow({ words: [kind], file, upload }: StagedRow): string | null {
  if (kind === "guarded") return "the seconds that the activation may take";
  if (kind === "nixos-system") return "`confirm` makes the new system the one that boots";
  if (file === undefined || upload === undefined) return null;
  const mode = "mode" in file ? file.mode : undefined;
  if (mode !== undefined && mode !== "private") return `chmod ${mode} before it is put in place`;
  if (file.before && file.before !== "any") return null;
  return `an existing file keeps its mode; chmod ${newFileMode(file.path, mode === "private").mode} for a new one`;
}

function renderComment(text: string | null): readonly string[] {
  return text === null ? [] : [`# ${oneLine(text)}`];
}

/** No shell reads these lines. What one would act on is escaped all the same, because operators copy commands. */
function renderWords(words: readonly string[]): string {
  const encode = (word: string): string =>
    word.replace(/[^\p{L}\p{N}_@%+=:,./-]/gu, (character) => octal(character, 3));
  return words.map((word) => (word === ";" ? word : encode(word))).join(" ");
}
