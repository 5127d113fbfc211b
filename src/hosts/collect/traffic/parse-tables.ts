import type { ServicePort } from "#model/index.js";
import { IPV4, IPV6, type Ip, parseIp } from "#model/ip/index.js";

/** One end of a connection. */
export interface SocketEnd {
  readonly ip: Ip;
  readonly port: number;
}

/** A row of /proc/net/tcp or one of its siblings. */
export interface SocketRow {
  readonly protocol: ServicePort["protocol"];
  readonly local: SocketEnd;
  readonly remote: SocketEnd;
  readonly state: "listening" | "open" | "closed";
}

/** An answered entry of connection tracking. */
export interface TrackedRow {
  readonly protocol: ServicePort["protocol"];
  readonly client: SocketEnd;
  /** What the client connected to, before destination NAT. */
  readonly dialled: SocketEnd;
  readonly server: SocketEnd;
  readonly isClosed: boolean;
}

/** What `host/read/traffic.sh` printed, without the attempts that got no answer. */
export interface TrafficTables {
  readonly sockets: readonly SocketRow[];
  readonly tracked: readonly TrackedRow[];
  /** The ports that the kernel gives to clients. */
  readonly ephemeral: { readonly first: number; readonly last: number };
  /** The number of rows past the script's limit. */
  readonly more: number;
  /** The number of tracked connections that the host could not list. */
  readonly unread: number;
  /** `SSH_CONNECTION` of the login that read them; empty if it has none. */
  readonly login: string;
}

/** include/net/tcp_states.h. A connected UDP socket does not show whether its peer answers. */
const STATES: Readonly<Record<string, SocketRow["state"]>> = {
  "tcp 0A": "listening",
  "udp 07": "listening",
  "tcp 01": "open",
  "tcp 05": "closed",
  "tcp 06": "closed",
  "tcp 08": "closed",
};

/** After so many timeouts in a row the peer is gone, although the socket stays open for minutes; `tcp_retries1` in tcp(7). */
const MAX_RETRANSMITS = 3;

/** Parses the script's output; null if it is cut off. Rows of another form are left out. */
export function parseTables(stdout: string): TrafficTables | null {
  const lines = stdout.split("\n");
  if (!lines.includes("end")) return null;
  const rowsOf = (kind: string): readonly (readonly string[])[] =>
    lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.split(/ +/).slice(1));
  const total = (kind: string): number =>
    rowsOf(kind).reduce((sum, [count]) => sum + (Number(count) || 0), 0);
  const isBigEndian = lines.includes("order b");
  const [first = 32_768, last = 60_999] = rowsOf("ephemeral")[0]?.map(Number) ?? [];
  return {
    sockets: rowsOf("socket").flatMap((words) => parseSocket(words, isBigEndian) ?? []),
    tracked: rowsOf("tracked").flatMap((words) => parseTracked(words) ?? []),
    ephemeral: { first, last },
    more: total("more"),
    unread: total("unread"),
    login: rowsOf("login")[0]?.join(" ") ?? "",
  };
}

function parseSocket(words: readonly string[], isBigEndian: boolean): SocketRow | null {
  const [protocol, localText = "", remoteText = "", code, retransmits = "0"] = words;
  const state = STATES[`${protocol} ${code}`];
  if (!isProtocol(protocol) || state === undefined) return null;
  if (Number.parseInt(retransmits, 16) >= MAX_RETRANSMITS) return null;
  const local = parseHexEnd(localText, isBigEndian);
  const remote = parseHexEnd(remoteText, isBigEndian);
  return local && remote && { protocol, local, remote, state };
}

function isProtocol(word: string | undefined): word is ServicePort["protocol"] {
  return word === "tcp" || word === "udp";
}

/** An IPv6 socket shows its IPv4 peers as ::ffff:a.b.c.d. */
function parseHexEnd(text: string, isBigEndian: boolean): SocketEnd | null {
  const [, words, port = ""] = /^([\dA-F]{8}|[\dA-F]{32}):([\dA-F]{4})$/.exec(text) ?? [];
  if (words === undefined) return null;
  const ordered = isBigEndian ? words : words.replace(/(..)(..)(..)(..)/g, "$4$3$2$1");
  const digits = ordered.replace(/^0{20}F{4}/, "");
  const family = digits.length === 8 ? IPV4 : IPV6;
  return { ip: family.fromBits(BigInt(`0x${digits}`)), port: Number.parseInt(port, 16) };
}

/** Each key comes twice: for the request, then for the reply. An offloaded entry shows no state; nf_conntrack_standalone.c, ct_seq_show. */
function parseTracked([protocol, ...words]: readonly string[]): TrackedRow | null {
  if (!isProtocol(protocol)) return null;
  const isOpen = protocol === "udp" || words.some((word) => /^ESTABLISHED$|OFFLOAD\]$/.test(word));
  // A refusal is a reply too, but only a finished handshake makes an entry assured.
  if (!isOpen && !words.includes("[ASSURED]")) return null;
  const [client, server] = parseEnds(words, "src=", "sport=");
  const [dialled] = parseEnds(words, "dst=", "dport=");
  return client && dialled && server ? { protocol, client, dialled, server, isClosed: !isOpen } : null;
}

function parseEnds(words: readonly string[], ipKey: string, portKey: string): readonly (SocketEnd | null)[] {
  const valuesOf = (key: string): readonly string[] =>
    words.filter((word) => word.startsWith(key)).map((word) => word.slice(key.length));
  const ports = valuesOf(portKey);
  return valuesOf(ipKey).map((text, index) => {
    const ip = parseIp(text);
    const port = Number(ports[index]);
    return ip !== null && port > 0 && port < 2 ** 16 ? { ip, port } : null;
  });
}
