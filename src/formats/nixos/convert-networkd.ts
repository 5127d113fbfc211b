import { type NetworkdFile, readUnits } from "#formats/networkd/index.js";
import { parseUnitFile, type UnitSection } from "#formats/systemd/index.js";
import { emptyConfiguration, type HostConfiguration, type HostFacts, type Source } from "#model/index.js";
import { type BootPlan, pushStep } from "./boot-plan.js";
import { child, children, type NixFact, optionOf, readBoolean, readText, report } from "./fact.js";
import { interfacesOf, portsOf } from "./interface-facts.js";
import { say } from "./messages.js";
import { renderSections } from "./unit-sections.js";

/** The result of reading the units of `systemd.network`. */
export interface NixosUnits {
  readonly read: HostConfiguration;
  /** The links that one of the units matches. */
  readonly configured: ReadonlySet<string>;
  /** Links of `networking` for which one of the units takes precedence over the `40-LINK.network` of `useNetworkd`. */
  readonly shadowed: ReadonlySet<string>;
}

/** The kinds of unit: the section that each always has, and the one that says which link it is for. */
const KINDS = [
  { option: "links", suffix: "link", main: "Link", naming: "Match" },
  { option: "netdevs", suffix: "netdev", main: "NetDev", naming: "NetDev" },
  { option: "networks", suffix: "network", main: "Network", naming: "Match" },
] as const;

/** The link of each unit that `useNetworkd` writes, with the place of its options, by the name of the unit's file. */
type Generated = ReadonlyMap<string, { readonly link: string; readonly source: Source }>;

/** Converts `systemd.network` into the files that NixOS generates, and passes them to the systemd-networkd reader. */
export function readNetworkdOptions(root: NixFact, host: HostFacts | undefined): NixosUnits {
  const network = child(root, "systemd", "network");
  const networking = child(root, "networking");
  const generated = generatedUnits(networking);
  // udev applies `.link` files without networkd.
  const own = KINDS.filter(({ option }) => option === "links" || isEnabled(network)).flatMap((kind) =>
    children(child(network, kind.option)).flatMap(
      ([name, unit]) => renderFile(`${name}.${kind.suffix}`, unit, kind, generated) ?? [],
    ),
  );
  const daemon = isEnabled(network) ? daemonFile(child(network, "config")) : [];
  if (own.length + daemon.length === 0)
    return { read: emptyConfiguration(), configured: new Set(), shadowed: new Set() };
  // A link uses the first unit that matches it, so the units that NixOS generates must exist, even if empty.
  const empty = [...generated]
    .filter(([name]) => !own.some((file) => file.name === name))
    .map(([name, { link, source }]): NetworkdFile => {
      const unit = { sections: [matchOf(link, source)], malformed: [] };
      return { name, source, unit, hasGaps: false, issues: [] };
    });
  const files = [...own, ...empty].sort((a, b) => (a.name < b.name ? -1 : 1));
  const read = readUnits([...files, ...daemon], {
    isFolder: true,
    otherLinks: linksOf(networking),
    host: host && { ...host, os: "nixos" },
  });
  const ofEmpty = new Set(empty.map(({ name }) => `systemd-networkd ${name}`));
  const steps = read.steps.filter(({ unit }) => !ofEmpty.has(unit));
  const raised = steps.flatMap(({ operation, unit }) =>
    operation.kind === "link-up" ? [{ link: operation.link, unit }] : [],
  );
  const taken = raised.filter(
    ({ link, unit }) => generated.has(`40-${link}.network`) && unit !== `systemd-networkd 40-${link}.network`,
  );
  return {
    read: { ...read, steps },
    configured: new Set(raised.map(({ link }) => link)),
    shadowed: new Set(taken.map(({ link }) => link)),
  };
}

/** `systemd.network.config` is networkd.conf(5); each of its `routeTables` is one `RouteTable=NAME:NUMBER`. */
function daemonFile(config: NixFact | null): readonly NetworkdFile[] {
  if (config === null) return [];
  const { source } = config;
  const { sections } = renderSections(config, "Network").unit;
  const tables = sections.filter(({ name }) => name === "RouteTable").flatMap(({ entries }) => entries);
  const lines = tables.map(({ key, value }) => `RouteTable=${key}:${value}\n`).join("");
  const named = parseUnitFile(`[Network]\n${lines}`, source.file).sections;
  const unit = { sections: [...sections, ...named], malformed: [] };
  return [{ name: "networkd.conf", source, unit, hasGaps: false, issues: [] }];
}

/** Adds what the units do to the boot. */
export function addNetworkd(plan: BootPlan, root: NixFact, { read }: NixosUnits): void {
  for (const step of read.steps) pushStep(plan, step);
  plan.dynamicLinks.push(...read.dynamicLinks);
  plan.ipv6Daemons.unshift(...(read.ipv6Daemons ?? []));
  plan.dhcpRanges.push(...read.dhcpRanges);
  for (const issue of read.issues) report(root, issue);
}

/** nixos/modules/tasks/network-interfaces-systemd.nix names the link in the units of interfaces and of the default gateway. */
function generatedUnits(networking: NixFact | null): Generated {
  if (readBoolean(child(networking, "useNetworkd")) !== true) return new Map();
  const links = [...interfacesOf(networking)];
  const device = child(networking, "defaultGateway", "interface");
  const name = readText(device);
  if (device !== null && name !== null) links.unshift([name, device]);
  return new Map(links.map(([link, { source }]) => [`40-${link}.network`, { link, source }]));
}

function linksOf(networking: NixFact | null): readonly string[] {
  const made = ["bridges", "bonds", "vlans", "macvlans"].flatMap((kind) => children(child(networking, kind)));
  return [...interfacesOf(networking).keys(), ...made.map(([name]) => name), ...portsOf(networking)];
}

function matchOf(link: string, source: Source): UnitSection {
  const entries = parseUnitFile(`[Match]\nName=${link}\n`, source.file).sections.flatMap(
    (section) => section.entries,
  );
  return { name: "Match", source, entries: entries.map((entry) => ({ ...entry, source })) };
}

function isEnabled(fact: NixFact | null): boolean {
  return readBoolean(child(fact, "enable")) !== false;
}

/** A unit that names no link is not assumed to match every link: it may extend one that a nixpkgs module defines. */
function renderFile(
  name: string,
  fact: NixFact,
  kind: (typeof KINDS)[number],
  generated: Generated,
): NetworkdFile | null {
  // A module in place of the unit is reported by the check of the options.
  const isModule = ["function", "path"].includes(fact.value.kind);
  if (isModule || !isEnabled(fact)) return null;
  const { unit, hasGaps } = renderSections(fact, kind.main);
  // A unit that NixOS also generates gets additional lines from `networking`.
  const file = { name, source: fact.source, unit, hasGaps: hasGaps || generated.has(name), issues: [] };
  if (unit.sections.some((section) => section.name === kind.naming && section.entries.length > 0))
    return file;
  const link = generated.get(name)?.link;
  if (link !== undefined)
    return { ...file, unit: { ...unit, sections: [matchOf(link, fact.source), ...unit.sections] } };
  report(fact, say.unnamedLink(fact.source, optionOf(fact)));
  return null;
}
