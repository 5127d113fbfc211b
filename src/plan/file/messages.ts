import { fails } from "#model/index.js";

const MAKE_AGAIN = "Create a new plan with `pointsman plan -o FILE`.";

/** Messages about plan files. */
export const say = {
  noPlan: fails("altered", (path: string) => ({
    message: "This is not a plan file: it is not JSON.",
    where: path,
    hint: "Pass the file written by `pointsman plan -o FILE`, not a report or a change file.",
  })),
  newerPlan: fails("altered", (path: string, writer: string, release: string) => ({
    message: `This plan was written by Pointsman ${writer}, and version ${release} cannot read it.`,
    where: path,
    hint: `Upgrade to Pointsman ${writer} or later, or create a new plan with this version.`,
  })),
  olderPlan: fails("altered", (path: string, writer: string) => ({
    message: `This plan was made by Pointsman ${writer}. It can be shown, but not proved or applied, because the checks have changed since.`,
    where: path,
    hint: MAKE_AGAIN,
  })),
  damagedPlan: fails("altered", (path: string, problem: string) => ({
    message: `The plan file is damaged: ${problem}.`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: MAKE_AGAIN,
  })),
};
