import { type AddressHolder, type Cluster, DISTRIBUTIONS, type Fleet } from "#model/index.js";
import { type BalancerObject, kubeVipAddressOf } from "#model/pools/index.js";
import type { Network } from "#simulate/boot/index.js";

/** What holds a cluster's new virtual IP. */
export interface VipHolding {
  readonly program: AddressHolder["program"];
  /** `apply` brings it up, and takes the old one down. Otherwise the operator does. */
  readonly isAutomatic: boolean;
  /** That of the kube-vip with the old address, if it is known. */
  readonly daemonSet: Pick<BalancerObject, "name" | "namespace"> | null;
}

/**
 * Takes a cluster of the target. If kube-vip is known to have the old address, it gets the new one too. Where kubelets need that address
 * to start any other pod, it is a static pod by default.
 */
export function findVipHolding(cluster: Cluster, { balancers, fleet }: Network): VipHolding {
  const { oldVip, newHolder = "keepalived", distribution } = cluster;
  const own = (balancers?.objects ?? []).filter((object) => kubeVipAddressOf(object) === oldVip);
  if (newHolder === "other" || own.some(({ content }) => !/^(?:1|t|true)$/i.test(String(content["vip_arp"]))))
    return { program: "other", isAutomatic: false, daemonSet: null };
  if (newHolder === "keepalived" && own.length === 0)
    return { program: newHolder, isAutomatic: !hasNixos(cluster, fleet), daemonSet: null };
  const sets = own.filter(({ kind }) => kind === "DaemonSet");
  const set = sets.find(({ server }) => server !== null) ?? sets[0];
  return {
    program: "kube-vip",
    isAutomatic: set !== undefined || DISTRIBUTIONS[distribution].storesAddresses,
    daemonSet: set === undefined ? null : { name: set.name, namespace: set.namespace || "kube-system" },
  };
}

/** Whether a server runs NixOS, where only a module can change keepalived. */
export function hasNixos({ servers }: Cluster, fleet: Fleet | null): boolean {
  return servers.some(({ host }) => fleet?.hosts.find(({ id }) => id === host)?.os === "nixos");
}
