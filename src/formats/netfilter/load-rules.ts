import {
  cached,
  familyOfRule,
  formatSource,
  type Issue,
  iptablesOf,
  type RuleCommand,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { sayOfRules } from "./file-messages.js";
import { type Option, parseOptions, renderOption } from "./iptables-words.js";
import { named, parseAddressRange, parsePorts } from "./values.js";

/** A host's rules after its boot commands have run. */
export interface LoadedRules {
  /** As `collect` would find them, keyed by snapshot file name; each rule is preceded by a line with its location. */
  readonly files: ReadonlyMap<string, string>;
  readonly issues: readonly Issue[];
}

/** A chain or a set. */
interface Chain {
  /** The policy, or the command that created it. */
  head: RuleCommand;
  rules: RuleCommand[];
}

type Table = Map<string, Chain>;

/** Runs the commands of one family against a kernel that has no rules. */
export function loadRules(all: readonly RuleCommand[], family: Family = IPV4): LoadedRules {
  const commands = all.filter((command) => familyOfRule(command) === family);
  const tool = iptablesOf(family);
  const [newer, legacy] = [new Map<string, Table>(), new Map<string, Table>()];
  const issues = commands.flatMap(({ issue }) => issue ?? []);
  for (const command of commands) {
    const tables = command.isLegacy ? legacy : newer;
    const table = cached(tables, command.table, () => newTable(command));
    const refusal = carryOut(table, command);
    if (refusal !== null && !command.isTolerated) issues.push(sayOfRules.refused(command, refusal));
  }
  const sets = renderSets(newer.get("ipset") ?? new Map());
  newer.delete("ipset");
  const seesBridged = commands.some(({ verb }) => verb === "see-bridged");
  const files = new Map([
    [`${tool}-nft.txt`, [...newer].map(renderTable).join("")],
    [`${tool}-legacy.txt`, [...legacy].map(renderTable).join("")],
    ["nft.json", ""],
    ["ipset.txt", sets],
    ["bridge.txt", `net.bridge.bridge-nf-call-${tool} = ${Number(seesBridged)}\n`],
  ]);
  return { files, issues };
}

const BASES = {
  filter: ["INPUT", "FORWARD", "OUTPUT"],
  security: ["INPUT", "FORWARD", "OUTPUT"],
  nat: ["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"],
  raw: ["PREROUTING", "OUTPUT"],
  mangle: ["PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"],
  ipset: [],
};

function newTable({ table, source }: RuleCommand): Table {
  return new Map(
    (named<readonly string[]>(BASES, table) ?? BASES.mangle).map((name) => [
      name,
      { head: { verb: "policy", table, name, text: "ACCEPT", source }, rules: [] },
    ]),
  );
}

/** Why it is refused, or null. */
function carryOut(table: Table, command: RuleCommand): string | null {
  const { verb, name } = command;
  const chain = table.get(name);
  if (verb === "see-bridged" || verb === "unread") return null;
  if (verb === "new-chain" || verb === "new-set") {
    table.set(name, chain ?? { head: command, rules: [] });
    return chain === undefined || verb === "new-set" ? null : "the chain already exists";
  }
  if (name === "" && (verb === "flush" || verb === "delete-chain")) {
    for (const each of [...table.values()]) change(table, each, command);
    return null;
  }
  return chain === undefined ? "no earlier command creates it" : change(table, chain, command);
}

function change(table: Table, chain: Chain, command: RuleCommand): string | null {
  switch (command.verb) {
    case "policy":
      if (chain.head.verb !== "policy" || !/^(?:ACCEPT|DROP)$/.test(command.text))
        return "the chain cannot have that policy";
      chain.head = command;
      return null;
    case "flush":
    case "flush-set":
      chain.rules = [];
      return null;
    case "delete-chain":
      if (isInUse(table, chain)) return "the chain is in use";
      table.delete(chain.head.name);
      return null;
    default:
      return changeRule(chain.rules, command);
  }
}

function isInUse(table: Table, { head, rules }: Chain): boolean {
  const leadsThere = ({ text }: RuleCommand): boolean => /(?:^| )-[jg] (\S+)/.exec(text)?.[1] === head.name;
  return (
    head.verb === "policy" ||
    rules.length > 0 ||
    [...table.values()].some((each) => each.rules.some(leadsThere))
  );
}

function changeRule(rules: RuleCommand[], command: RuleCommand): string | null {
  const index = indexOf(rules, command);
  const removed = Number(command.verb === "delete" || command.verb === "replace");
  if (index < 0 || index + removed > rules.length) return "the rule does not exist";
  rules.splice(index, removed, ...(command.verb === "delete" ? [] : [command]));
  return null;
}

function indexOf(rules: readonly RuleCommand[], command: RuleCommand): number {
  const { verb, position } = command;
  if (position !== undefined) return position - 1;
  if (verb !== "delete") return verb === "insert" ? 0 : rules.length;
  const meaning = meaningOf(command);
  return rules.findIndex((rule) => meaningOf(rule) === meaning);
}

/** iptables finds a rule however its options are spelt. */
function meaningOf(command: RuleCommand): string {
  const isImplied = ({ name, values }: Option): boolean =>
    name === "-m" && /^(?:tcp|udp|icmp|icmp6)$/.test(values.join());
  return spell(command.text, familyOfRule(command), (option) => !isImplied(option));
}

/** The interfaces, addresses, protocol and ports of a rule, in one spelling. */
export function selectorOf(text: string, family: Family): string {
  return spell(text, family, ({ name }) => /^(?:-[iosdp]|--[sd]ports?)$/.test(name));
}

function spell(text: string, family: Family, counts: (option: Option) => boolean): string {
  const plain = (word: string): string => {
    const range = parseAddressRange(word, family) ?? parsePorts(word);
    return range === null ? word.split(",").sort().join() : `${range.from}-${range.to}`;
  };
  return parseOptions(text.replaceAll("ipv6-icmp", "icmpv6"), family)
    .filter(counts)
    .map((option) => renderOption({ ...option, values: option.values.map(plain) }))
    .sort()
    .join(" ");
}

function renderTable([table, chains]: readonly [string, Table]): string {
  const heads = [...chains].map(([name, { head }]) =>
    head.verb === "policy" ? placed(head, `:${name} ${head.text} [0:0]`) : `:${name} - [0:0]\n`,
  );
  const lines = [...chains].flatMap(([name, { rules }]) =>
    rules.map((rule) => placed(rule, `-A ${name} ${rule.text}`)),
  );
  return `*${table}\n${heads.join("")}${lines.join("")}COMMIT\n`;
}

function renderSets(sets: Table): string {
  return [...sets]
    .flatMap(([name, { head, rules }]) => [
      `create ${name} ${head.text}\n`,
      ...rules.map((member) => placed(member, `add ${name} ${member.text}`)),
    ])
    .join("");
}

/** The text of rules without the locations that `loadRules` has put into it. */
export function withoutPlaces(text: string): string {
  return text.replace(/^# at .*\n/gm, "");
}

function placed({ source }: RuleCommand, line: string): string {
  return `# at ${formatSource(source).replace(/\p{Cc}/gu, " ")}\n${line}\n`;
}
