import { structuredPatch } from "diff";
import { type RunbookRecord, type StagedRow, stateFolderOf } from "#apply/engine/index.js";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { sha256Of } from "#model/index.js";
import { oneLine } from "#model/text/index.js";
import { codeBlock } from "../markdown.js";
import type { PhaseView } from "../plan-view.js";
import { feedHost } from "./host-program.js";
import type { RunbookPage } from "./logins.js";
import { hostOf } from "./members.js";
import { block, checkbox, feedText, quotePath } from "./words.js";

/** Uploads the new text of a row's file, if it has one. A text with secrets is edited on the host, or comes from the operator. */
export function stageFile(
  page: RunbookPage,
  { id, step: { host } }: RunbookRecord,
  { file, upload }: StagedRow,
): readonly string[] {
  if (file === undefined || upload === undefined) return [];
  // A step has a text of its own if no config directory has that.
  const planned = upload.text === "" ? page.facts.fileOf(host, file.path)?.content : undefined;
  const fromOperator = block([
    `if grep -q ${SECRET_MARK} "\${FILE:?}"; then echo 'FAILED: this is a masked copy'; else`,
    `  ${feedHost(page, host, "stage", id, upload.name)} <"$FILE" && unset FILE`,
    "fi",
  ]);
  if (upload.text.includes(SECRET_MARK))
    return [
      checkbox(
        `The temporary \`${file.path}\` has secrets. Save this text with the real one in place of each \`${SECRET_MARK}\`, and set \`FILE\` to its path:`,
      ),
      codeBlock(upload.text.trimEnd().split("\n"), "text"),
      fromOperator,
    ];
  const content = planned ?? { kind: "whole", text: upload.text };
  switch (content.kind) {
    case "whole": {
      // The digest catches a terminal that has swallowed tabs.
      const command = feedHost(page, host, "stage", id, upload.name, sha256Of(content.text));
      return [block([`# The new ${oneLine(quotePath(file.path))}`, ...feedText(command, content.text)])];
    }
    case "missing":
      return [
        checkbox(
          `The new \`${file.path}\` was not found. Set \`FILE\` to the path of \`${content.source}\` after the change. The host accepts only the planned text. If the file has secrets, write the runbook again with \`--fleet\`:`,
        ),
        block([
          `${feedHost(page, host, "stage", id, upload.name, content.sha256)} <"\${FILE:?}" && unset FILE`,
        ]),
      ];
    case "hidden":
      return [
        checkbox(
          `The new \`${file.path}\` is not shown, because it has secrets or was not found. Set \`FILE\` to the path of \`${content.source}\` from \`${page.plan.to}\`, with its real secrets:`,
        ),
        fromOperator,
      ];
    case "marked": {
      const staged = `${stateFolderOf(page.facts.program, host)}/staged/${id}/${upload.name}`;
      const at = quotePath(file.path);
      const run = (command: string): string =>
        block([page.logins.runAsRoot(hostOf(page.plan, host), command)]);
      // Until it is renamed, `arm` misses the file. So a forgotten edit cannot pass for the new text.
      return [
        run(`cp ${at} ${staged}.draft`),
        checkbox(
          `Edit this copy of \`${file.path}\` on \`${host}\` as follows: \`${staged}.draft\`. \`${SECRET_MARK}\` hides a secret: keep its current value.`,
        ),
        renderEdit(content.before, content.text),
        run(
          `sh -c "if cmp -s - ${staged}.draft <\\"\\$0\\"; then echo FAILED: not edited; else mv ${staged}.draft ${staged}; fi" ${at}`,
        ),
      ];
    }
  }
}

function renderEdit(before: string, text: string): string {
  const { hunks } = structuredPatch("", "", before, text, "", "", { context: 1 });
  return codeBlock(
    hunks.flatMap(({ oldStart, lines }) => [`@@ line ${oldStart}`, ...lines]),
    "diff",
  );
}

/** The files that the operator installs or restores: those that a restart in this phase reads, or with null the others. */
export function listManualFiles(
  { plan, facts }: RunbookPage,
  phase: PhaseView | null,
  direction: "forward" | "rollback",
): readonly string[] {
  const isRestarted = (host: string): boolean =>
    phase?.steps.some((step) => step.host === host && step.hasLastRestart) === true;
  return facts.program.manualFiles
    .filter(({ host, isEarly }) => (isEarly ? isRestarted(host) : phase === null))
    .map(({ host, path, at, after, isEarly }) => {
      const load = isEarly
        ? "Then run `systemctl daemon-reload`."
        : "A network daemon keeps its former config until it is reloaded.";
      if (direction === "rollback")
        return checkbox(`If you changed \`${at ?? path}\` on \`${host}\`, undo that. ${load}`);
      const change =
        after === null
          ? `Remove \`${at ?? path}\` from \`${host}\``
          : `Copy \`${path}\` from \`${plan.to}\` to \`${host}\`${at === null ? "" : ` as \`${at}\``}, with its real secrets and mode`;
      return checkbox(`${change}. Keep a backup, because no timer restores this file. ${load}`);
    });
}
