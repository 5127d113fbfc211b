/** How a text is written. Each value is a regular expression that awk and JavaScript read alike; an empty one matches nothing. */
export interface Syntax {
  /** What begins a comment; one that ends in `*` lasts until its C-style end, any other to the end of the line. */
  readonly comment: string;
  /** The keys that are kept. All other words are dropped, so no secret can be kept. */
  readonly keys: string;
  /** Keys, in addition to `value`, that belong to their parent key. */
  readonly through: string;
  /** The key of every line, in a file that lists the values of one setting. */
  readonly impliedKey?: string;
}

/** The addresses and interfaces of one statement. */
export interface AddressNaming {
  readonly line: number;
  /** Empty if it is not one of the syntax's keys. */
  readonly key: string;
  readonly addresses: readonly string[];
  /** A pattern such as `eth+` or `eth.*` is given as `eth*`. */
  readonly links: readonly string[];
  /** The VLANs of a Proxmox guest on that interface, as in `30` or `20;40-42`. */
  readonly vlans?: string;
  /** Its MTU there. */
  readonly mtu?: number;
  /** The port after its last address that has one, or else that of a mount's file system. */
  readonly port?: number;
}

/** mawk does not find the longest match for `[0-9][0-9]?[0-9]?`. */
const OCTET = "[0-9]+";
const quad = (first: string): string => [first, OCTET, OCTET, OCTET].join("[.]");

const HEX = "[0-9A-Fa-f]";
/** Global and unique local IPv6 addresses. */
const GROUPS = `([23]${HEX}|[Ff][CDcd])${HEX}${HEX}:[0-9A-Fa-f:]+`;

/** Patterns shared by this scan and the one on hosts; they avoid `{n}` and backslashes, which not every awk supports. */
export const PATTERNS = {
  jsonKey: '"[A-Za-z0-9_./-]+" *:',
  word: "[A-Za-z][A-Za-z0-9_./-]*",
  beforeWord: "^[^A-Za-z0-9]*",
  /** The suffix that makes the first word a key rather than a list item. */
  afterKey: '^("? *=|" *:|:$|: | |])',
  /** The word after these is the key: `config host`, `name: address`. */
  lead: "^(name|config)$",
  secret: "^(auth_pass|password|secret|token|agent-token)$",
  address: `[^A-Za-z0-9_.](${quad(OCTET)}|${GROUPS})`,
  goesOn: "^([A-Za-z0-9_]|[.][A-Za-z0-9])",
  extent: `^(/[0-9][0-9]?|/1[0-2][0-9]|-${GROUPS}|/${quad("255")}|-${quad(OCTET)})[^A-Za-z0-9_./-]`,
  /** After an address; IPv6 has its bracket in between. */
  port: "^]?:[1-9][0-9]*",
  /** Unspecified (block lists contain thousands), loopback, multicast, netmasks, numbers that are not octets, and too few groups. */
  nobody: `^(0|127|22[4-9]|2[3-5][0-9])[.]|^[^:]*[0-9][0-9][0-9][0-9][^:]*$|^${HEX}+${`(:${HEX}+)?`.repeat(6)}:?([/-]|$)`,
} as const;

/** The same for the names of interfaces. */
export const LINK_PATTERNS = {
  between: "[^A-Za-z0-9_.*+-]+",
  wildcard: "[.]?[*+]$",
  /** These count even if the host has no such interface: it may get one, or another node may have it. */
  usual: "^(eth|en[ops]|bond|team|br|vmbr|vlan)[0-9]+(([sfduv.]|np)[0-9]+)*$",
  /** A name without a digit, such as `lan`, may be any word. It counts only beside one of these, in lower case. */
  context: "interface|iface|ifname|(^|[^a-z])([io]if|dev|devices?|master|parent|bridge)[^a-z]| -[io] ",
  /** As in `net0: virtio=...,bridge=vmbr0,tag=30`. */
  vlans: ",(tag|trunks)=[0-9][0-9;-]*",
  mtu: ",mtu=[1-9][0-9]*",
  /** These commands tune a NIC, wherever its addresses are. */
  tuning: "(^|[^a-z])(ethtool|tc|txqueuelen) ",
} as const;

/** A mount's server listens on the port of its file system, unless an option says otherwise; nfs(5), mount.cifs(8). */
export const MOUNT_PATTERNS = {
  ports: [
    [2049, ":/.* nfs4? |[ =]nfs4?[ ,].*:/"],
    [445, "//.* (cifs|smb3) |[ =](cifs|smb3)[ ,].*//"],
  ],
  otherPort: "[ ,](port=[1-9]|(proto=)?(udp|rdma))",
} as const;

/** A longer line holds unrelated statements, as an object in JSON does. */
export const MAX_CONTEXT = 200;

const BETWEEN = new RegExp(LINK_PATTERNS.between);
const WILDCARD = new RegExp(LINK_PATTERNS.wildcard);
const USUAL = new RegExp(LINK_PATTERNS.usual);
const CONTEXT = new RegExp(LINK_PATTERNS.context);
const TUNING = new RegExp(LINK_PATTERNS.tuning);
const VLANS = new RegExp(LINK_PATTERNS.vlans);
const MTU = new RegExp(LINK_PATTERNS.mtu);
const MOUNT_PORTS = MOUNT_PATTERNS.ports.map(([port, pattern]) => [port, new RegExp(pattern)] as const);
const OTHER_PORT = new RegExp(MOUNT_PATTERNS.otherPort);
const PORT = new RegExp(PATTERNS.port);
const JSON_KEY = new RegExp(PATTERNS.jsonKey, "g");
const FIRST_WORD = new RegExp(`${PATTERNS.beforeWord}(${PATTERNS.word})(.*)`);
const AFTER_KEY = new RegExp(PATTERNS.afterKey);
const LEAD = new RegExp(PATTERNS.lead);
const SECRET = new RegExp(PATTERNS.secret);
const ADDRESS = new RegExp(PATTERNS.address);
const GOES_ON = new RegExp(PATTERNS.goesOn);
const EXTENT = new RegExp(PATTERNS.extent);
const NOBODY = new RegExp(PATTERNS.nobody);

/**
 * The addresses, networks and ranges of a text outside its comments, each under its key. With `names`, the interfaces that exist, it also
 * finds interfaces. The script for hosts does the same in awk.
 */
export function scanText(text: string, syntax: Syntax, names?: readonly string[]): readonly AddressNaming[] {
  const known = new RegExp(`^(${syntax.keys})$`);
  const through = new RegExp(`^(value|${syntax.through || "value"})$`);
  const found: AddressNaming[] = [];
  let key = "";
  for (const [index, line] of withoutComments(text, syntax.comment).entries()) {
    for (const statement of line.replace(JSON_KEY, ";$&").split(/[;{]/)) {
      key = syntax.impliedKey ?? keyOf(statement, { known, through }) ?? key;
      if (SECRET.test(FIRST_WORD.exec(statement)?.[1] ?? "")) continue;
      const named = readStatement(statement, { key, line }, names);
      if (named.addresses.length + named.links.length > 0) found.push({ line: index + 1, key, ...named });
    }
  }
  return found;
}

function withoutComments(text: string, comment: string): readonly string[] {
  const start = new RegExp(comment || "(?!)");
  let isOpen = false;
  return text.split("\n").map((line) => {
    let [kept, rest] = ["", line.replace(/[\t\r]/g, " ")];
    for (;;) {
      if (isOpen && !rest.includes("*/")) return kept;
      if (isOpen) rest = rest.slice(rest.indexOf("*/") + 2);
      const found = start.exec(rest);
      isOpen = found?.[0].endsWith("*") === true;
      kept += rest.slice(0, found?.index);
      if (found === null || !isOpen) return kept;
      [kept, rest] = [`${kept};`, rest.slice(found.index + found[0].length)];
    }
  });
}

/** null where the statement stays under the key above it. */
function keyOf(statement: string, { known, through }: Record<"known" | "through", RegExp>): string | null {
  const [, first, rest = ""] = FIRST_WORD.exec(statement) ?? [];
  if (first === undefined) return null;
  if (known.test(first)) return first;
  if (!AFTER_KEY.test(rest) || through.test(first)) return null;
  const second = FIRST_WORD.exec(rest)?.[1] ?? "";
  return LEAD.test(first) && known.test(second) ? second : "";
}

/** A list of VLANs has semicolons, so it is read from the whole line. */
function readStatement(
  statement: string,
  { key, line }: Readonly<Record<"key" | "line", string>>,
  names?: readonly string[],
): Omit<AddressNaming, "line" | "key"> {
  const around = `${key} ${line.length > MAX_CONTEXT ? statement : line}`;
  const links = findLinks(statement, around, names);
  const vlans = links.length > 0 ? VLANS.exec(around)?.[0].split("=")[1] : undefined;
  const mtu = links.length > 0 ? Number(MTU.exec(around)?.[0].split("=")[1]) : 0;
  return {
    ...findAddresses(statement),
    links,
    ...(vlans !== undefined && { vlans }),
    ...(isMtu(mtu) && { mtu }),
  };
}

function findAddresses(statement: string): Pick<AddressNaming, "addresses" | "port"> {
  const addresses: string[] = [];
  let port = 0;
  let rest = ` ${statement} `;
  for (let found = ADDRESS.exec(rest); found !== null; found = ADDRESS.exec(rest)) {
    rest = rest.slice(found.index + found[0].length);
    if (GOES_ON.test(rest)) continue;
    const extent = EXTENT.exec(rest)?.[1] ?? "";
    const address = found[0].slice(1) + extent;
    rest = rest.slice(extent.length);
    if (NOBODY.test(address)) continue;
    addresses.push(address);
    port = Number(PORT.exec(rest)?.[0].split(":")[1] ?? port);
  }
  if (port === 0 && addresses.length > 0 && !OTHER_PORT.test(statement))
    port = MOUNT_PORTS.find(([, pattern]) => pattern.test(`${statement} `))?.[0] ?? 0;
  return { addresses, ...(isPort(port) && { port }) };
}

function findLinks(statement: string, around: string, names?: readonly string[]): readonly string[] {
  if (names === undefined || TUNING.test(statement)) return [];
  return statement
    .split(BETWEEN)
    .map((word) => word.replace(WILDCARD, "*"))
    .filter((word) => USUAL.test(word) || names.some((name) => namesLink(word, name)))
    .filter((word) => /\d/.test(word) || CONTEXT.test(around.toLowerCase()));
}

/** Whether a scanned number can be a port. */
export function isPort(number: number): boolean {
  return number >= 1 && number <= 65_535;
}

/** Whether a scanned number can be a guest's MTU. */
export function isMtu(number: number): boolean {
  return number >= 1 && number <= 65_535;
}

/** Whether a scanned name or pattern stands for an interface. */
export function namesLink(word: string, link: string): boolean {
  return word === link || (word.length > 1 && word.endsWith("*") && link.startsWith(word.slice(0, -1)));
}
