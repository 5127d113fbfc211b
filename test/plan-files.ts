import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Check, check, type PlanRequest, type PlanResult, plan } from "#commands/index.js";
import type { Result } from "#model/index.js";

/** Files by path; a fleet file is `pointsman.yaml`, each tree a folder beside it. */
export type Files = Readonly<Record<string, string>>;

/** Writes files to a folder of their own for as long as the work takes. */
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

/** What `plan` says of the way from tree `before` to tree `after`; `after.yaml` is the fleet file of that tree, if there is one. */
export function planFiles(files: Files, strategy: PlanRequest["strategy"] = "auto"): PlanResult {
  return withFiles(files, (folder) => {
    const tree = (name: string) =>
      ({
        kind: "fleet",
        file: join(folder, `${name}.yaml` in files ? `${name}.yaml` : "pointsman.yaml"),
        tree: join(folder, name),
        nix: "never",
      }) as const;
    const names = { from: "before", to: "after" };
    const choices = { strategy, version: "0", overridesChecks: false } as const;
    return orThrow(plan({ from: tree("before"), to: tree("after"), names, ...choices }));
  });
}

/** What `check` says of the files beside the fleet file. */
export function checkFiles(files: Files): Check {
  return withFiles(files, (folder) =>
    orThrow(check({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" })),
  );
}

function orThrow<T>(result: Result<T, { readonly message: string }>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
