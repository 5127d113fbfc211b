import { type NetworkdFile, readUnits } from "#formats/networkd/index.js";
import { addSteps, type BootPlan } from "./boot-plan.js";
import { child, children, type Fact, optionOf, readBoolean, report } from "./fact.js";
import { unnamedLinkIssue } from "./messages.js";
import { renderSections } from "./unit-sections.js";

/** The kinds of unit: the section that each always has, and the one that says which link it is for. */
const KINDS = [
  { option: "links", suffix: "link", main: "Link", naming: "Match" },
  { option: "netdevs", suffix: "netdev", main: "NetDev", naming: "NetDev" },
  { option: "networks", suffix: "network", main: "Network", naming: "Match" },
] as const;

/** Turns `systemd.network` into the files that NixOS writes for it, and lets the reader of systemd-networkd say what they mean. */
export function convertNetworkd(plan: BootPlan, root: Fact): void {
  const network = child(root, "systemd", "network");
  if (!isEnabled(network)) return;
  const files = KINDS.flatMap((kind) =>
    children(child(network, kind.option)).flatMap(([name, unit]) => renderFile(name, unit, kind) ?? []),
  ).sort((a, b) => (a.name < b.name ? -1 : 1));
  const otherLinks = plan.steps.flatMap(({ operation }) =>
    operation.kind === "link-up" ? [operation.link] : [],
  );
  const read = readUnits(files, { isFolder: true, otherLinks });
  addSteps(plan, read.steps);
  plan.dynamicLinks.push(...read.dynamicLinks);
  plan.ipv6.push(...read.ipv6);
  plan.dhcpRanges.push(...read.dhcpRanges);
  for (const issue of read.issues) report(root, issue);
}

function isEnabled(fact: Fact | null): boolean {
  return readBoolean(child(fact, "enable")) !== false;
}

/** A unit that names no link is not taken to be for every link: it may add to one that a module of nixpkgs defines, such as `40-eth0`. */
function renderFile(name: string, fact: Fact, kind: (typeof KINDS)[number]): NetworkdFile | null {
  if (!isEnabled(fact)) return null;
  const { unit, hasGaps } = renderSections(fact, kind.main);
  if (unit.sections.some((section) => section.name === kind.naming && section.entries.length > 0))
    return { name: `${name}.${kind.suffix}`, source: fact.source, unit, hasGaps, issues: [] };
  report(fact, unnamedLinkIssue(optionOf(fact), fact.source));
  return null;
}
