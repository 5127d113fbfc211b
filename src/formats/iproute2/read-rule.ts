import type { Rule, RuleAction, Source } from "#model/index.js";
import { linkName } from "#model/index.js";
import { familyOf, type Prefix, parseIpPrefix } from "#model/ip/index.js";
import { say } from "./messages.js";
import type { FolderReading } from "./reading.js";
import type { RawRule } from "./schema.js";
import type { TableNames } from "./table-names.js";

/** Keys that this reader understands, and those that select nothing. Any other is a selector or action outside the model. */
const UNDERSTOOD: ReadonlySet<string> = new Set([
  "priority",
  "not",
  "src",
  "srclen",
  "dst",
  "dstlen",
  "iif",
  "oif",
  "fwmark",
  "fwmask",
  "table",
  "action",
  "suppress_prefixlen",
  "protocol",
  "iif_detached",
  "oif_detached",
]);

/** The rules of `ip -j rule show`, in their order. */
export function readRules(
  reading: FolderReading,
  raw: readonly RawRule[],
  given: { readonly tables: TableNames; readonly source: Source },
): Rule[] {
  return raw.map((rule) => ({
    priority: rule.priority,
    isInverted: rule.not !== undefined,
    from: readSelector(reading, rule.src, rule.srclen, given.source),
    to: rule.dst === undefined ? null : readSelector(reading, rule.dst, rule.dstlen, given.source),
    incoming: rule.iif === undefined ? null : linkName(rule.iif),
    outgoing: rule.oif === undefined ? null : linkName(rule.oif),
    mark: readMark(rule),
    action: readAction(rule, given.tables),
  }));
}

function readSelector(
  reading: FolderReading,
  text: string,
  length: number | undefined,
  source: Source,
): Prefix | null {
  if (text === "all") return null;
  const whole = length === undefined || text.includes("/") ? text : `${text}/${length}`;
  const network = parseIpPrefix(whole, reading.family);
  if (network !== null && familyOf(network.address) === reading.family) return network;
  reading.errors.push(say.badValue(source, `\`all\` or an ${reading.family.name} prefix`, text));
  return null;
}

function readMark(rule: RawRule): Rule["mark"] {
  if (rule.fwmark === undefined) return null;
  const [value, mask] = rule.fwmark.split("/");
  return { value: Number(value) >>> 0, mask: Number(rule.fwmask ?? mask ?? "0xffffffff") >>> 0 };
}

function readAction(rule: RawRule, tables: TableNames): RuleAction {
  const others = Object.keys(rule).filter((key) => !UNDERSTOOD.has(key));
  if (others.length > 0) {
    const isOfVrf = others.every((key) => key === "l3mdev") && rule.not === undefined;
    if (isOfVrf && rule.action === undefined && rule.suppress_prefixlen === undefined)
      return { kind: "l3mdev" };
    return { kind: "unmodelled", text: JSON.stringify(rule), ...(isOfVrf ? { isOfVrf } : {}) };
  }
  if (rule.action === "blackhole" || rule.action === "unreachable" || rule.action === "prohibit")
    return { kind: rule.action };
  const isLookup = rule.table !== undefined && (rule.action === undefined || rule.action === "to_tbl");
  if (!isLookup) return { kind: "unmodelled", text: JSON.stringify(rule) };
  const suppressed = rule.suppress_prefixlen;
  return {
    kind: "lookup",
    table: tables.numberOf(rule.table ?? "main"),
    suppressPrefixLength: suppressed === undefined || suppressed < 0 ? null : suppressed,
  };
}
