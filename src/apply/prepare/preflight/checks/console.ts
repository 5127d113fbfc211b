import type { PreflightRule } from "./check.js";
import { changedHostsThat, fine, passedOver, warning } from "./finding.js";
import { say } from "./messages.js";

/** For each host that changes, the operator has noted how to reach it if its network is down. */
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
