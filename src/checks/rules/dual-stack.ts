import { familiesOfCluster, type K3sConfiguration, nodeIpsOf, statedNetworks } from "#model/index.js";
import { type Family, familyOf, formatIp, IPV4 } from "#model/ip/index.js";
import { k3sSettingOf } from "#model/nodes/index.js";
import {
  type ClusterView,
  clustersOf,
  type MemberView,
  nameProgramOn,
  placeOfFlag,
} from "../facts/cluster-view.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check The k3s flags `--cluster-cidr`, `--service-cidr` and `--node-ip` have different address families, or list them
 * in a different order. For example, `--cluster-cidr` has an IPv4 and an IPv6 network, but `--service-cidr` has only
 * IPv4. k3s does not start then. The only mismatch that k3s corrects by itself is the order of the addresses in an
 * agent's `--node-ip`.
 *
 * **Fix:** Use the families that the cluster was created with, in the same order everywhere.
 */
export const dualStack = defineRule({
  name: "dual-stack",
  title: "A cluster's address families do not match",
  explanation:
    "A node starts only if `cluster-cidr`, `service-cidr` and `node-ip` have the same address families. The first is the primary family, which etcd and the API server use, so the order matters too.",
  check: (input) => clustersOf(input).flatMap((cluster) => checkCluster(input, cluster)),
});

function checkCluster({ fleet }: CheckInput, { name, members }: ClusterView): readonly Found[] {
  const read = members.flatMap(({ k3s, ...member }) =>
    k3s === null || k3s.unread ? [] : { ...member, k3s },
  );
  const stated = fleet?.clusters.find((cluster) => cluster.name === name);
  const server = read.find(({ isServer }) => isServer);
  const families = stated?.podCidrs ? familiesOfCluster(stated) : server && familiesIn(server.k3s, "podCidr");
  return families === undefined
    ? []
    : read.flatMap((member) => [...checkNetworks(member), ...checkNodeIp(member, families)]);
}

type ReadMember = MemberView & { readonly k3s: K3sConfiguration };

/** The default is in the family of the first node address; k3s, pkg/cli/server/server.go. */
function familiesIn(k3s: K3sConfiguration, key: "podCidr" | "serviceCidr"): readonly Family[] {
  const stated = statedNetworks(k3s, key).map(({ address }) => familyOf(address));
  return stated.length > 0 ? stated : [nodeIpsOf(k3s).map(familyOf)[0] ?? IPV4];
}

/** k3s, pkg/agent/run.go. A single stated family may match a default that depends on the host. */
function checkNetworks(member: ReadMember): readonly Found[] {
  const { host, k3s, isServer } = member;
  const [pods, services] = [familiesIn(k3s, "podCidr"), familiesIn(k3s, "serviceCidr")];
  const isOpen =
    (["podCidr", "serviceCidr"] as const).some((key) => statedNetworks(k3s, key).length === 0) &&
    nodeIpsOf(k3s).length === 0;
  if (!isServer || describe(pods) === describe(services) || (isOpen && pods.length === services.length))
    return [];
  return [
    {
      severity: "error",
      message: `${nameProgramOn(host)} cannot start on \`${host.id}\`: \`--cluster-cidr\` has ${describe(pods)}, but \`--service-cidr\` has ${describe(services)}.`,
      host: host.id,
      source: placeOfFlag(member, "service-cidr"),
      evidence: [describeExit(host)],
      wayOut: "Give both flags the families that the cluster was created with, in the same order.",
    },
  ];
}

/** k3s swaps the addresses for the kubelet (pkg/agent/config/config.go), but not for etcd or the API server. */
function checkNodeIp(member: ReadMember, families: readonly Family[]): readonly Found[] {
  const { host, k3s, isServer } = member;
  const own = nodeIpsOf(k3s).map(familyOf);
  const missing = families.find((family) => !own.includes(family));
  if (own.length === 0 || (missing === undefined && own[0] === families[0])) return [];
  const isAdvertised =
    isServer &&
    (k3sSettingOf(k3s, "advertise-address") ?? k3sSettingOf(k3s, "node-external-ip")) === undefined;
  const ofOrder = isAdvertised
    ? "the API server exits if its address is not in the family of the first Service network"
    : "the Node's primary address is the second one";
  return [
    {
      severity: missing || isAdvertised ? "error" : "warning",
      message: `\`--node-ip\` on \`${host.id}\` has ${describe(own)}, but the cluster has ${describe(families)}.`,
      host: host.id,
      source: placeOfFlag(member, "node-ip"),
      evidence: [
        `\`--node-ip=${nodeIpsOf(k3s).map(formatIp).join()}\``,
        missing ? describeExit(host) : ofOrder,
      ],
      wayOut: missing
        ? `Add the host's ${missing.name} address to \`--node-ip\`.`
        : `List the ${families[0]?.name} address first. On a running server, that also changes the peer address of its etcd member.`,
    },
  ];
}

function describe([first, second]: readonly Family[]): string {
  return second === undefined ? `only ${first?.name}` : `${first?.name} before ${second.name}`;
}

function describeExit(host: MemberView["host"]): string {
  return `${nameProgramOn(host)} exits with \`must share the same IP version\``;
}
