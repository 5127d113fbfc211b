import { issueBuilder, startOf } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { quoted, shellCommand } from "#model/text/index.js";

const issue = issueBuilder("iproute2");

const COMMANDS: Readonly<Record<string, string>> = {
  addr: "ip -j -d addr show",
  route: "ip -j -d route show table all",
  rule: "ip -j rule show",
  neigh: "ip -j neigh show",
  fdb: "bridge -j fdb show",
  sysctl: "sysctl -a --pattern net.ipv4",
};

/** The texts of everything this dialect may have to say; each gives one issue. */
export const say = {
  emptyDirectory: (): Issue =>
    issue("error", "empty-directory", null, [
      "Expected a snapshot directory with `wiring.json` and `hosts/NAME/addr.json`, found neither.",
      "Name a directory that `pointsman collect` wrote, or write one as docs/formats/iproute2.md shows.",
    ]),
  missingWiring: (): Issue =>
    issue("error", "missing-wiring", startOf("wiring.json"), [
      "Expected `wiring.json` in the snapshot directory, found no such file.",
      'Write which links share a segment: `{"segments": {"main": [["h1", "eth0"], ["h2", "eth0"]]}}`.',
    ]),
  noHosts: (): Issue =>
    issue("error", "no-hosts", startOf("hosts"), [
      "Expected at least one host as `hosts/NAME/addr.json`, found none.",
      "Run `ip -j -d addr show` and the other snapshot commands on each host, or `pointsman collect`.",
    ]),
  missingFile: (folder: string, file: string): Issue =>
    issue("unmodelled", "missing-file", startOf(`${folder}/${fileName(file)}`), [
      `Expected \`${folder}/${fileName(file)}\`, found no such file; what it would say is unknown.`,
      `Run \`${COMMANDS[file] ?? file}\` on the host and keep its output there.`,
    ]),
  noSysctls: (path: string): Issue =>
    issue("unmodelled", "missing-file", startOf(path), [
      "Expected lines such as `net.ipv4.ip_forward = 0`, found none; what they would say is unknown.",
      `Run \`${COMMANDS["sysctl"] ?? "sysctl net.ipv4"}\` on the host and keep its output there.`,
    ]),
  emptyFile: (path: string): Issue =>
    issue("error", "empty-file", startOf(path), [
      "Expected output of `ip`, `bridge` or `nft`, found an empty file.",
      "Collect this host again; a command that has nothing to show prints `[]`.",
    ]),
  notText: (source: Source): Issue =>
    issue("error", "not-text", source, [
      "Expected text, found bytes that are no UTF-8 text.",
      "Collect this host again, or remove the file if it is not part of the snapshot.",
    ]),
  tooLong: (path: string, length: number, limit: number): Issue =>
    issue("error", "too-long", startOf(path), [
      `Expected at most \`${limit}\` characters, found \`${length}\`.`,
      "Take out what does not concern the fleet, such as a long list of blocked addresses; or delete the file, and what depends on it is unknown.",
    ]),
  tooManyRoutes: (path: string, limit: number, protocol: string): Issue =>
    issue("error", "too-many-routes", startOf(path), [
      `Expected at most \`${limit}\` routes of a host, found more, most of them of protocol \`${protocol}\`.`,
      `Leave those out, except a default route and any that lead to hosts of the fleet. In the snapshot directory, this keeps the default route: \`${withoutRoutesOf(protocol, path)}\``,
    ]),
  tooManyLinks: (path: string, limit: number): Issue =>
    issue("error", "too-many-links", startOf(path), [
      `Expected at most \`${limit}\` links of a host, found more.`,
      "Take the links that the fleet does not use, such as those of containers, out of the host's files.",
    ]),
  tooManyEntries: (path: string, limit: number): Issue =>
    issue("error", "too-many-entries", startOf(path), [
      `Expected at most \`${limit}\` entries, found more.`,
      "Take the entries that do not concern the fleet out of the file.",
    ]),
  notJson: (source: Source, found: string): Issue =>
    issue("error", "not-json", source, [
      `Expected JSON, found ${found}.`,
      "Collect this host again; a file that ends early was cut off while it was written.",
    ]),
  duplicateKey: (source: Source, key: string): Issue =>
    issue("error", "duplicate-key", source, [
      `Expected each key once, found \`${key}\` a second time.`,
      "Join the two entries into one.",
    ]),
  unreadableKey: (source: Source): Issue =>
    issue("error", "unreadable-key", source, [
      "Expected a name as a key, found `__proto__`, which JavaScript keeps for itself.",
      "Rename it.",
    ]),
  wrongShape: (source: Source, where: string, problem: string): Issue =>
    issue("error", "wrong-shape", source, [
      `Expected the output that docs/formats/iproute2.md shows; at \`${where}\`: ${problem}.`,
      "Collect this host again with the command that the page names.",
    ]),
  badValue: (source: Source, expected: string, found: string): Issue =>
    issue("error", "bad-value", source, [
      `Expected ${expected}, found \`${found}\`.`,
      "Collect this host again with the command that docs/formats/iproute2.md names.",
    ]),
  unknownHost: (source: Source, segment: string, host: string): Issue =>
    issue("error", "unknown-host", source, [
      `Expected a host of the snapshot in segment \`${segment}\`, found \`${host}\`, which has no folder below \`hosts\`.`,
      `Collect \`hosts/${host}\`, correct the name, or take the port out of the segment.`,
    ]),
  unknownLink: (
    source: Source,
    port: { readonly host: string; readonly link: string },
    known: readonly string[],
  ): Issue =>
    issue("error", "unknown-link", source, [
      `Expected a link of host \`${port.host}\`, found \`${port.link}\`.`,
      `Its links are ${quoted(known) || "none"}; correct wiring.json or collect the host again.`,
    ]),
  portTwice: (source: Source, port: { readonly host: string; readonly link: string }, first: string): Issue =>
    issue("error", "port-twice", source, [
      `Expected each port in one segment, found \`${port.host}\` \`${port.link}\` again; it is in segment \`${first}\`.`,
      "Leave it in the segment its cable leads to.",
    ]),
  duplicateLink: (source: Source, link: string): Issue =>
    issue("error", "duplicate-link", source, [
      `Expected each link once, found \`${link}\` a second time.`,
      "Collect this host again; two outputs may have been joined into one file.",
    ]),
  badLine: (source: Source, expected: string, found: string): Issue =>
    issue("error", "bad-line", source, [
      `Expected ${expected}, found \`${found}\`.`,
      "Collect this host again; this file must contain only the command's output.",
    ]),
  ipv6: (source: Source, texts: readonly string[]): Issue =>
    issue("unmodelled", "ipv6", source, [
      `Found IPv6 addresses (${quoted(texts)}), which are not modelled.`,
      "Verdicts are about IPv4 only; check IPv6 by other means.",
    ]),
  unknownScope: (source: Source, scope: string): Issue =>
    issue("unmodelled", "scope", source, [
      `Expected scope \`global\`, \`site\`, \`link\`, \`host\` or \`nowhere\`, found \`${scope}\`; it is read as \`global\`.`,
      "Give the address or route one of the kernel's own scopes.",
    ]),
  ipv6NextHop: (source: Source, destination: string): Issue =>
    issue("unmodelled", "ipv6-next-hop", source, [
      `Found a route to \`${destination}\` through an IPv6 next hop, which is not modelled; it is left out.`,
      "Verdicts that depend on this host are unknown.",
    ]),
  encapsulation: (source: Source, destination: string, kind: string): Issue =>
    issue("unmodelled", "encapsulation", source, [
      `Found a route to \`${destination}\` with encapsulation \`${kind}\`, which is not modelled.`,
      "Verdicts that depend on this host are unknown.",
    ]),
  routeType: (source: Source, destination: string, type: string): Issue =>
    issue("unmodelled", "route-type", source, [
      `Found a route to \`${destination}\` of type \`${type}\`, which is not modelled; it is left out.`,
      "Verdicts that depend on this host are unknown.",
    ]),
  routeTos: (source: Source, destination: string, tos: string): Issue =>
    issue("unmodelled", "route-tos", source, [
      `Found a route to \`${destination}\` for packets of type of service \`${tos}\` only; it is left out.`,
      "Verdicts are about packets with type of service 0.",
    ]),
  routeMetrics: (source: Source, destination: string): Issue =>
    issue("unmodelled", "route-metrics", source, [
      `Found a route to \`${destination}\` with metrics such as an MTU of its own, which are not modelled.`,
      "Verdicts are about packets that are small enough for every link.",
    ]),
  tunnelDf: (source: Source, link: string, df: string): Issue =>
    issue("unmodelled", "tunnel-df", source, [
      `Found \`df ${df}\` on the tunnel \`${link}\`, which is not modelled.`,
      "Verdicts are about outer packets that may be fragmented.",
    ]),
  namedTable: (source: Source, name: string, number: number): Issue =>
    issue("warning", "named-table", source, [
      `Expected the number of a routing table, found the name \`${name}\`; it is shown as \`${number}\`.`,
      "Collect with `ip -N`, or without a name for it in rt_tables, to see its number.",
    ]),
  mainTableOnly: (source: Source, tables: readonly number[]): Issue =>
    issue("unmodelled", "main-table-only", source, [
      `Rules look into table ${quoted(tables.map(String))}, but the routes are of table \`main\` only.`,
      "Collect them with `ip -j -d route show table all`.",
    ]),
  missingPortVlans: (folder: string, bridges: readonly string[]): Issue =>
    issue("unmodelled", "missing-port-vlans", startOf(`${folder}/vlan.json`), [
      `Expected \`${folder}/vlan.json\` for the VLAN-aware bridge ${quoted(bridges)}, found no such file; which VLANs its ports carry is unknown.`,
      "Run `bridge -j vlan show` on the host and keep its output there; until then flows through the bridge are unknown.",
    ]),
  notWireguard: (source: Source): Issue =>
    issue("unmodelled", "not-wireguard", source, [
      "Expected a link of five words or a peer of nine, as `wg show all dump` prints them, found another line: what goes into WireGuard here is unknown.",
      "Collect this host again, as root.",
    ]),
} as const;

function fileName(kind: string): string {
  return kind === "sysctl" ? "sysctl.txt" : `${kind}.json`;
}

/** The command that takes the routes of one protocol out of `route.json` or `route.txt`, except a default route. */
export function withoutRoutesOf(protocol: string, path: string): string {
  // `ip` names no protocol for `boot`; in its plain output further next hops stand on indented lines.
  const ofProtocol = protocol === "boot" ? '(.protocol // "boot")' : ".protocol";
  const isOther =
    protocol === "boot"
      ? "/ proto / && !/ proto boot /"
      : `!index($0 " ", ${JSON.stringify(` proto ${protocol} `)})`;
  const filter = path.endsWith(".json")
    ? ["jq", "-c", `map(select(${ofProtocol} != ${JSON.stringify(protocol)} or .dst == "default"))`]
    : ["awk", `/^[^ \\t]/ { keep = ${isOther} || $1 == "default" } keep`];
  return `${shellCommand([...filter, path])} > kept && ${shellCommand(["mv", "kept", path])}`;
}
