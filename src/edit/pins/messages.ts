import type { PinKind, UnreadPlace } from "#formats/pins/index.js";
import { cached, type HostId } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { describePin, PIN_TIMES, type Pin, type PinGroup } from "#plan/file/index.js";

type Advice = Pick<PinGroup, "what" | "when" | "advice">;

const at =
  (when: Advice["when"]) =>
  (what: string, advice: string): Advice => ({ what, when, advice });
const [before, bothHeld, afterwards] = [at("before"), at("both-held"), at("afterwards")];

/** The name of each kind, and what the operator should do about it. */
export const ADVICE: Readonly<Record<PinKind, Advice>> = {
  dhcp: before(
    "DHCP settings",
    "reserve the new addresses or keep them out of the pool, and shorten the leases. Change ranges and options once the new addresses answer.",
  ),
  "nfs-export": before(
    "NFS exports",
    "export to the new addresses too, and run `exportfs -ra`. Remove the old ones afterwards.",
  ),
  access: before("Client allowlists", "add the new addresses and reload. Remove the old ones afterwards."),
  firewall: before(
    "Saved firewall rules",
    "add the new addresses and load the rules. Remove the old ones afterwards.",
  ),
  "network-policy": before("Network policies", "add the new addresses. Remove the old ones afterwards."),
  "bgp-peer": before(
    "BGP peers",
    "add sessions for the new addresses at both ends. Remove the old ones when the new ones are up.",
  ),
  corosync: bothHeld(
    "Corosync links",
    "change one link at a time while a second one is up, and raise `config_version`. On Proxmox VE, edit a copy of `/etc/pve/corosync.conf` and move it into place.",
  ),
  ceph: bothHeld(
    "Ceph monitors and networks",
    "add the new subnet to `public_network`. A monitor cannot change its address: add a new one and remove an old one, one by one at `HEALTH_OK`. Then restart the OSDs host by host, and update the clients.",
  ),
  storage: bothHeld(
    "Mounts and volumes",
    "set the new address and remount, because an active mount keeps the old one. For a PersistentVolume, set `Retain` first, then recreate it and restart its pods.",
  ),
  dns: bothHeld(
    "DNS records",
    "point them and their PTR records at the new addresses, and wait for the TTL. Lower the TTL beforehand.",
  ),
  resolver: bothHeld(
    "DNS resolver settings",
    "set the new address in the config that generates the file, and restart the pods that copied it.",
  ),
  hosts: bothHeld("Hosts files", "update the addresses."),
  keepalived: bothHeld(
    "keepalived settings",
    "update all peers together, or two of them become master. For each virtual IP, add a replacement in the new subnet and move its clients.",
  ),
  "kube-vip": bothHeld(
    "kube-vip settings",
    "add a virtual IP in the new subnet to `tls-san`, then to kube-vip, then to its clients. Never move it in the same step as a node.",
  ),
  metallb: bothHeld(
    "Load balancer pools",
    "add a pool in the new subnet, move the services and their DNS records, then remove the old pool.",
  ),
  service: bothHeld("Services and their endpoints", "set the new addresses."),
  calico: bothHeld("Calico settings", "set the new address, or let autodetection find it."),
  cilium: bothHeld("Cilium settings", "set the new API server address."),
  registry: bothHeld("Registries", "set the new address, and restart the container runtime there."),
  "cluster-config": bothHeld(
    "Kubernetes node settings",
    "set the new address, and restart one node at a time. Keep the old address in `tls-san` while it is in use.",
  ),
  kubeconfig: bothHeld(
    "Kubeconfigs",
    "set the new address once the server's certificate includes it. Update copies on other machines too.",
  ),
  manifest: bothHeld("Manifests", "edit the source files, because the objects are recreated from them."),
  socket: bothHeld(
    "Programs bound to one address",
    "make them listen on the new address too, and restart those that do not pick it up.",
  ),
  guest: bothHeld("Guest networks", "set the new address or gateway, and restart the guest or pod."),
  other: bothHeld("Other settings", "set the new address, and reload the program."),
  time: afterwards("NTP settings", "set the new address, and restart the daemon."),
  "known-hosts": afterwards("SSH known_hosts entries", "list the keys under the new addresses."),
};

/** The pods to restart as well, unless the plan moves nodes: then `apply` does that. */
export const POD_ADVICE: Readonly<Partial<Record<PinKind, string>>> = {
  service: "Delete one `svclb-` pod of the service after the nodes have moved.",
  calico: "After a node has moved, delete the typha pods, then its `calico-node` pod.",
  cilium: "Restart each node's agent after the node has moved, and all agents one by one at the end.",
};

/** As `ADVICE`, for settings that name an interface. */
export const LINK_ADVICE = {
  rules: before(
    "Firewall settings",
    "add the same for the new interface, and load them. Remove the old ones afterwards.",
  ),
  announced: before(
    "Load balancer announcements",
    "add the new interface to the list, in a change of its own. Remove the old one afterwards.",
  ),
  moved: afterwards(
    "Settings",
    "set the new interface, and restart the program. It may not work until then.",
  ),
  removed: before("Settings", "remove them, or set another interface."),
  recreated: afterwards(
    "Settings",
    "check that they belong on the new interface, and restart their guests, pods or programs.",
  ),
} as const;

const MAX_PLACES = 3;
/** The places of an interface are not split by program. */
const MAX_LINK_PLACES = 8;

const WHY: Readonly<Record<UnreadPlace["why"], string>> = {
  denied: "only root can read",
  large: "size limit exceeded for",
  "no-tool": "no tool installed to read",
  failed: "could not read",
};

const AGAIN = "Run `pointsman collect` as root, and plan from that snapshot";
const WHAT = "hard-coded old addresses";

/** All messages of this directory. */
export const say = {
  pins: ({ what, when, advice, places }: PinGroup): string =>
    `${what} use addresses that the change removes: ${listPlaces(places, MAX_PLACES)}. ${PIN_TIMES[when]}: ${advice}`,
  links: ({ what, when, advice, places }: PinGroup): string =>
    `${what} name an interface that is removed, recreated or loses its addresses: ${listPlaces(places, MAX_LINK_PLACES)}. ${PIN_TIMES[when]}: ${advice}`,
  linksNotScanned: (hosts: readonly HostId[]): string =>
    `Programs on ${names(hosts)} may still name the old interface: their settings were not all scanned. ${AGAIN}.`,
  bothHeld: (added: number, deleted: number): string =>
    `Hosts have both addresses from the end of phase ${added} until phase ${deleted} begins. \`pointsman apply --wait-confirm\` waits for you at the end of phase ${added}, for up to ten times the rollback timer (\`--deadline\`), and then rolls back. If you need longer, make two changes: add the new addresses, and remove the old ones later.`,
  neverBoth:
    "This plan has no pause in which all hosts have both addresses. To get one, make two changes: add the new addresses, and remove the old ones later.",
  nothingAdded: "This plan adds no replacement addresses, so update these settings first.",
  nameServersLeftBehind: (uses: readonly { readonly place: string; readonly address: string }[]): string =>
    `DNS servers are still in the old subnet: ${names(uses.map(({ address }) => address))}, in ${names(uses.map(({ place }) => place))}. The plan does not change them. Replace them before you retire that subnet.`,
  unread: (places: readonly (UnreadPlace & { readonly host: HostId | null })[]): string => {
    const byWhy = new Map<UnreadPlace["why"], (typeof places)[number][]>();
    for (const place of places) cached(byWhy, place.why, () => []).push(place);
    const parts = [...byWhy].map(([why, all]) => {
      const hosts = all.flatMap(({ host }) => host ?? []);
      return `${WHY[why]} ${names(all.map(({ place }) => place))}${hosts.length === 0 ? "" : ` on ${names(hosts)}`}`;
    });
    return `The scan for ${WHAT} is incomplete: ${parts.join("; ")}.`;
  },
  nobodyLooked: (hasTree: boolean): string =>
    `The hosts were not scanned for ${WHAT} (DNS, DHCP, storage, load balancers). ${AGAIN}.${hasTree ? " Also `grep` this directory." : ""}`,
  notLookedAt: (hosts: readonly HostId[]): string =>
    `The scan for ${WHAT} did not cover ${names(hosts)}. ${AGAIN}.`,
  onlyIpv4: (hosts: readonly HostId[]): string =>
    `The scan of ${names(hosts)} for ${WHAT} did not cover IPv6. ${AGAIN}.`,
  devices: (hosts: readonly HostId[]): string =>
    `Check ${names(hosts)} yourself for ${WHAT} (DNS records, DHCP reservations, port forwards, exports).`,
} as const;

function listPlaces(places: readonly Pin[], most: number): string {
  const shown = places.slice(0, most).map((pin) => describePin(pin, names));
  const more = places.length - shown.length;
  return [...shown, ...(more === 0 ? [] : [`${more} more in the plan file and the runbook`])].join("; ");
}

function names(all: readonly string[]): string {
  return fewQuoted([...new Set(all)]);
}
