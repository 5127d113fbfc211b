import { bootOperation, type ConfigurationDraft, habitStep, issueIn } from "#formats/reading/index.js";
import { MAIN_TABLE, type Operation, operation, type Source } from "#model/index.js";
import {
  type Cidr,
  IPV6,
  moveIp,
  offsetIp,
  type Prefix,
  parseIPv6,
  parseIPv6Cidr,
  prefix,
} from "#model/ip/index.js";
import {
  isFalse,
  optionValue,
  optionValues,
  optionWords,
  type UciDocument,
  type UciSection,
} from "./document.js";
import type { UciInterface } from "./interface.js";
import { say } from "./messages.js";
import { protocolOf } from "./protocols.js";

/** A prefix that netifd divides among the interfaces with `ip6assign`. */
interface Supply {
  /** What `ip6class` calls it. */
  readonly name: string;
  /** null if it is known only at run time. */
  readonly network: Prefix | null;
  readonly isShared: boolean;
  readonly source: Source;
}

/** The metric of the route that keeps the unused rest of a prefix from looping. */
const LAST_METRIC = 2 ** 31 - 1;

/** Divides `ula_prefix`, each `ip6prefix` and delegated prefixes, and returns what gives an interface its parts; netifd's interface-ip.c. */
export function sharePrefixes(
  document: UciDocument,
  sections: readonly UciSection[],
  draft: ConfigurationDraft,
): (up: UciInterface) => void {
  const supplies = [...document.sections.filter(({ type }) => type === "globals"), ...sections].flatMap(
    suppliesOf,
  );
  const takers = sections.filter((section) => lengthOf(section) >= 48 && lengthOf(section) <= 64);
  const shares = supplies.map(({ name, network, isShared, source }) => {
    const own = takers.filter((section) => {
      const classes = optionWords(section, "ip6class");
      return isShared && (classes.length === 0 || classes.includes(name));
    });
    if (network === null) return { source, parts: new Map(own.map((section) => [section, null])) };
    const route = operation.route({
      destination: network,
      type: "unreachable",
      metric: LAST_METRIC,
      protocol: "static",
      source,
    });
    addHabit(draft, { kind: "route-replace", route }, { unit: "prefixes", source });
    return { source, parts: divide(network, own) };
  });
  return (up) => {
    for (const { source, parts } of shares) {
      const part = parts.get(up.section);
      if (part !== undefined) assign(up, part, source, draft);
    }
  };
}

function suppliesOf(section: UciSection): readonly Supply[] {
  const isGlobal = section.type === "globals";
  const base = { name: isGlobal ? "local" : (section.name ?? ""), isShared: !isFalse(section, "delegate") };
  const { name: proto } = protocolOf(section);
  if (!isGlobal && (proto === "none" || proto === "dhcp")) return [];
  const written = optionValues(section, isGlobal ? "ula_prefix" : "ip6prefix").map(({ text, source }) => {
    const cidr = parseIPv6Cidr(text);
    return { ...base, network: cidr && prefix(cidr.address, cidr.length), source };
  });
  const asks =
    /^(?:dhcpv6|6rd|6to4|ppp|qmi|ncm|mbim|modem)/.test(proto) &&
    optionValue(section, "reqprefix")?.text !== "no" &&
    optionValue(section, "ipv6")?.text !== "0";
  // A dial-up line starts an interface `NAME_6` for its DHCPv6 client.
  const name = /^(?:dhcpv)?6/.test(proto) ? base.name : `${base.name}_6`;
  return asks ? [...written, { ...base, name, network: null, source: section.source }] : written;
}

function lengthOf(section: UciSection): number {
  return Math.trunc(Number(optionValue(section, "ip6assign")?.text));
}

/** Hints come first, by name. The others take the lowest free place, the larger ones first, and shrink until they fit. */
function divide(network: Prefix, sections: readonly UciSection[]): ReadonlyMap<UciSection, Cidr> {
  const parts = new Map<UciSection, Cidr & { readonly start: number; readonly end: number }>();
  const take = (section: UciSection, start: number, length: number): boolean => {
    const end = start + sizeOf(length);
    const isFree =
      end <= sizeOf(network.length) &&
      [...parts.values()].every((part) => part.end <= start || end <= part.start);
    if (isFree)
      parts.set(section, { address: offsetIp(network.address, BigInt(start) << 64n), length, start, end });
    return isFree;
  };
  const weightOf = (section: UciSection): number => Number(optionValue(section, "ip6weight")?.text) || 0;
  const rest = sections
    .toSorted((a, b) => ((a.name ?? "") < (b.name ?? "") ? -1 : 1))
    .filter((section) => {
      const hint = Number.parseInt(optionValue(section, "ip6hint")?.text ?? "", 16);
      return !(hint >= 0 && take(section, hint - (hint % sizeOf(lengthOf(section))), lengthOf(section)));
    });
  for (const section of rest.sort((a, b) => lengthOf(a) - lengthOf(b) || weightOf(b) - weightOf(a))) {
    const ends = [0, ...[...parts.values()].map(({ end }) => end)].sort((a, b) => a - b);
    for (let length = lengthOf(section); length <= 64; length += 1)
      if (ends.some((end) => take(section, Math.ceil(end / sizeOf(length)) * sizeOf(length), length))) break;
  }
  return parts;
}

/** How many /64 networks a prefix has. */
function sizeOf(length: number): number {
  return 2 ** (64 - length);
}

/** Only the first /64 of a part is on the link. */
function assign(up: UciInterface, part: Cidr | null, source: Source, draft: ConfigurationDraft): void {
  const { section, link, unit, metric } = up;
  const suffix = parseIPv6(optionValue(section, "ip6ifaceid")?.text ?? "::1");
  const table = up.tables.IPv6 === MAIN_TABLE ? null : optionValue(section, "ip6table");
  if (table !== null) draft.issues.push(issueIn(IPV6, say.unmodelledOption(section, "ip6table", table)));
  if (part === null || suffix === null) {
    const place = optionValue(section, "ip6assign") ?? section;
    draft.ipv6Daemons.push({
      link,
      role: "assigns",
      protocol: "prefix-delegation",
      hasNoDefault: true,
      source: place.source,
    });
  } else {
    const ip = moveIp(suffix, 64, part.address);
    const address = operation.address({ link, ip, length: part.length, hasNoPrefixRoute: true, source });
    addHabit(draft, { kind: "address-add", address }, { unit, source });
  }
  if (part === null) return;
  const route = operation.route({
    destination: prefix(part.address, 64),
    link,
    metric,
    protocol: "static",
    source,
  });
  addHabit(draft, { kind: "route-replace", route }, { unit, source });
}

function addHabit(
  draft: ConfigurationDraft,
  made: Operation,
  place: { readonly unit: string; readonly source: Source },
): void {
  draft.steps.push(habitStep("netifd", bootOperation(made), place));
}
