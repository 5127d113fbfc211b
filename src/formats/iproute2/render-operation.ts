import {
  type EtcdOperation,
  type FdbEntry,
  inFamily,
  isOfCutover,
  isOfEtcd,
  type LinkName,
  type Neighbour,
  type Operation,
  readdOperations,
  type StackOperation,
} from "#model/index.js";
import { familyOf, formatIp } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { linkAddWords, linkSetWords } from "./render-link.js";
import {
  addressKeyWords,
  addressWords,
  routeKeyWords,
  routeWords,
  ruleWords,
  type Words,
} from "./render-words.js";

/**
 * The shell command for one kernel operation, as an operator would type it with iproute2 and sysctl; words are quoted as needed. Empty
 * for a non-kernel operation.
 *
 * @example renderOperation(addressAdd) // "ip addr add 10.0.0.1/8 brd + dev eth0"
 */
export function renderOperation(operation: Operation): string {
  return operationCommands(operation).map(shellCommand).join(" && ");
}

function batchOf({ address, routes }: Extract<Operation, { kind: "address-last" }>): readonly Words[] {
  // A line of `ip -batch` takes no `-6`, and the addresses tell the family.
  return readdOperations(address, routes).map((step) =>
    (operationWords(inFamily(step, familyOf(address.ip))) ?? []).filter((word) => word !== "-6"),
  );
}

/** Operations that do not map to exactly one command. */
type Special = EtcdOperation["kind"] | "owner-acts" | "address-last" | `cutover-${string}`;

/**
 * The arguments of the same command, for running it without a shell; null if the operation is not a single command.
 *
 * @example operationWords(addressAdd) // ["ip", "addr", "add", "10.0.0.1/8", "dev", "eth0"]
 */
export function operationWords(operation: Operation): readonly [string, ...string[]] | null {
  if (isOfEtcd(operation) || operation.kind === "owner-acts" || operation.kind === "address-last")
    return null;
  if (isOfCutover(operation)) return null;
  const [program = "ip", ...rest] = wordsOf(operation).map(String);
  return [program, ...rest];
}

/** The arguments of every command of an operation; empty if no command performs it. */
export function operationCommands(operation: Operation): readonly (readonly [string, ...string[]])[] {
  if (operation.kind === "address-last")
    return batchOf(operation).map(([, ...rest]) => ["ip", ...rest.map(String)]);
  if (operation.kind === "cutover-end") {
    // A port that has just come up may not forward yet.
    const round = operation.links.flatMap(announce);
    return round.length === 0 ? [] : [...round, ["sleep", "2"], ...round];
  }
  const words = operationWords(operation);
  return words === null ? [] : [words];
}

/**
 * Gratuitous ARP without `arping`: setting the broadcast address counts as a new MAC address, which `arp_notify` announces
 * (net/core/rtnetlink.c, do_setlink; net/ipv4/devinet.c, inetdev_event).
 */
function announce(link: string): readonly (readonly [string, ...string[]])[] {
  const key = `net.ipv4.conf.${link.replaceAll(".", "/")}.arp_notify`;
  return [
    ["sysctl", "-w", `${key}=1`],
    ["ip", "link", "set", "dev", link, "broadcast", "ff:ff:ff:ff:ff:ff"],
    ["sysctl", "-w", `${key}=0`],
  ];
}

function wordsOf(operation: Exclude<Operation, { kind: Special }>): Words {
  switch (operation.kind) {
    case "link-add":
      return ["ip", "link", "add", ...linkAddWords(operation.link)];
    case "link-delete":
      return ["ip", "link", "del", "dev", operation.link];
    case "link-up":
      return setLink(operation.link, ["up"]);
    case "link-down":
      return setLink(operation.link, ["down"]);
    case "link-mtu":
      return setLink(operation.link, ["mtu", operation.mtu]);
    case "link-mac":
      return setLink(operation.link, ["address", operation.mac]);
    case "link-master":
      return setLink(operation.link, operation.master === null ? ["nomaster"] : ["master", operation.master]);
    case "link-set":
      return setLink(operation.link, linkSetWords(operation));
    case "sysctl":
      return ["sysctl", "-w", `net.ipv4.${operation.key}=${operation.value}`];
    case "ipv6":
      return wordsOfIpv6(operation.operation);
    default:
      return wordsOfLayer3(operation);
  }
}

function wordsOfIpv6(operation: StackOperation): Words {
  if (operation.kind === "sysctl") return ["sysctl", "-w", `net.ipv6.${operation.key}=${operation.value}`];
  const words = wordsOfLayer3(operation);
  return words[0] === "ip" ? words.toSpliced(1, 0, "-6") : words;
}

/** `ip` cannot wait. An address that another host has stays tentative, so the command then fails. */
function waitWords({ link, ip }: Extract<Operation, { kind: "address-wait" }>): Words {
  const show = shellCommand(["ip", "-6", "addr", "show", "dev", link, "to", formatIp(ip)]);
  return ["timeout", 10, "sh", "-c", `while ${show} | grep -q tentative; do sleep 1; done`];
}

type Layer3 = Exclude<Operation, { kind: `link-${string}` | "sysctl" | "ipv6" | Special }>;

function wordsOfLayer3(operation: Layer3): Words {
  switch (operation.kind) {
    case "address-add":
      return ["ip", "addr", "add", ...addressWords(operation.address)];
    case "address-change":
      return ["ip", "addr", "change", ...addressWords(operation.address)];
    case "address-wait":
      return waitWords(operation);
    case "address-delete":
      return ["ip", "addr", "del", ...addressKeyWords(operation), "dev", operation.link];
    case "route-add":
      return ["ip", "route", "add", ...routeWords(operation.route)];
    case "route-append":
      return ["ip", "route", "append", ...routeWords(operation.route)];
    case "route-replace":
      return ["ip", "route", "replace", ...routeWords(operation.route)];
    case "route-cache-flush":
      return ["ip", "route", "flush", "cache"];
    case "route-delete":
      return ["ip", "route", "del", ...routeKeyWords(operation.route)];
    case "rule-add":
      return ["ip", "rule", "add", ...ruleWords(operation.rule)];
    case "rule-delete":
      return ["ip", "rule", "del", ...ruleWords(operation.rule)];
    default:
      return wordsOfLayer2(operation);
  }
}

type Layer2 = Exclude<Layer3, { kind: `address-${string}` | `route-${string}` | `rule-${string}` }>;

function wordsOfLayer2(operation: Layer2): Words {
  switch (operation.kind) {
    case "neighbour-replace":
      return ["ip", "neigh", "replace", ...neighbourWords(operation.neighbour)];
    case "neighbour-delete": {
      const proxy = operation.isProxy === true ? ["proxy"] : [];
      return ["ip", "neigh", "del", ...proxy, formatIp(operation.ip), "dev", operation.link];
    }
    case "neighbour-flush":
      return ["ip", "neigh", "flush", ...(operation.link === null ? ["all"] : ["dev", operation.link])];
    case "fdb-append":
      return [
        "bridge",
        "fdb",
        "append",
        ...fdbWords(operation.entry),
        operation.entry.isPermanent ? "static" : "dynamic",
      ];
    case "fdb-delete":
      return ["bridge", "fdb", "del", ...fdbWords(operation.entry)];
    case "fdb-flush":
      return setLink(operation.link, ["type", "bridge", "fdb_flush"]);
    case "bridge-vlan-add": {
      const flags = [...(operation.isPvid ? ["pvid"] : []), ...(operation.isUntagged ? ["untagged"] : [])];
      return ["bridge", "vlan", "add", ...vlanWords(operation), ...flags, ...selfWords(operation)];
    }
    case "bridge-vlan-delete":
      return ["bridge", "vlan", "del", ...vlanWords(operation), ...selfWords(operation)];
  }
}

function setLink(link: LinkName, words: Words): Words {
  return ["ip", "link", "set", "dev", link, ...words];
}

function neighbourWords(neighbour: Neighbour): Words {
  const ip = formatIp(neighbour.ip);
  if (neighbour.isProxy) return ["proxy", ip, "dev", neighbour.link];
  const mac = neighbour.mac === null ? [] : ["lladdr", neighbour.mac];
  return [ip, ...mac, "dev", neighbour.link, "nud", neighbour.state];
}

type VlanOperation = Extract<Operation, { kind: `bridge-vlan-${string}` }>;

function vlanWords({ link, vlan, lastVlan }: VlanOperation): Words {
  return ["dev", link, "vid", lastVlan > vlan ? `${vlan}-${lastVlan}` : vlan];
}

function selfWords({ isSelf }: VlanOperation): Words {
  return isSelf ? ["self"] : [];
}

function fdbWords(entry: FdbEntry): Words {
  const remote = entry.remote === null ? [] : ["dst", formatIp(entry.remote)];
  const vlan = entry.vlan === null ? [] : ["vlan", entry.vlan];
  return [entry.mac, "dev", entry.link, ...remote, ...vlan, entry.master === null ? "self" : "master"];
}
