import type { Group } from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findDuplicateMacs } from "../facts/conflicts.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check Two hosts on a segment share a MAC address, so each receives some of the other's traffic. The usual cause is a
 * cloned virtual machine.
 *
 * **Fix:** Change one MAC address. For a virtual machine, do so in the hypervisor.
 */
export const duplicateMac = defineRule({
  name: "duplicate-mac",
  harm: "breaks",
  title: "Two hosts on a segment share a MAC address",
  explanation:
    "A switch sends frames to the port where it last saw the MAC address, so each host receives some of the other's traffic. The usual cause is a cloned virtual machine.",
  check: (input) => topologyOf(input.snapshot).domains.flatMap(findDuplicateMacs).map(describe),
});

function describe(group: Group<DomainMember>): Found {
  const hosts = [...new Set(group.map((member) => member.host.id))];
  const { host, link } = group.findLast((member) => member.host.id !== hosts[0]) ?? group[0];
  return {
    severity: "error",
    subject: link.name,
    parts: hosts.map((id) => `${id} ${link.mac}`),
    message: `${quotedAnd(hosts)} share the MAC address ${link.mac} on the same segment.`,
    host: host.id,
    source: link.source,
    evidence: group.map((member) => `\`${member.host.id}\`: ${member.link.mac} on \`${member.link.name}\``),
    wayOut: `Give \`${link.name}\` on \`${host.id}\` a unique MAC address. For a virtual machine, set it in the hypervisor.`,
  };
}
