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
  sysctl: "sysctl -a --pattern net.ipv",
};

const PLAIN_COMMANDS: ReadonlyMap<string, string> = new Map([
  ["addr", "ip addr show"],
  ["route", "ip route show table all"],
  ["rule", "ip rule show"],
  ["rule6", "ip -6 rule show"],
  ["neigh", "ip neigh show"],
  ["proxy-neigh", "ip neigh show proxy"],
]);

/** How the first line of each of these commands begins. */
const PLAIN_OUTPUT =
  /^(?:\d+:\s|(?:default|local|broadcast|blackhole|unreachable|[\da-f]*[.:][\da-f.:/]+) .*\bdev )/;

/** All messages for this format; each returns one issue. */
export const say = {
  emptyDirectory: error.located("empty-directory", () => ({
    source: null,
    message: "This is not a snapshot directory: it has no `wiring.json` or `hosts/NAME/addr.json`.",
    hint: "Use a directory created by `pointsman collect`, or create one as described in `pointsman docs snapshot`.",
  })),
  missingWiring: error.located("missing-wiring", () => ({
    source: startOf("wiring.json"),
    message: "The snapshot has no `wiring.json`.",
    hint: 'Create it and list the interfaces in each segment: `{"segments": {"main": [["h1", "eth0"], ["h2", "eth0"]]}}`.',
  })),
  noHosts: error.located("no-hosts", () => ({
    source: startOf("hosts"),
    message: "The snapshot has no hosts (`hosts/NAME/addr.json`).",
    hint: "Run `pointsman collect`, or run `ip -j -d addr show` and the other snapshot commands on each host.",
  })),
  missingFile: unmodelled.located("missing-file", (folder: string, file: string) => ({
    source: startOf(`${folder}/${fileName(file)}`),
    message: `\`${folder}/${fileName(file)}\` is missing, so that part of the host's state is unknown.`,
    hint: `Run \`${COMMANDS[file] ?? file}\` on the host and save the output to that file.`,
    about: [file],
  })),
  noSysctls: unmodelled.located("missing-file", (path: string) => ({
    source: startOf(path),
    message: "The file has no lines such as `net.ipv4.ip_forward = 0`, so the host's sysctls are unknown.",
    hint: `Run \`${COMMANDS["sysctl"] ?? "sysctl net.ipv4"}\` on the host and save the output to that file.`,
  })),
  emptyFile: error.located("empty-file", (path: string) => ({
    source: startOf(path),
    message: "The file is empty. It should contain JSON.",
    hint: "Collect this host again. Even a command with nothing to show prints `[]`.",
  })),
  notText: error("not-text", () => ({
    message: "The file is not UTF-8 text.",
    hint: "Collect this host again, or remove the file if it is not part of the snapshot.",
  })),
  tooLong: error.located("too-long", (path: string, length: number, limit: number) => ({
    source: startOf(path),
    message: `The file has ${length} characters, more than the limit of ${limit}.`,
    hint: "Remove entries that do not affect the fleet, such as long blocklists. If you delete the file instead, results that depend on it are unknown.",
  })),
  tooManyRoutes: error.located("too-many-routes", (path: string, limit: number, protocol: string) => ({
    source: startOf(path),
    message: `The host has more routes than the limit of ${limit}. Most have protocol \`${protocol}\`.`,
    hint: `Remove those routes, except for the default route and routes to hosts in the fleet. To keep only the default one, run this in the snapshot directory: \`${withoutRoutesOf(protocol, path)}\``,
  })),
  tooManyLinks: error.located("too-many-links", (path: string, limit: number) => ({
    source: startOf(path),
    message: `The host has more interfaces than the limit of ${limit}.`,
    hint: "Remove interfaces that the fleet does not use, such as container interfaces, from the host's snapshot files.",
  })),
  tooManyEntries: error.located("too-many-entries", (path: string, limit: number) => ({
    source: startOf(path),
    message: `The file has more entries than the limit of ${limit}.`,
    hint: "Remove entries that do not affect the fleet.",
  })),
  notJson: error("not-json", (found: string) => ({
    message: `Expected JSON, found ${found}.`,
    hint: "Collect this host again. If the file ends early, it was cut off while being written.",
  })),
  duplicateKey: error("duplicate-key", (key: string) => ({
    message: `Duplicate key \`${key}\`.`,
    hint: "Merge the two entries.",
  })),
  unreadableKey: error("unreadable-key", () => ({
    message: "`__proto__` is reserved and cannot be used as a key.",
    hint: "Rename it.",
  })),
  wrongShape: error("wrong-shape", (where: string, problem: string) => ({
    message: `Unexpected data at ${where}: ${problem}.`,
    hint: "Collect this host again with the command listed in `pointsman docs snapshot`.",
  })),
  badValue: error("bad-value", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Collect this host again with the command listed in `pointsman docs snapshot`.",
  })),
  unknownHost: error("unknown-host", (segment: string, host: string) => ({
    message: `Segment \`${segment}\` lists the host \`${host}\`, which has no directory under \`hosts\` in the snapshot.`,
    hint: `Collect \`hosts/${host}\`, fix the name, or remove the port from the segment.`,
  })),
  unknownLink: error(
    "unknown-link",
    (port: { readonly host: string; readonly link: string }, known: readonly string[]) => ({
      message: `The host \`${port.host}\` has no interface \`${port.link}\`.`,
      hint: `Fix wiring.json, or collect the host again. Its interfaces: ${quoted(known) || "none"}.`,
    }),
  ),
  portTwice: error("port-twice", (port: { readonly host: string; readonly link: string }, first: string) => ({
    message: `\`${port.link}\` on \`${port.host}\` is already in segment \`${first}\`.`,
    hint: "List it only in the segment that it is connected to.",
  })),
  duplicateLink: error("duplicate-link", (link: string) => ({
    message: `The interface \`${link}\` is listed twice.`,
    hint: "Collect this host again. The file may contain the output of two commands.",
  })),
  badLine: error("bad-line", (expected: string, found: string) => ({
    message: `Expected ${expected}, found \`${found}\`.`,
    hint: "Collect this host again. This file must contain only the command's output.",
  })),
  ipv6: unmodelled("ipv6", (texts: readonly string[]) => ({
    message: `The snapshot lacks the IPv6 rules, routes or sysctls of this host, so these addresses are not simulated: ${quoted(texts)}.`,
    hint: "Take a new snapshot with `pointsman collect`.",
  })),
  sourceRoute: unmodelled("source-route", (destination: string, from: string) => ({
    message: `The route to \`${destination}\` only applies to packets from \`${from}\`, which is not an IPv6 prefix.`,
    hint: "IPv6 results that depend on this host are unknown. Test them on the live network.",
  })),
  noNextHop: unmodelled("no-next-hop", (destination: string) => ({
    message: `\`ip\` did not print the next hops of the route to \`${destination}\`.`,
    hint: "IPv6 results that depend on this host are unknown. Install iproute2 on it, and collect it again.",
  })),
  unknownScope: unmodelled("scope", (scope: string) => ({
    message: `Expected scope \`global\`, \`site\`, \`link\`, \`host\` or \`nowhere\`, found \`${scope}\`. Using \`global\`.`,
    hint: "Use one of these scopes for the address or route.",
  })),
  ipv6NextHop: unmodelled("ipv6-next-hop", (destination: string) => ({
    message: `The route to \`${destination}\` has an IPv6 next hop, which is not modelled. The route is ignored.`,
    hint: "Results that depend on this host are unknown. Test them on the live network.",
  })),
  encapsulation: unmodelled("encapsulation", (destination: string, kind: string) => ({
    message: `The route to \`${destination}\` uses \`${kind}\` encapsulation, which is not modelled.`,
    hint: "Results that depend on this host are unknown. Test them on the live network.",
  })),
  routeType: unmodelled("route-type", (destination: string, type: string) => ({
    message: `The route to \`${destination}\` has type \`${type}\`, which is not modelled. The route is ignored.`,
    hint: "Results that depend on this host are unknown. Test them on the live network.",
  })),
  routeTos: unmodelled("route-tos", (destination: string, tos: string) => ({
    message: `The route to \`${destination}\` is ignored, because it only applies to packets with TOS \`${tos}\`.`,
    hint: "Results only cover packets with TOS 0.",
  })),
  routeMetrics: unmodelled("route-metrics", (destination: string) => ({
    message: `The route to \`${destination}\` has metrics such as its own MTU, which are not modelled.`,
    hint: "Results only cover packets that fit every MTU on the path.",
  })),
  tunnelDf: unmodelled("tunnel-df", (link: string, df: string) => ({
    message: `\`df ${df}\` on the tunnel \`${link}\` is not modelled.`,
    hint: "Results assume that the outer packets can be fragmented.",
  })),
  namedTable: warning("named-table", (name: string, number: number) => ({
    message: `The number of the routing table \`${name}\` is unknown. Using \`${number}\` as a placeholder.`,
    hint: "To see the real number, collect with `ip -N` or remove the name from rt_tables.",
  })),
  mainTableOnly: unmodelled("main-table-only", (tables: readonly number[]) => ({
    message: `Routing rules refer to table ${quoted(tables.map(String))}, but the snapshot only has routes from table \`main\`.`,
    hint: "Collect the routes with `ip -j -d route show table all`.",
  })),
  missingPortVlans: unmodelled.located(
    "missing-port-vlans",
    (folder: string, bridges: readonly string[]) => ({
      source: startOf(`${folder}/vlan.json`),
      message: `\`${folder}/vlan.json\` is missing, so the port VLANs of the VLAN-aware bridge ${quoted(bridges)} are unknown.`,
      hint: "Run `bridge -j vlan show` on the host and save the output to that file. Until then, results for traffic through the bridge are unknown.",
    }),
  ),
  notWireguard: unmodelled("not-wireguard", () => ({
    message:
      "This line is not valid `wg show all dump` output (5 fields for an interface, 9 for a peer). Results for this host's WireGuard traffic are unknown.",
    hint: "Collect this host again, as root.",
  })),

  // Messages for a file that contains something other than its command's output.
  words: error.located("not-json", (source: Source, line: string, hasJson: boolean) => ({
    source,
    message: `Expected JSON, found the line \`${line}\`.`,
    hint:
      hasJson && source.file !== "wiring.json"
        ? "Remove the line. To keep errors, banners and prompts out of the file, collect without `2>&1` and `ssh -t`."
        : (hintFor(source.file, line) ?? "Fix that error, and collect this file again."),
  })),
  nothing: unmodelled.located("missing-file", (file: string) => ({
    source: startOf(file),
    message: "The file has no `ip` output, so that part of the host's state is unknown.",
    hint: "Collect this file again, and check the command's error output.",
  })),
  damaged: error("not-json", (found: string) => ({
    message: `Expected JSON, found \`${found}\`.`,
    hint: "Fix the file, or collect it again with `>` so that it contains only one command's output.",
  })),
} as const;

function fileName(kind: string): string {
  return kind === "sysctl" ? "sysctl.txt" : `${kind}.json`;
}

/** The command that takes the routes of one protocol out of `route.json` or `route.txt`, except a default route. */
export function withoutRoutesOf(protocol: string, path: string): string {
  // `ip` omits the protocol `boot`; in its plain output, additional next hops are on indented lines.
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
  if (kind === "wiring")
    return "Use plain JSON without comments. See `pointsman docs snapshot` for the format.";
  if (plain !== undefined && PLAIN_OUTPUT.test(line))
    return `This output was collected without \`-j\`. Rename the file to \`${kind}.txt\`.`;
  if (/^ssh:|publickey|host key/i.test(line))
    return "This is an `ssh` error. Fix the login, and collect this host again.";
  if (/not permitted|permission denied|sudo|be root/i.test(line))
    return "Run the command as root, and collect this file again.";
  if (/not found|no such file/i.test(line))
    return "Add `/usr/sbin` and `/sbin` to the PATH, or install the command. If you delete the file instead, results that depend on it are unknown.";
  if (!/option|usage|busybox/i.test(line)) return null;
  return plain === undefined
    ? "The command cannot print JSON on this host. Delete the file. Results that depend on it will be unknown."
    : `\`ip\` cannot print JSON on this host. Delete the file, and save the output of \`${plain}\` as \`${kind}.txt\`.`;
}
