import { readEtcdHealth } from "./read-etcd-health.js";
import { readForwarding } from "./read-forwarding.js";
import { readClusterPorts, readEtcdPeerAddress } from "./read-listening.js";

/** The files of one host's folder, by name. */
export interface HostFiles {
  readonly files: ReadonlyMap<string, string>;
  /** Files that the host could not give, sorted. */
  readonly missing: readonly string[];
  /** The rules of packet filters that could not be read, and why. */
  readonly unread: readonly UnreadRules[];
  /** Whether the script came to its end. */
  readonly isWhole: boolean;
}

/** A file of rules that the host could not give. */
export interface UnreadRules {
  readonly file: string;
  readonly why: "no-root" | "no-tool" | "failed";
}

interface Part {
  readonly head: string;
  readonly lines: string[];
}

/** Reads what the collecting script of one host printed. Pure; never throws, whatever the host says. */
export function parseHost(stdout: string): HostFiles {
  const parts = splitParts(stdout);
  const files = new Map(parts.flatMap(fileOf));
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

/** `nft` lists the tables of iptables too: where it has each of their rules whole, the other tool could show no more. Sets matter to rules that ask them. */
function readUnread(parts: readonly Part[], files: Map<string, string>): readonly UnreadRules[] {
  const native = files.get("nft.json");
  if (native !== undefined && !files.has("iptables-nft.txt") && !native.includes('"xt"'))
    files.set("iptables-nft.txt", "");
  const asksNoSet = ["iptables-nft.txt", "iptables-legacy.txt"].every(
    (name) => files.get(name)?.includes("--match-set") === false,
  );
  if (asksNoSet && !files.has("ipset.txt")) files.set("ipset.txt", "");
  return parts.flatMap(({ head }) => {
    const [kind, file = "", why] = head.split(" ");
    if (kind !== "lacks" || files.has(file)) return [];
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

function fileOf({ head, lines }: Part): readonly (readonly [string, string])[] {
  if (head.startsWith("file ")) return [[head.slice("file ".length), asText(lines)]];
  if (head === "raw sysctl") return [["sysctl.txt", renderSysctls(lines)]];
  const health = head === "raw etcd" ? readEtcdHealth(lines) : null;
  if (health !== null) return [["etcd-health.json", `${JSON.stringify(health)}\n`]];
  if (head !== "raw listening") return [];
  const peer = readEtcdPeerAddress(lines);
  const tcp = readClusterPorts(lines);
  return [
    ...(peer === null ? [] : [["etcd.json", `${JSON.stringify({ peer })}\n`] as const]),
    ...(tcp.length === 0 ? [] : [["listening.json", `${JSON.stringify({ tcp })}\n`] as const]),
  ];
}

function asText(lines: readonly string[]): string {
  const text = lines.join("\n").trimEnd();
  return text === "" ? "" : `${text}\n`;
}

/** `conf/eth0.100/rp_filter:1` as sysctl(8) writes it, a dot of a link's name as a slash. */
function renderSysctls(lines: readonly string[]): string {
  const settings = lines.flatMap((line) => {
    const match = /^([^:]+):(.*)$/.exec(line);
    if (match === null) return [];
    const key = (match[1] ?? "").replaceAll(/[./]/g, (separator) => (separator === "/" ? "." : "/"));
    return [`net.ipv4.${key} = ${(match[2] ?? "").trim()}\n`];
  });
  return settings.sort().join("");
}
