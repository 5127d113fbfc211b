import { matchesGlob } from "#formats/reading/index.js";
import { groupBy } from "#model/index.js";
import type { Boot } from "./boot-state.js";
import type { Template } from "./document.js";
import { addressedLinks } from "./draft.js";

/** Each is compared with each link. */
const MAX_PATTERNS = 100;

/**
 * Confines the uncertainty of such templates to the bridges above their links, unless an address depends on one of those links in
 * another way.
 */
export function confineTemplates(boot: Boot, templates: readonly Template[]): void {
  const { draft } = boot;
  const patterns = templates.flatMap(({ links }) => links ?? []);
  if (draft.flavour !== "ifupdown2" || templates.length === 0 || patterns.length > MAX_PATTERNS) return;
  const touched = linksAbove(boot, patterns);
  const bridges = [...touched].filter((link) => isBridge(boot, link));
  for (const bridge of bridges) touched.delete(bridge);
  if ([...addressedLinks(draft)].some((link) => touched.has(link) && !isVrf(boot, link))) return;
  for (const bridge of bridges) draft.unknownBridges.add(bridge);
  const confined = new Set(templates.flatMap(({ issue, links }) => (links === null ? [] : issue)));
  for (const [index, issue] of draft.issues.entries())
    if (confined.has(issue)) draft.issues[index] = { ...issue, concerns: "route" };
}

/** The links that match the patterns, and all links stacked on them up to the first bridge. */
function linksAbove(boot: Boot, patterns: readonly string[]): Set<string> {
  const names = [...boot.interfaces.byName.keys(), ...boot.masters.keys(), ...boot.ups];
  const links = new Set(names.filter((name) => patterns.some((pattern) => matchesGlob(pattern, name))));
  const uppers = groupBy([...boot.plans], ([, plan]) => plan.lower?.text);
  for (const link of links) {
    const above = [boot.masters.get(link) ?? [], (uppers.get(link) ?? []).map(([name]) => name)].flat();
    for (const upper of isBridge(boot, link) ? [] : above) links.add(upper);
  }
  return links;
}

function isBridge({ plans }: Boot, link: string): boolean {
  return plans.get(link)?.type?.kind === "bridge";
}

/** A VRF has an address in the loopback network, which port settings do not affect. */
function isVrf({ interfaces }: Boot, link: string): boolean {
  return interfaces.byName.get(link)?.options.some(({ name }) => name.text === "vrf-table") === true;
}
