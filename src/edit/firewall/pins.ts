import { type Host, type HostId, viewOf } from "#model/index.js";
import { FAMILIES, familyOf } from "#model/ip/index.js";
import { type AddressSpan, type HeldRule, listRules, RULE_OWNERS } from "./held-rules.js";
import { ADDRESS_WORD, holds, leaves, type MovedAddress, type MovedAddresses } from "./moves.js";

/** A rule that names addresses which a change takes away. */
export interface RulePin {
  readonly host: HostId;
  readonly rule: HeldRule;
  readonly moves: readonly MovedAddress[];
  /** The subset whose new address appears neither in the rule nor in a similar rule in its chain. */
  readonly open: readonly MovedAddress[];
}

/** The rules, from a host's configuration or the operator, that treat an old address differently from its new one. */
export function findPins(host: Host, renumbering: MovedAddresses): readonly RulePin[] {
  return viewsOf(host, renumbering).flatMap((view) => findPinsIn(view, renumbering));
}

/** Only the families in which an address moves. */
function viewsOf(host: Host, { moves }: MovedAddresses): readonly Host[] {
  return FAMILIES.filter((family) => moves.some(({ from }) => familyOf(from) === family)).map((family) =>
    viewOf(host, family),
  );
}

function findPinsIn(host: Host, renumbering: MovedAddresses): readonly RulePin[] {
  const rules = [...listRules(host, null)];
  const spelled = rules.map((rule) => withMembers(rule, rules));
  return rules.flatMap((rule) => {
    const left = rule.named.map((spans) => leaving(spans, renumbering));
    if (left.every(({ length }) => length === 0)) return [];
    const shape = shapeOf(rule);
    const alike = spelled.filter((other) => other.within === rule.within && shapeOf(other) === shape);
    const isNamed = ({ to }: MovedAddress, at: number): boolean =>
      alike.some(({ named }) =>
        named.every((spans, index) =>
          index === at ? spans.some((span) => holds(span, to)) : includes(spans, rule.named[index]),
        ),
      );
    const open = left.flatMap((moves, at) => moves.filter((move) => !isNamed(move, at)));
    return [{ host: host.id, rule, moves: [...new Set(left.flat())], open }];
  });
}

/** A rule whose only test of an address is an ipset, as if it listed the members. A set with exceptions is left alone. */
function withMembers(rule: HeldRule, rules: readonly HeldRule[]): HeldRule {
  const [test, set, side] = /-m set --match-set (\S+) (src|dst)(?= )/.exec(rule.text) ?? [];
  if (test === undefined || rule.named.length > 0) return rule;
  const members = rules.filter(({ within }) => within === `ipset ${set}`);
  if (members.some(({ text }) => /,| nomatch$/.test(text))) return rule;
  const text = rule.text.replace(test, side === "src" ? "-s" : "-d");
  return { ...rule, text, named: [members.flatMap(({ named }) => named.flat())] };
}

/** Whether no host remains at the addresses in a rule. A network that one host leaves may be meant for the others. */
export function namesNoHost({ rule, open }: RulePin, { held }: MovedAddresses): boolean {
  return rule.named
    .flat()
    .some((span) => open.some(({ from }) => holds(span, from)) && !held.some((ip) => holds(span, ip)));
}

/** The software on these hosts whose own rules name such an address. */
export function findFollowers(hosts: readonly Host[], renumbering: MovedAddresses): readonly string[] {
  const names = (host: Host, owner: string): boolean => {
    for (const { named } of listRules(host, owner))
      if (named.some((spans) => leaving(spans, renumbering).length > 0)) return true;
    return false;
  };
  const views = hosts.flatMap((host) => viewsOf(host, renumbering));
  return RULE_OWNERS.filter((owner) => views.some((view) => names(view, owner)));
}

function leaving(spans: readonly AddressSpan[], { moves, held }: MovedAddresses): readonly MovedAddress[] {
  return moves.filter((move) => spans.some((span) => leaves(span, move, held)));
}

function includes(spans: readonly AddressSpan[], others: readonly AddressSpan[] = []): boolean {
  return others.every((other) => spans.some(({ from, to }) => from <= other.from && other.to <= to));
}

function shapeOf({ text }: HeldRule): string {
  return text
    .replace(ADDRESS_WORD, "")
    .replace(/,(?!\w)| # handle \d+$|(?:-m comment --)?comment (?:"[^"]*"|\S+)|\s/g, "");
}
