import { combine, ruleWord, unreadTest } from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { child, children, items, type NixFact, optionOf, readBoolean, withoutReports } from "./fact.js";
import { findGap, type RuleReading, wordOf } from "./firewall-facts.js";
import { namesOf } from "./set-parts.js";

/** Accepts packets that match one of these tests. */
export type Allow = (source: Source, ...tests: readonly string[]) => void;

/** One test for each list item, plus one that may match if the list may have more items. */
export function allowEach(
  reading: RuleReading,
  allow: Allow,
  list: NixFact | null,
  [common, test]: readonly [string, (item: NixFact) => string],
): void {
  if (list === null) return;
  const gap = findGap(reading, () => {
    for (const item of items(list)) allow(item.source, `${common} ${test(item)}`);
  });
  if (gap !== null) allow(list.source, `${common} ${unreadTest(optionOf(list))}`);
}

/** The ports and the ping that `networking.firewall` and the services let in. */
export function allowOpenings(reading: RuleReading, allow: Allow, firewall: NixFact): void {
  // `interfaces.default` replaces the ports for all interfaces, including those of services; firewall.nix, `allInterfaces`.
  const isReplaced = child(firewall, "interfaces", "default") !== null;
  if (!isReplaced) allowPorts(reading, allow, firewall, "");
  for (const [name, own] of children(child(firewall, "interfaces")))
    allowPorts(reading, allow, own, name === "default" ? "" : `-i ${ruleWord(name.replace(/\*$/, "+"))}`);
  if (!isReplaced) allowSsh(reading, allow, firewall.source);
  allowServices(reading, allow);
  if (reading.family === IPV4) allowPing(reading, allow, firewall);
  else
    allow(
      firewall.source,
      "-p icmpv6 ! --icmpv6-type 137 ! --icmpv6-type 139",
      "-d fe80::/64 -p udp --dport 546",
    );
}

/** `allowPing` does not apply to IPv6. */
function allowPing(reading: RuleReading, allow: Allow, firewall: NixFact): void {
  const ping = child(firewall, "allowPing");
  const echo = "-p icmp --icmp-type echo-request";
  const gap = findGap(reading, () => {
    if (ping === null || readBoolean(ping) === true) allow((ping ?? firewall).source, echo);
  });
  if (gap !== null) allow(gap, `${echo} ${unreadTest("networking.firewall.allowPing")}`);
}

function toPort(item: NixFact): string {
  return `--dport ${wordOf(item)}`;
}

function toRange(item: NixFact): string {
  return `--dport ${ruleWord(`${wordOf(child(item, "from"))}:${wordOf(child(item, "to"))}`)}`;
}

function allowPorts(reading: RuleReading, allow: Allow, options: NixFact, link: string): void {
  for (const protocol of ["TCP", "UDP"]) {
    const common = `${link} -p ${protocol.toLowerCase()}`;
    allowEach(reading, allow, child(options, `allowed${protocol}Ports`), [common, toPort]);
    allowEach(reading, allow, child(options, `allowed${protocol}PortRanges`), [common, toRange]);
  }
}

/** sshd opens its ports by default. If these files do not mention it, another module of the host may. */
function allowSsh(reading: RuleReading, allow: Allow, otherwise: Source): void {
  const maybe = `-p tcp --dport 22 ${unreadTest("services.openssh.enable")}`;
  const gap = findGap(reading, () => {
    const sshd = child(reading.root, "services", "openssh");
    const [enable, opens, ports] = [child(sshd, "enable"), child(sshd, "openFirewall"), child(sshd, "ports")];
    if (opens !== null && readBoolean(opens) !== true) return;
    if (enable === null) allow(otherwise, maybe);
    else if (readBoolean(enable) !== true) return;
    else if (ports === null) allow(enable.source, "-p tcp --dport 22");
    else allowEach(reading, allow, ports, ["-p tcp", toPort]);
  });
  if (gap !== null) allow(gap, maybe);
}

/** The UDP ports that the modules of these services open without being asked. */
const OPENED_UNASKED: ReadonlyMap<string, string> = new Map([
  ["avahi", "--dport 5353"],
  ["kubernetes", "--dport 8285,8472"],
  ["mosh", "--dport 60000:61000"],
  ["zerotierone", "--dport 9993"],
]);

/** nixpkgs defines which ports a service opens: they may be any ports, but only the cluster's own services open cluster ports. */
function allowServices(reading: RuleReading, allow: Allow): void {
  // A service that cannot be read says nothing of the network.
  const quiet = withoutReports(reading.root);
  const allowAny = (fact: NixFact, ports: string): void =>
    allow(fact.source, ...combine(["-p tcp", "-p udp"], ports, unreadTest(optionOf(fact))));
  const groups = [
    child(quiet, "services"),
    child(quiet, "programs"),
    child(quiet, "services", "prometheus", "exporters"),
    child(quiet, "services", "redis", "servers"),
    child(quiet, "programs", "steam"),
  ];
  for (const [name, service] of groups.flatMap(children)) {
    const switches = namesOf(service.value).filter((option) => /^open\w*(?:Firewall|Ports?)$/.test(option));
    const unasked = switches.length === 0 ? OPENED_UNASKED.get(name) : undefined;
    const opens = switches
      .map((option) => child(service, option))
      .find((fact) => fact && readBoolean(fact) !== false);
    if (name === "openssh" || !(opens || unasked) || readBoolean(child(service, "enable")) === false)
      continue;
    if (unasked) allow(service.source, `-p udp ${unasked} ${unreadTest(optionOf(service))}`);
    if (!opens) continue;
    const others = /^(?:etcd|k3s|rke2|kube|flannel)/.test(name) ? "" : NOT_OF_CLUSTER;
    allowAny(opens, others);
  }
  for (const fact of findPublishers(quiet)) allowAny(fact, NOT_OF_CLUSTER);
  allowVrrp(quiet, allow);
}

/** nixos/modules/services/networking/keepalived/default.nix */
function allowVrrp(root: NixFact, allow: Allow): void {
  const keepalived = child(root, "services", "keepalived");
  const opens = child(keepalived, "openFirewall");
  if (opens !== null && readBoolean(opens) !== false && readBoolean(child(keepalived, "enable")) !== false)
    allow(opens.source, "-p 112");
}

/** Containers and Nebula networks each have their own ports. */
function findPublishers(root: NixFact): readonly NixFact[] {
  return [
    child(root, "virtualisation", "oci-containers", "containers"),
    child(root, "services", "nebula", "networks"),
  ].flatMap((fact) => children(fact)[0]?.[1] ?? []);
}

const NOT_OF_CLUSTER = "! --dport 2379,2380,6443,8472,9345,10250";
