import { grouped } from "#model/index.js";
import { type Ip, networkPart } from "#model/ip/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { isWhole, type Line } from "../paste/pieces.js";
import type { PolicyFact } from "../paste/routes.js";
import { addressesIn, hostAddressesIn } from "../paste/words.js";
import { namedAll, naming } from "./naming.js";
import {
  by,
  byHost,
  distinct,
  given,
  hostOf,
  linesOf,
  type PasteRule,
  type Suspicion,
  suspect,
} from "./rule.js";

/** The kernel's default rules can be deleted like any other, and a table is used only if a rule selects it. */
export const policyRulesMissing: PasteRule = (evidence) => {
  const lists = grouped(evidence.policy, ({ line }) => line.piece).filter(([{ line }]) =>
    isWhole(line.piece, "rule"),
  );
  const good = lists.find(([{ line }]) => line.piece.isGood)?.slice(0, MAX_RULES) ?? [];
  const needed = byHost(findNeededTables(evidence));
  // If networkd removed them, that is the cause.
  const compared = said(evidence, /networkd/).length > 0 ? [] : good;
  return suspect(lists.map((rules) => ({ rules, line: rules[0].line })))
    .slice(0, MAX_RULES)
    .flatMap(({ rules, line }) => {
      const tables = new Set(rules.map(({ table }) => TABLES[table] ?? table));
      const unused = [...(needed.get(line.piece.host) ?? []), ...compared].filter(
        ({ table }) => !tables.has(TABLES[table] ?? table),
      );
      const isOwn = [...tables].some((table) => !/^(?:local|main|default)$/.test(table));
      const unruled = findUnruled(rules, evidence);
      const lacking = [
        ...(tables.has("local") ? [] : ["0: from all lookup local"]),
        ...(tables.has("main") ? [] : ["32766: from all lookup main"]),
      ];
      const what = [
        namedAll(lacking),
        naming("a rule for table", unused.map(by("table"))) +
          naming(
            ", with",
            unused.flatMap(
              ({ line: { text } }) => text.match(/\b(?:from|to|dev|src|fwmark) (?!all)\S+/g) ?? [],
            ),
          ),
        naming("a per-pod rule for", unruled.map(by("ip"))),
      ].filter((each) => each !== "");
      if (what.length === 0) return rules.length > 3 ? [] : findUnroutedReplies(line, evidence);
      return given(what, () => ({
        // People who show a rule of their own leave out the first line, which every host has.
        basis: what.length === 1 && lacking.length === 1 && tables.has("main") && isOwn ? "sign" : "fault",
        summary: `\`ip rule\` is missing ${what.join(" and ")}, so the kernel never uses those routes.`,
        lines: linesOf([...rules.slice(0, 4), ...unused, ...unruled]),
      }));
    });
};

/** A host with several links has only the kernel's default rules, and the operator has seen replies leave by the wrong link. */
function findUnroutedReplies(rule: Line, evidence: Evidence): readonly Suspicion[] {
  const told = described(
    evidence,
    /\b(?:repl(?:y|ies)|respon\w+|return|outgoing|answers?)\b.{0,40}\b(?:leaves?|go(?:es)? out|sent|routed|via|through)\b/i,
  );
  return given(told, (line) => ({
    basis: "sign",
    summary: `\`ip rule\` has no source-based rule${naming(" for", hostAddressesIn(line.text))}, so all replies use the \`main\` table and leave through its default route.`,
    lines: [rule, line],
  }));
}

const TABLES: Readonly<Record<string, string>> = { 255: "local", 254: "main", 253: "default" };

/** The tables that have routes, or that a file or a script makes a rule for. */
function findNeededTables(evidence: Evidence): readonly Pick<PolicyFact, "line" | "table">[] {
  const filled = suspect(evidence.routes).filter(
    ({ table }) => !/^(?:local|main|default|25[345])$/.test(table),
  );
  const meant = logged(evidence, /^(?:- )?table[=:] ?\d+$|ip (?:-4 )?rule add .*(?:table|lookup) /i).map(
    (line) => ({
      line,
      table: /(?:table|lookup)[=: ]+(\w+)/i.exec(line.text)?.[1] ?? "",
    }),
  );
  // A VRF's rule names no table.
  return logged(evidence, /l3mdev/).length > 0
    ? []
    : distinct([...filled, ...meant], (each) => `${hostOf(each)} ${each.table}`);
}

/** If a CNI creates a rule per pod: the nearby addresses that have no rule, and that either fail or have one in the CNI's log. */
function findUnruled(rules: readonly PolicyFact[], evidence: Evidence): readonly { line: Line; ip: Ip }[] {
  const ruled = new Set(rules.flatMap(({ selector }) => hostAddressesIn(selector)));
  const networks = new Set([...ruled].map((ip) => networkPart(ip, 16)));
  const announced = logged(evidence, /Added \w+ rule for/).flatMap((line) =>
    addressesIn(line.text).map((ip) => ({ line, ip })),
  );
  return rules.filter(({ selector }) => /to [\d.]+$/.test(selector)).length < 2
    ? []
    : [...evidence.failures, ...announced]
        .filter(({ ip }) => !ruled.has(ip) && networks.has(networkPart(ip, 16)))
        .slice(0, 3);
}

/** Each is compared with all that the paste has. */
const MAX_RULES = 50;
