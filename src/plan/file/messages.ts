import { fails } from "#model/index.js";

const MAKE_AGAIN = "Make the plan again with `pointsman plan -o FILE`.";

/** The texts about plan files. */
export const say = {
  noPlan: fails("altered", (path: string) => ({
    message: "Expected a plan file, found another kind of file: it is not JSON.",
    where: path,
    hint: "Name the file that `pointsman plan -o FILE` wrote. A report or a change file is no plan.",
  })),
  damagedPlan: fails("altered", (path: string, problem: string) => ({
    message: `Expected a plan file, found one that is damaged: ${problem}.`,
    where: path,
    topic: "a-plan-file-does-not-hold",
    hint: MAKE_AGAIN,
  })),
};
