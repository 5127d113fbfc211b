import type { HostId } from "#model/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

const MAX_LISTED = 6;

/** The texts of all that a headline does not cover; each gives one caveat. */
export const caveat = {
  distribution: (cluster: string): Caveat => ({
    kind: "distribution",
    message: `Cluster \`${cluster}\` is not k3s: the restarts, the datastore and the pod network of other distributions are not judged, and what becomes of it is unknown.`,
  }),
  podNetwork: (cluster: string, distribution: "rke2" | "kubeadm"): Caveat => ({
    kind: "distribution",
    message: `Cluster \`${cluster}\` is ${distribution === "rke2" ? "RKE2" : "kubeadm"}: its pod network (canal, Cilium, Calico) is not modelled, and what becomes of the traffic of pods is unknown.`,
  }),
  restart: (cluster: string, moves: readonly string[]): Caveat => ({
    kind: "restart",
    message: `The node address of ${few(moves)} changes: k3s takes it when it restarts there, and what cluster \`${cluster}\` makes of it (certificates, node objects, tunnels) is not judged.`,
  }),
  setting: (hosts: readonly HostId[], change: string, restart: string, what: string): Caveat => ({
    kind: "setting",
    message: `${change} on ${fewQuoted(hosts)}: it needs a restart (${restart}), and what it does is ${what}.`,
  }),
  harmless: (hosts: readonly HostId[], change: string, restart: string, what: string): Caveat => ({
    kind: "known-setting",
    message: `${change} on ${fewQuoted(hosts)}: it needs a restart (${restart}); ${what}.`,
  }),
  unmodelled: (hosts: readonly HostId[], what: string): Caveat => ({
    kind: "unmodelled",
    message: `The sides differ on ${fewQuoted(hosts)} in what is not modelled, and what that does is unknown: ${what}`,
  }),
  leases: (hosts: readonly HostId[]): Caveat => ({
    kind: "lease",
    message: `Flows that take a lease of ${fewQuoted(hosts)} are not proved: the files do not say what it is. They held with sample addresses from each network of the segment, and with each router there. See that no lease has an address that the change gives out.`,
  }),
  ipv6: (hosts: readonly HostId[]): Caveat => ({
    kind: "ipv6",
    message: `IPv6 changes on ${fewQuoted(hosts)}, and the proof is about IPv4 alone: the addresses of IPv6 are measured when the plan is applied, and taken back with the rest.`,
  }),
  otherPorts: (hosts: readonly HostId[]): Caveat => ({
    kind: "packet-filter",
    message: `Through the firewalls of ${fewQuoted(hosts)} echoes and the connections of the cluster are judged, no other port: \`pointsman matrix --tcp PORT\` asks for one.`,
  }),
  unknownRules: (hosts: readonly HostId[], first: string): Caveat => ({
    kind: "packet-filter",
    message: `Some rules or programs on ${fewQuoted(hosts)} are not understood; what works now goes on only because they are asked the same in every state. ${first}`,
  }),
  packetFilter: (hosts: readonly HostId[]): Caveat => ({
    kind: "packet-filter",
    message: `The rules of packet filters on ${fewQuoted(hosts)} are not judged. What works now is taken to pass them, and goes on only because they are asked the same in every state.`,
  }),
  outside: (hosts: readonly HostId[], gateway: string): Caveat => ({
    kind: "outside",
    message: `What ${fewQuoted(hosts)} sends out of the fleet goes by \`${gateway}\` after the change: where that router leads is not judged. See before that it forwards for them, and that answers come back.`,
  }),
  farSide: (flows: readonly string[]): Caveat => ({
    kind: "outside",
    message: `Flows to the outer side of a router are not held to the proof, and these stop working unless the world outside carries them: ${flows.slice(0, MAX_LISTED).join("; ")}${more(flows)}. An invariant with \`expect: delivered\` makes \`plan\` keep one, or refuse.`,
  }),
  onLink: (hosts: readonly HostId[], network: string, by: { owner: HostId; gateway: string }): Caveat => ({
    kind: "outside",
    message: `${fewQuoted(hosts)} will look for \`${network}\` on ${hosts.length === 1 ? "its" : "their"} own link, and \`${by.owner}\` has it on another one: who is there and not in the fleet is lost. Keep the way by \`routes: { add: [${network} via ${by.gateway}] }\`.`,
  }),
  unusedRoute: (hosts: readonly HostId[], route: string, first: string): Caveat => ({
    kind: "unused-route",
    message: `\`${route}\` changes nothing on ${fewQuoted(hosts)}: the kernel goes on using \`${first}\`, which is there before it. Remove that one in the same change, or give the better one the smaller metric.`,
  }),
  switchMtu: (segment: string, mtu: number): Caveat => ({
    kind: "mtu",
    message: `The proof assumes that the switches of \`${segment}\`, and the bridges of hypervisors that the fleet file leaves out, carry an MTU of ${mtu}. If you know that, state \`mtu: ${mtu}\` for the segment.`,
  }),
  podMtu: (hosts: readonly HostId[]): Caveat => ({
    kind: "mtu",
    message: `Pods that run on ${fewQuoted(hosts)} keep their old MTU: make them anew afterwards (\`kubectl rollout restart\`).`,
  }),
  freed: (why: string, flows: readonly string[]): Caveat => ({
    kind: "freed",
    message: `The invariant "${why}" promises these flows nothing, and they fail at times: ${flows.slice(0, MAX_LISTED).join("; ")}${more(flows)}.`,
  }),
  quorum: (cluster: string, flows: readonly string[]): Caveat => ({
    kind: "quorum",
    message: `Members of cluster \`${cluster}\` do not reach each other all the time, and an invariant frees them to: ${few(flows)}.`,
  }),
  noSpare: (cluster: string, members: number, majority: number): Caveat => ({
    kind: "no-spare",
    message: `While one of the ${members} etcd members of cluster \`${cluster}\` is away, the other ${majority} are just a majority: no second member may fail meanwhile.`,
  }),
  apiAway: (cluster: string, server: HostId): Caveat => ({
    kind: "api-away",
    message: `Cluster \`${cluster}\` has no API without \`${server}\`: at each restart of that server the API is away for one start, while the pods run on.`,
  }),
  datastore: (cluster: string): Caveat => ({
    kind: "datastore",
    message: `The servers of cluster \`${cluster}\` have no etcd members, so there is no quorum to keep; one is away at a time all the same. Their external datastore has to accept each at every address that it has on the way.`,
  }),
  unsupported: (cluster: string, servers: readonly HostId[]): Caveat => ({
    kind: "unsupported",
    message: `${unsupported(cluster, servers)} The plan keeps both addresses of each on its host, in its certificates and in its peer URLs until all have moved, so that each can go back alone.`,
  }),
  unsupportedStopped: (cluster: string, servers: readonly HostId[]): Caveat => ({
    kind: "unsupported",
    message: `${unsupported(cluster, servers)} The plan has both addresses of each in its certificates and its peer URLs while it moves, so that it can go back alone. It starts without its old address, at which k3s from v1.32.6 until September 2025 fails.`,
  }),
  byHand: (count: number, first: string): Caveat => ({
    kind: "by-hand",
    message:
      count === 1
        ? `One step is a person's, and holds only once it is done: ${first}.`
        : `${count} steps are a person's, and hold only once they are done; the first: ${first}.`,
  }),
  podGap: (hosts: readonly HostId[]): Caveat => ({
    kind: "pod-gap",
    message: `Pod traffic of ${fewQuoted(hosts)} may stop for a moment when k3s restarts there, or another address is put first: the proof takes each as an instant, and covers the states before and after it.`,
  }),
  mixedBackends: (cluster: string): Caveat => ({
    kind: "backend",
    message: `Old and new nodes of cluster \`${cluster}\` ignore each other's leases, and their pods reach each other only by the routes that they have now. A node that reboots or joins before the last restart loses the pods of all nodes with the other back end until then. Only the k3s of one node, or of one group of agents, stands still at a time; pods go on running.`,
  }),
  leftTunnel: (): Caveat => ({
    kind: "backend",
    message:
      "`flannel.1` stays on each node, unused, until its next boot. Running pods keep the smaller MTU of VXLAN until they are made anew.",
  }),
  largerPods: (): Caveat => ({
    kind: "backend",
    message:
      "Running pods keep an MTU that is 50 bytes above that of `flannel.1`: their largest packets pass only by path MTU discovery. Make them anew after the change (`kubectl rollout restart`).",
  }),
  wayBack: (message: string): Caveat => ({ kind: "way-back", message }),
} as const;

/** rancher/rke2#6270, kubernetes/kubeadm#3299. The start that fails without the old address is k3s-io/k3s#12639. */
function unsupported(cluster: string, servers: readonly HostId[]): string {
  return `Upstream does not support other addresses for servers with etcd, as ${fewQuoted(servers)} of cluster \`${cluster}\` ${servers.length === 1 ? "gets" : "get"}.`;
}

function more(texts: readonly string[]): string {
  return texts.length > MAX_LISTED ? ` and ${texts.length - MAX_LISTED} more` : "";
}
