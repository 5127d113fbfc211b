import { type Family, familyOf, parseIp } from "#model/ip/index.js";
import type { DIRECTIONS } from "./chains.js";

type Direction = (typeof DIRECTIONS)[number];

/** What one call of ufw(8) does. `none`: it leaves the rules alone. */
export type UfwCommand =
  | { readonly kind: "none" | "enable" | "disable" | "reset" }
  | { readonly kind: "default"; readonly direction: Direction; readonly policy: string }
  | { readonly kind: "delete-number"; readonly number: number }
  | (UfwRule & { readonly kind: "add" | "delete"; readonly position?: number });

/** A rule of ufw, which may stand for one of iptables for TCP and one for UDP. */
export interface UfwRule {
  readonly direction: Direction;
  /** As a target of iptables. A `limit` admits a client that behaves. */
  readonly target: string;
  /** null: both. */
  readonly family: Family | null;
  /** The options of each rule of iptables. */
  readonly tests: readonly string[];
  /** A name gives its ports, so a host may have them for fewer protocols. */
  readonly isNamed: boolean;
}

const TARGETS = new Map(Object.entries({ allow: "ACCEPT", limit: "ACCEPT", deny: "DROP", reject: "REJECT" }));
const DIRECTION_WORDS = new Map<string, Direction>([
  ["incoming", "input"],
  ["outgoing", "output"],
  ["routed", "forward"],
]);

/** Common names of `/etc/services`, and the profiles that Debian's packages install. */
const NAMED_PORTS = new Map(
  Object.entries({
    ...{ ssh: "22/tcp", openssh: "22/tcp", smtp: "25/tcp", domain: "53", dns: "53", ntp: "123/udp" },
    ...{ bootps: "67/udp", bootpc: "68/udp", http: "80/tcp", www: "80/tcp", https: "443", nfs: "2049" },
    ...{ imaps: "993/tcp", submission: "587/tcp", mysql: "3306/tcp", postgresql: "5432/tcp" },
    ...{ "www secure": "443/tcp", "www full": "80,443/tcp", "nginx http": "80/tcp", apache: "80/tcp" },
    ...{ "nginx https": "443/tcp", "nginx full": "80,443/tcp" },
    ...{ "apache secure": "443/tcp", "apache full": "80,443/tcp" },
  }),
);

/** Reads the arguments of ufw 0.36; null if they are not understood. */
export function parseUfwCommand(given: readonly string[]): UfwCommand | null {
  const [verb = "", ...rest] = given.filter((word) => word !== "--force" && word !== "-f");
  if (/^(?:--dry-run|status|show|version|logging|reload)$/.test(verb)) return { kind: "none" };
  if (verb === "enable" || verb === "disable" || verb === "reset") return { kind: verb };
  if (verb === "default") {
    const [policy, direction] = [TARGETS.get(rest[0] ?? ""), DIRECTION_WORDS.get(rest[1] ?? "incoming")];
    return policy && direction ? { kind: "default", direction, policy } : null;
  }
  return parseEdit(verb === "route" || verb === "rule" ? rest : [verb, ...rest], verb === "route");
}

function parseEdit(words: readonly string[], isRouted: boolean): UfwCommand | null {
  const [first, second = ""] = words;
  const isNumber = /^[1-9]\d*$/.test(second);
  if (first === "delete" && isNumber) return { kind: "delete-number", number: Number(second) };
  if (first === "insert" && !isNumber) return null;
  const skipped = first === "insert" ? 2 : Number(first === "delete" || first === "prepend");
  const rule = parseRule(words.slice(skipped), isRouted);
  const position = first === "insert" ? Number(second) : Number(first === "prepend");
  return rule && { ...rule, kind: first === "delete" ? "delete" : "add", ...(position > 0 && { position }) };
}

function parseRule([action = "", ...words]: readonly string[], isRouted: boolean): UfwRule | null {
  const [target, parts] = [TARGETS.get(action), splitRule(words)];
  if (target === undefined || parts === null) return null;
  const addresses = [parts.get("from"), parts.get("to")].map((each) => (each === "any" ? undefined : each));
  const ips = addresses.flatMap((each) => (each === undefined ? [] : parseIp(each.replace(/\/.*/, ""))));
  const ports = [parts.get("from port"), parts.get("to port")].map((each) =>
    each === undefined ? each : parsePorts(each),
  );
  const protocol = parts.get("proto") ?? ports.find((each) => each?.protocol)?.protocol ?? "any";
  if (ips.includes(null) || ports.includes(null)) return null;
  const option = (name: string, value: string | undefined): string => (value ? ` ${name} ${value}` : "");
  const portOption = (name: string, each: (typeof ports)[number]): string =>
    each ? option(/[,:]/.test(each.numbers) ? `-m multiport ${name}s` : name, each.numbers) : "";
  const [from, to] = addresses.map((each) => (each?.endsWith("/0") ? undefined : each));
  const common = [
    option("-i", parts.get("in")),
    option("-o", parts.get("out")),
    option("-s", from),
    option("-d", to),
  ];
  const protocols = protocol !== "any" ? [protocol] : ports.some(Boolean) ? ["tcp", "udp"] : [undefined];
  const [ip] = ips;
  return {
    direction: isRouted ? "forward" : parts.has("out") ? "output" : "input",
    target,
    family: ip ? familyOf(ip) : null,
    tests: protocols.map((each) =>
      [...common, option("-p", each), portOption("--sport", ports[0]), portOption("--dport", ports[1])]
        .join("")
        .trim(),
    ),
    isNamed: ports.some((each) => each?.isNamed),
  };
}

/** The value of each keyword. A direction without an interface has an empty one. */
function splitRule(words: readonly string[]): ReadonlyMap<string, string> | null {
  const parts = new Map<string, string>();
  const rest = words.filter((word) => word !== "log" && word !== "log-all");
  let end = "to";
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (/^(?:from|to)$/.test(word)) end = word;
    const [key, value] = takePart(word, rest, end);
    if (parts.has(key)) return null;
    parts.set(key, value);
  }
  return [...parts].every(([key, value]) => key === "comment" || /^[\w .:,/+-]*$/.test(value)) ? parts : null;
}

/** `end` is the end of the rule that a port belongs to. A word that is no keyword is the short form of a destination port. */
function takePart(word: string, rest: string[], end: string): readonly [key: string, value: string] {
  if (word === "in" || word === "out") return [word, (rest[0] === "on" && rest.splice(0, 2)[1]) || ""];
  if (word === "port" || word === "app") return [`${end} port`, rest.shift() ?? ""];
  return /^(?:from|to|proto|comment)$/.test(word) ? [word, rest.shift() ?? ""] : ["to port", word];
}

function parsePorts(word: string) {
  const [name = "", stated] = word.toLowerCase().split("/");
  const [numbers = "", usual] = (NAMED_PORTS.get(name) ?? name).split("/");
  const isNamed = numbers !== name;
  return /^\d+(?:[,:]\d+)*$/.test(numbers) ? { numbers, protocol: stated ?? usual, isNamed } : null;
}
