import type { Group } from "#model/index.js";
import { quotedAnd } from "#model/text/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { findDuplicateMacs } from "../facts/conflicts.js";
import { defineRule, type Found } from "../findings/rule.js";

/** One Ethernet address on links of two hosts in one broadcast domain. */
export const duplicateMac = defineRule({
  name: "duplicate-mac",
  title: "Two hosts have the same MAC address on one segment",
  explanation:
    "A switch sends frames to the port on which it saw the address last. With two owners the port changes with each frame they send, and each host gets a part of the other's traffic. Cloned virtual machines are the usual reason.",
  check: (input) => topologyOf(input.snapshot).domains.flatMap(findDuplicateMacs).map(describe),
});

function describe(group: Group<DomainMember>): Found {
  const hosts = [...new Set(group.map((member) => member.host.id))];
  const { host, link } = group.findLast((member) => member.host.id !== hosts[0]) ?? group[0];
  return {
    severity: "error",
    message: `${link.mac} is the MAC address of ${quotedAnd(hosts)} on one segment.`,
    host: host.id,
    source: link.source,
    evidence: group.map((member) => `\`${member.host.id}\`: ${member.link.mac} on \`${member.link.name}\``),
    wayOut: `Give \`${link.name}\` of \`${host.id}\` a MAC address of its own; for a virtual machine, in the hypervisor's configuration.`,
  };
}
