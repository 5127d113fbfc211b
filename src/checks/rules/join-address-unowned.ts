import { grouped, ownersOf, parseServerUrl } from "#model/index.js";
import { contains, FAMILIES, formatIp, prefix } from "#model/ip/index.js";
import { clustersOf } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A node's `--server` address is in its own subnet, but is neither a known host nor the cluster's `vip`. The
 * node may be unable to join. The check is skipped if any node's address is unknown.
 *
 * **Fix:** Correct the address, or add it to [the fleet file](fleet.md) as `vip` or as a device.
 */
export const joinAddressUnowned = defineRule({
  name: "join-address-unowned",
  families: FAMILIES,
  title: "No known host has the join address",
  explanation:
    "The address in `--server` is in the node's subnet, but belongs to no known host and is not the cluster's virtual IP. The node cannot join unless a device outside the fleet has it.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return clustersOf(input).flatMap((cluster) => {
    const near = cluster.members.flatMap((member) => {
      const ip = parseServerUrl(member.k3s?.server)?.ip ?? null;
      if (ip === null || ip === cluster.vip) return [];
      const isNear = member.host.addresses.some((own) => contains(prefix(own.ip, own.length), ip));
      return isNear ? { ...member, ip } : [];
    });
    // A lease, or a host that is not understood, may have that address.
    if (
      near.length === 0 ||
      cluster.members.some(({ host }) =>
        host.unmodelled.some(({ concerns }) => concerns === undefined || concerns === "lease"),
      )
    )
      return [];
    const owners = ownersOf(input.snapshot);
    return grouped(near, ({ ip }) => `${ip}`).flatMap((group): readonly Found[] => {
      const [{ host, ip, k3s, source }] = group;
      if (owners.has(ip)) return [];
      return [
        {
          severity: "warning",
          message: `\`${host.id}\` joins cluster \`${cluster.name}\` through \`${formatIp(ip)}\`, but no known host has that address.`,
          host: host.id,
          source: k3s?.serverSource ?? source,
          evidence: fewLines(
            group.map((member) => `\`${member.host.id}\`: \`--server ${member.k3s?.server}\``),
          ),
          wayOut:
            "Check the address. If it is a virtual IP or a load balancer, add it to the fleet file as `vip` or as a device.",
        },
      ];
    });
  });
}
