import {
  combine,
  icmpTests,
  isForeignAddress,
  parseIcmp,
  ruleWord,
  unreadTest,
} from "#formats/netfilter/index.js";
import { type Family, formatIp, IPV4, IPV6 } from "#model/ip/index.js";
import { optionValue, optionValues, type UciSection } from "./document.js";
import type { Fw4 } from "./firewall-reading.js";

/** The text of an option; empty where it is not set. */
export function textOf(section: UciSection, name: string): string {
  return optionValue(section, name)?.text.trim() ?? "";
}

/** The words of an option or list, each with its `!`. */
export function wordsOf(section: UciSection, name: string): readonly string[] {
  const joined = optionValues(section, name).map(({ text }) => text);
  return joined.join(" ").replace(/!\s+/g, "!").match(/\S+/g) ?? [];
}

/** Matches any of the plain words and none of those with `!`; empty if there are no words. */
export function listTest(option: string, words: readonly string[]): string {
  const test = (sign: string, own: readonly string[]): string =>
    own.length === 0 ? "" : `${sign}${option} ${ruleWord(own.join(","))}`;
  const negated = words.filter((word) => word.startsWith("!")).map((word) => word.slice(1));
  return `${test(
    "",
    words.filter((word) => !word.startsWith("!")),
  )} ${test("! ", negated)}`.trim();
}

/** Addresses, networks and interface names; returns no alternatives if all are of the other family. */
export function addressTest(
  { networks, family }: Pick<Fw4, "networks" | "family">,
  option: string,
  words: readonly string[],
): readonly string[] {
  const own = words
    .filter((word) => !isForeignAddress(word, family))
    .flatMap((word) => {
      const sign = word.startsWith("!") ? "!" : "";
      const addresses = networks.get(word.slice(sign.length))?.addresses ?? [];
      return addresses.length === 0
        ? word
        : addresses.map(({ address, length }) => `${sign}${formatIp(address)}/${length}`);
    });
  return own.length === 0 && words.length > 0 ? [] : [listTest(option, own)];
}

/** One alternative for each protocol: ports count for TCP and UDP alone, types for ICMP. */
export function protocolTests(section: UciSection, ports: string, family: Family): readonly string[] {
  const given = wordsOf(section, "proto").map((word) => word.toLowerCase());
  if (given.some((word) => word.startsWith("!")))
    return [given.map((word) => listTest("-p", [word])).join(" ")];
  const isAll = section.type === "nat" && ports.trim() === "";
  const types = wordsOf(section, "icmp_type").map((type) => listTest("--icmp-type", [type]));
  return (given.length > 0 ? given : [isAll ? "all" : "tcpudp"]).flatMap((protocol) => {
    if (protocol === "tcpudp") return combine(["-p tcp", "-p udp"], ports);
    if (/^(?:tcp|udp|6|17)$/.test(protocol)) return combine(`-p ${protocol}`, ports);
    if (family !== IPV4 && /^(?:icmp|1|icmpv6|ipv6-icmp|58)$/.test(protocol)) return icmpv6Tests(section);
    if (/^(?:icmp|1)$/.test(protocol) && types.length > 0) return combine("-p icmp", types);
    return /^(?:all|any|\*)$/.test(protocol) ? "" : `-p ${ruleWord(protocol)}`;
  });
}

/** `icmp` includes ICMPv6, unless the section lists only types that IPv6 lacks and names no family. */
function icmpv6Tests(section: UciSection): readonly string[] {
  const given = wordsOf(section, "icmp_type");
  const types = given.filter((type) => parseIcmp(type, IPV6) !== null);
  if (types.length > 0) return icmpTests(IPV6, ...types.map(ruleWord));
  return given.length > 0 && textOf(section, "family") === "" ? [] : ["-p icmpv6"];
}

/** The ports that a section matches; the option for the destination port varies. */
export function portTest(section: UciSection, destination: string): string {
  return `${listTest("--sport", wordsOf(section, "src_port"))} ${listTest("--dport", wordsOf(section, destination))}`.trim();
}

/** Options that narrow a rule by properties that a flow does not have; fw4 ignores unknown names. */
const UNREAD = /^(?:extra(?:_src|_dest)?|helper|dscp|(?:start|stop)_(?:date|time)|weekdays|monthdays)$/;

/** A test for such options in a section; empty if it has none. */
export function unreadOptions({ options }: UciSection, except = ""): string {
  const names = options.map(({ name }) => name).filter((name) => UNREAD.test(name) && name !== except);
  return names.length === 0 ? "" : unreadTest(`option ${names.join(", ")}`);
}

/** All match conditions of a `rule`, `redirect` or `nat`, given the options that contain its destination. */
export function sectionTests(
  fw4: Fw4,
  section: UciSection,
  [address, port] = ["dest_ip", "dest_port"],
): readonly string[] {
  const macs = wordsOf(section, "src_mac").map((mac) => `-m mac ${listTest("--mac-source", [mac])}`);
  const mark = listTest("--mark", wordsOf(section, "mark"));
  return combine(
    addressTest(fw4, "-s", wordsOf(section, "src_ip")),
    addressTest(fw4, "-d", wordsOf(section, address)),
    protocolTests(section, portTest(section, port), fw4.family),
    macs.every((test) => test.includes("!")) ? macs.join(" ") : macs.filter((test) => !test.includes("!")),
    mark && `-m mark ${mark}`,
    setTest(fw4, section),
    unreadOptions(section),
  );
}

function setTest({ sets }: Fw4, section: UciSection): readonly string[] {
  const [word, ...given] = wordsOf(section, "ipset").flatMap((each) => each.split(","));
  if (word === undefined) return [""];
  const sides = sets.get(word.replace(/^!/, ""));
  if (sides === undefined) return [];
  if (sides === null) return [unreadTest(`ipset ${word}`)];
  const asked = sides.map((side, index) => ((given[index] ?? side) === "src" ? "src" : "dst"));
  return [`-m set ${listTest("--match-set", [word])} ${asked.join(",")}`];
}
