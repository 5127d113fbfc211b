import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { sha256Of } from "#model/index.js";
import type { RootKind } from "../platforms/platform-files.js";
import { makeBusyboxRoot } from "./busybox-root.js";
import { debianSteps } from "./debian-root.js";
import { findMirror } from "./find-mirror.js";
import { IFUPDOWN_RECIPE, ifupdownSteps } from "./ifupdown-root.js";
import { isInstalled } from "./is-installed.js";
import { KUBERNETES_RECIPE } from "./kubernetes-recipe.js";
import { kubernetesSteps } from "./kubernetes-root.js";
import { withLock } from "./lock.js";
import { say } from "./messages.js";

import { RECIPE, SUITE } from "./recipe.js";
import { removeFolder } from "./remove-folder.js";

const DEFAULT_CACHE = "/var/cache/pointsman-lab";

/**
 * Returns the directory of a shared read-only root, building it if necessary. That takes about 90 seconds and needs apt's network
 * access. Concurrent callers get the same root. Never modify its contents. Rejects with a message naming the failed step and its log.
 *
 * @param cache defaults to `POINTSMAN_LAB_CACHE`, or else /var/cache/pointsman-lab
 */
export async function ensureRoot(kind: RootKind = "debian", cache = cacheFolder()): Promise<string> {
  const base = await ensureBuilt(cache, `root-${digestOf(RECIPE)}`, (folder, mirror, log) => ({
    ...debianSteps(join(folder, "debian"), mirror, log),
    busybox: () => makeBusyboxRoot(join(folder, "debian"), join(folder, "busybox")),
  }));
  if (kind === "debian" || kind === "busybox") return join(base, kind);
  const name = kind === "ifupdown" ? `ifupdown-${digestOf([RECIPE, IFUPDOWN_RECIPE])}` : kubernetesName();
  const stepsOf = kind === "ifupdown" ? ifupdownSteps : kubernetesSteps;
  const made = await ensureBuilt(cache, name, (folder, mirror, log) =>
    stepsOf({ debian: join(base, "debian"), root: join(folder, kind) }, mirror, log),
  );
  return join(made, kind);
}

/** Whether the root with Kubernetes is there, or the tool that downloads it. */
export function canHaveKubernetes(): boolean {
  return existsSync(join(cacheFolder(), kubernetesName())) || isInstalled("micromamba");
}

function kubernetesName(): string {
  return `kubernetes-${digestOf([RECIPE, KUBERNETES_RECIPE])}`;
}

/** The ordered steps that fill an empty directory, keyed by the name shown on failure. */
type StepsOf = (folder: string, mirror: string, log: string) => Record<string, () => unknown>;

async function ensureBuilt(cache: string, name: string, stepsOf: StepsOf): Promise<string> {
  const made = join(cache, name);
  if (!existsSync(made)) {
    if (process.getuid?.() !== 0) throw say.notRoot();
    mkdirSync(cache, { recursive: true });
    await withLock(join(cache, "lock"), () => build(resolve(cache), name, stepsOf));
  }
  return made;
}

/** Twelve hex digits that change with the recipe. */
function digestOf(recipe: object): string {
  return sha256Of(JSON.stringify(recipe)).slice(0, 12);
}

function cacheFolder(): string {
  return process.env["POINTSMAN_LAB_CACHE"] ?? DEFAULT_CACHE;
}

const UNFINISHED = ".making-";

async function build(cache: string, name: string, stepsOf: StepsOf): Promise<void> {
  const made = join(cache, name);
  if (existsSync(made)) return;
  // The process that created these has lost the lock, so they will never be completed.
  for (const left of readdirSync(cache).filter((each) => each.startsWith(UNFINISHED))) {
    removeFolder(join(cache, left));
  }
  const unfinished = join(cache, `${UNFINISHED}${name}`);
  const log = join(cache, `${name}.log`);
  mkdirSync(unfinished);
  writeFileSync(log, "");
  try {
    const mirror = await runStep("mirror", () => findMirror(SUITE), log);
    if (mirror === null) throw say.noMirror(SUITE);
    const steps = stepsOf(unfinished, mirror, log);
    for (const [step, run] of Object.entries(steps)) await runStep(step, run, log);
    renameSync(unfinished, made);
  } catch (cause) {
    removeFolder(unfinished);
    throw cause;
  }
}

async function runStep<T>(name: string, run: () => T | Promise<T>, log: string): Promise<T> {
  try {
    return await run();
  } catch (cause) {
    throw say.stepFailed(name, { cause, log });
  }
}
