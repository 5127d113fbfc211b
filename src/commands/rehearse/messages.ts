import { fails } from "#model/index.js";

/** What a rehearsal says when it cannot be. */
export const say = {
  nothingToRehearse: fails("usage", (path: string) => ({
    message: `Expected a plan with something to do in \`${path}\`, found one whose two networks are the same.`,
    hint: "There is nothing to rehearse, nor to apply.",
  })),
  noNodes: fails("usage", (path: string) => ({
    message: `Expected a twin with services, since \`${path}\` restarts nodes of a cluster; found one of namespaces alone.`,
    hint: "Add `--systemd --fleet FILE`.",
  })),
  notApplied: fails("refused", (why: string) => ({
    message:
      "Expected a plan that `apply` carries out, since a rehearsal runs it; found one for the runbook.",
    hint: why,
  })),
  noSender: fails("refused", () => ({
    message: "Expected `fping` on this machine, which sends the echoes that show gaps, found none.",
    topic: "this-machine-cannot-run-a-lab",
    hint: "Install it (Debian: `apt-get install fping`), then rehearse again.",
  })),
  noTwin: fails("refused", (problem: string) => ({
    message: `Expected a network that a twin can be made of: ${problem}.`,
    topic: "no-twin-can-be-built",
    hint: "The plan stays proved, and `apply` needs no rehearsal. To rehearse the rest, plan it without what cannot be built.",
  })),
} as const;
