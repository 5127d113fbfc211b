import { formatIp, formatPrefix, IPV4, IPV6, type Ip, prefix } from "#model/ip/index.js";

/** What a DHCP server or an advertising router tells a client. */
export interface ServedOptions {
  /** The server's own address. */
  readonly from: string;
  /** The address that an offer has. */
  readonly address: string | null;
  readonly mask: string | null;
  /** With the default route. */
  readonly routes: readonly { readonly to: string; readonly via: string }[];
  readonly dns: readonly string[];
  readonly search: readonly string[];
  /** Those from which a host takes an address that it sends from. */
  readonly prefixes: readonly string[];
}

const OPTIONS_START = 240;
/** The types of DHCPOFFER and DHCPACK. */
const ANSWERS = [2, 5];

/** Parses a DHCPOFFER or DHCPACK (RFC 2131, 2132). null for anything else, such as the offer of a PXE proxy, which has no address. */
export function parseDhcp(sender: string, packet: Buffer): ServedOptions | null {
  if (packet.length < OPTIONS_START) return null;
  const main = splitOptions(packet.subarray(OPTIONS_START));
  // Option 52 says that the fields `file` and `sname` hold more options.
  const overload = main.find(([code]) => code === 52)?.[1][0] ?? 0;
  const all = [
    ...main,
    ...(overload & 1 ? splitOptions(packet.subarray(108, 236)) : []),
    ...(overload & 2 ? splitOptions(packet.subarray(44, 108)) : []),
  ];
  // A long option comes in parts (RFC 3396).
  const option = (wanted: number): Buffer =>
    Buffer.concat(all.flatMap(([code, value]) => (code === wanted ? [value] : [])));
  const [type = 0] = option(53);
  const [offered = "0.0.0.0"] = readAddresses(packet.subarray(16, 20), 4);
  if (!ANSWERS.includes(type) || (type === 2 && offered === "0.0.0.0")) return null;
  const domain = option(15).toString("latin1").split(/[\0 ]/);
  return {
    from: readAddresses(option(54), 4)[0] ?? sender,
    address: type === 2 ? offered : null,
    mask: readAddresses(option(1), 4)[0] ?? null,
    routes: chooseRoutes(readClasslessRoutes(option(121)), readAddresses(option(3), 4)),
    dns: readAddresses(option(6), 4),
    search: keepDomains([...domain, ...readDomains(option(119))]),
    prefixes: [],
  };
}

function splitOptions(bytes: Buffer): readonly (readonly [code: number, value: Buffer])[] {
  const options: [number, Buffer][] = [];
  for (let at = 0; at < bytes.length && bytes[at] !== 255;) {
    const [code = 0, length = 0] = bytes.subarray(at);
    if (code !== 0) options.push([code, bytes.subarray(at + 2, at + 2 + length)]);
    at += code === 0 ? 1 : 2 + length;
  }
  return options;
}

/** Classless routes replace the option for routers (RFC 3442), of which clients use the first. */
function chooseRoutes(
  classless: ServedOptions["routes"],
  routers: readonly string[],
): ServedOptions["routes"] {
  return classless.length > 0 ? classless : routers.slice(0, 1).map((via) => ({ to: "0.0.0.0/0", via }));
}

function readClasslessRoutes(bytes: Buffer): ServedOptions["routes"] {
  const routes: { to: string; via: string }[] = [];
  for (let at = 0; at < bytes.length;) {
    const length = bytes[at] ?? 0;
    const end = at + 1 + Math.ceil(length / 8);
    const [via] = readAddresses(bytes.subarray(end, end + 4), 4);
    if (length > 32 || via === undefined) break;
    routes.push({ to: readPrefix(bytes.subarray(at + 1, end), length, 4), via });
    at = end + 4;
  }
  return routes;
}

/** Parses the lines of a lease as dhclient.leases(5) has them; null if there are none. `routes` has udhcpc's classless routes. */
export function parseLease(lines: readonly string[]): ServedOptions | null {
  const rows = lines.map((line) => line.split(/[\s,;"]+/).filter((word) => word !== "" && word !== "option"));
  const values = (key: string): readonly string[] =>
    rows.findLast(([first]) => first === key)?.slice(1) ?? [];
  const [address] = values("fixed-address");
  if (address === undefined) return null;
  const classless = [
    ...readClasslessRoutes(Buffer.from(values("rfc3442-classless-static-routes").map(Number))),
    ...values("routes").flatMap((to, at, all) => (at % 2 === 0 ? { to, via: all[at + 1] ?? "" } : [])),
  ];
  return {
    from: values("dhcp-server-identifier")[0] ?? "",
    address,
    mask: values("subnet-mask")[0] ?? null,
    routes: chooseRoutes(classless, values("routers")),
    dns: values("domain-name-servers"),
    search: keepDomains([...values("domain-name"), ...values("domain-search")]),
    prefixes: [],
  };
}

/** Parses a router advertisement (RFC 4861, 4191, 8106). What has a lifetime of zero is being withdrawn, and is left out. */
export function parseAdvertisement(from: string, packet: Buffer): ServedOptions | null {
  if (packet.length < 16) return null;
  const options: Buffer[] = [];
  for (let at = 16, size = 0; at < packet.length; at += size) {
    size = 8 * (packet[at + 1] ?? 0);
    if (size === 0 || at + size > packet.length) return null;
    options.push(packet.subarray(at, at + size));
  }
  const lasting = (type: number): readonly Buffer[] =>
    options.filter((each) => each[0] === type && each.readUInt32BE(4) > 0);
  const networkAt = (option: Buffer, start: number): string =>
    readPrefix(option.subarray(start), Math.min(option[2] ?? 0, 128), 16);
  const isAutonomous = (option: Buffer): boolean =>
    option.length === 32 && ((option[3] ?? 0) & 0x40) > 0 && option.readUInt32BE(8) > 0;
  const destinations = [
    ...(packet.readUInt16BE(6) > 0 ? ["::/0"] : []),
    ...lasting(24).map((option) => networkAt(option, 8)),
  ];
  return {
    from,
    address: null,
    mask: null,
    routes: destinations.map((to) => ({ to, via: from })),
    dns: lasting(25).flatMap((option) => readAddresses(option.subarray(8), 16)),
    search: keepDomains(lasting(31).flatMap((option) => readDomains(option.subarray(8)))),
    prefixes: lasting(3)
      .filter(isAutonomous)
      .map((option) => networkAt(option, 16)),
  };
}

function readAddresses(bytes: Buffer, size: 4 | 16): readonly string[] {
  return Array.from({ length: Math.floor(bytes.length / size) }, (_, index) =>
    formatIp(readIp(bytes.subarray(index * size), size)),
  );
}

function readPrefix(bytes: Buffer, length: number, size: 4 | 16): string {
  return formatPrefix(prefix(readIp(bytes, size), length));
}

/** Missing bytes are zero. */
function readIp(bytes: Buffer, size: 4 | 16): Ip {
  return (size === 4 ? IPV4 : IPV6).fromBits(BigInt(`0x${Buffer.concat([bytes], size).toString("hex")}`));
}

/** Names as DNS has them. One may end with a pointer to the end of an earlier one (RFC 1035, 4.1.4). */
function readDomains(bytes: Buffer): readonly string[] {
  const read = (start: number): { readonly labels: readonly string[]; readonly end: number } => {
    const labels: string[] = [];
    for (let at = start; ;) {
      const [size = 0, low = 0] = bytes.subarray(at);
      if (size === 0) return { labels, end: at + 1 };
      if (size >= 0xc0) {
        const target = (size - 0xc0) * 256 + low;
        return { labels: [...labels, ...(target < start ? read(target).labels : [])], end: at + 2 };
      }
      labels.push(bytes.toString("latin1", at + 1, at + 1 + size));
      at += 1 + size;
    }
  };
  const domains: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const { labels, end } = read(at);
    domains.push(labels.join("."));
    at = end;
  }
  return domains;
}

/** Anyone on the link can send these, and they end up in queries and messages. */
function keepDomains(texts: readonly string[]): readonly string[] {
  const domains = texts.map((text) => text.toLowerCase().replace(/\.$/, ""));
  return [...new Set(domains.filter((domain) => /^\w[\w.-]*$/.test(domain)))];
}
