import { familyOfCommand, parseIpCommand } from "#formats/commands/index.js";
import { err, type LinkName, linkName, type Operation, ok, operation, type Result } from "#model/index.js";
import {
  broadcastOf,
  classfulLength,
  type Family,
  IPV6,
  type Ip,
  parseCidr,
  parseIPv4,
  parseNetmask,
  prefix,
} from "#model/ip/index.js";
import { switchArp } from "./arp.js";
import { type CommandReading, deleteAddresses, prependRoute, withState } from "./command-context.js";
import type { IfupdownDraft } from "./draft.js";

/** route(8) of net-tools. */
export function readRoute(words: readonly string[], draft: IfupdownDraft): CommandReading {
  const [action, ...rest] = words.filter(
    (word, index) => !/^-[nv46A]$|^--inet6?$/.test(word) && words[index - 1] !== "-A",
  );
  if (action !== "add" && action !== "del" && action !== "delete")
    return action === undefined ? ok([]) : err("`route` is only supported with `add` and `del`");
  const values = readRouteWords(rest.filter((word) => word !== "-net" && word !== "-host"));
  const read = values.ok
    ? routeOperation(action === "add" ? "add" : "del", values.value, familyOfCommand(words))
    : values;
  const [first] = read.ok ? read.value : [];
  return first?.kind === "route-add" ? prependRoute(draft, first.route) : read;
}

function readRouteWords(words: readonly string[]): Result<ReadonlyMap<string, string>, string> {
  const values = new Map<string, string>();
  for (let index = 0; index < words.length; index += 1) {
    const word = words[index] === "gateway" ? "gw" : (words[index] ?? "");
    const takesValue = ["gw", "netmask", "metric", "dev"].includes(word);
    const name = takesValue ? word : values.has("to") ? "dev" : "to";
    if (takesValue) index += 1;
    const value = words[index];
    if (value === undefined || values.has(name))
      return err(`the \`route\` argument \`${word}\` is not modelled`);
    values.set(name, value);
  }
  return ok(values);
}

function routeOperation(
  action: "add" | "del",
  values: ReadonlyMap<string, string>,
  family: Family,
): CommandReading {
  const to = values.get("to") ?? "";
  const mask = values.get("netmask");
  const length = mask === undefined ? null : parseNetmask(mask);
  const address = parseIPv4(to);
  if (mask !== undefined && (length === null || address === null))
    return err(`netmask \`${mask}\` is not modelled`);
  if (address !== null && length !== null && prefix(address, length).address !== address)
    return err({
      kind: "host-bits",
      why: `\`${to}\` has host bits set, so \`route\` rejects it`,
    });
  const destination = length === null ? to.replace(/^0\.0\.0\.0$/, "default") : `${to}/${length}`;
  const words =
    family === IPV6 ? ipv6Words(action, destination, values.has("metric")) : ["route", action, destination];
  for (const [name, keyword] of [
    ["gw", "via"],
    ["dev", "dev"],
    ["metric", "metric"],
  ] as const) {
    const value = values.get(name);
    if (value !== undefined && value !== "0.0.0.0") words.push(keyword, value);
  }
  return parseIpCommand(words);
}

/** For IPv6 the default metric is 1, and a route goes behind its equals. */
function ipv6Words(action: string, destination: string, hasMetric: boolean): string[] {
  return [
    "-6",
    "route",
    action === "add" ? "append" : action,
    destination,
    ...(hasMetric ? [] : ["metric", "1"]),
  ];
}

/** Words of ifconfig(8) that have a value, with what `ip link set` calls them. */
const LINK_WORDS: ReadonlyMap<string, string> = new Map([
  ["mtu", "mtu"],
  ["ether", "address"],
  ["txqueuelen", "txqueuelen"],
]);

/** ifconfig(8) of net-tools, as far as boot scripts use it. */
export function readIfconfig([name = "", ...all]: readonly string[], draft: IfupdownDraft): CommandReading {
  const words = all.filter((word) => !/^(?:inet|hw|-?(?:promisc|allmulti|multicast))$/.test(word));
  const [dev = ""] = name.split(":");
  const [, verb, address = ""] = /^(?:inet6 )?(add|del) (\S*:\S*\/\d+)$/.exec(words.join(" ")) ?? [];
  return verb === undefined
    ? readSettings(name, words, draft)
    : parseIpCommand(["address", verb, address, "dev", dev]);
}

function readSettings(name: string, words: string[], draft: IfupdownDraft): CommandReading {
  const [dev = "", label] = name.split(":");
  const values = new Map<string, string>();
  const flags: Operation[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === "netmask" || word === "broadcast") values.set(word, words.shift() ?? "");
    else if (/^-?arp$/.test(word)) switchArp(draft, dev, word === "arp");
    else if (/^\d/.test(word)) values.set("address", word);
    else {
      const read = readFlag(name, word, words);
      if (!read.ok) return read;
      flags.push(...read.value);
    }
  }
  if (values.size === 0) return ok(flags);
  const link = linkName(dev);
  const added = readAddress(link, values);
  if (!added.ok) return added;
  // An address replaces the first one, unless it has its own label (net/ipv4/devinet.c, SIOCSIFADDR).
  return withState(draft, (host) => {
    const replaced = label === undefined ? deleteAddresses(host, link).slice(0, 1) : [];
    return ok([...replaced, ...added.value, { kind: "link-up", link }, ...flags]);
  });
}

/** Consumes the flag's value from `rest`. `down` on an alias removes an address and does not take the link down. */
function readFlag(name: string, word: string, rest: string[]): CommandReading {
  const [dev = "", label] = name.split(":");
  const keyword = LINK_WORDS.get(word);
  if (keyword !== undefined) return parseIpCommand(["link", "set", "dev", dev, keyword, rest.shift() ?? ""]);
  const isFlag = word === "up" || (word === "down" && label === undefined);
  return isFlag
    ? parseIpCommand(["link", "set", "dev", dev, word])
    : err(`the \`ifconfig\` argument \`${word}\` is not modelled`);
}

function readAddress(link: LinkName, values: ReadonlyMap<string, string>): CommandReading {
  const text = values.get("address") ?? "";
  if (text === "0" || text === "0.0.0.0") return ok([]);
  const cidr = parseCidr(text);
  const ip = cidr?.address ?? parseIPv4(text);
  const length = ip === null ? null : lengthOf(ip, values.get("netmask"), cidr?.length);
  if (ip === null || length === null) return err("`ifconfig` with that address is not modelled");
  const broadcast =
    parseIPv4(values.get("broadcast") ?? "") ?? (length <= 30 ? broadcastOf(ip, length) : null);
  return ok([{ kind: "address-add", address: operation.address({ link, ip, length, broadcast }) }]);
}

function lengthOf(ip: Ip, mask: string | undefined, written: number | undefined): number | null {
  return mask === undefined ? (written ?? classfulLength(ip)) : parseNetmask(mask);
}

/** brctl(8) of bridge-utils. */
export function readBrctl([verb = "", bridge = "", ...ports]: readonly string[]): CommandReading {
  if (verb === "addbr") return parseIpCommand(["link", "add", "name", bridge, "type", "bridge"]);
  if (verb !== "addif" && verb !== "delif") return err(`\`brctl ${verb}\` is not modelled`);
  const master = verb === "addif" ? linkName(bridge) : null;
  return ok(ports.map((port) => ({ kind: "link-master", link: linkName(port), master })));
}

/** vconfig(8), with its usual names. */
export function readVconfig([verb = "", lower = "", id = ""]: readonly string[]): CommandReading {
  return verb === "add"
    ? parseIpCommand(["link", "add", "link", lower, "name", `${lower}.${id}`, "type", "vlan", "id", id])
    : err(`\`vconfig ${verb}\` is not modelled`);
}
