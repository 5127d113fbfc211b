import type { Host, HostId } from "#model/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Why no plan can be proved for a host with Open vSwitch, or null. Its bridges are read as Linux bridges, which is right for packets and
 * wrong for commands: `ip link` cannot make one, or give it a port.
 */
export function findRewiredSwitch(before: Network, after: Network): string | null {
  for (const [id, host] of after.snapshot.hosts) {
    const old = before.snapshot.hosts.get(id);
    if (
      old !== undefined &&
      (hasSwitch(before, id) || hasSwitch(after, id)) &&
      wiringOf(old) !== wiringOf(host)
    )
      return `The change affects interfaces or VLANs on \`${id}\`, which uses Open vSwitch. The planner has no \`ovs-vsctl\` commands.`;
  }
  return null;
}

function hasSwitch({ configurations }: Network, id: HostId): boolean {
  return configurations.get(id)?.issues.some(({ code }) => code === "ifupdown/open-vswitch") ?? false;
}

function wiringOf({ links }: Host): string {
  return links
    .map(({ name, type, master, bridgeVlans }) => JSON.stringify([name, type, master, bridgeVlans]))
    .sort()
    .join();
}
