import type { Statement } from "#model/filter/index.js";
import { type FilterTable, type Host, type LinkName, linkOf, ownerOfLink } from "#model/index.js";
import { isClusterLink } from "#model/nodes/index.js";

/**
 * Whether a host may masquerade traffic leaving by a link. A node does so for its pods and Docker for its containers, whether or not
 * their rules were read. For other hosts, the rules decide.
 */
export function masquerades(host: Host, name: LinkName, isNode: boolean): boolean {
  const link = linkOf(host, name);
  if (link === null || link.type.kind === "loopback" || isClusterLink(link) || ownerOfLink(link) !== null)
    return false;
  if (isNode) return true;
  if (host.firewall === undefined)
    return (
      !host.isIpv6View && host.links.some((each) => each.hasCarrier && ownerOfLink(each) === "containers")
    );
  return host.firewall.tables.some((table) =>
    table.bases.some(
      ({ hook, name: chain }) => hook === "postrouting" && reaches(table, chain, name, new Set()),
    ),
  );
}

/** Only a rule's matches on the outgoing interface are checked. */
function reaches(table: FilterTable, chain: string, link: LinkName, seen: Set<string>): boolean {
  if (seen.has(chain)) return false;
  seen.add(chain);
  const leads = (statement: Statement): boolean => {
    if (statement.kind === "translate") return statement.side === "source" && statement.address === "own";
    if (statement.kind === "verdict-map") return statement.elements.some(({ value }) => leads(value));
    return "chain" in statement && reaches(table, statement.chain, link, seen);
  };
  const rules = table.chain(chain)?.rules ?? [];
  return rules.some(
    ({ statements }) => !statements.some((each) => excludes(each, link)) && statements.some(leads),
  );
}

function excludes(statement: Statement, link: LinkName): boolean {
  if (statement.kind !== "test") return false;
  const isInverted = statement.test.kind === "not";
  const test = statement.test.kind === "not" ? statement.test.test : statement.test;
  if (test.kind !== "in" || test.key.kind !== "field" || test.key.field !== "outgoing") return false;
  const isListed = test.elements.some(
    ({ key: [pattern] }) =>
      pattern !== undefined &&
      "name" in pattern &&
      (pattern.isPrefix ? link.startsWith(pattern.name) : link === pattern.name),
  );
  return isListed === (test.isNegated !== isInverted);
}
