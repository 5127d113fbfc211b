import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { buildRunbook, check, type PlanResult, plan } from "#commands/index.js";
import type { Result } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { Check } from "../../src/commands/check/check.js";
import type { PlanRequest } from "../../src/commands/plan/plan-request.js";
import { acceptingLostUses } from "./accept-all.js";

/** Files by path. The fleet file is `pointsman.yaml`, with the config directories next to it. */
export type Files = Readonly<Record<string, string>>;

/** Writes files to a temporary directory for the duration of `work`. */
export function withFiles<T>(files: Files, work: (folder: string) => T): T {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-files-"));
  try {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The result of `plan` from config directory `before` to `after`, with its lost uses accepted. `after.yaml`, if present, is the latter's fleet file. */
export function planFiles(
  files: Files,
  strategy: PlanRequest["strategy"] = "auto",
  guarded = false,
): PlanResult {
  return withFiles(files, (folder) => {
    const tree = (name: string) =>
      ({
        kind: "fleet",
        file: join(folder, `${name}.yaml` in files ? `${name}.yaml` : "pointsman.yaml"),
        tree: join(folder, name),
        nix: "never",
      }) as const;
    const names = { from: "before", to: "after" };
    const choices = { strategy, guarded, version: "0" } as const;
    return acceptingLostUses((accepted) =>
      orThrow(plan({ from: tree("before"), to: tree("after"), names, accepted, ...choices })),
    );
  });
}

/** The runbook of a plan whose config files are gone. */
export function runbookOf(file: PlanFile): string {
  return buildRunbook(file, "no-fleet-file.yaml");
}

/** The result of `check` for the files next to the fleet file. */
export function checkFiles(files: Files): Check {
  return withFiles(files, (folder) =>
    orThrow(check({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" })),
  );
}

function orThrow<T>(result: Result<T, { readonly message: string }>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
