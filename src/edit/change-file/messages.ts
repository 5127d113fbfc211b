import type { StatedRouter } from "#formats/change/index.js";
import {
  destinationText,
  formatSource,
  type HostId,
  type Issue,
  issuesOf,
  type LinkName,
  nearestNames,
  type Source,
} from "#model/index.js";
import { formatIp, type Ip, isIPv6, type Prefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";

const { error } = issuesOf("change");

/** Names in backticks: the first of them, and how many more there are. */
export function listed(names: readonly string[]): string {
  return quoted(names, 12);
}

function meant(name: string, known: readonly string[], otherwise: string): string {
  const near = nearestNames(name, known).map((one) => `\`${one}\``);
  return near.length > 0 ? `Did you mean ${near.join(" or ")}?` : otherwise;
}

/** The hint for an ambiguous request: keys that narrow it. */
/** The way out if the interface of a change is in the files, but does not come up. */
export const START_AT_BOOT = "Make the interface start at boot, or make the change manually.";

const NARROW = "Select one with `within:` (a network), `link:` or `segment:`.";

/** Errors found when a parsed change file is compared with the fleet. */
export const mistake = {
  unknownHost: unknownName("host"),
  unknownGroup: error("unknown-host", (name: string, selectors: readonly string[]) => ({
    message: `Unknown host \`${name}\`. A group needs a selector, and there are no patterns.`,
    hint: `Did you mean ${selectors.map((each) => `\`${each}\``).join(" or ")}?`,
  })),
  unknownCluster: unknownName("cluster"),
  unknownSegment: unknownName("segment"),
  nobody: error("nobody", (selector: string, known: readonly string[]) => ({
    message: `\`${selector}\` matches no host.`,
    hint: `Use one of: ${listed(known)}.`,
  })),
  unread: error("no-configuration", (host: HostId) => ({
    message: `Cannot edit \`${host}\`: the fleet file lists no config files for it.`,
    hint: "List them under the host's `configuration`, or leave the host out of the change.",
  })),
  unreadModule: error("unread-module", (host: HostId, { message, hint, source }: Issue) => ({
    message: `Cannot edit \`${host}\`: its configuration was not fully read${source === null ? "" : ` (${formatSource(source)})`}. ${message}`,
    hint: hint ?? "Run `pointsman check` for the details.",
  })),
  unknownLink: error("unknown-link", (host: HostId, names: readonly string[], known: readonly string[]) => ({
    message: `\`${host}\` has no interface ${listed(names)}. It has ${listed(known)}.`,
    hint: `${meant(names[0] ?? "", known, "Use the name shown by `ip link`, or use `segment:`.")} If it is an unused NIC, add it to its segment in the fleet file.`,
  })),
  noPort: error("no-port", (segment: string) => ({
    message: `None of the selected hosts is on segment \`${segment}\`.`,
    hint: "Select hosts on that segment, or use a different segment.",
  })),
  noAddress: error("no-address", (host: HostId | null, what: string, has: readonly string[]) => ({
    message: `${host === null ? "The selected hosts have" : `\`${host}\` has`} no static address ${what}${has.length === 0 ? "" : `, only ${listed(has)}`}.`,
    hint: "Check the network, interface or segment. Addresses assigned at run time cannot be changed in config files.",
  })),
  severalAddresses: error("ambiguous-address", (host: HostId, candidates: readonly string[]) => ({
    message: `The change matches ${candidates.length} addresses on \`${host}\`: ${listed(candidates)}.`,
    hint: NARROW,
  })),
  severalLinks: error("ambiguous-link", (host: HostId, what: string, candidates: readonly string[]) => ({
    message:
      candidates.length === 0
        ? `Cannot choose an interface on \`${host}\` ${what}: none has an address.`
        : `Cannot choose an interface on \`${host}\` ${what}. Candidates: ${listed(candidates)}.`,
    hint: "Select one with `link:` or `segment:`, or with `dev` in a route.",
  })),
  hiddenLink: error("ambiguous-link", (host: HostId, what: string, { message, severity, source }: Issue) => ({
    message: `Cannot choose an interface on \`${host}\` ${what}: no known subnet leads there. ${message}${source === null ? "" : ` See ${formatSource(source)}.`}`,
    hint:
      severity === "unmodelled"
        ? "If the subnet is set there, make the change there manually. Otherwise select an interface with `link:`, or with `dev` in a route."
        : START_AT_BOOT,
  })),
  severalDefaults: error("ambiguous-gateway", (host: HostId, candidates: readonly string[]) => ({
    message: `\`${host}\` has ${candidates.length} default routes: ${listed(candidates)}.`,
    hint: "Select one with `link:`, or use `routes:` with `remove` and `add`.",
  })),
  severalRoutes: error("ambiguous-route", (host: HostId, candidates: readonly string[]) => ({
    message: `The route to remove matches ${candidates.length} routes on \`${host}\`: ${listed(candidates)}.`,
    hint: "Add `via GATEWAY`, `dev INTERFACE` or `metric NUMBER` to select one.",
  })),
  oneHost: error(
    "address-for-several",
    (address: string, hosts: readonly string[], network: string | null) => ({
      message: `Cannot assign \`${address}\` to ${hosts.length} hosts: ${listed(hosts)}.`,
      hint:
        network === null
          ? "Write a separate entry for each host."
          : `To give each host an address in that network, write \`link: INTERFACE\` and \`network: ${network}\`. Or write a separate entry for each host.`,
    }),
  ),
  twoLengths: error("contradiction", (host: HostId, address: string) => ({
    message: `\`${host}\` already has \`${address}\`, and an IPv6 address can have only one prefix length.`,
    hint: "Change the length with `prefix:`.",
  })),
  ownGateway: error("own-gateway", (host: HostId, gateway: string) => ({
    message: `\`${host}\` cannot use its own address \`${gateway}\` as a next hop.`,
    hint: "Leave this host out, or give it a different next hop.",
  })),
  routeInVrf: error("route-in-vrf", (host: HostId, link: string) => ({
    message: `\`${link}\` on \`${host}\` is in a VRF. Change files support only routes in the main table.`,
    hint: "Edit the VRF's routes in the config files, and plan with `--to`.",
  })),
  contradiction: error("contradiction", (what: string, first: Source) => ({
    message: `This entry conflicts with ${formatSource(first)}: both set ${what}.`,
    hint: "Remove one of the two, or select other hosts.",
  })),
  noFlannel: error("no-flannel", (cluster: string, title: string) => ({
    message: `\`flannelBackend\` has no effect on \`${cluster}\`: ${title} has no built-in flannel.`,
    hint: "If flannel runs in pods, run `pointsman collect` and pass that snapshot: it has flannel's ConfigMap. Otherwise change the manifest or Helm values of the cluster's CNI.",
  })),
  notInNodeNetwork: error("no-address", (host: string, network: string, has: readonly string[]) => ({
    message: `\`${host}\` has no static address in \`${network}\`.${has.length === 0 ? "" : ` It has ${listed(has)}.`}`,
    hint: `Give each node one first, for example with \`{ hosts: role=node, link: eth1, network: ${network} }\`.`,
  })),
  noK3s: error("no-k3s", (cluster: string, role: "servers" | "nodes", hosts: readonly string[]) => ({
    message: `No k3s config was found for these ${role} of \`${cluster}\`: ${listed(hosts)}.`,
    hint: "Add the file that starts k3s to each host's `configuration` in the fleet file.",
  })),

  // Errors found when a router in a change file is compared with the fleet.
  unusedRouter: error.located("unused-router", (router: StatedRouter, hops: readonly Ip[]) => ({
    source: router.source,
    message: `No host uses the router \`${formatIp(router.ip)}\` after the change${hops.length === 0 ? "" : `. Next hops in use: ${listed(hops.map(formatIp))}`}.`,
    hint: "Fix the address, or remove it from `routers`.",
  })),
  ownFiles: error.located("known-router", (router: StatedRouter, host: HostId) => ({
    source: router.source,
    message: `\`${formatIp(router.ip)}\` belongs to \`${host}\`, but \`routers\` is only for routers without a login.`,
    hint: `Remove it from \`routers\`. The routes of \`${host}\` are read from the host itself.`,
  })),
  otherNextHop: error.located("other-next-hop", (router: StatedRouter, network: Prefix, host: HostId) => ({
    source: router.source,
    message: `The next hop for \`${destinationText(network)}\` conflicts with the \`routes\` of \`${host}\` in the fleet file.`,
    hint: "Remove it here, or update the fleet file.",
  })),
  noNetwork: error.located("router-without-network", (router: StatedRouter) => ({
    source: router.source,
    message: `The router \`${formatIp(router.ip)}\` is outside the subnets of the hosts that use it.`,
    hint: `Add the router's prefix length, for example \`${formatIp(router.ip)}/${isIPv6(router.ip) ? 64 : 24}\`.`,
  })),
  leasedNetwork: error.located("router-on-lease", (router: StatedRouter, host: HostId, link: LinkName) => ({
    source: router.source,
    message: `The subnet of the router \`${formatIp(router.ip)}\` is not known: \`${link}\` on \`${host}\` gets its address from a lease, which the config files do not show.`,
    hint: `Run \`pointsman collect\` to read the lease. Or add the router's prefix length, for example \`${formatIp(router.ip)}/${isIPv6(router.ip) ? 64 : 24}\`, and plan with \`--guarded\`.`,
  })),
  noWiring: error.located("router-without-segment", (router: StatedRouter) => ({
    source: router.source,
    message: `The hosts that use the router \`${formatIp(router.ip)}\` are not on any segment.`,
    hint: "List their interfaces under `segments` in the fleet file.",
  })),
} as const;

/** Why a cluster cannot get this virtual address. */
export const vipMistake = {
  secondFamily: error("vip-family", (address: string) => ({
    message: `The virtual IP \`${address}\` is not in the cluster's primary family, so it cannot be added or moved.`,
    hint: "Bring up the new address yourself. Put it in the certificates, the nodes' server URLs and the fleet file, and plan again.",
  })),
  ofIpv6: error("ipv6-vip", (address: string) => ({
    message: `The virtual IP \`${address}\` is IPv6, which Pointsman brings up or moves only on kubeadm.`,
    hint: "Change it separately, with `vip` and `vipHolder: other`. A server lists it before its own address, so set `node-ip`, and use flannel 0.28 or later.",
  })),
  oneServer: error("one-server", (cluster: string) => ({
    message: `A virtual IP needs at least two servers, but cluster \`${cluster}\` has one.`,
    hint: "Add more servers first.",
  })),
  noEndpoint: error("no-vip", (cluster: string) => ({
    message: `Cluster \`${cluster}\` has no virtual IP, and on kubeadm only an existing one can be replaced.`,
    hint: "If its `controlPlaneEndpoint` is one, set it as `vip` in the fleet file.",
  })),
  unread: error("no-k3s", (cluster: string, hosts: readonly string[]) => ({
    message: `No k3s or RKE2 config was found for these nodes of \`${cluster}\`: ${listed(hosts)}.`,
    hint: "Add the file to each host's `configuration` in the fleet file.",
  })),
  taken: error("vip-taken", (address: string, host: HostId) => ({
    message: `\`${address}\` is already used by \`${host}\`, as an address or a next hop.`,
    hint: "Choose an unused address.",
  })),
  offLink: error("vip-off-link", (address: string, hosts: readonly string[]) => ({
    message: `\`${address}\` is not a usable address in any subnet of ${listed(hosts)}.`,
    hint: "Choose one in the subnet that all servers share. For a load balancer or BGP, add `vipHolder: other`.",
  })),
} as const;

/** Notes for the operator that accompany the edits. */
export const note = {
  copiedAlready: (hosts: readonly HostId[]): string =>
    `The files for ${listed(hosts)} are in place, so their \`activate\` does not run. To run it anyway, give it an entry without \`files\`.`,
  nothingToRemove: (host: HostId, what: string): string => `${host}: nothing to remove, it has no ${what}.`,
  withoutFiles: (hosts: readonly HostId[]): string =>
    `Skipped, because the fleet file lists no config files: ${listed(hosts)}.`,
  isGateway: (host: HostId, gateway: string): string =>
    `${host}: skipped, because \`${gateway}\` is its own address. Its routes are unchanged.`,
  unknownAddress: (host: HostId, network: string, source: Source | null): string =>
    `${host}: skipped, but its configuration is not fully known${source === null ? "" : ` (${formatSource(source)})`}. If it has an address in \`${network}\`, edit it yourself.`,
  unchecked: (hosts: readonly HostId[]): string =>
    `The edits may also change ${listed(hosts)}, whose configuration is not fully known. Check what else uses the edited lines.`,
  oldServer: (host: HostId, server: string, ip: string): string =>
    `${host}: the node joins via \`${server}\`, but this change removes \`${ip}\`. Update the URL yourself.`,
  oldNodeIp: (host: HostId, ip: string): string =>
    `${host}: this change removes the node IP \`${ip}\`. Update \`--node-ip\` yourself, or use \`renumber:\`.`,
  oldNames: (host: HostId, names: readonly string[]): string =>
    `${host}: the certificates list ${listed(names)} (\`--tls-san\`), which this change removes. Add the new address yourself.`,
  oldGateway: (host: HostId, gateway: string): string =>
    `${host}: uses the next hop \`${gateway}\`, which this change removes. Add a \`gateway:\` or \`routes:\` for it.`,
  leftGateway: (host: HostId, gateway: string): string =>
    `${host}: still uses the gateway \`${gateway}\` in its old subnet. Add a \`gateway:\` in the new one.`,
  newFacts: (host: HostId, device: string): string =>
    `${host}: change this device manually, then update the fleet file: \`device: ${device}\`.`,
  deviceMtu: (host: HostId, link: string, mtu: number): string =>
    `${host}: make sure that \`${link}\` supports MTU ${mtu}. The MTU of a device without a login is not checked.`,
  fleetVip: (cluster: string, address: string): string =>
    `Make sure that the virtual IP \`${address}\` is unused outside the fleet, and not in a DHCP pool. \`apply --sync\` sets it as \`vip\` of \`${cluster}\` in the fleet file.`,
  nixosVip: (address: string): string =>
    `On NixOS, each restart activates the planned system, which lacks a keepalived that you configure meanwhile. Better add \`${address}\` to \`services.keepalived.vrrpInstances\`, deploy that, and plan again with \`vipHolder: other\`.`,
  vipStays: (address: string): string =>
    `The virtual IP \`${address}\` stays in the old subnet. To move it first, bring up another, and plan with \`vip\` and \`vipHolder: other\`.`,
  podsStay: (cluster: string): string =>
    `The pod network of \`${cluster}\` chooses its interface by its own settings, which are not changed. See \`pointsman docs second-nic\`.`,
  fleetBackend: (cluster: string, backend: string): string =>
    `The fleet file has (or defaults to) \`backend: ${backend}\` for \`${cluster}\`. Update it along with these edits.`,
  /** The assumptions about a router, as a sentence for the operator. */
  statedRouter: ({ ip, forwards, source }: StatedRouter): string => {
    const networks = listed(forwards.map(({ destination }) => destinationText(destination)));
    return `\`${formatIp(ip)}\` forwards ${networks} and the replies (declared in \`${formatSource(source)}\`, not checked).`;
  },
} as const;

function unknownName(what: "host" | "cluster" | "segment") {
  return error(`unknown-${what}`, (name: string, known: readonly string[]) => ({
    message:
      known.length === 0
        ? `Unknown ${what} \`${name}\`. The fleet has no ${what}s.`
        : `Unknown ${what} \`${name}\`. The fleet has ${listed(known)}.`,
    hint: meant(
      name,
      known,
      `Use a ${what} name from the fleet file${what === "host" ? ", or a selector such as `all` or `role=node`" : ""}.`,
    ),
  }));
}
