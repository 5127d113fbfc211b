import type { Edit, EditRefusal } from "#formats/editing/index.js";
import { formatSource, type HostId, type Issue, nearestNames, type Source } from "#model/index.js";
import { quoted } from "#model/text/index.js";

function issue(code: string, source: Source, message: string, hint: string): Issue {
  return { code: `change/${code}`, severity: "error", message, source, hint };
}

/** Names in backticks: the first of them, and how many more there are. */
export function listed(names: readonly string[]): string {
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
  unknown: (
    what: "host" | "cluster" | "segment",
    given: { readonly name: string; readonly known: readonly string[]; readonly source: Source },
  ): Issue =>
    issue(
      `unknown-${what}`,
      given.source,
      given.known.length === 0
        ? `Expected a ${what} of the fleet, found \`${given.name}\`; the fleet has no ${what}s.`
        : `Expected one of the ${what}s ${listed(given.known)}, found \`${given.name}\`.`,
      meant(given.name, given.known, `Name a ${what} as the fleet file has it.`),
    ),
  nobody: (selector: string, source: Source, known: readonly string[]): Issue =>
    issue(
      "nobody",
      source,
      `Expected \`${selector}\` to select a host, found none.`,
      `Use what the fleet has: ${listed(known)}.`,
    ),
  unread: (host: HostId, source: Source): Issue =>
    issue(
      "no-configuration",
      source,
      `Expected configuration files of \`${host}\` to edit, found none in the fleet file.`,
      "Name them under `configuration` of the host, or leave the host out.",
    ),
  unknownLink: (
    host: HostId,
    given: { names: readonly string[]; known: readonly string[]; source: Source },
  ): Issue =>
    issue(
      "unknown-link",
      given.source,
      `Expected a link of \`${host}\`, found ${listed(given.names)}; it has ${listed(given.known)}.`,
      meant(given.names[0] ?? "", given.known, "Name a link as `ip link` shows it, or use `segment:`."),
    ),
  noPort: (segment: string, source: Source): Issue =>
    issue(
      "no-port",
      source,
      `Expected a link of the selected hosts on segment \`${segment}\`, found none.`,
      "Select hosts that are plugged in there, or name another segment.",
    ),
  noAddress: (host: HostId | null, given: { what: string; has: readonly string[]; source: Source }): Issue =>
    issue(
      "no-address",
      given.source,
      `Expected an address of ${host === null ? "the selected hosts" : `\`${host}\``} ${given.what}, found ${given.has.length === 0 ? "none" : `only ${listed(given.has)}`}.`,
      "Correct the network, link or segment; addresses that a host gets at run time cannot be changed in its files.",
    ),
  severalAddresses: (host: HostId, candidates: readonly string[], source: Source): Issue =>
    issue(
      "ambiguous-address",
      source,
      `Expected one address of \`${host}\` to change, found ${candidates.length}: ${listed(candidates)}.`,
      NARROW,
    ),
  severalLinks: (
    host: HostId,
    given: { readonly what: string; readonly candidates: readonly string[]; readonly source: Source },
  ): Issue =>
    issue(
      "ambiguous-link",
      given.source,
      given.candidates.length === 0
        ? `Expected one link of \`${host}\` ${given.what}, found none with an address.`
        : `Expected one link of \`${host}\` ${given.what}, found ${given.candidates.length}: ${listed(given.candidates)}.`,
      "Say which one is meant with `link:` or `segment:`, or with `dev` in a route.",
    ),
  severalDefaults: (host: HostId, candidates: readonly string[], source: Source): Issue =>
    issue(
      "ambiguous-gateway",
      source,
      `Expected one default route of \`${host}\` to change, found ${candidates.length}: ${listed(candidates)}.`,
      "Say which one is meant with `link:`, or use `routes:` with `remove` and `add`.",
    ),
  severalRoutes: (host: HostId, candidates: readonly string[], source: Source): Issue =>
    issue(
      "ambiguous-route",
      source,
      `Expected one route of \`${host}\` to remove, found ${candidates.length}: ${listed(candidates)}.`,
      "Write more of the route: `via` gateway, `dev` link, `metric` number.",
    ),
  oneHost: (address: string, hosts: readonly string[], source: Source): Issue =>
    issue(
      "address-for-several",
      source,
      `Expected one host to give \`${address}\` to, found ${hosts.length}: ${listed(hosts)}.`,
      "Write a separate entry for each host.",
    ),
  ownGateway: (host: HostId, gateway: string, source: Source): Issue =>
    issue(
      "own-gateway",
      source,
      `Expected the address of a neighbour of \`${host}\` as next hop, found its own \`${gateway}\`.`,
      "Leave this host out, or name the next hop that it should use.",
    ),
  routeInVrf: (host: HostId, link: string, source: Source): Issue =>
    issue(
      "route-in-vrf",
      source,
      `Expected a link outside VRFs, found \`${link}\` of \`${host}\`: a change file has only the routes of the main table.`,
      "Change the routes of a VRF in the files, and plan with `--to`.",
    ),
  contradiction: (what: string, given: { readonly first: Source; readonly source: Source }): Issue =>
    issue(
      "contradiction",
      given.source,
      `Expected one entry for ${what}, found another one at ${formatSource(given.first)}.`,
      "Remove one of the two, or select other hosts.",
    ),
  noServers: (cluster: string, hosts: readonly string[], source: Source): Issue =>
    issue(
      "no-k3s",
      source,
      `Expected the settings of k3s on each server of \`${cluster}\`, found none on ${listed(hosts)}.`,
      "Name the file that starts k3s under `configuration` of each host in the fleet file.",
    ),
} as const;

/** Why a cluster cannot get this virtual address. */
export const vipMistake = {
  hasOne: (cluster: string, vip: string, source: Source): Issue =>
    issue(
      "other-vip",
      source,
      `Expected no other virtual address of \`${cluster}\`, found \`${vip}\` in the fleet file.`,
      "Name that one, or remove it there once nothing holds it.",
    ),
  oneServer: (cluster: string, source: Source): Issue =>
    issue(
      "one-server",
      source,
      `Expected several servers of \`${cluster}\` for the address to move between, found one.`,
      "Let more servers join first.",
    ),
  unread: (cluster: string, hosts: readonly string[], source: Source): Issue =>
    issue(
      "no-k3s",
      source,
      `Expected the settings of k3s or RKE2 on each member of \`${cluster}\`, found none on ${listed(hosts)}.`,
      "Name their file under `configuration` of each host in the fleet file.",
    ),
  taken: (address: string, host: HostId, source: Source): Issue =>
    issue(
      "vip-taken",
      source,
      `Expected a free address, found that \`${host}\` has \`${address}\` or routes by it.`,
      "Choose one that nobody has.",
    ),
  offLink: (address: string, hosts: readonly string[], source: Source): Issue =>
    issue(
      "vip-off-link",
      source,
      `Expected a host address in a network of every server, found that \`${address}\` is none on ${listed(hosts)}.`,
      "Choose one in the subnet that all servers share.",
    ),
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
  noFile: (host: HostId, what: string): EditRefusal => ({
    message: `Expected a configuration file of \`${host}\` that holds ${what}, found none.`,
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
export function describeEdit({ subject, link }: Edit): string {
  if (link === null) return "the settings of k3s";
  if (subject === "gateway") return "the default gateway";
  return `the ${{ address: "addresses", route: "routes", mtu: "MTU" }[subject]} of \`${link}\``;
}
