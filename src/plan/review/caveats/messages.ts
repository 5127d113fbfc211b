import type { HostId } from "#model/index.js";
import { few, fewHosts, fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";

const MAX_LISTED = 6;

/** Messages for everything that a headline does not cover; each returns one caveat. */
export const caveat = {
  distribution: (cluster: string): Caveat => ({
    kind: "distribution",
    message: `The effect on cluster \`${cluster}\` is unknown. Its distribution is not known, so its restarts, datastore and pod network are not checked.`,
    notCovered: `the cluster \`${cluster}\``,
  }),
  partlyRead: (hosts: readonly HostId[]): Caveat => ({
    kind: "partly-read",
    message: `The traffic of ${fewHosts(hosts)} is not proved, because some settings are unknown (see \`pointsman check\`). It is assumed not to pass through the changed hosts.`,
    notCovered: `the traffic of ${fewHosts(hosts)}`,
  }),
  unstatedRoutes: (hosts: readonly HostId[]): Caveat => ({
    kind: "partly-read",
    message: `Traffic beyond ${fewHosts(hosts)} is not proved where it takes a tunnel, or a route that the fleet file does not state.`,
    notCovered: `traffic beyond ${fewHosts(hosts)}`,
  }),
  tunnel: (tunnel: string, hosts: readonly HostId[]): Caveat => ({
    kind: "partly-read",
    message: `Traffic through \`${tunnel}\` on ${fewHosts(hosts)} is not proved. The change affects the network under that tunnel, and the model cannot follow its packets.`,
    notCovered: `the tunnel \`${tunnel}\``,
  }),
  podNetwork: (cluster: string, distribution: string, cni: string | null): Caveat => ({
    kind: "distribution",
    message: `Pod traffic is tested by \`apply\` in each phase, and proved only along static routes: cluster \`${cluster}\` runs ${distribution}, whose pod network is not modelled.`,
    notCovered: `the pod network${cni === null ? "" : ` (${cni})`}`,
  }),
  restart: (cluster: string, moves: readonly string[], program: string): Caveat => ({
    kind: "restart",
    message: `The node IP of ${few(moves)} changes at the next restart of ${program}. The effect on cluster \`${cluster}\` (certificates, Node objects, tunnels) is not checked.`,
    notCovered: `the next restart of ${program}`,
  }),
  setting: (hosts: readonly HostId[], change: string, restart: string, what: string): Caveat => ({
    kind: "setting",
    message: `${change} on ${fewHosts(hosts)}. This needs ${restart}. The effect is ${what}.`,
    notCovered: `changed settings on ${fewHosts(hosts)}`,
  }),
  k3sStops: (hosts: readonly HostId[]): Caveat => ({
    kind: "setting",
    message: `k3s is turned off on ${fewHosts(hosts)}. The effect on the cluster is unknown.`,
    notCovered: `changed settings on ${fewHosts(hosts)}`,
  }),
  harmless: (hosts: readonly HostId[], change: string, restart: string, what: string): Caveat => ({
    kind: "known-setting",
    message: `${change} on ${fewHosts(hosts)}. This needs ${restart}. ${what}.`,
  }),
  unmodelled: (hosts: readonly HostId[], what: string): Caveat => ({
    kind: "unmodelled",
    message: `A change on ${fewHosts(hosts)} is not modelled, so its effect is unknown: ${what}`,
    notCovered: `changed settings on ${fewHosts(hosts)}`,
  }),
  leases: (hosts: readonly HostId[]): Caveat => ({
    kind: "lease",
    message: `Flows that depend on a DHCP lease of ${fewHosts(hosts)} are not proved, because config files do not contain leases. They passed with sample addresses from each subnet of the segment, and with each router there. Make sure that the change assigns no address that is already leased.`,
    notCovered: `the DHCP leases of ${fewHosts(hosts)}`,
  }),
  ipv6: (hosts: readonly HostId[]): Caveat => ({
    kind: "ipv6",
    message: `The proof covers only IPv4: the IPv6 of ${fewHosts(hosts)} was not read, or depends on router advertisements. \`pointsman apply\` tests the IPv6 addresses, and a rollback restores the static ones.`,
    notCovered: "IPv6",
  }),
  unknownIpv6: (from: string, to: string): Caveat => ({
    kind: "ipv6",
    message: `IPv6 is proved only where it is known now, which leaves out traffic such as \`${from}\` to \`${to}\`. \`pointsman apply\` tests the IPv6 addresses.`,
    notCovered: "some IPv6 traffic",
  }),
  expiring: (addresses: readonly string[]): Caveat => ({
    kind: "lease",
    message: `Router advertisements no longer renew ${few(addresses)}. Autoconfigured addresses expire after the run, when no gate is watching: move their clients and DNS records to static ones.`,
  }),
  endedAutoconfiguration: (links: readonly string[]): Caveat => ({
    kind: "loss",
    message: `The change turns off IPv6 addresses from router advertisements on ${fewQuoted(links)}. Any that exist expire after the run, when no gate is watching. To keep them, leave autoconfiguration on (ifupdown: \`autoconf 1\`). To see whether there are any, plan from a snapshot.`,
    notCovered: "IPv6 addresses from router advertisements",
  }),
  forgottenRouters: (hosts: readonly HostId[]): Caveat => ({
    kind: "way-back",
    message: `Turning IPv6 forwarding on drops the advertised routes of ${fewHosts(hosts)}. After a rollback they are missing until the next advertisement, which can take 30 minutes. To keep them, also set \`accept_ra=2\` on the interface.`,
  }),
  unknownRules: (hosts: readonly HostId[], first: string): Caveat => ({
    kind: "packet-filter",
    message: `Some firewall rules or programs on ${fewHosts(hosts)} are not modelled. They see the same packets throughout, so traffic that passes now is assumed to keep passing. ${first}`,
    notCovered: `some firewall rules on ${fewHosts(hosts)}`,
  }),
  packetFilter: (hosts: readonly HostId[]): Caveat => ({
    kind: "packet-filter",
    message: `Firewall rules on ${fewHosts(hosts)} are not checked. They see the same packets throughout, so traffic is assumed to keep passing.`,
    notCovered: `the firewall of ${fewHosts(hosts)}`,
  }),
  outside: (hosts: readonly HostId[], gateway: string): Caveat => ({
    kind: "outside",
    message: `External traffic from ${fewHosts(hosts)} will go via \`${gateway}\`. The path beyond it is not checked: make sure that it forwards this traffic and the replies.`,
    notCovered: `the path beyond \`${gateway}\``,
  }),
  farSide: (flows: readonly string[]): Caveat => ({
    kind: "outside",
    message: `These flows to a router's external side are not protected, and will break unless an outside network carries them: ${flows.slice(0, MAX_LISTED).join("; ")}${more(flows)}. To protect one, add an invariant with \`expect: delivered\`.`,
    notCovered: "traffic to a router's external side",
  }),
  untestedPorts: (ports: string, vlan: number | undefined): Caveat => ({
    kind: "outside",
    message: `The plan cannot test ${vlan === undefined ? "untagged traffic" : `VLAN ${vlan}`} on ${ports} before it is used. Check the switch yourself.`,
  }),
  boundCni: (hosts: readonly HostId[]): Caveat => ({
    kind: "restart",
    message: `The CNI on ${fewHosts(hosts)} may stay bound to the old interface. Restart its pods after the run, before the switch stops carrying the old network.`,
  }),
  unusedRoute: (hosts: readonly HostId[], route: string, first: string): Caveat => ({
    kind: "unused-route",
    message: `\`${route}\` has no effect on ${fewHosts(hosts)}: the existing \`${first}\` takes precedence. Remove that route in the same change, or give the preferred one a lower metric.`,
  }),
  switchMtu: (segment: string, mtu: number): Caveat => ({
    kind: "mtu",
    message: `The switches of segment \`${segment}\`, and any hypervisor bridges outside the fleet, are assumed to support MTU ${mtu}. If they do, set \`mtu: ${mtu}\` on the segment in the fleet file.`,
  }),
  podMtu: (hosts: readonly HostId[]): Caveat => ({
    kind: "mtu",
    message: `Running pods on ${fewHosts(hosts)} keep their old MTU. Recreate them afterwards (\`kubectl rollout restart\`).`,
  }),
  podsTooLarge: (hosts: readonly HostId[]): Caveat => ({
    kind: "mtu",
    message: `This plan cannot set the MTU of the pods on ${fewHosts(hosts)}. To avoid an outage, first lower it in the CNI config and recreate the pods, then plan from a new snapshot.`,
  }),
  podsResized: (hosts: readonly HostId[]): Caveat => ({
    kind: "mtu",
    message: `\`apply\` gives the running pods on ${fewHosts(hosts)} the new MTU. Recreate those that run in gVisor or a VM (\`kubectl rollout restart\`).`,
  }),
  podsFollow: (hosts: readonly HostId[], program: string): Caveat => ({
    kind: "mtu",
    message: `${program} is expected to give the running pods on ${fewHosts(hosts)} the new MTU, as its current releases do. Recreate those that run in gVisor or a VM (\`kubectl rollout restart\`).`,
  }),
  nodePrograms: (hosts: readonly HostId[], program: string): Caveat => ({
    kind: "distribution",
    message: `The proof assumes that ${program}'s eBPF programs pass the own traffic of ${fewHosts(hosts)}, as they do without its host firewall. What they do for Services is only tested by \`apply\`.`,
    notCovered: `${program}'s eBPF on the nodes' interfaces`,
  }),
  hostFirewall: (hosts: readonly HostId[], program: string): Caveat => ({
    kind: "distribution",
    message: `${program}'s host firewall filters the traffic of ${fewHosts(hosts)}, and its policies are not modelled. Check that they allow any new address.`,
    notCovered: `${program}'s host firewall`,
  }),
  podsShrinkLate: (hosts: readonly HostId[], program: string): Caveat => ({
    kind: "way-back",
    message: `A rollback lowers the MTU of ${fewHosts(hosts)} before that of their pods. Large packets to and from a node's pods are lost until ${program} has restarted there.`,
  }),
  freed: (why: string, waiver: string | null, flows: readonly string[]): Caveat => ({
    kind: "freed",
    message: `${waiver === null ? `The invariant "${why}" allows` : `\`${why}\` allows`} these flows to break: ${flows.slice(0, MAX_LISTED).join("; ")}${more(flows)}.`,
    ...(waiver !== null && { waiver }),
  }),
  quorum: (cluster: string, flows: readonly string[]): Caveat => ({
    kind: "quorum",
    message: `Nodes of cluster \`${cluster}\` lose contact with each other, which an invariant allows: ${few(flows)}.`,
  }),
  noSpare: (cluster: string, members: number, majority: number): Caveat => ({
    kind: "no-spare",
    message: `Cluster \`${cluster}\` needs ${majority} of its ${members} etcd members for quorum. While one is down, no other may fail.`,
  }),
  apiAway: (cluster: string, server: HostId): Caveat => ({
    kind: "api-away",
    message: `The API of cluster \`${cluster}\` is down each time \`${server}\` restarts. Pods keep running.`,
  }),
  datastore: (cluster: string): Caveat => ({
    kind: "datastore",
    message: `The external datastore of cluster \`${cluster}\` must accept every address that the servers have during the change. There is no etcd quorum to keep, but servers still restart one at a time.`,
  }),
  unsupported: (cluster: string, servers: readonly HostId[]): Caveat => ({
    kind: "unsupported",
    message: `${unsupported(cluster, servers)} Each keeps both addresses until all have moved, for a rollback.`,
  }),
  unsupportedStopped: (cluster: string, servers: readonly HostId[]): Caveat => ({
    kind: "unsupported",
    message: `${unsupported(cluster, servers)} Each server has both addresses in its certificates and peer URLs while it moves, so it can be rolled back separately.`,
  }),
  byHand: (count: number, first: string): Caveat => ({
    kind: "by-hand",
    message:
      count === 1
        ? `The plan depends on 1 manual step: ${first}.`
        : `The plan depends on ${count} manual steps. The first: ${first}.`,
  }),
  busybox: (host: HostId, command: string): Caveat => ({
    kind: "request",
    message: `\`${host}\` has the \`ip\` of busybox, which cannot run \`${command}\`. Install iproute2 there (on OpenWrt: \`ip-full\`) and collect again, or plan with \`--guarded\` to reload its network instead.`,
  }),
  policiesOff: (): Caveat => ({
    kind: "policy-gap",
    message: `Network policies are not enforced between the two restarts of a move (three from k3s 1.37).`,
  }),
  startWithoutOld: (hosts: readonly HostId[]): Caveat => ({
    kind: "failed-starts",
    message: `k3s on ${fewHosts(hosts)} starts without its old address. Since v1.32.6 it exits until a running server has updated its Node, which may never happen if no other server runs. A node with \`flannel-iface\` needs \`node-ip\` to hold both addresses.`,
  }),
  podGap: (hosts: readonly HostId[], program: string): Caveat => ({
    kind: "pod-gap",
    message: `Pod traffic on ${fewHosts(hosts)} may pause when ${program} restarts or an address moves.`,
  }),
  // kubernetes/kubernetes#100277
  unreadyPods: (): Caveat => ({
    kind: "pod-gap",
    message:
      "A kubelet that restarts may report its pods as not ready until it has probed them. A Service with all its pods on that node (often CoreDNS) is down meanwhile. Spread them first, or use `apply --drain`.",
  }),
  mixedBackends: (cluster: string, configMap: string | undefined): Caveat => ({
    kind: "backend",
    message: `Do not reboot or add nodes in cluster \`${cluster}\` until the last restart: such a node cannot reach pods on nodes with the other backend. Those nodes ignore each other's flannel leases and rely on existing routes. ${configMap === undefined ? "k3s is stopped on one node, or one group of agents, at a time. Pods keep running." : `\`apply\` edits the ConfigMap \`${configMap}\`: update the manifest or Helm values that deploy it, and pause any tool that would restore it.`}`,
  }),
  leftTunnel: (): Caveat => ({
    kind: "backend",
    message:
      "The unused `flannel.1` stays on each node until it reboots. Running pods keep the smaller VXLAN MTU until you recreate them.",
  }),
  largerPods: (): Caveat => ({
    kind: "backend",
    message:
      "Running pods keep an MTU 50 bytes above that of `flannel.1`, so their largest packets depend on path MTU discovery. Recreate them afterwards (`kubectl rollout restart`).",
  }),
  wayBack: (message: string): Caveat => ({ kind: "way-back", message }),
} as const;

/** rancher/rke2#6270, kubernetes/kubeadm#3299. The start that fails without the old address is k3s-io/k3s#12639. */
function unsupported(cluster: string, servers: readonly HostId[]): string {
  return `Changing the IP address of etcd servers (${fewHosts(servers)} in cluster \`${cluster}\`) is not officially supported upstream.`;
}

function more(texts: readonly string[]): string {
  return texts.length > MAX_LISTED ? ` and ${texts.length - MAX_LISTED} more` : "";
}
