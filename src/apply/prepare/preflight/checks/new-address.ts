import { formatIp } from "#model/ip/index.js";
import {
  type ArpOutcome,
  askOwners,
  describeOwner,
  NEW_ADDRESS,
  nameOfConflict,
  nameOfUnprobed,
} from "../../addresses/ask-owners.js";
import type { PreflightFinding, PreflightRule } from "./check.js";
import { acceptedForLater, failed, fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * No other machine answers ARP for an IPv4 address that a host is about to take. IPv6 has duplicate address detection for that.
 *
 * @preflight `new-address`: No other machine answers ARP for a new IPv4 address (`address-in-use:ADDRESS`). If the host
 * cannot send that probe (`unprobed-address:ADDRESS`), install `arping` there.
 */
export const newAddress: PreflightRule = {
  name: NEW_ADDRESS,
  appliesTo: ["proved", "guarded", "rollback"],
  isSkippable: true,
  look: async (context) => {
    const { newAddresses = [], reach, hostProgram, program, firstStatusOf, isRollback } = context;
    if (newAddresses.length === 0 || hostProgram === undefined)
      return [notApplicable(say.onlyOthers("gets a new IPv4 address"))];
    const near = newAddresses.filter(({ askOn }) => askOn.length > 0);
    // On an interface that the run has yet to connect, a probe shows only whether the host can send one.
    const trials = newAddresses.flatMap(({ askOn, ...address }) =>
      askOn.length > 0 || address.link === null || isRollback ? [] : { ...address, askOn: [address.link] },
    );
    const asked = [...near, ...trials];
    // This installs the host program.
    await Promise.all([...new Set(asked.map(({ host }) => host))].map(firstStatusOf));
    const { requestTimeoutMs } = program.policy;
    const outcomes = await askOwners({ reach, hostProgram, requestTimeoutMs }, asked);
    const far = newAddresses.flatMap(({ askOn, ip }) => (askOn.length === 0 ? formatIp(ip) : []));
    const findings = outcomes.flatMap(judge);
    const open = newAddresses
      .flatMap(({ ip }) => [nameOfConflict(ip), nameOfUnprobed(ip)])
      .filter((name) => !findings.some(({ waiver }) => waiver === name));
    return [
      ...acceptedForLater(context, open),
      ...(findings.length === 0 && near.length > 0 ? [fine(say.addressesFree)] : findings),
      ...(far.length === 0
        ? []
        : [isRollback ? warning(say.neverProbed(far), "") : fine(say.probedLater(far))]),
    ];
  },
};

function judge(outcome: ArpOutcome): readonly PreflightFinding[] {
  const { host, ip } = outcome.address;
  const address = formatIp(ip);
  switch (outcome.kind) {
    case "free":
      return [];
    case "taken":
      return [failed(`${describeOwner(outcome)}.`, say.addressTakenHint, nameOfConflict(ip))];
    case "proxied":
      return [fine(say.addressProxied(address, outcome.mac))];
    case "unprobed":
      return [{ ...failed(say.notProbed(address, outcome.why), "", nameOfUnprobed(ip)), host }];
  }
}
