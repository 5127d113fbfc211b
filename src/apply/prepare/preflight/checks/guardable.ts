import { HostClient } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { groupBy } from "#model/index.js";
import type { PreflightRule } from "./check.js";
import { failed, fine, notApplicable } from "./finding.js";
import { say } from "./messages.js";

/** The last host would refuse a guarded step only after the others have changed, so all are asked first. */
export const guardable: PreflightRule = {
  name: "guarded",
  look: async ({ program, reach, hostProgram, firstStatusOf }) => {
    const steps = program.phases.flatMap((phase) => phase.steps.filter((step) => step.guarded !== undefined));
    if (steps.length === 0) return [notApplicable(say.onlyOthers("has a guarded step"))];
    if (hostProgram === undefined) throw new TypeError("a run with guarded steps needs `hostProgram`");
    const { requestTimeoutMs } = program.policy;
    const found = await inParallel([...groupBy(steps, ({ host }) => host)], 8, async ([host, own]) => {
      const files = own.flatMap(({ guarded }) => guarded?.files ?? []);
      await firstStatusOf(host); // installs the host program
      const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs });
      const reply = await client.tell(["guardable"], files.map(({ path }) => `${path}\n`).join(""));
      await client.renew();
      return reply.kind === "done" ? [] : [{ ...failed(`${reply.why}.`, say.notGuardableHint), host }];
    });
    const findings = found.flat();
    return findings.length === 0 ? [fine(say.guardable)] : findings;
  },
};
