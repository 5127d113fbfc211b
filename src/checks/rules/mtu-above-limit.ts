import { type Host, type Link, linkOf } from "#model/index.js";
import { sourceOfMtu } from "../facts/mtu-source.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A change or a config file gives a NIC, or its bond, a larger MTU than the NIC's driver accepts. `ip -d link`
 * shows that limit as `maxmtu`, so this check needs a snapshot.
 *
 * A virtio NIC takes its limit from the hypervisor when the guest starts. Proxmox VE 9 gives it the MTU of its bridge.
 *
 * **Fix:** Use a smaller MTU. For a guest, raise the MTU on the hypervisor, then stop and start the guest.
 */
export const mtuAboveLimit = defineRule({
  name: "mtu-above-limit",
  title: "An MTU is above the limit of the NIC",
  explanation:
    "The kernel refuses an MTU above a NIC's `max_mtu`. It also refuses that MTU for the NIC's bond, and does not let the NIC join a bond that has it.",
  check: (input) =>
    [...input.snapshot.hosts.values()].flatMap((host) =>
      host.links.flatMap((nic) => checkNic(input, host, nic)),
    ),
});

function checkNic(input: CheckInput, host: Host, nic: Link): readonly Found[] {
  if (nic.maxMtu === undefined) return [];
  const booted = input.booted?.hosts.get(host.id);
  const stated = (booted && linkOf(booted, nic.name)) ?? nic;
  const mtu = Math.max(nic.mtu, stated.mtu);
  if (mtu <= nic.maxMtu) return [];
  return [
    {
      severity: "error",
      subject: nic.name,
      message: `\`${nic.name}\` on \`${host.id}\` is given MTU ${mtu}, but its driver accepts at most ${nic.maxMtu}.`,
      host: host.id,
      source: sourceOfMtu(input, host.id, stated),
      evidence: [],
      wayOut: `Use an MTU of at most ${nic.maxMtu}. In a virtual machine, raise the NIC's MTU on the hypervisor first, and start the machine again.`,
    },
  ];
}
