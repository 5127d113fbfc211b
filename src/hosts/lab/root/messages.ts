import { errorMessage } from "#model/index.js";
import { LabError, labError } from "./lab-error.js";

/** Why there is no shared root. */
export const say = {
  notRoot: labError("not-possible", () => ({
    message: "Building the lab's root file system with debootstrap needs root.",
    hint: "Run it as root.",
  })),
  noMirror: labError("not-possible", (suite: string) => ({
    message: `apt has no source for Debian \`${suite} main\` (see \`apt-get indextargets\`).`,
    hint: "Add one, run `apt-get update`, then try again.",
  })),
  stepFailed: (step: string, failed: { readonly cause: unknown; readonly log: string }): LabError =>
    new LabError(
      "failed",
      {
        message: `Cannot build the lab's root file system: step \`${step}\` failed (${errorMessage(failed.cause)}). The incomplete files were removed.`,
        hint: `Read \`${failed.log}\`, fix the cause, and try again.`,
      },
      failed.cause,
    ),
  lockTimedOut: labError("timed-out", (lock: string, seconds: number) => ({
    message: `Another process is still building the lab's root file system after ${seconds} seconds (lock \`${lock}\`).`,
    hint: "Wait for it or stop it, then try again.",
  })),
} as const;
