import { parsePlainBridge } from "#formats/iproute2/index.js";
import type { Host } from "#model/index.js";
import { type Family, formatIp, IPV4, IPV6 } from "#model/ip/index.js";
import { CLUSTER_PORTS } from "#model/nodes/index.js";
import { parseComponents } from "./components.js";

/** The files in one host's directory, by name. */
export interface HostFiles {
  readonly files: ReadonlyMap<string, string>;
  /** Files that the host could not provide, sorted. */
  readonly missing: readonly string[];
  /** The firewall rules that could not be read, and why. */
  readonly unread: readonly UnreadRules[];
  /** Whether the script finished. */
  readonly isWhole: boolean;
}

/** A rules file that the host could not provide. */
export interface UnreadRules {
  readonly file: string;
  readonly why: "no-root" | "no-tool" | "failed";
}

interface Part {
  readonly head: string;
  readonly lines: string[];
}

/** Parses the output of one host's collection script. Pure; never throws on any input. */
export function parseHost(stdout: string): HostFiles {
  const parts = splitParts(stdout);
  const components = parseComponents(rawParts(parts).get("components") ?? []);
  const ports = [
    ...CLUSTER_PORTS.map(({ number }) => number),
    ...components.flatMap(({ port, endpointPort }) => [port ?? [], endpointPort ?? []].flat()),
  ];
  const files = new Map(parts.flatMap((part) => fileOf(part, ports)));
  const ofIpv6 = rawParts(parts).get("sysctl6");
  if (ofIpv6 && files.get("sysctl.txt"))
    files.set("sysctl.txt", files.get("sysctl.txt") + renderSysctls(ofIpv6, IPV6));
  if (components.length > 0) files.set("components.json", `${JSON.stringify(components)}\n`);
  const missing = parts.flatMap(({ head }) =>
    head.startsWith("missing ") ? [head.slice("missing ".length)] : [],
  );
  const unread = readUnread(parts, files);
  const forwarding = readForwarding(rawParts(parts));
  if (forwarding !== null && !missing.includes("fdb.json")) files.set("fdb.json", forwarding);
  const isWhole = parts.some(({ head }) => head === "end");
  const all = [...missing, ...unread.map(({ file }) => file)];
  return { files, missing: [...new Set(all)].sort(), unread, isWhole };
}

/**
 * `nft` also lists iptables tables. If it shows all their rules in full, the other tool would add nothing. Sets matter only to rules
 * that use them. Unread IPv6 rules are reported by the flows that meet them, since many hosts have no such flows.
 */
function readUnread(parts: readonly Part[], files: Map<string, string>): readonly UnreadRules[] {
  const native = files.get("nft.json");
  if (native !== undefined && !files.has("iptables-nft.txt") && !native.includes('"xt"'))
    files.set("iptables-nft.txt", "");
  const asksNoSet = ["iptables-nft.txt", "iptables-legacy.txt"].every(
    (name) => files.get(name)?.includes("--match-set") === false,
  );
  const lacksIpv6 = parts.some(({ head }) => head.startsWith("lacks ip6tables-nft.txt "));
  if (
    lacksIpv6 &&
    native !== undefined &&
    !native.split('{"rule":').some((rule) => /^ ?\{"family": ?"ip6".*"xt"/.test(rule))
  )
    files.set("ip6tables-nft.txt", "");
  if (asksNoSet && !files.has("ipset.txt")) files.set("ipset.txt", "");
  return parts.flatMap(({ head }) => {
    const [kind, file = "", why] = head.split(" ");
    if (kind !== "lacks" || files.has(file) || file.startsWith("ip6tables")) return [];
    return [{ file, why: why === "no-root" || why === "no-tool" ? why : "failed" }];
  });
}

function splitParts(stdout: string): readonly Part[] {
  const parts: Part[] = [];
  for (const line of stdout.split("\n")) {
    if (line.startsWith(" ")) parts.at(-1)?.lines.push(line.slice(1));
    else if (line !== "") parts.push({ head: line, lines: [] });
  }
  return parts;
}

function rawParts(parts: readonly Part[]): ReadonlyMap<string, readonly string[]> {
  return new Map(
    parts.flatMap(({ head, lines }) =>
      head.startsWith("raw ") ? [[head.slice("raw ".length), lines] as const] : [],
    ),
  );
}

function fileOf({ head, lines }: Part, ports: readonly number[]): readonly (readonly [string, string])[] {
  if (head.startsWith("file ")) return [[head.slice("file ".length), asText(lines)]];
  if (head === "raw sysctl") return [["sysctl.txt", renderSysctls(lines, IPV4)]];
  if (head.startsWith("raw resolver "))
    return [
      [
        "resolver.json",
        `${JSON.stringify({ isGenerated: head.endsWith(" generated"), text: asText(lines) })}\n`,
      ],
    ];
  const cni = head === "raw cni" ? parsePlainBridge(asText(lines)) : null;
  if (cni !== null) return [["cni.json", `${JSON.stringify(cni)}\n`]];
  const health = head === "raw etcd" ? readEtcdHealth(lines) : null;
  if (health !== null) return [["etcd-health.json", `${JSON.stringify(health)}\n`]];
  if (head !== "raw listening") return [];
  const peer = readEtcdPeerAddress(lines);
  const tcp = readClusterPorts(lines, ports);
  return [
    ...(peer === null ? [] : [["etcd.json", `${JSON.stringify({ peer })}\n`] as const]),
    ...(tcp.length === 0 ? [] : [["listening.json", `${JSON.stringify({ tcp })}\n`] as const]),
  ];
}

function asText(lines: readonly string[]): string {
  const text = lines.join("\n").trimEnd();
  return text === "" ? "" : `${text}\n`;
}

/** Converts `conf/eth0.100/rp_filter:1` to sysctl(8) format, in which a dot in a link name becomes a slash. */
function renderSysctls(lines: readonly string[], { sysctlPrefix }: Family): string {
  const settings = lines.flatMap((line) => {
    const match = /^([^:]+):(.*)$/.exec(line);
    if (match === null) return [];
    const key = (match[1] ?? "").replaceAll(/[./]/g, (separator) => (separator === "/" ? "." : "/"));
    return [`${sysctlPrefix}${key} = ${(match[2] ?? "").trim()}\n`];
  });
  return settings.sort().join("");
}

/** Parses a member's own metrics in Prometheus text format. Returns null if they are not etcd metrics. */
function readEtcdHealth(lines: readonly string[]): NonNullable<Host["etcdHealth"]> | null {
  const valuesOf = (metric: string): readonly number[] =>
    lines.flatMap((line) => {
      const [, name, value] = /^(\w+)(?:\{[^}]*\})? (\d{1,3})$/.exec(line) ?? [];
      return name === metric ? [Number(value)] : [];
    });
  const [hasLeader] = valuesOf("etcd_server_has_leader");
  if (hasLeader === undefined) return null;
  return {
    hasLeader: hasLeader === 1,
    isLeader: valuesOf("etcd_server_is_leader").includes(1),
    activePeers: valuesOf("etcd_network_active_peers").filter((value) => value > 0).length,
  };
}

/** The etcd peer port, as k3s and kubeadm set it. */
const ETCD_PEER_PORT = "094C";

/**
 * The address at which peers connect to this host's etcd member: the one listening on port 2380 (k3s uses the node address and
 * 127.0.0.1). Returns null if nothing listens, or if it listens on all or several addresses, since the address cannot then be
 * determined here.
 */
function readEtcdPeerAddress(lines: readonly string[]): string | null {
  const addresses = lines.flatMap((line) => {
    const [, address = "", port] = ANY_LINE.exec(line) ?? [];
    return port === ETCD_PEER_PORT && !LOOPBACK.test(address) ? [address] : [];
  });
  const [only = "0", other] = new Set(addresses);
  if (other !== undefined || /^0+$/.test(only)) return null;
  // Each word of 32 bits has its lowest byte first.
  const bits = BigInt(`0x${only.replace(/(..)(..)(..)(..)/g, "$4$3$2$1")}`);
  return formatIp((only.length === 8 ? IPV4 : IPV6).fromBits(bits));
}

/** Also matches /proc/net/tcp6, where Go listens for both families. */
const ANY_LINE = /^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) /;
/** 127.0.0.0/8, also mapped, and ::1. */
const LOOPBACK = /^(?:0{16}FFFF0{4})?.{6}7F$|^0{25}10{6}$/;

/** The cluster ports on which this host accepts remote connections. */
function readClusterPorts(lines: readonly string[], ports: readonly number[]): readonly number[] {
  const open = lines.flatMap((line) => {
    const [, address = "", port = ""] = ANY_LINE.exec(line) ?? [];
    return LOOPBACK.test(address) ? [] : [Number.parseInt(port, 16)];
  });
  return [...new Set(ports)].filter((number) => open.includes(number));
}

/** mac 6 bytes, port_no, is_local, ageing timer 4 bytes, port_hi, 3 bytes of padding; struct __fdb_entry of linux/if_bridge.h. */
const ENTRY = /^([0-9a-f]{12})([0-9a-f]{2})([0-9a-f]{2})[0-9a-f]{8}([0-9a-f]{2})[0-9a-f]{6}$/;

/**
 * The forwarding tables of bridges as `bridge -j fdb show` has them, from `forward BRIDGE` (`brforward` in hex) and `port LINK BRIDGE`
 * (its number); null where there is no bridge. An entry of a port that is not there any more is left out.
 */
function readForwarding(raw: ReadonlyMap<string, readonly string[]>): string | null {
  const tables = [...raw].filter(([head]) => head.startsWith("forward "));
  if (tables.length === 0) return null;
  const ports = readPorts(raw);
  const entries = tables.flatMap(([head, lines]) => {
    const master = head.slice("forward ".length);
    return lines.flatMap((line) => readEntry(line, master, ports));
  });
  return `${JSON.stringify(entries, null, 1)}\n`;
}

/** Links by bridge and number. */
function readPorts(raw: ReadonlyMap<string, readonly string[]>): ReadonlyMap<string, string> {
  return new Map(
    [...raw].flatMap(([head, lines]) => {
      const [kind, link = "", master = ""] = head.split(" ");
      return kind === "port" ? [[`${master} ${Number(lines[0] ?? "")}`, link] as const] : [];
    }),
  );
}

function readEntry(line: string, master: string, ports: ReadonlyMap<string, string>): readonly unknown[] {
  const match = ENTRY.exec(line);
  if (match === null) return [];
  const [, mac = "", low = "", local = "", high = ""] = match;
  const number = Number.parseInt(high, 16) * 256 + Number.parseInt(low, 16);
  const isLocal = local !== "00";
  // The bridge's own address has no port.
  const ifname = number === 0 ? master : ports.get(`${master} ${number}`);
  if (ifname === undefined) return [];
  return [
    {
      mac: mac.replaceAll(/(..)(?!$)/g, "$1:"),
      ifname,
      flags: [],
      master,
      state: isLocal ? "permanent" : "",
    },
  ];
}
