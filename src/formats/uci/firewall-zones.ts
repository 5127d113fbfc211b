import { combine, parseAddressRange, type RuleDraft, ruleWord } from "#formats/netfilter/index.js";
import { newDraft } from "#formats/reading/index.js";
import { type Family, IPV4, parseCidr } from "#model/ip/index.js";
import { readAddresses } from "./addresses.js";
import { optionValues, type UciDocument, type UciSection } from "./document.js";
import type { FirewallZone, Fw4, NetworkFacts } from "./firewall-reading.js";
import { addressTest, listTest, textOf, unreadOptions, wordsOf } from "./firewall-tests.js";
import { bootInterfaces, interfaceLink } from "./interface-links.js";

/** The interfaces of /etc/config/network that come up. Their IPv6 networks are left unknown: most are delegated at run time. */
export function readNetworks(document: UciDocument, family: Family): Fw4["networks"] {
  const quiet = newDraft([]);
  const networks = new Map<string, NetworkFacts>();
  for (const section of bootInterfaces(document, quiet)) {
    const [name, proto] = [section.name ?? "", textOf(section, "proto")];
    const link = interfaceLink(document, section);
    const option = proto === "static" ? "ipaddr" : "addresses";
    const stated =
      family === IPV4 && ["static", "wireguard"].includes(proto) ? readAddresses(section, option, quiet) : [];
    const addresses = stated.map(({ ip, length }) => ({ address: ip, length }));
    if (link !== null) networks.set(name, { link, addresses, zone: textOf(section, "zone") });
  }
  return networks;
}

/** A packet belongs to a zone if both its link and its address do; fw4.uc, parse_zone. */
export function readZone(
  section: UciSection,
  { networks, family }: Pick<Fw4, "networks" | "family">,
): FirewallZone {
  const name = textOf(section, "name");
  const joined = [...networks].flatMap(([network, { zone }]) => (zone === name ? [network] : []));
  const members = [...wordsOf(section, "network"), ...joined].flatMap((word) => {
    const network = networks.get(word.replace(/^!/, ""));
    return network === undefined
      ? []
      : [{ ...network, link: `${word.startsWith("!") ? "!" : ""}${network.link}` }];
  });
  const devices = wordsOf(section, "device").map((device) => device.replace(/\*$/, "+"));
  const links = [...new Set([...members.map(({ link }) => link), ...devices])];
  const subnets = wordsOf(section, "subnet");
  const tests = (link: string, address: string): readonly string[] =>
    links.length + subnets.length === 0
      ? []
      : combine(
          listTest(link, links),
          addressTest({ networks, family }, address, subnets),
          unreadOptions(section, "helper"),
        );
  const addresses = [
    ...members.flatMap((each) => each.addresses),
    ...subnets.flatMap((word) => parseCidr(word) ?? []),
  ];
  return { name, section, from: tests("-i", "-s"), to: tests("-o", "-d"), addresses };
}

/** Records a set of addresses or ports and returns its side; null for any other set, or if a file or daemon fills it. */
export function readSet(draft: RuleDraft, section: UciSection, family: Family): readonly string[] | null {
  const [, side = "src", type] =
    /^(?:(src|dest|dst)_)?(ip|net|port)$/.exec(wordsOf(section, "match").join()) ?? [];
  const entries = optionValues(section, "entry");
  const isPlain = entries.every(({ text }) =>
    type === "port" ? /^[\d-]+$/.test(text) : parseAddressRange(text, family) !== null,
  );
  const name = textOf(section, "name");
  const isFilled = entries.length === 0 || textOf(section, "loadfile") + textOf(section, "timeout") !== "";
  if (type === undefined || isFilled || !isPlain || ruleWord(name) !== name) return null;
  const set = { table: "ipset", name };
  draft.rules.push({
    verb: "new-set",
    ...set,
    text: type === "port" ? "bitmap:port" : "hash:net",
    source: section.source,
  });
  for (const { text, source } of entries)
    draft.rules.push({ verb: "add-member", ...set, text: ruleWord(text), source });
  return [side];
}
