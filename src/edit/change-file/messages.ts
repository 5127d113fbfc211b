import type { StatedRouter } from "#formats/change/index.js";
import type { Edit, EditRefusal } from "#formats/editing/index.js";
import {
  destinationText,
  formatSource,
  type HostId,
  issuesOf,
  nearestNames,
  type Source,
} from "#model/index.js";
import { formatIPv4, type IPv4, type Prefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";

const { error } = issuesOf("change");

/** Names in backticks: the first of them, and how many more there are. */
function listed(names: readonly string[]): string {
  return quoted(names, 12);
}

function meant(name: string, known: readonly string[], otherwise: string): string {
  const near = nearestNames(name, known).map((one) => `\`${one}\``);
  return near.length > 0 ? `Did you mean ${near.join(" or ")}?` : otherwise;
}

/** Narrowing keys, as the hint of an ambiguous wish. */
const NARROW = "Say which one is meant with `within:` (a network), `link:` or `segment:`.";

/** What is wrong with a change file that was understood, once it is compared with the fleet. */
export const mistake = {
  unknownHost: unknownName("host"),
  unknownCluster: unknownName("cluster"),
  unknownSegment: unknownName("segment"),
  nobody: error("nobody", (selector: string, known: readonly string[]) => ({
    message: `Expected \`${selector}\` to select a host, found none.`,
    hint: `Use what the fleet has: ${listed(known)}.`,
  })),
  unread: error("no-configuration", (host: HostId) => ({
    message: `Expected configuration files of \`${host}\` to edit, found none in the fleet file.`,
    hint: "Name them under `configuration` of the host, or leave the host out.",
  })),
  unknownLink: error("unknown-link", (host: HostId, names: readonly string[], known: readonly string[]) => ({
    message: `Expected a link of \`${host}\`, found ${listed(names)}; it has ${listed(known)}.`,
    hint: meant(names[0] ?? "", known, "Name a link as `ip link` shows it, or use `segment:`."),
  })),
  noPort: error("no-port", (segment: string) => ({
    message: `Expected a link of the selected hosts on segment \`${segment}\`, found none.`,
    hint: "Select hosts that are plugged in there, or name another segment.",
  })),
  noAddress: error("no-address", (host: HostId | null, what: string, has: readonly string[]) => ({
    message: `Expected an address of ${host === null ? "the selected hosts" : `\`${host}\``} ${what}, found ${has.length === 0 ? "none" : `only ${listed(has)}`}.`,
    hint: "Correct the network, link or segment; addresses that a host gets at run time cannot be changed in its files.",
  })),
  severalAddresses: error("ambiguous-address", (host: HostId, candidates: readonly string[]) => ({
    message: `Expected one address of \`${host}\` to change, found ${candidates.length}: ${listed(candidates)}.`,
    hint: NARROW,
  })),
  severalLinks: error("ambiguous-link", (host: HostId, what: string, candidates: readonly string[]) => ({
    message:
      candidates.length === 0
        ? `Expected one link of \`${host}\` ${what}, found none with an address.`
        : `Expected one link of \`${host}\` ${what}, found ${candidates.length}: ${listed(candidates)}.`,
    hint: "Say which one is meant with `link:` or `segment:`, or with `dev` in a route.",
  })),
  severalDefaults: error("ambiguous-gateway", (host: HostId, candidates: readonly string[]) => ({
    message: `Expected one default route of \`${host}\` to change, found ${candidates.length}: ${listed(candidates)}.`,
    hint: "Say which one is meant with `link:`, or use `routes:` with `remove` and `add`.",
  })),
  severalRoutes: error("ambiguous-route", (host: HostId, candidates: readonly string[]) => ({
    message: `Expected one route of \`${host}\` to remove, found ${candidates.length}: ${listed(candidates)}.`,
    hint: "Write more of the route: `via` gateway, `dev` link, `metric` number.",
  })),
  oneHost: error("address-for-several", (address: string, hosts: readonly string[]) => ({
    message: `Expected one host to give \`${address}\` to, found ${hosts.length}: ${listed(hosts)}.`,
    hint: "Write a separate entry for each host.",
  })),
  ownGateway: error("own-gateway", (host: HostId, gateway: string) => ({
    message: `Expected the address of a neighbour of \`${host}\` as next hop, found its own \`${gateway}\`.`,
    hint: "Leave this host out, or name the next hop that it should use.",
  })),
  routeInVrf: error("route-in-vrf", (host: HostId, link: string) => ({
    message: `Expected a link outside VRFs, found \`${link}\` of \`${host}\`: a change file has only the routes of the main table.`,
    hint: "Change the routes of a VRF in the files, and plan with `--to`.",
  })),
  contradiction: error("contradiction", (what: string, first: Source) => ({
    message: `Expected one entry for ${what}, found another one at ${formatSource(first)}.`,
    hint: "Remove one of the two, or select other hosts.",
  })),
  noServers: error("no-k3s", (cluster: string, hosts: readonly string[]) => ({
    message: `Expected the settings of k3s on each server of \`${cluster}\`, found none on ${listed(hosts)}.`,
    hint: "Name the file that starts k3s under `configuration` of each host in the fleet file.",
  })),

  // What is wrong with a router of a change file once it is compared with the fleet.
  unusedRouter: error.located("unused-router", (router: StatedRouter, hops: readonly IPv4[]) => ({
    source: router.source,
    message: `Expected a next hop that hosts have after the change, found \`${formatIPv4(router.ip)}\`${hops.length === 0 ? "" : `; they send by ${listed(hops.map(formatIPv4))}`}.`,
    hint: "Correct the address, or leave the router out: nobody sends to it.",
  })),
  ownFiles: error.located("known-router", (router: StatedRouter, host: HostId) => ({
    source: router.source,
    message: `Expected a router that nobody logs in to, found \`${formatIPv4(router.ip)}\`, which is an address of \`${host}\`.`,
    hint: `Leave it out: what \`${host}\` forwards is read from the host itself.`,
  })),
  otherNextHop: error.located("other-next-hop", (router: StatedRouter, network: Prefix, host: HostId) => ({
    source: router.source,
    message: `Expected the next hop that \`routes\` of \`${host}\` in the fleet file have for \`${destinationText(network)}\`, found another one.`,
    hint: "Leave it out here, or correct the fleet file.",
  })),
  noNetwork: error.located("router-without-network", (router: StatedRouter) => ({
    source: router.source,
    message: `Expected \`${formatIPv4(router.ip)}\` in a network of the hosts that send to it, found it outside their networks.`,
    hint: `Write the prefix length that the router has, such as \`${formatIPv4(router.ip)}/8\`.`,
  })),
  noWiring: error.located("router-without-segment", (router: StatedRouter) => ({
    source: router.source,
    message: `Expected the hosts that send to \`${formatIPv4(router.ip)}\` on a segment of the fleet file, but no segment lists them.`,
    hint: "Name their links under `segments` in the fleet file.",
  })),
} as const;

/** Why a cluster cannot get this virtual address. */
export const vipMistake = {
  hasOne: error("other-vip", (cluster: string, vip: string) => ({
    message: `Expected no other virtual address of \`${cluster}\`, found \`${vip}\` in the fleet file.`,
    hint: "Name that one, or remove it there once nothing holds it.",
  })),
  oneServer: error("one-server", (cluster: string) => ({
    message: `Expected several servers of \`${cluster}\` for the address to move between, found one.`,
    hint: "Let more servers join first.",
  })),
  unread: error("no-k3s", (cluster: string, hosts: readonly string[]) => ({
    message: `Expected the settings of k3s or RKE2 on each member of \`${cluster}\`, found none on ${listed(hosts)}.`,
    hint: "Name their file under `configuration` of each host in the fleet file.",
  })),
  taken: error("vip-taken", (address: string, host: HostId) => ({
    message: `Expected a free address, found that \`${host}\` has \`${address}\` or routes by it.`,
    hint: "Choose one that nobody has.",
  })),
  offLink: error("vip-off-link", (address: string, hosts: readonly string[]) => ({
    message: `Expected a host address in a network of every server, found that \`${address}\` is none on ${listed(hosts)}.`,
    hint: "Choose one in the subnet that all servers share.",
  })),
} as const;

/** What the operator should know beside the edits. */
export const note = {
  nothingToRemove: (host: HostId, what: string): string => `${host}: nothing to remove, it has no ${what}.`,
  isGateway: (host: HostId, gateway: string): string =>
    `${host}: skipped, because \`${gateway}\` is its own address; its own routes stay.`,
  oldServer: (host: HostId, server: string, ip: string): string =>
    `${host}: k3s joins by \`${server}\`, and \`${ip}\` is given up by this change. Change the URL by hand.`,
  oldNodeIp: (host: HostId, ip: string): string =>
    `${host}: k3s gives its node the address \`${ip}\`, which this change gives up. Change \`--node-ip\` by hand, or use \`renumber:\`.`,
  oldNames: (host: HostId, names: readonly string[]): string =>
    `${host}: the certificates of k3s name ${listed(names)} (\`--tls-san\`), which this change gives up. Add the new address by hand.`,
  oldGateway: (host: HostId, gateway: string): string =>
    `${host}: uses the next hop \`${gateway}\`, which this change gives up. Add a \`gateway:\` or \`routes:\` for it.`,
  leftGateway: (host: HostId, gateway: string): string =>
    `${host}: keeps the gateway \`${gateway}\` of the network that it leaves. Add a \`gateway:\` in the new one.`,
  newFacts: (host: HostId, device: string): string =>
    `${host}: a person changes it. Once that is done, write into the fleet file: \`device: ${device}\`.`,
  deviceMtu: (host: HostId, link: string, mtu: number): string =>
    `${host}: see that \`${link}\` takes packets of ${mtu} bytes; the fleet file does not state that of a device, so it is not judged.`,
  fleetVip: (cluster: string, address: string): string =>
    `Once the change is done, write \`vip: ${address}\` under \`${cluster}\` in the fleet file. Nobody outside the fleet may have that address, and no DHCP server may hand it out.`,
  fleetBackend: (cluster: string, backend: string): string =>
    `The fleet file says \`backend: ${backend}\` for \`${cluster}\`; correct it together with the edits.`,
  /** What is taken to be so of a router, as a sentence for the operator. */
  statedRouter: ({ ip, forwards, source }: StatedRouter): string => {
    const networks = listed(forwards.map(({ destination }) => destinationText(destination)));
    return `\`${formatIPv4(ip)}\` forwards ${networks}, and answers come back: stated in \`${formatSource(source)}\`, and not looked at.`;
  },
} as const;

/** What is wrong with edits once they are to be made. */
export const refusal = {
  leased: (given: {
    readonly what: string;
    readonly link: string;
    readonly address: string | null;
    readonly others: readonly HostId[];
    readonly source: Source;
  }): EditRefusal => {
    const { what, link, address, others, source } = given;
    const now = address === null ? "" : `, now \`${address}\``;
    const rest =
      others.length === 0 ? "" : ` To change only the other hosts, write \`hosts: [${others.join(", ")}]\`.`;
    return {
      message: `Expected ${what} of \`${link}\` in the files, found that it comes from a lease${now}.`,
      hint: `Change it where the lease comes from.${rest}`,
      source,
    };
  },
  noFile: (host: HostId, edit: Edit): EditRefusal => ({
    message: `Expected a configuration file of \`${host}\` that holds ${describeEdit(edit)}, found none.`,
    hint: "Name the file under `configuration` of the host in the fleet file, or make the change by hand.",
    source: null,
  }),
  notUtf8: (source: Source): EditRefusal => ({
    message: `Expected UTF-8 in \`${source.file}\`, found a line with characters of another encoding.`,
    hint: "Convert the file with `iconv -f latin1 -t utf8`, on the host too, then ask again.",
    source,
  }),
  besideSecret: (path: string): EditRefusal => ({
    message: `Cannot edit \`${path}\`: a masked value is in the way.`,
    hint: "Edit the file yourself, and plan with `--to`.",
    source: { file: path, line: 1, column: 1 },
  }),
  utf16: (path: string): EditRefusal => ({
    message: `Expected UTF-8 in \`${path}\`, found UTF-16, which is read but not edited.`,
    hint: "Convert the file with `iconv -f UTF-16 -t UTF-8`, on the host too, then ask again.",
    source: { file: path, line: 1, column: 1 },
  }),
  shared: (host: HostId, others: readonly HostId[], path: string): EditRefusal => ({
    message: `Expected one text of \`${path}\` for all that include it, found that \`${host}\` needs a different text from ${listed(others)}.`,
    hint: "Give each host a value of its own, or ask for the same for all of them.",
    source: { file: path, line: 1, column: 1 },
  }),
  alsoChanges: (given: {
    readonly editors: readonly HostId[];
    readonly host: HostId;
    readonly differences: readonly string[];
    readonly paths: readonly string[];
  }): EditRefusal => ({
    message: `The edit of ${listed(given.editors)} also changes \`${given.host}\`: ${given.differences.join("; ")}.`,
    hint: `Ask for the same for \`${given.host}\`, or give it a value of its own in ${listed(given.paths)}.`,
    source: null,
  }),
  otherMeaning: (host: HostId, differences: readonly string[]): EditRefusal => ({
    message: `Expected the edited files of \`${host}\` to say what was asked and all else as before, found: ${differences.join("; ")}.`,
    hint: "Make this change by hand, and plan with `--to` instead of `--change`.",
    source: null,
  }),
} as const;

/** What an edit is about, for a message. */
function describeEdit({ subject, link }: Edit): string {
  if (link === null) return "the settings of k3s";
  if (subject === "gateway") return "the default gateway";
  return `the ${{ address: "addresses", route: "routes", mtu: "MTU" }[subject]} of \`${link}\``;
}

function unknownName(what: "host" | "cluster" | "segment") {
  return error(`unknown-${what}`, (name: string, known: readonly string[]) => ({
    message:
      known.length === 0
        ? `Expected a ${what} of the fleet, found \`${name}\`; the fleet has no ${what}s.`
        : `Expected one of the ${what}s ${listed(known)}, found \`${name}\`.`,
    hint: meant(name, known, `Name a ${what} as the fleet file has it.`),
  }));
}
