import { type Failure, failure } from "#model/index.js";

/** What a rehearsal says when it cannot be. */
export const say = {
  nothingToRehearse: (path: string): Failure =>
    failure(
      "usage",
      `Expected a plan with something to do in \`${path}\`, found one whose two networks are the same.`,
      { hint: "There is nothing to rehearse, nor to apply." },
    ),
  noNodes: (path: string): Failure =>
    failure(
      "usage",
      `Expected a twin with services, since \`${path}\` restarts nodes of a cluster; found one of namespaces alone.`,
      { hint: "Add `--systemd --fleet FILE`." },
    ),
  notApplied: (why: string): Failure =>
    failure(
      "refused",
      "Expected a plan that `apply` carries out, since a rehearsal runs it; found one for the runbook.",
      { hint: why },
    ),
  noSender: (): Failure =>
    failure(
      "refused",
      "Expected `fping` on this machine, which sends the echoes that show gaps, found none.",
      {
        topic: "this-machine-cannot-run-a-lab",
        hint: "Install it (Debian: `apt-get install fping`), then rehearse again.",
      },
    ),
  noTwin: (problem: string): Failure =>
    failure("refused", `Expected a network that a twin can be made of: ${problem}.`, {
      topic: "no-twin-can-be-built",
      hint: "The plan stays proved, and `apply` needs no rehearsal. To rehearse the rest, plan it without what cannot be built.",
    }),
} as const;
