import {
  type Draft,
  hasNoLink,
  parseMark,
  parseRouteType,
  parseTableName,
  parseUnsigned,
} from "#formats/reading/index.js";
import { formatIPv4, formatPrefix } from "#ip/index.js";
import type { LinkName, Rule, RuleAction } from "#model/index.js";
import { MAIN_TABLE, routeMtuIssue } from "#model/index.js";
import { optionReader, readIPv4, readNetwork, readNumber } from "./addresses.js";
import { isTrue, labelOf, optionValue, type UciSection } from "./document.js";
import { addStep } from "./draft.js";
import { addRoute, type Interface } from "./interfaces.js";
import {
  badValueIssue,
  missingOptionIssue,
  routeInterfaceIssue,
  ruleIssue,
  unknownOptionIssue,
} from "./messages.js";

/** A `route` section that was understood, before its interface is known. */
export interface StaticRoute {
  readonly section: UciSection;
  readonly interfaceName: string;
  readonly add: (up: Interface, draft: Draft) => void;
  readonly length: number;
  readonly metric: number;
  readonly facts: string;
}

/** Reads a `route` section; null where it says nothing that netifd would install, which is reported. */
export function readRoute(section: UciSection, draft: Draft): StaticRoute | null {
  if (isTrue(section, "disabled")) return null;
  const target = optionValue(section, "target");
  const interfaceName = optionValue(section, "interface");
  if (target === null || interfaceName === null) {
    draft.issues.push(missingOptionIssue(section, target === null ? "target" : "interface"));
    return null;
  }
  const destination = readNetwork(section, "target", draft);
  const gateway = readIPv4(section, "gateway", draft);
  const type = optionValue(section, "type") === null ? "unicast" : readType(section, "type", draft);
  if (destination === null || type === null || (gateway === null && optionValue(section, "gateway") !== null))
    return null;
  const metric = readNumber(section, "metric", draft);
  const table = readTable(section, "table", draft);
  const preferredSource = readIPv4(section, "source", draft);
  const mtu = optionValue(section, "mtu");
  if (mtu !== null) draft.issues.push(routeMtuIssue("uci", mtu.text, mtu.source));
  reportUnmodelled(section, ["proto", "valid"], draft);
  const given = {
    destination,
    type,
    gateway,
    preferredSource,
    isOnlink: isTrue(section, "onlink"),
    source: target.source,
    ...(metric === null ? {} : { metric }),
    ...(table === null ? {} : { table }),
    ...(hasNoLink(type) ? { link: null } : {}),
  };
  const facts = `\`${formatPrefix(destination)}\`${gateway === null ? "" : ` via \`${formatIPv4(gateway)}\``}`;
  const add = (up: Interface, into: Draft): void => addRoute(up, given, into);
  return {
    section,
    interfaceName: interfaceName.text,
    add,
    length: destination.length,
    metric: metric ?? 0,
    facts,
  };
}

/** Installs the routes of an interface in netifd's order: longer prefixes first, then lower metrics (interface-ip.c, route_cmp). */
export function addRoutes(routes: readonly StaticRoute[], up: Interface, draft: Draft): void {
  const ordered = [...routes].sort((a, b) => b.length - a.length || a.metric - b.metric);
  for (const route of ordered) route.add(up, draft);
}

/** Reports a route whose interface does not come up. */
export function reportLostRoute(route: StaticRoute, isKnown: boolean, draft: Draft): void {
  const found = isKnown
    ? `\`${route.interfaceName}\`, which does not`
    : `\`${route.interfaceName}\`, which is not in this file`;
  draft.issues.push(routeInterfaceIssue(route.section, found, route.facts));
}

/** Turns a `rule` section into a policy rule; `links` gives the link of an interface that comes up. */
export function convertRule(section: UciSection, links: ReadonlyMap<string, LinkName>, draft: Draft): void {
  if (isTrue(section, "disabled")) return;
  const before = draft.issues.length;
  const priority = readNumber(section, "priority", draft);
  if (priority === null) draft.issues.push(ruleIssue(section, "no number as `priority`"));
  for (const selector of ["tos", "uidrange", "ipproto", "sport", "dport", "goto"]) {
    if (optionValue(section, selector) !== null) draft.issues.push(ruleIssue(section, `\`${selector}\``));
  }
  const rule: Rule = {
    priority: priority ?? 0,
    isInverted: isTrue(section, "invert"),
    from: readNetwork(section, "src", draft),
    to: readNetwork(section, "dest", draft),
    incoming: readRuleLink(section, "in", links, draft),
    outgoing: readRuleLink(section, "out", links, draft),
    mark: readMark(section, "mark", draft),
    action: readAction(section, draft),
  };
  if (draft.issues.length === before)
    addStep(draft, labelOf(section), { kind: "rule-add", rule }, section.source);
}

const readType = optionReader("a route type", parseRouteType);
const readTable = optionReader("a number", (text) => parseTableName(text) ?? parseUnsigned(text));
const readMark = optionReader("a mark such as `0x1/0xff`", parseMark);

function readRuleLink(
  section: UciSection,
  option: string,
  links: ReadonlyMap<string, LinkName>,
  draft: Draft,
): LinkName | null {
  const value = optionValue(section, option);
  if (value === null) return null;
  const link = value.text === "loopback" ? undefined : links.get(value.text);
  if (link === undefined)
    draft.issues.push(ruleIssue(section, `\`${option}\` \`${value.text}\`, which has no link in this file,`));
  return link ?? null;
}

function readAction(section: UciSection, draft: Draft): RuleAction {
  const value = optionValue(section, "action");
  if (value?.text === "blackhole" || value?.text === "unreachable" || value?.text === "prohibit")
    return { kind: value.text };
  if (value !== null)
    draft.issues.push(badValueIssue(section, "action", value, "`blackhole`, `unreachable` or `prohibit`"));
  const table = readTable(section, "lookup", draft) ?? MAIN_TABLE;
  return { kind: "lookup", table, suppressPrefixLength: readNumber(section, "suppress_prefixlength", draft) };
}

function reportUnmodelled(section: UciSection, options: readonly string[], draft: Draft): void {
  for (const option of options) {
    const value = optionValue(section, option);
    if (value !== null) draft.issues.push(unknownOptionIssue(section, option, value));
  }
}
