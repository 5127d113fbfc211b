import type { PreflightRule } from "./check.js";
import { changedHostsThat, fine, passedOver, warning } from "./finding.js";
import { say } from "./messages.js";

/** @preflightWarning `console`: The fleet file names a [console](fleet.md#console) for each host that changes. */
export const consoleNoted: PreflightRule = {
  name: "console",
  // The run that is rolled back has given this warning.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const hosts = changedHostsThat(context, ({ console }) => console === undefined);
    if (hosts === null) return [passedOver(say.noFleet)];
    return hosts.length === 0
      ? [fine(say.consoles)]
      : [warning(say.noConsole(say.named(hosts)), say.consoleHint)];
  },
};
