import type { LostLink } from "#edit/pins/index.js";
import { type Host, linkOf, networksOf, roleOf } from "#model/index.js";
import { covers } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";

/** kube-proxy's chains for a Service that is called from outside, in iptables and in nftables. IPVS needs no DNAT. */
const EXTERNAL_CHAIN = /KUBE-EXT-|"external-[A-Z2-7]{8}-/;

/**
 * Whether a move into a bridge breaks a node's node ports. If DNAT sends a frame back into its bridge, br_netfilter forwards it there,
 * and no frame leaves by the port on which it came (net/bridge/br_netfilter_hooks.c, br_nf_pre_routing_finish).
 */
export function dropsNodePorts({ after }: NetworkEnds, { host, link, to }: LostLink, live: Host): boolean {
  const target = after.snapshot.hosts.get(host);
  if (to === null || target === undefined || linkOf(target, to)?.type.kind !== "bridge") return false;
  if (linkOf(live, link)?.type.kind === "bridge" || live.firewall?.seesBridged !== true) return false;
  const pods = (after.fleet?.clusters ?? [])
    .filter((cluster) => roleOf(cluster, host) !== null)
    .flatMap((cluster) => networksOf(cluster, "podCidr"));
  const hasNoTunnel = live.routes.some(
    (route) => route.link === link && pods.some((network) => covers(network, route.destination)),
  );
  return hasNoTunnel && [...live.firewall.files.values()].some((text) => EXTERNAL_CHAIN.test(text));
}
