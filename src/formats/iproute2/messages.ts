import { startOf } from "#formats/reading/index.js";
import { issuesOf, type Source } from "#model/index.js";
import { quoted, shellCommand } from "#model/text/index.js";

const { error, warning, unmodelled } = issuesOf("iproute2");

const COMMANDS: Readonly<Record<string, string>> = {
  addr: "ip -j -d addr show",
  route: "ip -j -d route show table all",
  rule: "ip -j rule show",
  neigh: "ip -j neigh show",
  fdb: "bridge -j fdb show",
  sysctl: "sysctl -a --pattern net.ipv4",
};

const PLAIN_COMMANDS: ReadonlyMap<string, string> = new Map([
  ["addr", "ip addr show"],
  ["route", "ip route show table all"],
  ["rule", "ip rule show"],
  ["neigh", "ip neigh show"],
  ["proxy-neigh", "ip neigh show proxy"],
]);

/** How the first line of each of these commands begins. */
const PLAIN_OUTPUT =
  /^(?:\d+:\s|(?:default|local|broadcast|blackhole|unreachable|[\da-f]*[.:][\da-f.:/]+) .*\bdev )/;

/** The texts of everything this dialect may have to say; each gives one issue. */
export const say = {
  emptyDirectory: error.located("empty-directory", () => ({
    source: null,
    message: "Expected a snapshot directory with `wiring.json` and `hosts/NAME/addr.json`, found neither.",
    hint: "Name a directory that `pointsman collect` wrote, or write one as docs/formats/iproute2.md shows.",
  })),
  missingWiring: error.located("missing-wiring", () => ({
    source: startOf("wiring.json"),
    message: "Expected `wiring.json` in the snapshot directory, found no such file.",
    hint: 'Write which links share a segment: `{"segments": {"main": [["h1", "eth0"], ["h2", "eth0"]]}}`.',
  })),
  noHosts: error.located("no-hosts", () => ({
    source: startOf("hosts"),
    message: "Expected at least one host as `hosts/NAME/addr.json`, found none.",
    hint: "Run `ip -j -d addr show` and the other snapshot commands on each host, or `pointsman collect`.",
  })),
  missingFile: unmodelled.located("missing-file", (folder: string, file: string) => ({
    source: startOf(`${folder}/${fileName(file)}`),
    message: `Expected \`${folder}/${fileName(file)}\`, found no such file; what it would say is unknown.`,
    hint: `Run \`${COMMANDS[file] ?? file}\` on the host and keep its output there.`,
  })),
  noSysctls: unmodelled.located("missing-file", (path: string) => ({
    source: startOf(path),
    message: "Expected lines such as `net.ipv4.ip_forward = 0`, found none; what they would say is unknown.",
    hint: `Run \`${COMMANDS["sysctl"] ?? "sysctl net.ipv4"}\` on the host and keep its output there.`,
  })),
  emptyFile: error.located("empty-file", (path: string) => ({
    source: startOf(path),
    message: "Expected output of `ip`, `bridge` or `nft`, found an empty file.",
    hint: "Collect this host again; a command that has nothing to show prints `[]`.",
  })),
  notText: error("not-text", () => ({
    message: "Expected text, found bytes that are no UTF-8 text.",
    hint: "Collect this host again, or remove the file if it is not part of the snapshot.",
  })),
  tooLong: error.located("too-long", (path: string, length: number, limit: number) => ({
    source: startOf(path),
    message: `Expected at most \`${limit}\` characters, found \`${length}\`.`,
    hint: "Take out what does not concern the fleet, such as a long list of blocked addresses; or delete the file, and what depends on it is unknown.",
  })),
  tooManyRoutes: error.located("too-many-routes", (path: string, limit: number, protocol: string) => ({
    source: startOf(path),
    message: `Expected at most \`${limit}\` routes of a host, found more, most of them of protocol \`${protocol}\`.`,
    hint: `Leave those out, except a default route and any that lead to hosts of the fleet. In the snapshot directory, this keeps the default route: \`${withoutRoutesOf(protocol, path)}\``,
  })),
  tooManyLinks: error.located("too-many-links", (path: string, limit: number) => ({
    source: startOf(path),
    message: `Expected at most \`${limit}\` links of a host, found more.`,
    hint: "Take the links that the fleet does not use, such as those of containers, out of the host's files.",
  })),
  tooManyEntries: error.located("too-many-entries", (path: string, limit: number) => ({
    source: startOf(path),
    message: `Expected at most \`${limit}\` entries, found more.`,
    hint: "Take the entries that do not concern the fleet out of the file.",
  })),
  notJson: error("not-json", (found: string) => ({
    message: `Expected JSON, found ${found}.`,
    hint: "Collect this host again; a file that ends early was cut off while it was written.",
  })),
  duplicateKey: error("duplicate-key", (key: string) => ({
    message: `Expected each key once, found \`${key}\` a second time.`,
    hint: "Join the two entries into one.",
  })),
  unreadableKey: error("unreadable-key", () => ({
    message: "Expected a name as a key, found `__proto__`, which JavaScript keeps for itself.",
    hint: "Rename it.",
  })),
  wrongShape: error("wrong-shape", (where: string, problem: string) => ({
    message: `Expected the output that docs/formats/iproute2.md shows; at \`${where}\`: ${problem}.`,
    hint: "Collect this host again with the command that the page names.",
  })),
  badValue: error("bad-value", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Collect this host again with the command that docs/formats/iproute2.md names.",
  })),
  unknownHost: error("unknown-host", (segment: string, host: string) => ({
    message: `Expected a host of the snapshot in segment \`${segment}\`, found \`${host}\`, which has no folder below \`hosts\`.`,
    hint: `Collect \`hosts/${host}\`, correct the name, or take the port out of the segment.`,
  })),
  unknownLink: error(
    "unknown-link",
    (port: { readonly host: string; readonly link: string }, known: readonly string[]) => ({
      message: `Expected a link of host \`${port.host}\`, found \`${port.link}\`.`,
      hint: `Its links are ${quoted(known) || "none"}; correct wiring.json or collect the host again.`,
    }),
  ),
  portTwice: error("port-twice", (port: { readonly host: string; readonly link: string }, first: string) => ({
    message: `Expected each port in one segment, found \`${port.host}\` \`${port.link}\` again; it is in segment \`${first}\`.`,
    hint: "Leave it in the segment its cable leads to.",
  })),
  duplicateLink: error("duplicate-link", (link: string) => ({
    message: `Expected each link once, found \`${link}\` a second time.`,
    hint: "Collect this host again; two outputs may have been joined into one file.",
  })),
  badLine: error("bad-line", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Collect this host again; this file must contain only the command's output.",
  })),
  ipv6: unmodelled("ipv6", (texts: readonly string[]) => ({
    message: `Found IPv6 addresses (${quoted(texts)}), which are not modelled.`,
    hint: "Verdicts are about IPv4 only; check IPv6 by other means.",
  })),
  unknownScope: unmodelled("scope", (scope: string) => ({
    message: `Expected scope \`global\`, \`site\`, \`link\`, \`host\` or \`nowhere\`, found \`${scope}\`; it is read as \`global\`.`,
    hint: "Give the address or route one of the kernel's own scopes.",
  })),
  ipv6NextHop: unmodelled("ipv6-next-hop", (destination: string) => ({
    message: `Found a route to \`${destination}\` through an IPv6 next hop, which is not modelled; it is left out.`,
    hint: "Verdicts that depend on this host are unknown.",
  })),
  encapsulation: unmodelled("encapsulation", (destination: string, kind: string) => ({
    message: `Found a route to \`${destination}\` with encapsulation \`${kind}\`, which is not modelled.`,
    hint: "Verdicts that depend on this host are unknown.",
  })),
  routeType: unmodelled("route-type", (destination: string, type: string) => ({
    message: `Found a route to \`${destination}\` of type \`${type}\`, which is not modelled; it is left out.`,
    hint: "Verdicts that depend on this host are unknown.",
  })),
  routeTos: unmodelled("route-tos", (destination: string, tos: string) => ({
    message: `Found a route to \`${destination}\` for packets of type of service \`${tos}\` only; it is left out.`,
    hint: "Verdicts are about packets with type of service 0.",
  })),
  routeMetrics: unmodelled("route-metrics", (destination: string) => ({
    message: `Found a route to \`${destination}\` with metrics such as an MTU of its own, which are not modelled.`,
    hint: "Verdicts are about packets that are small enough for every link.",
  })),
  tunnelDf: unmodelled("tunnel-df", (link: string, df: string) => ({
    message: `Found \`df ${df}\` on the tunnel \`${link}\`, which is not modelled.`,
    hint: "Verdicts are about outer packets that may be fragmented.",
  })),
  namedTable: warning("named-table", (name: string, number: number) => ({
    message: `Expected the number of a routing table, found the name \`${name}\`; it is shown as \`${number}\`.`,
    hint: "Collect with `ip -N`, or without a name for it in rt_tables, to see its number.",
  })),
  mainTableOnly: unmodelled("main-table-only", (tables: readonly number[]) => ({
    message: `Rules look into table ${quoted(tables.map(String))}, but the routes are of table \`main\` only.`,
    hint: "Collect them with `ip -j -d route show table all`.",
  })),
  missingPortVlans: unmodelled.located(
    "missing-port-vlans",
    (folder: string, bridges: readonly string[]) => ({
      source: startOf(`${folder}/vlan.json`),
      message: `Expected \`${folder}/vlan.json\` for the VLAN-aware bridge ${quoted(bridges)}, found no such file; which VLANs its ports carry is unknown.`,
      hint: "Run `bridge -j vlan show` on the host and keep its output there; until then flows through the bridge are unknown.",
    }),
  ),
  notWireguard: unmodelled("not-wireguard", () => ({
    message:
      "Expected a link of five words or a peer of nine, as `wg show all dump` prints them, found another line: what goes into WireGuard here is unknown.",
    hint: "Collect this host again, as root.",
  })),

  // The texts for a file that holds something else than the output of its command.
  words: error.located("not-json", (source: Source, line: string, hasJson: boolean) => ({
    source,
    message: `Expected JSON, found the line \`${line}\`.`,
    hint:
      hasJson && source.file !== "wiring.json"
        ? "Remove the line, and keep messages, banners and prompts out of the file: collect without `2>&1` and `ssh -t`."
        : (hintFor(source.file, line) ?? "Mend what it says, and collect this file again."),
  })),
  nothing: unmodelled.located("missing-file", (file: string) => ({
    source: startOf(file),
    message: "Expected output of `ip`, found an empty file; what it would say is unknown.",
    hint: "Collect this file again, and look at what the command says on its standard error.",
  })),
  damaged: error("not-json", (found: string) => ({
    message: `Expected JSON, found \`${found}\`.`,
    hint: "Correct the file at this place, or collect it again with `>`, which leaves one output in it.",
  })),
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

function hintFor(file: string, line: string): string | null {
  const kind = /([\w-]+)\.json$/.exec(file)?.[1] ?? "";
  const plain = PLAIN_COMMANDS.get(kind);
  if (kind === "wiring") return "Write JSON alone, without comments; docs/snapshot.md shows the file.";
  if (plain !== undefined && PLAIN_OUTPUT.test(line))
    return `That is the output without \`-j\`: rename the file to \`${kind}.txt\`.`;
  if (/^ssh:|publickey|host key/i.test(line))
    return "That is what `ssh` said: mend the login, and collect this host again.";
  if (/not permitted|permission denied|sudo|be root/i.test(line))
    return "Run the command as root, and collect this file again.";
  if (/not found|no such file/i.test(line))
    return "Call the command with `/usr/sbin` and `/sbin` on the PATH, or install it; else delete the file, and what depends on it is unknown.";
  if (!/option|usage|busybox/i.test(line)) return null;
  return plain === undefined
    ? "The command of this host prints no JSON: delete the file, and what depends on it is unknown."
    : `The \`ip\` of this host prints no JSON: delete the file, and keep the output of \`${plain}\` in \`${kind}.txt\`.`;
}
