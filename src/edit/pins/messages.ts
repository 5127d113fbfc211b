import type { PinKind, UnreadPlace } from "#formats/pins/index.js";
import { cached, type HostId } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { describePin, PIN_TIMES, type Pin, type PinGroup } from "#plan/file/index.js";

type Advice = Pick<PinGroup, "what" | "when" | "advice">;

const at =
  (when: Advice["when"]) =>
  (what: string, advice: string): Advice => ({ what, when, advice });
const [before, bothHeld, afterwards] = [at("before"), at("both-held"), at("afterwards")];

/** What each kind is called, and what a person does about it. */
export const ADVICE: Readonly<Record<PinKind, Advice>> = {
  dhcp: before(
    "DHCP settings",
    "reserve the new addresses or keep them out of the pool, and shorten the leases. Change ranges and options once the new addresses answer.",
  ),
  "nfs-export": before(
    "NFS exports",
    "export to the new addresses too, and run `exportfs -ra`. Remove the old ones afterwards.",
  ),
  access: before(
    "Lists of allowed clients",
    "add the new addresses and reload. Remove the old ones afterwards.",
  ),
  firewall: before(
    "Saved firewall rules",
    "add the new addresses beside the old ones, and load the rules. Remove the old ones afterwards.",
  ),
  "network-policy": before(
    "Network policies",
    "add the new addresses beside the old ones. Remove the old ones afterwards.",
  ),
  "bgp-peer": before(
    "BGP peers",
    "add sessions for the new addresses at both ends. Remove the old ones when the new ones are up.",
  ),
  corosync: bothHeld(
    "Corosync's links",
    "change one link at a time while a second one is up, and raise `config_version`. On Proxmox VE, edit a copy of `/etc/pve/corosync.conf` and move it into place.",
  ),
  ceph: bothHeld(
    "Ceph's monitors and networks",
    "add the new subnet to `public_network`. A monitor cannot change its address: add a new one and remove an old one, one by one at `HEALTH_OK`. Then restart the OSDs host by host, and update the clients.",
  ),
  storage: bothHeld(
    "Mounts and volumes",
    "name the new address and mount again; a mount keeps its server. Make a PersistentVolume anew, with `Retain` set first, and restart its pods.",
  ),
  dns: bothHeld(
    "DNS records",
    "point them and their PTR records at the new addresses, and wait for the TTL. Lower the TTL beforehand.",
  ),
  resolver: bothHeld(
    "Name servers in use",
    "name the new address where the file is made from, and restart the pods that copied it.",
  ),
  hosts: bothHeld("Hosts files", "write the new addresses."),
  keepalived: bothHeld(
    "Settings of keepalived",
    "change all peers in one go, or two of them become master. Give a virtual address a successor in the new subnet, and move its clients.",
  ),
  "kube-vip": bothHeld(
    "Settings of kube-vip",
    "put a virtual address of the new subnet into `tls-san`, then into kube-vip, then into its clients. Never move it in the same step as a node.",
  ),
  metallb: bothHeld(
    "Pools of load balancers",
    "add a pool in the new subnet, move the services and their DNS records, then remove the old pool.",
  ),
  service: bothHeld(
    "Services and their endpoints",
    "name the new addresses. With k3s's ServiceLB, delete one `svclb-` pod of the service after the nodes have moved.",
  ),
  calico: bothHeld(
    "Settings of Calico",
    "let autodetection find the new address. After a node has moved, delete the typha pods, then its `calico-node` pod.",
  ),
  cilium: bothHeld(
    "Settings of Cilium",
    "name the new address of the API server. Restart the agent of each node after it has moved, and all agents one by one at the end.",
  ),
  registry: bothHeld("Registries", "name the new address, and restart k3s, RKE2 or Docker there."),
  "cluster-config": bothHeld(
    "Settings of k3s, RKE2 or the kubelet",
    "name the new address, and restart one node at a time. Leave an old address in `tls-san` until it is gone.",
  ),
  kubeconfig: bothHeld(
    "Kubeconfigs",
    "name the new address once the server's certificate has it, also in copies on other machines.",
  ),
  manifest: bothHeld("Manifests", "edit them at their source: the objects are made from it again."),
  socket: bothHeld(
    "Programs bound to one address",
    "let them listen on the new address too, and restart those that do not follow by themselves.",
  ),
  other: bothHeld("Other settings", "name the new address, and reload the program."),
  time: afterwards("Time servers in use", "name the new address, and restart the daemon."),
  "known-hosts": afterwards("Known keys of SSH hosts", "list the keys under the new addresses."),
};

const MAX_PLACES = 3;

const WHY: Readonly<Record<UnreadPlace["why"], string>> = {
  denied: "only root may read",
  large: "too large to read whole:",
  "no-tool": "no tool for",
  failed: "the look failed for",
};

const AGAIN = "run `pointsman collect` as root, and plan from its snapshot";
const WHAT = "what else names the old addresses";

/** All that this folder says. */
export const say = {
  pins: (kind: PinKind, places: readonly Pin[]): string => {
    const { what, when, advice } = ADVICE[kind];
    const shown = places.slice(0, MAX_PLACES).map((pin) => describePin(pin, names));
    const more = places.length - shown.length;
    const rest = more === 0 ? "" : `; ${more} more in the plan file and the runbook`;
    return `${what} name what the change takes away: ${shown.join("; ")}${rest}. ${PIN_TIMES[when]}: ${advice}`;
  },
  bothHeld: (added: number, deleted: number): string =>
    `Both addresses are held from the end of phase ${added} until phase ${deleted} begins. \`apply --pause\` waits there for at most ten deadlines. For longer work, make two changes: add the new addresses, and remove the old ones later.`,
  neverBoth:
    "This plan has no pause in which all hosts hold both addresses. To get one, make two changes: add the new addresses, and remove the old ones later.",
  nothingAdded: "This plan adds no address in their place: change these settings before it.",
  nameServersLeftBehind: (uses: readonly { readonly place: string; readonly address: string }[]): string =>
    `Name servers stay in the subnet that is left: ${names(uses.map(({ address }) => address))}, in ${names(uses.map(({ place }) => place))}. The plan does not change them: name others before that subnet goes.`,
  unread: (places: readonly (UnreadPlace & { readonly host: HostId | null })[]): string => {
    const byWhy = new Map<UnreadPlace["why"], (typeof places)[number][]>();
    for (const place of places) cached(byWhy, place.why, () => []).push(place);
    const parts = [...byWhy].map(([why, all]) => {
      const hosts = all.flatMap(({ host }) => host ?? []);
      return `${WHY[why]} ${names(all.map(({ place }) => place))}${hosts.length === 0 ? "" : ` on ${names(hosts)}`}`;
    });
    return `Not all was searched for ${WHAT}: ${parts.join("; ")}.`;
  },
  nobodyLooked: (hasTree: boolean): string =>
    `Nobody looked on the hosts for ${WHAT} (DNS, DHCP, storage, load balancers)${hasTree ? ", only in the files here" : ""}: ${AGAIN}.`,
  notLookedAt: (hosts: readonly HostId[]): string =>
    `Nobody looked on ${names(hosts)} for ${WHAT}: ${AGAIN}.`,
  devices: (hosts: readonly HostId[]): string =>
    `Look on ${names(hosts)} yourself for ${WHAT}, such as DNS records, DHCP reservations, port forwards and exports.`,
} as const;

function names(all: readonly string[]): string {
  return fewQuoted([...new Set(all)]);
}
