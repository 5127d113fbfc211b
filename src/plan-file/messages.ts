import { type Failure, failure } from "#model/index.js";

const MAKE_AGAIN = "Make the plan again with `pointsman plan -o FILE`.";

/** The texts about plan files. */
export const say = {
  damagedPlan: (path: string, problem: string): Failure =>
    failure("altered", `Expected a plan file, found one that is damaged: ${problem}.`, {
      where: path,
      topic: "a-plan-file-does-not-hold",
      hint: MAKE_AGAIN,
    }),
};
