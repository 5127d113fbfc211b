import type {
  DhcpEdit,
  DnsWriter,
  EditObstacle,
  LinkDns,
  Proposal,
  SysctlEdit,
} from "#formats/editing/index.js";
import { type ConfigurationTree, type HostConfiguration, isSameList } from "#model/index.js";
import { DHCPCD_METRIC } from "./convert-dhcp.js";
import { NO_DNS_HOOK } from "./convert-dns.js";
import { readFiles } from "./edit-files.js";
import { insertOption, writeString } from "./edit-insert.js";
import type { NixSource } from "./edit-source.js";
import { linkOptions } from "./edit-style.js";
import { isGeneratedModule } from "./generated-module.js";
import { readNixosToEdit } from "./read.js";

/** The names that lead to an option. */
export type OptionNames = readonly string[];

/** Writes the DNS options of an interface's networkd unit if it has them, otherwise `networking.nameservers` and `networking.search`. */
export const writeNixosDns: DnsWriter = (tree, path, dns) => {
  const [sources, configuration] = [readFiles(tree, path), readNixosToEdit(tree, path)];
  const { base } = linkOptions(configuration, dns.link);
  const setList = (items: readonly string[] | null, ofHost: string, key: string): Proposal => {
    if (items === null) return [];
    const value = ["[", ...items.map(writeString), "]"].join(" ");
    const ofUnit = [
      [...base, key.toLowerCase()],
      [...base, "networkConfig", key],
    ].flatMap((option) => replaceOption(sources, option, value));
    if (items.length === 0) return ofUnit;
    return [
      ...ofUnit,
      ...(ofUnit.length > 0 ? replaceOption : setOption)(sources, ["networking", ofHost], value),
    ];
  };
  const lease = dns.usesLease === false ? ignoreLease(sources, configuration, dns) : [];
  return "found" in lease
    ? lease
    : [...setList(dns.servers, "nameservers", "DNS"), ...setList(dns.search, "search", "Domains"), ...lease];
};

function ignoreLease(
  sources: readonly NixSource[],
  configuration: HostConfiguration,
  { link }: LinkDns,
): Proposal | EditObstacle {
  const { base, isNetworkd } = linkOptions(configuration, link);
  if (isNetworkd) return setOption(sources, [...base, "dhcpV4Config", "UseDNS"], "false");
  if (sources.some(({ tokens }) => tokens.some(({ text }) => text.includes(NO_DNS_HOOK)))) return [];
  const lease = configuration.dynamicLinks.find((each) => each.link === link);
  const option = ["networking", "dhcpcd", "extraConfig"];
  if (lease?.metric === DHCPCD_METRIC && replaceOption(sources, option, "").length === 0)
    return setOption(sources, option, writeString(NO_DNS_HOOK));
  return {
    found: `a DHCP client on \`${link}\` that would keep the servers of its lease`,
    source: lease?.source ?? null,
  };
}

/** Sets one key of `boot.kernel.sysctl`. */
export function writeNixosSysctl(
  tree: ConfigurationTree,
  path: string,
  { key, to: value }: SysctlEdit,
): Proposal {
  const written = /^(?:0|[1-9]\d{0,14})$/.test(value) ? value : writeString(value);
  return setOption(readFiles(tree, path), ["boot", "kernel", "sysctl", key], written);
}

/** Switches `useDHCP`, or the IPv4 half of a networkd unit's `DHCP`. */
export function proposeDhcp(
  tree: ConfigurationTree,
  path: string,
  { link, to }: DhcpEdit,
): readonly Proposal[] {
  const [sources, configuration] = [readFiles(tree, path), readNixosToEdit(tree, path)];
  const { base, isNetworkd } = linkOptions(configuration, link);
  if (!isNetworkd) return [setOption(sources, [...base, "useDHCP"], String(to))];
  const isShort = replaceOption(sources, [...base, "DHCP"], "").length > 0;
  const option = isShort ? [...base, "DHCP"] : [...base, "networkConfig", "DHCP"];
  return (to ? ["ipv4", "yes"] : ["no", "ipv6"]).map((value) =>
    setOption(sources, option, writeString(value)),
  );
}

/** A new option goes into the host's first module, because other hosts may import the rest. */
function setOption(sources: readonly NixSource[], option: OptionNames, value: string): Proposal {
  const overridden = sources.filter((source) => isGeneratedModule(source) && hasDefault(source, option));
  const replaced = replaceOption(
    sources.filter((source) => !overridden.includes(source)),
    option,
    value,
  );
  if (replaced.length > 0) return replaced;
  return (
    [overridden.length > 0 ? [] : sources.slice(0, 1), sources].flatMap((some) =>
      insertOption(some, option, () => value),
    )[0] ?? []
  );
}

function hasDefault({ text, bindings }: NixSource, option: OptionNames): boolean {
  return bindings.some(
    ({ path, valueStart, semicolon }) =>
      isSameList(path, option) && /^[\w.]*\bmkDefault\s/.test(text.slice(valueStart, semicolon)),
  );
}

/** Replaces the value of each definition, and keeps its priority. */
export function replaceOption(sources: readonly NixSource[], option: OptionNames, value: string): Proposal {
  return sources.flatMap(({ path, text, bindings }) =>
    bindings
      .filter((binding) => isSameList(binding.path, option))
      .map(({ valueStart, semicolon }) => {
        const [priority = ""] =
          /^[\w.]*\bmk(?:Force|Default|Before|After|Override\s+\d+)\s+/.exec(
            text.slice(valueStart, semicolon),
          ) ?? [];
        return { path, start: valueStart + priority.length, end: semicolon, text: value };
      }),
  );
}
