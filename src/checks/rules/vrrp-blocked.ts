import { type Group, grouped } from "#model/index.js";
import { FAMILIES, formatIp } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { findVrrpDrops, type VrrpDrop } from "../facts/vrrp-drops.js";
import { fewLines } from "../findings/evidence.js";
import { defineRule, type Found } from "../findings/rule.js";

/**
 * @check A firewall drops the VRRP advertisements between hosts that share a virtual address. A host that receives no
 * advertisements becomes master too, so two hosts hold the address. `plan` refuses rules that would do this, and a
 * guarded run stops at the first host that loads them.
 *
 * The peers come from `etc/keepalived` in a host's directory, from the snapshot, from NixOS's `services.keepalived`, or
 * from a change file's `vip`. Instances with AH, a virtual MAC address or another multicast group are not checked.
 *
 * **Fix:** Allow IP protocol 112 from the other peers:
 *
 * | Firewall | Rule |
 * |---|---|
 * | ufw | `ufw allow from PEER`, or `-A ufw-before-input -p 112 -j ACCEPT` in `before.rules` |
 * | nftables | `meta l4proto 112 accept` |
 * | iptables | `-A INPUT -p 112 -j ACCEPT` |
 * | firewalld | `firewall-cmd --permanent --add-protocol=vrrp` |
 * | NixOS | `services.keepalived.openFirewall = true;` |
 */
export const vrrpBlocked = defineRule({
  name: "vrrp-blocked",
  harm: "breaks",
  families: FAMILIES,
  title: "A firewall blocks VRRP",
  explanation:
    "VRRP is IP protocol 112, so no rule for a TCP or UDP port allows it. A host that does not hear the master's advertisements becomes master too, and several hosts then answer for the virtual address.",
  check: (input) => grouped(findVrrpDrops(input), ({ drop }) => drop.host).map(describe),
});

function describe(drops: Group<VrrpDrop>): Found {
  const { drop } = drops[0];
  const senders = [...new Set(drops.map(({ from }) => from))];
  const receivers = [...new Set(drops.map(({ to }) => to))];
  const packets = drops.map(
    ({ source, destination }) => `from \`${formatIp(source)}\` to \`${formatIp(destination)}\``,
  );
  return {
    severity: "error",
    subject: "vrrp",
    parts: drops.map(
      ({ from, to, source }) => `${drop.host} ${from} ${to} ${formatIp(source).includes(":")}`,
    ),
    message: `The firewall on \`${drop.host}\` drops the VRRP advertisements of ${fewQuoted(senders)} to ${fewQuoted(receivers)}, so more than one host takes the virtual address.`,
    host: drop.host,
    source: drop.filter?.source ?? null,
    evidence: fewLines([`dropped by ${drop.rule}`, ...new Set(packets)]),
    wayOut: `Allow IP protocol 112 (VRRP) between these hosts in the firewall on \`${drop.host}\`, where it is dropped by ${drop.rule}.`,
  };
}
