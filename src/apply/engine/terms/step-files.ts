import type { GuardedFile, HostStep, PersistItem, RunProgram } from "./run-program.js";

/** A file that a step writes or removes, whether before its gate or when it is confirmed. */
export type StepFile = GuardedFile | Extract<PersistItem, { readonly path: string }>;

/** All files that a step writes or removes. */
export function filesOf({ persist, guarded }: Pick<HostStep, "persist" | "guarded">): readonly StepFile[] {
  return [...persist.filter((item) => "path" in item), ...(guarded?.files ?? [])];
}

/** The new content of a file; null if it is removed. */
export function textOf(file: StepFile): string | null {
  return "text" in file ? file.text : null;
}

/** New values for the content of a file, and for the digest of the content that it replaces. */
export interface FilePatch {
  readonly text?: string;
  readonly before?: string;
  readonly written?: string;
}

/** Applies a patch to each file of a run. */
export function patchFiles(program: RunProgram, patchOf: (file: StepFile) => FilePatch): RunProgram {
  const phases = program.phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) => patchStep(step, patchOf)),
  }));
  return { ...program, phases };
}

/** Applies a patch to each file of a step. */
export function patchStep({ guarded, ...step }: HostStep, patchOf: (file: StepFile) => FilePatch): HostStep {
  const patch = <File extends StepFile>(file: File): File => ({ ...file, ...patchOf(file) });
  return {
    ...step,
    persist: step.persist.map((item) => ("path" in item ? patch(item) : item)),
    ...(guarded && { guarded: { ...guarded, files: guarded.files.map(patch) } }),
  };
}
