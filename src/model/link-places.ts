import type { Host } from "./host.js";
import type { LinkName } from "./identifiers.js";

type Stages = readonly Pick<Host, "links">[];

/** The names of a host's links in all these stages, in the order in which they appear. Equivalent hosts have matching links at each index. */
export function listLinkNames(stages: Stages): readonly LinkName[] {
  const names = new Set<LinkName>();
  for (const links of new Set(stages.map((stage) => stage.links)))
    for (const { name } of links) names.add(name);
  return [...names];
}

/** What an equivalent host calls one of a host's links. A name that the host does not have stays. */
export function matchLink(name: LinkName, own: Stages, other: Stages): LinkName {
  return listLinkNames(other)[listLinkNames(own).indexOf(name)] ?? name;
}
