import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { isAnyPrivate, removeFile } from "#disk/index.js";
import { tryParseJson, tryRead } from "#model/index.js";
import type { CommandContext } from "#output/terminal/index.js";
import { lastingStepsOf, type PlanFile, streamPlanFile } from "#plan/file/index.js";
import { placeOfTree } from "#workspace/index.js";
import { buildRunbook } from "./build-runbook.js";
import type { PlanOptions } from "./plan-options.js";

/** Writes the plan file and the runbook. They quote their sources, so they are private if one of those is. */
export async function writeOutputs(
  file: PlanFile,
  options: PlanOptions,
  context: CommandContext,
): Promise<void> {
  const { output, runbook, fleet = "pointsman.yaml" } = options;
  if ((output ?? runbook) === undefined) return;
  const place = { isPrivate: isAnyPrivate(listSources(file, fleet, options)) };
  if (output !== undefined) await context.print(streamPlanFile(file), output, place);
  if (runbook !== undefined) await context.printExact(buildRunbook(file, fleet), runbook, place);
}

/** git does not store who may read a file, so the working files stand in for a revision. */
function listSources(file: PlanFile, fleet: string, options: PlanOptions): readonly string[] {
  const { from, to, change, snapshot, toSnapshot } = options;
  const roots = [from, to].map((tree) =>
    tree === undefined || tree.startsWith("git:") ? dirname(fleet) : placeOfTree(fleet, tree),
  );
  const guarded = lastingStepsOf(file).flatMap(({ files }) => files.flatMap(({ source }) => source ?? []));
  return [
    fleet,
    ...(change === undefined ? [] : [change]),
    ...[snapshot, toSnapshot].flatMap((directory) =>
      directory === undefined ? [] : join(directory, "wiring.json"),
    ),
    ...[...file.files, ...guarded].flatMap(({ path }) => roots.map((root) => join(root, path))),
  ];
}

const ANY_PLAN = z.object({
  tool: z.object({ name: z.literal("pointsman") }),
  digest: z.string(),
  phases: z.array(z.unknown()),
});

const OUTPUTS = [
  { option: "output", name: "plan", isOne: (text: string) => ANY_PLAN.safeParse(tryParseJson(text)).success },
  { option: "runbook", name: "runbook", isOne: (text: string) => text.startsWith("# Runbook: ") },
] as const;

/**
 * Notes which outputs exist already. The returned function is for a command that ends without a plan: it removes the earlier plan and
 * runbook, which the next command would take for the result. Any other file stays.
 */
export function noteOldOutputs(options: PlanOptions, context: CommandContext): () => void {
  const inodeOf = (path: string): number | null => tryRead(() => statSync(path).ino);
  const old = OUTPUTS.flatMap(({ option, ...kind }) => {
    const path = options[option];
    return path === undefined || tryRead(() => statSync(path).isFile()) !== true || path.startsWith("/dev/")
      ? []
      : { ...kind, path, inode: inodeOf(path) };
  });
  return () => {
    for (const { path, name, isOne, inode } of old) {
      if (inodeOf(path) !== inode || !isOne(tryRead(() => readFileSync(path, "utf8")) ?? "")) continue;
      tryRead(() => removeFile(path, dirname(path)));
      context.note(
        existsSync(path)
          ? `Warning: \`${path}\` is an earlier ${name}, and cannot be removed. Do not use it.\n`
          : `Removed the earlier ${name} \`${path}\`, because there is no new one.\n`,
      );
    }
  };
}
