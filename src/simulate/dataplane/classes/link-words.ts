import {
  everyStage,
  type Firewall,
  type Host,
  type LinkName,
  listLinkNames,
  memoized,
  roleOfLink,
  type StagedHost,
} from "#model/index.js";
import type { RuleFacts } from "./rule-facts.js";

/** The words that stand for a host's links, by name. A link that is missing is taken by its name. */
export type LinkWords = ReadonlyMap<string, string>;

/** JSON spells such a name as it is. */
const PLAIN_NAME = /^[\w.@-]+$/;

/**
 * Gives each link its position in place of its name, if no packet can tell that name. A name counts if software is known by it, or if a
 * firewall or any other fact that is compared as text may refer to it.
 */
export function findLinkWords(host: StagedHost, rules: ReadonlyMap<Firewall, RuleFacts>): LinkWords {
  const stages = everyStage(host);
  const parts = new Set(stages.flatMap((stage) => listVerbatim(stage, rules)));
  const spelled = [...parts].flatMap((part) => (part === undefined ? [] : [listTokens(part)]));
  const isFree = (name: LinkName): boolean =>
    PLAIN_NAME.test(name) &&
    name !== "lo" &&
    roleOfLink(name) === null &&
    !spelled.some((tokens) => hasStartOf(tokens, name));
  // No link has a slash in its name; net/core/dev.c, dev_valid_name.
  return new Map(
    listLinkNames(stages).flatMap((name, at) => (isFree(name) ? [[name, `/${at}`] as const] : [])),
  );
}

function listVerbatim(host: Host, rules: ReadonlyMap<Firewall, RuleFacts>): readonly (object | undefined)[] {
  const { firewall, wireguard, elected, reserved, routeros, podNetwork, links } = host;
  const attributes = links.map((link) => link.attributes);
  return [firewall && rules.get(firewall), wireguard, elected, reserved, routeros, podNetwork, ...attributes];
}

/** The strings in a value, also those in nested JSON, and without the wildcard at the end of a pattern. */
const listTokens = memoized(
  (part: object): ReadonlySet<string> =>
    new Set(JSON.stringify("shape" in part ? part.shape : part).split(/[\\"*+]+/)),
);

/** Any of the strings may be a pattern for the start of a name. */
function hasStartOf(tokens: ReadonlySet<string>, name: LinkName): boolean {
  return [...name].some((_, last) => tokens.has(name.slice(0, last + 1)));
}
