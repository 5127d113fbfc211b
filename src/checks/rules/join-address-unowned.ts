import { grouped, ownersOf } from "#model/index.js";
import { contains, formatIPv4, parseIPv4, prefix } from "#model/ip/index.js";
import { clustersOf, endpointOf } from "../facts/cluster-view.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Members that join by an address of their own subnet which nobody is known to have. */
export const joinAddressUnowned = defineRule({
  name: "join-address-unowned",
  title: "Members join by an address that nobody has",
  explanation:
    "The address in `--server` lies in a subnet of the member, and is neither that of a host of the fleet nor the cluster's virtual address. Unless something outside the fleet answers there, the member cannot join.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return clustersOf(input).flatMap((cluster) => {
    const near = cluster.members.flatMap((member) => {
      const ip = parseIPv4(endpointOf(member) ?? "");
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
          message: `No host of the fleet owns \`${formatIPv4(ip)}\`, by which \`${host.id}\` joins cluster \`${cluster.name}\`.`,
          host: host.id,
          source: k3s?.serverSource ?? source,
          evidence: fewLines(
            group.map((member) => `\`${member.host.id}\`: \`--server ${member.k3s?.server}\``),
          ),
          wayOut:
            "Check the address. If it is a virtual one or a load balancer's, name it as `vip` or as a device in the fleet file.",
        },
      ];
    });
  });
}
