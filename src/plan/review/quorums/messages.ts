import { formatIp } from "#model/ip/index.js";
import { QUORUM_NAMES, type Quorum, type QuorumEnd } from "#model/quorum/index.js";
import { capitalize, fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

const subject = ({ kind }: Quorum): string => capitalize(QUORUM_NAMES[kind]);
const at = ({ name, host, ip }: QuorumEnd): string =>
  `${ip === null ? "an address" : formatIp(ip)} on \`${host ?? name}\``;

/** Why corosync or Ceph rules out a plan. */
export const refusal = {
  stranded: (quorum: Quorum, end: QuorumEnd): string =>
    `${subject(quorum)} uses ${at(end)}, and no address replaces it after the change. Keep it, or put the new one into both the host's files and the target's \`${quorum.kind}.conf\`.`,
  losesIpv6: (quorum: Quorum, { ipv6, host }: QuorumEnd): string =>
    `${subject(quorum)} uses ${ipv6} on \`${host}\`, which the change removes. Pointsman cannot move its IPv6 addresses. Add the new ones first, move the cluster to them yourself, and then remove the old ones.`,
  unreached: (quorum: Quorum, end: QuorumEnd): string =>
    `${subject(quorum)} would use ${at(end)}, but the other members could not reach it there. Compare \`${quorum.kind}.conf\` with the host's addresses and cables.`,
  neverBoth: (quorum: Quorum, end: QuorumEnd): string =>
    `${subject(quorum)} uses ${at(end)}, and can move only while its old and new addresses both work. No phase of this change has both. Add the new addresses in one plan, and remove the old ones in another.`,
  otherVlan: (quorum: Quorum, end: QuorumEnd): string =>
    `${subject(quorum)} uses ${at(end)}, and can move only while its old and new addresses both work. Their interface cannot be in both VLANs at once. Add the new address on a VLAN interface of its own in one plan, and remove the old one in another.`,
  emptyNetwork: (key: string): string =>
    `No host has an address in Ceph's new \`${key}\`. Add the addresses, or correct \`ceph.conf\`.`,
  fixedLink:
    "Corosync's addresses would change, but only `transport: knet` can do that while it runs. Switch to knet first.",
  haBeyond: (names: readonly string[]): string =>
    `Proxmox HA reboots a node that loses quorum, and the change leaves no separate corosync link alone. HA cannot be stopped, because the fleet has no login for ${fewQuoted(names)}. Add all nodes to the fleet file, or add a corosync link on NICs of its own.`,
};

/** What a plan means for them. */
export const caveat = {
  unresolved: ({ kind }: Quorum, names: readonly string[]): Caveat => ({
    kind: "quorum",
    message: `\`${kind}.conf\` and \`/etc/hosts\` give no IPv4 address for ${fewQuoted(names)}, so only the gates protect those links.`,
  }),
  stopsHa: ({ hasHa }: Quorum): Caveat => ({
    kind: "ha",
    message: `${hasHa ? "Proxmox HA" : "If Proxmox HA is active, it"} is stopped during the run, because the plan leaves no separate corosync link alone. Guests keep running, but do not fail over.`,
  }),
  noSpare: (quorum: Quorum, hosts: readonly string[]): Caveat => ({
    kind: "no-spare",
    message: `${subject(quorum)} has no vote to spare. It loses quorum for as long as the change cuts off any of ${fewQuoted(hosts)}.`,
  }),
  moves: (quorum: Quorum): Caveat => ({
    kind: "quorum-moves",
    message: `${subject(quorum)} needs new addresses in \`${quorum.file}\`, whose other settings are neither checked nor written. Phase ${quorum.movesIn} waits for your manual steps. From then on, reboot no member until the run ends.`,
  }),
  movesLater: (quorum: Quorum): Caveat => ({
    kind: "quorum-moves",
    message: `${subject(quorum)} keeps its addresses until you do the plan's manual steps. Do not deploy the new \`${quorum.kind}.conf\` in one go. Its other settings are neither checked nor written.${quorum.hasHa === false ? "" : " If Proxmox HA is active, stop `pve-ha-lrm` on all nodes first, then `pve-ha-crm`, and start both afterwards."}`,
  }),
};
