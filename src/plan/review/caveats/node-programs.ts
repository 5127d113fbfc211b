import { type DistributionFacts, factsOfService, type Host } from "#model/index.js";

/** What restarts on a node of this distribution. */
export function nameNodeProgram({ title, hasComponents }: DistributionFacts): string {
  return hasComponents ? "the kubelet" : title;
}

/** The same for a host, or flannel if that runs in a pod of its own. */
export function namePodNetworkProgram(host: Host | undefined): string {
  return host?.owners?.flannelPod ? "flannel" : nameNodeProgram(factsOfService(host?.owners?.service));
}
