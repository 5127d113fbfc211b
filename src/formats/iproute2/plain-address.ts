import { wordSet } from "#formats/reading/index.js";
import { say } from "./messages.js";
import { nameLinkWord } from "./numeric-names.js";
import { linesOf, parseNumber, type WordCursor, wordsOf } from "./plain-words.js";
import type { FolderReading } from "./reading.js";
import { linkSchema, type RawAddress, type RawLink } from "./schema.js";

const HEAD = /^\d+:\s+(?<name>[^:\s]+):\s+<(?<flags>[^>]*)>\s+(?<rest>.*)$/;

/** Converts the plain output of `ip addr show` (iproute2 or busybox) to the form of `ip -j addr show`, in one batch. */
export function parsePlainAddresses(reading: FolderReading, file: string, text: string): RawLink[][] {
  const links: RawLink[] = [];
  for (const { line, source } of linesOf(file, text)) {
    const head = HEAD.exec(line);
    const current = links.at(-1);
    if (head !== null) {
      links.push({ ...parseHead(head.groups ?? {}), addr_info: [] });
    } else if (current === undefined || !/^\s/.test(line)) {
      reading.errors.push(say.badLine(source, "`ip addr show` output", line.slice(0, 80)));
      return [];
    } else {
      readDetail(current, wordsOf(line));
    }
  }
  return [links];
}

function parseHead(groups: Readonly<Record<string, string>>): RawLink {
  const [ifname = "", lower] = (groups["name"] ?? "").split("@");
  const words = wordsOf(groups["rest"] ?? "");
  const raw: Record<string, unknown> = { ifname, flags: (groups["flags"] ?? "").split(","), mtu: 0 };
  while (words.peek() !== "") {
    const key = words.take();
    if (key === "mtu") raw["mtu"] = parseNumber(words.take()) ?? 0;
    if (key === "master") raw["master"] = words.take();
  }
  if (lower !== undefined && !/^if\d+$/.test(lower)) raw["link"] = lower;
  return linkSchema.parse(raw);
}

/** A line below a link: its MAC address, an IP address, or the `-d` details of its kind. */
function readDetail(link: RawLink, words: WordCursor): void {
  const key = words.take();
  if (key.startsWith("link/")) {
    link.link_type = nameLinkWord(key.slice("link/".length));
    link.address = words.take();
    Object.assign(link, parsePermanent(words));
  } else if (key === "bond_slave" || key === "bridge_slave") readPort(link, key, words);
  else if (key === "inet" || key === "inet6") link.addr_info.push(parseAddress(key, words));
  else if (KINDS.has(key)) link.linkinfo = parseKind(key, words);
}

/** Of the details of a port, those that decide where frames go. */
function readPort(link: RawLink, kind: string, words: WordCursor): void {
  const port: Record<string, string> = {};
  while (words.peek() !== "") {
    const key = words.take();
    if (key === "state" || key === "isolated" || key === "perm_hwaddr") port[key] = words.take();
  }
  link.linkinfo = { ...link.linkinfo, info_slave_kind: kind.replace("_slave", ""), info_slave_data: port };
}

function parsePermanent(words: WordCursor): Pick<RawLink, "permaddr"> {
  while (words.peek() !== "") if (words.take() === "permaddr") return { permaddr: words.take() };
  return {};
}

const FLAGS = wordSet("dynamic secondary noprefixroute temporary deprecated tentative dadfailed");

function parseAddress(family: string, words: WordCursor): RawAddress {
  const [local = "", length] = words.take().split("/");
  const address: RawAddress = {
    family,
    local,
    prefixlen: Number(length ?? (family === "inet" ? 32 : 128)),
    scope: "global",
    secondary: false,
    noprefixroute: false,
  };
  while (words.peek() !== "") {
    const key = words.take();
    if (key === "peer") readPeer(address, words.take());
    else if (key === "brd") address.broadcast = words.take();
    else if (key === "scope") address.scope = words.take();
    else if (FLAGS.has(key)) Object.assign(address, { [key]: true });
  }
  return address;
}

function readPeer(address: { address?: string | undefined; prefixlen: number }, text: string): void {
  const [peer = "", length] = text.split("/");
  address.address = peer;
  address.prefixlen = Number(length ?? (peer.includes(":") ? 128 : 32));
}

/** Words of a link's kind whose value is kept, by the name that `ip -j` gives them. */
const KIND_WORDS: ReadonlyMap<string, "protocol" | "local" | "link" | "mode" | "type"> = new Map([
  ["protocol", "protocol"],
  ["local", "local"],
  ["dev", "link"],
  ["mode", "mode"],
  ["type", "type"],
]);
const KIND_NUMBERS: ReadonlyMap<string, "id" | "port" | "table" | "vlan_filtering"> = new Map([
  ["id", "id"],
  ["dstport", "port"],
  ["table", "table"],
  ["vlan_filtering", "vlan_filtering"],
]);

/** `vlan protocol 802.1Q id 10`, `vxlan id 1 local 10.0.0.1 dev eth0 ... dstport 8472 nolearning`, `bridge ... vlan_filtering 1`. */
function parseKind(kind: string, words: WordCursor): RawLink["linkinfo"] {
  const given: NonNullable<NonNullable<RawLink["linkinfo"]>["info_data"]> =
    kind === "vxlan" ? { learning: true } : {};
  while (words.peek() !== "") {
    const key = words.take();
    const text = KIND_WORDS.get(key);
    const number = KIND_NUMBERS.get(key);
    if (text !== undefined) given[text] = words.take();
    else if (number !== undefined) given[number] = Number(words.take());
    else if (key === "nolearning") given.learning = false;
  }
  return { info_kind: kind, info_data: given };
}

const KINDS: ReadonlySet<string> = new Set([
  "bond",
  "bridge",
  "dummy",
  "ipvlan",
  "macvlan",
  "tun",
  "veth",
  "vlan",
  "vrf",
  "vxlan",
  "wireguard",
]);
