import { inParallel } from "#hosts/probe/index.js";
import type { PreflightFinding, PreflightRule } from "./check.js";
import { failed, fine, nameOf } from "./finding.js";
import { say } from "./messages.js";

/** @preflight `host-program`: The host program can be installed on each host, and answers with a boot ID. Cannot be waived. */
export const hostProgram: PreflightRule = {
  name: "host-program",
  // A rollback has asked the hosts that it changes for its records, and must not wait for the others.
  appliesTo: ["proved", "guarded"],
  look: async ({ program, firstStatusOf }) => {
    const answers = await inParallel(program.hosts, 32, async (host) => ({
      host,
      status: await firstStatusOf(host),
    }));
    const silent = answers.flatMap(({ host, status }) => (status.ok ? [] : [{ host, why: status.error }]));
    if (silent.length === 0) return [fine(say.program(program.hosts.length))];
    // The same thing is often missing everywhere, so it is reported once, with all the hosts.
    return [...new Set(silent.map(({ why }) => why))].map((why) => {
      const hosts = silent.filter((one) => one.why === why).map(({ host }) => host);
      return failed(say.noProgram(hosts, why), say.noProgramHint, null);
    });
  },
};

/** @preflight `boot-id`: Each host keeps its boot ID during the checks, and its uptime runs forward (`boot-id:HOST`). */
export const bootIds: PreflightRule = {
  name: "boot-id",
  // A rollback has asked the hosts that it changes for its records, and must not wait for the others.
  appliesTo: ["proved", "guarded"],
  look: async ({ program, firstStatusOf, statusOf }) => {
    const found = await inParallel(program.hosts, 32, async (host): Promise<readonly PreflightFinding[]> => {
      const first = await firstStatusOf(host);
      const second = await statusOf(host);
      // A host that does not answer has failed the check of the host program already.
      if (!first.ok || !second.ok) return [];
      const isBoot = first.value.bootId === second.value.bootId;
      const isForward =
        first.value.uptimeSeconds > 0 && second.value.uptimeSeconds >= first.value.uptimeSeconds;
      return isBoot && isForward
        ? []
        : [failed(say.noClocks(host), say.noClocksHint, nameOf("boot-id", host))];
    });
    const findings = found.flat();
    return findings.length === 0 ? [fine(say.clocks)] : findings;
  },
};
