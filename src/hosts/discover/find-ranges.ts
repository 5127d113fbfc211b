import {
  DEFAULT_IPV6_NETWORKS,
  DISTRIBUTIONS,
  type K3sConfiguration,
  networkIn,
  nodeIpsOf,
  podLengthsOf,
  statedNetworks,
} from "#model/index.js";
import {
  contains,
  covers,
  type Family,
  familyOf,
  IPV4,
  type Prefix,
  parsePrefix,
  prefix,
} from "#model/ip/index.js";
import { usedPartOf } from "#model/nodes/index.js";
import type { Installer } from "./installers.js";
import type { HostSurvey, KubernetesNode } from "./survey/host-survey.js";

/** What the hosts of one cluster report. */
interface Reports {
  readonly settings: readonly K3sConfiguration[];
  readonly surveys: readonly HostSurvey["kubernetes"][];
  readonly nodes: readonly KubernetesNode[];
}

interface Ranges {
  /** At most one for each family, the primary one first. */
  readonly networks: readonly Prefix[];
  readonly isGuess: boolean;
}

/** The networks of a cluster's pods and Services: from its settings, else from its control plane, else guessed. */
export function findRanges(
  { settings, surveys, nodes }: Reports,
  installer: Installer,
): Readonly<Record<"pods" | "services", Ranges>> {
  const stated = (key: "podCidr" | "serviceCidr"): readonly Prefix[] =>
    settings.flatMap((k3s) => statedNetworks(k3s, key));
  const slices = nodes.flatMap(({ podCidrs }) => podCidrs);
  const slicesIn = (family: Family): readonly Prefix[] =>
    slices.filter(({ address }) => familyOf(address) === family);
  const fits = (network: Prefix): boolean => coversAll(network, slicesIn(familyOf(network.address)));
  const pods = [
    ...stated("podCidr"),
    ...surveys.flatMap(({ ciliumPools = [] }) => ciliumPools).map((pool) => withoutNodes(pool, nodes)),
    ...surveys.flatMap(({ podNetworks }) => podNetworks).filter(fits),
  ];
  const services = [...stated("serviceCidr"), ...surveys.flatMap(({ serviceNetworks }) => serviceNetworks)];
  // A CNI may have a pool in a family that the cluster does not use.
  const telling = [[...slices, ...stated("podCidr"), ...services], pods].find(({ length }) => length > 0);
  const families = [
    ...new Set(
      telling?.map(({ address }) => familyOf(address)) ?? [
        settings.flatMap(nodeIpsOf).map(familyOf)[0] ?? IPV4,
      ],
    ),
  ];
  const choose = (known: readonly Prefix[], guess: (family: Family) => Prefix | null): Ranges => {
    const networks = families.flatMap((family) => networkIn(known, family) ?? guess(family) ?? []);
    return { networks, isGuess: networks.some((network) => !known.includes(network)) };
  };
  const ofK3s = DISTRIBUTIONS[installer.distribution].program && DEFAULT_IPV6_NETWORKS.serviceCidr;
  return {
    pods: choose(pods, (family) => joinSlices(slicesIn(family))),
    services: choose(services, (family) =>
      family === IPV4 ? parsePrefix(installer.serviceCidr ?? "") : ofK3s,
    ),
  };
}

/** Routes within the pod network count as the CNI's, so of a pool that includes the nodes, such as `10.0.0.0/8`, only the used part does. */
function withoutNodes(pool: Prefix, nodes: readonly KubernetesNode[]): Prefix {
  const hasNodes = nodes.some(({ addresses }) => addresses.some((ip) => contains(pool, ip)));
  return hasNodes ? usedPartOf(pool, nodes.length) : pool;
}

function coversAll(network: Prefix, slices: readonly Prefix[]): boolean {
  return slices.every((slice) => covers(network, slice));
}

/** The smallest network containing all node slices, but no smaller than installers make it. */
function joinSlices(slices: readonly Prefix[]): Prefix | null {
  const [first] = slices;
  if (first === undefined) return null;
  for (
    let length = Math.min(podLengthsOf(familyOf(first.address)).network, first.length);
    length > 0;
    length -= 1
  ) {
    const network = prefix(first.address, length);
    if (coversAll(network, slices)) return network;
  }
  return null;
}
