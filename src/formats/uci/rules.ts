import { bootOperation, type ConfigurationDraft, parseMark, readIn } from "#formats/reading/index.js";
import { type LinkName, linkName, type Rule, type RuleAction, type Source } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import { optionReader, readNetwork, readNumber } from "./addresses.js";
import { isTrue, labelOf, optionValue, type UciDocument, type UciSection } from "./document.js";
import { addStep, familyOfSection } from "./draft.js";
import { say } from "./messages.js";
import type { UciTables } from "./tables.js";

/** The names that sections other than interfaces refer to. */
export interface UciNames {
  /** The link of each interface that comes up. */
  readonly links: ReadonlyMap<string, LinkName>;
  readonly tables: UciTables;
  readonly draft: ConfigurationDraft;
}

const ANY = { isInverted: false, from: null, to: null, incoming: null, outgoing: null, mark: null } as const;

/** Adds a rule with only the given selectors. */
export function addRule(
  draft: ConfigurationDraft,
  { unit, source, family }: { readonly unit: string; readonly source: Source; readonly family?: Family },
  rule: Pick<Rule, "priority" | "action"> & Partial<Rule>,
): void {
  addStep(draft, unit, bootOperation({ kind: "rule-add", rule: { ...ANY, ...rule } }, family), source);
}

/** The action of a rule that leads to a table. */
export function lookup(table: number): RuleAction {
  return { kind: "lookup", table, suppressPrefixLength: null };
}

/** Converts `rule` sections into policy rules; `priority` defaults to the rule's position among them (iprule.c, system_iprule). */
export function convertRules({ sections }: UciDocument, names: UciNames): void {
  for (const type of ["rule", "rule6"]) {
    const rules = sections.filter((section) => section.type === type && !isTrue(section, "disabled"));
    for (const [index, section] of rules.entries())
      readIn(familyOfSection(section), names.draft.issues, () => convertRule(section, index + 1, names));
  }
}

const UNMODELLED = ["tos", "uidrange", "ipproto", "sport", "dport", "goto"];
const readMark = optionReader("a mark such as `0x1/0xff`", parseMark);

function convertRule(section: UciSection, place: number, names: UciNames): void {
  const { draft } = names;
  const before = draft.issues.length;
  const priority = readNumber(section, "priority", draft) ?? place;
  const selectors = {
    isInverted: isTrue(section, "invert"),
    from: readNetwork(section, "src", draft),
    to: readNetwork(section, "dest", draft),
    incoming: readLink(section, "in", names),
    outgoing: readLink(section, "out", names),
    mark: readMark(section, "mark", draft),
  };
  const action = readAction(section, names);
  if (draft.issues.length > before || action === null) return;
  const isKnown = action.kind !== "unmodelled";
  if (!isKnown) draft.issues.push(say.rule(section, action.text));
  // With a selector left out, an inverted rule would match fewer packets than it does.
  const isOpen = selectors.isInverted && UNMODELLED.some((option) => optionValue(section, option) !== null);
  addRule(
    draft,
    { unit: labelOf(section), source: section.source, family: familyOfSection(section) },
    { ...(isOpen ? {} : selectors), priority, action },
  );
}

/** netifd adds the rule when that interface is up; `loopback` is in every OpenWrt. */
function readLink(section: UciSection, option: string, { links, draft }: UciNames): LinkName | null {
  const value = optionValue(section, option);
  if (value === null) return null;
  const link = links.get(value.text) ?? (value.text === "loopback" ? linkName("lo") : null);
  if (link === null) draft.issues.push(say.ruleInterface(section, value));
  return link;
}

/** null for a rule that does nothing. */
function readAction(section: UciSection, { tables, draft }: UciNames): RuleAction | null {
  const unmodelled = (option: string): RuleAction => ({
    kind: "unmodelled",
    text: `${option} ${optionValue(section, option)?.text}`,
  });
  const selector = UNMODELLED.find((option) => optionValue(section, option) !== null);
  if (selector !== undefined) return unmodelled(selector);
  const action = optionValue(section, "action")?.text ?? "unicast";
  if (action === "blackhole" || action === "unreachable" || action === "prohibit") return { kind: action };
  if (action !== "unicast") return unmodelled("action");
  const name = optionValue(section, "lookup");
  if (name === null) return null;
  const table = tables(name.text);
  if (table === null) return unmodelled("lookup");
  return { kind: "lookup", table, suppressPrefixLength: readNumber(section, "suppress_prefixlength", draft) };
}
