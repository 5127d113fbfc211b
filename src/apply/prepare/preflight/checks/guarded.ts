import { describeReadings } from "#apply/engine/index.js";
import { type RootReading, TOOL_PATH } from "#hosts/probe/index.js";
import { hostId } from "#model/index.js";
import { FIRST_HOST, nameOfForecast } from "../../guarded/guarded-ports.js";
import { bringsOwnPath, listSilent, NEW_DNS, queryNewServers } from "../../guarded/new-dns.js";
import type { PreflightRule } from "./check.js";
import { acceptedForLater, askAll, failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * @preflight `new-dns`: Each new DNS server answers the hosts that will use it (`silent-dns:SERVER`). If the change may
 * create the path to it, it is queried again later.
 */
export const newDns: PreflightRule = {
  name: NEW_DNS,
  isSkippable: true,
  // Only a guarded step changes DNS servers. A plan does not have the old ones, so a rollback tests them afterwards.
  appliesTo: ["guarded"],
  sendsProbes: true,
  look: async ({ guardedSteps = [], measure, program }) => {
    const readings = await queryNewServers(measure, guardedSteps);
    if (readings.length === 0) return [notApplicable(say.onlyOthers("gets a new DNS server"))];
    const hasProved = program.phases.some(({ isGuarded }) => !isGuarded);
    const mayFollow = hasProved || guardedSteps.some(bringsOwnPath);
    const unmeasured = readings.filter(({ observed }) => observed === "not-measured");
    const findings = [
      ...listSilent(readings).map(({ line, waiver }) =>
        mayFollow
          ? { ...warning(`${line}.`, say.dnsLater), waiver }
          : failed(`${line}.`, say.dnsHint, waiver),
      ),
      ...describeReadings(unmeasured, 1).map((line) => warning(`${line}.`, "")),
    ];
    return findings.length === 0 ? [fine(say.dnsAnswers)] : findings;
  },
};

/** Whether readings run as root. */
export const USER_READING: RootReading = { name: "user", script: () => `${TOOL_PATH}\nid -u` };

/**
 * What is learnt from a changed host includes its firewall, which only root can read.
 *
 * @preflightWarning `first-host`: The firewalls of hosts with guarded steps can be read. Skipping the check also skips
 * `check` in guarded phases.
 */
export const firstHost: PreflightRule = {
  name: FIRST_HOST,
  isSkippable: true,
  // No other step learns from its first host.
  appliesTo: ["guarded"],
  needsWorkingNetwork: true,
  look: async (context) => {
    const findings = await askAll(context, {
      hosts: (context.guardedSteps ?? []).map(({ host }) => hostId(host)),
      script: USER_READING,
      what: "which user logs in",
      neededBy: null,
      kind: "has a guarded step",
      well: say.readsRules,
      judge: ({ stdout }) => (stdout.trim() === "0" ? [] : [warning(say.readsNoRules, "")]),
    });
    return [...findings, ...acceptedForLater(context, [nameOfForecast(context.guardedSteps ?? [])])];
  },
};
