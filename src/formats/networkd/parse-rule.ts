import {
  familyOfText,
  issueIn,
  onlyIn,
  parseMark,
  parseNetworkText,
  readIn,
} from "#formats/reading/index.js";
import type { DeclaredRule, UnrankedRule } from "#formats/systemd/index.js";
import { linkName, MAIN_TABLE, type Rule } from "#model/index.js";
import { FAMILIES, type Family, IPV6 } from "#model/ip/index.js";
import { NO_KEYS } from "./known-keys.js";
import { say } from "./messages.js";
import { takeTable } from "./parse-table.js";
import { hasRelease, RELEASE } from "./platform.js";
import {
  closeSettings,
  type Settings,
  takeBoolean,
  takeChoice,
  takeNumber,
  takeParsed,
  takeText,
} from "./settings.js";

/** Selectors and actions that the model cannot express: the rule is kept, but its effect is unknown. */
const OPAQUE_KEYS = [
  "TypeOfService",
  "SourcePort",
  "DestinationPort",
  "IPProtocol",
  "SuppressInterfaceGroup",
  "L3MasterDevice",
  "GoTo",
  "User",
] as const;

/** Reads one `[RoutingPolicyRule]` section: a rule for each of its families, or none if networkd ignores it. */
export function parseRuleSection(settings: Settings): readonly DeclaredRule<UnrankedRule>[] {
  const { issues, source } = settings;
  const stated = takeChoice(settings, "Family", ["ipv4", "ipv6", "both"])?.value ?? null;
  const network = takeText(settings, "From") ?? takeText(settings, "To");
  const own = stated === "ipv6" ? IPV6 : familyOfText(network?.value ?? "");
  if (network !== null && (stated === "both" || (stated === "ipv4" && own === IPV6))) {
    issues.push(issueIn(own, say.ruleFamily(source)));
    return [];
  }
  const value = readIn(own, issues, () => parseRule(settings, own));
  return value === null
    ? []
    : (stated === "both" ? FAMILIES : [own]).map((family) => ({ value, source, family }));
}

function parseRule(settings: Settings, family: Family): UnrankedRule | null {
  const rule: UnrankedRule = {
    priority: takeNumber(settings, "Priority")?.value ?? null,
    isInverted: takeBoolean(settings, "InvertRule")?.value ?? false,
    from:
      takeParsed(settings, "From", `an ${family.name} network`, onlyIn(family, parseNetworkText))?.value ??
      null,
    to:
      takeParsed(settings, "To", `an ${family.name} network`, onlyIn(family, parseNetworkText))?.value ??
      null,
    incoming: takeLink(settings, "IncomingInterface"),
    outgoing: takeLink(settings, "OutgoingInterface"),
    mark: takeParsed(settings, "FirewallMark", "a mark such as `7` or `7/255`", parseMark)?.value ?? null,
    action: takeAction(settings),
  };
  closeSettings(settings, NO_KEYS);
  return settings.refused.size > 0 ? null : rule;
}

function takeLink(settings: Settings, key: string): Rule["incoming"] {
  const text = takeText(settings, key);
  return text === null ? null : linkName(text.value);
}

function takeAction(settings: Settings): Rule["action"] {
  const table = takeTable(settings, "Table")?.value ?? MAIN_TABLE;
  const suppressed = takeNumber(settings, "SuppressPrefixLength", 0, 128)?.value ?? null;
  const later = hasRelease(settings.host, RELEASE.ruleTypes) === false ? [] : ["table", "goto", "nop"];
  const type =
    takeChoice(settings, "Type", [...later, "blackhole", "unreachable", "prohibit"])?.value ?? "table";
  const opaque = OPAQUE_KEYS.flatMap((key) => {
    const text = takeText(settings, key);
    return text === null ? [] : [`${key}=${text.value}`];
  });
  const isSimple = opaque.length === 0;
  if (isSimple && (type === "blackhole" || type === "unreachable" || type === "prohibit"))
    return { kind: type };
  if (isSimple && type === "table") return { kind: "lookup", table, suppressPrefixLength: suppressed };
  return { kind: "unmodelled", text: [type, ...opaque, `table ${table}`].join(" ") };
}
