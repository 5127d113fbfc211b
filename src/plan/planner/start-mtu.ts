import {
  distributionOfService,
  type Host,
  type LinkName,
  linkName,
  linkOf,
  type Operation,
} from "#model/index.js";
import { VXLAN_BYTES } from "#simulate/dataplane/index.js";

const TUNNEL = linkName("flannel.1");
const BRIDGE = linkName("cni0");

/**
 * The MTU that flannel's link needs while k3s restarts, for the pod network of `from` to get the MTU of `to`. Null where the link has it in `to`,
 * and where the pod network keeps its MTU. flannel reads the link at its start alone, and tells it to new pods in /run/flannel/subnet.env.
 */
export function findStartMtu(from: Host, to: Host): Extract<Operation, { readonly kind: "link-mtu" }> | null {
  const link = to.owners?.announced?.link;
  if (link === undefined || distributionOfService(to.owners?.service) !== "k3s") return null;
  const mtu = findWanted(from, to);
  return mtu === null || linkOf(to, link)?.mtu === mtu ? null : { kind: "link-mtu", link, mtu };
}

/** Under `host-gw` only the bridge of the pods shows what flannel has read. */
function findWanted(from: Host, to: Host): number | null {
  const changed = (name: LinkName): number | null => {
    const [held, wanted] = [linkOf(from, name)?.mtu, linkOf(to, name)?.mtu];
    return held === undefined || wanted === undefined || held === wanted ? null : wanted;
  };
  const tunnel = changed(TUNNEL);
  if (tunnel !== null) return tunnel + VXLAN_BYTES;
  return [from, to].some(usesTunnel) ? null : changed(BRIDGE);
}

/** A node keeps the link until it boots, also where its cluster has left VXLAN. A live host has flannel's routes written out. */
function usesTunnel({ overlay, routes }: Host): boolean {
  return overlay?.link === TUNNEL || routes.some(({ link }) => link === TUNNEL);
}
