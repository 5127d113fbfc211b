import { sayOfRules } from "#formats/netfilter/index.js";
import { baseName, startOf } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import { emptyConfiguration } from "#model/index.js";
import { findAdvertisers } from "./advertisers.js";
import { convertNetwork } from "./convert.js";
import { convertDhcp } from "./dhcp.js";
import type { ServerAddress } from "./dhcp-pools.js";
import { siblingOf, type UciDocument } from "./document.js";
import { convertFirewall } from "./firewall.js";
import { OF_DHCP, OF_FIREWALL } from "./known-options.js";
import { say } from "./messages.js";
import { asNetifdReads } from "./network-file.js";
import { withUnknownOptions } from "./options.js";
import { parseUci } from "./parse.js";

/**
 * Reads /etc/config/network, `dhcp` or `firewall` from a file tree. The kind is detected from the file name (`network`, `x.dhcp`), else
 * from the sections. For the latter two, links and addresses come from the adjacent `network` file. Never throws.
 */
export function readUci(tree: ConfigurationTree, path: string): HostConfiguration {
  const text = tree.read(path);
  if (text === null)
    return {
      ...emptyConfiguration(),
      issues: [(tree.list(path).length > 0 ? say.folder : say.missingFile)(path)],
    };
  const document = parseUci(text, path);
  switch (kindOf(document)) {
    case "network":
      return convertNetwork(asNetifdReads(document, tree), tree);
    case "dhcp":
      return readDhcp(tree, withUnknownOptions(document, OF_DHCP));
    case "firewall":
      return readFirewall(tree, withUnknownOptions(document, OF_FIREWALL));
    case null:
      return { ...emptyConfiguration(), issues: [...document.issues, say.unknownFile(path)] };
  }
}

const NETWORK_SECTIONS: ReadonlySet<string> = new Set([
  "interface",
  "device",
  "route",
  "globals",
  "switch",
  "rule",
  "bridge-vlan",
]);
const DHCP_SECTIONS: ReadonlySet<string> = new Set(["dhcp", "dnsmasq", "host", "odhcpd"]);

function kindOf(document: UciDocument): "network" | "dhcp" | "firewall" | null {
  const name = baseName(document.file);
  if (name === "network" || name.endsWith(".network")) return "network";
  if (name === "dhcp" || name.endsWith(".dhcp")) return "dhcp";
  if (/(?:^|\.)firewall$/.test(name) || document.sections.some(({ type }) => type === "zone"))
    return "firewall";
  if (document.sections.some((section) => NETWORK_SECTIONS.has(section.type))) return "network";
  return document.sections.some((section) => DHCP_SECTIONS.has(section.type)) ? "dhcp" : null;
}

function readDhcp(tree: ConfigurationTree, document: UciDocument): HostConfiguration {
  const path = siblingOf(document.file, "network");
  const text = tree.read(path);
  if (text === null) return convertDhcp(document, null, tree.host);
  const network = asNetifdReads(parseUci(text, path), tree);
  return {
    ...convertDhcp(document, addressesOf(tree, network), tree.host),
    ipv6Daemons: findAdvertisers(document, network),
  };
}

function readFirewall(tree: ConfigurationTree, document: UciDocument): HostConfiguration {
  const path = siblingOf(document.file, "network");
  const text = tree.read(path);
  if (text !== null && document.sections.length > 0)
    return convertFirewall(document, asNetifdReads(parseUci(text, path), tree), tree);
  const source = startOf(document.file);
  const issue =
    text === null ? sayOfRules.missingFile(source, path) : sayOfRules.cutOff(source, "`config defaults`");
  return { ...emptyConfiguration(), issues: [...document.issues, issue] };
}

/** The first address of each interface, by the unit that its steps carry. */
function addressesOf(tree: ConfigurationTree, network: UciDocument): ReadonlyMap<string, ServerAddress> {
  const first = new Map<string, ServerAddress>();
  for (const { unit, operation } of convertNetwork(network, tree).steps) {
    const name = unit.slice(unit.indexOf(" ") + 1);
    if (operation.kind !== "address-add" || first.has(name)) continue;
    const { link, ip, length } = operation.address;
    first.set(name, { link, ip, length });
  }
  return first;
}
