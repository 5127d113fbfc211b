import { combine, ESTABLISHED, INVALID, openChain, unreadTest } from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { IPV4 } from "#model/ip/index.js";
import { type EntryKind, listEntries } from "./entries.js";
import { type FirewalldReading, isYes, reportUnread } from "./matches.js";
import type { ZoneMember } from "./members.js";
import { attributeOf, childrenOf, type XmlElement } from "./xml.js";

/** A place where firewalld sees packets. Its chains are named as in `nft list table inet firewalld`. */
interface Hook {
  readonly name: string;
  readonly kind: EntryKind;
  readonly prefix: string;
}

const INPUT: Hook = { name: "INPUT", kind: "filter", prefix: "filter_IN_" };
const FORWARD: Hook = { name: "FORWARD", kind: "filter", prefix: "filter_FWD_" };
const OUTPUT: Hook = { name: "OUTPUT", kind: "filter", prefix: "filter_OUT_" };
const PREROUTING: Hook = { name: "PREROUTING", kind: "dnat", prefix: "nat_PRE_" };
const POSTROUTING: Hook = { name: "POSTROUTING", kind: "snat", prefix: "nat_POST_" };
const NAT_OUTPUT: Hook = { name: "OUTPUT", kind: "dnat", prefix: "nat_OUT_" };

interface Line {
  readonly text: string;
  readonly source: Source;
  readonly isImplicit?: boolean;
}

interface Writing extends FirewalldReading {
  readonly members: readonly ZoneMember[];
}

/**
 * Writes the chains of the zones and policies that packets can meet; `build_default_rules` and `build_policy_chain_rules` in
 * firewall/core/nftables.py. They are a table of their own, so no other program's rule can accept what they reject.
 */
export function writeChains(writing: Writing): void {
  const { setup, members } = writing;
  const { value: fallback, source } = setup.defaultZone;
  const policies = [...setup.policies]
    .filter(([, root]) => childrenOf(root, "disable").length === 0)
    .flatMap(([name, root]) => writePolicy(writing, name, root))
    .sort((a, b) => a.priority - b.priority);
  const jumps = (hook: Hook, isEarly: boolean): readonly Line[] =>
    policies.flatMap((each) => (each.hook === hook && each.priority < 0 === isEarly ? each.lines : []));
  for (const [zone, root] of setup.zones)
    if (zone === fallback || members.some((member) => member.zone === zone))
      for (const [hook, lines] of listZoneRules(writing, zone, root))
        write(writing, hook, hook.prefix + zone, [
          ...jumps(hook, true),
          ...lines,
          ...jumps(hook, false),
          ...listEnd(writing, hook, zone, root),
        ]);
  for (const hook of [INPUT, FORWARD, PREROUTING, POSTROUTING]) {
    const side = hook === POSTROUTING ? "to" : "from";
    const name = `${hook.kind === "filter" ? "filter" : "nat"}_${hook.name}_ZONES`;
    write(writing, hook, name, [
      ...members.flatMap((member) => linesOf(member, member[side], `-g ${hook.prefix}${member.zone}`)),
      { text: `-g ${hook.prefix}${fallback}`, source },
    ]);
    write(writing, hook, hook.name, [...listStart(writing, hook), { text: `-j ${name}`, source }]);
  }
  for (const hook of [OUTPUT, NAT_OUTPUT])
    write(writing, hook, hook.name, [
      ...listStart(writing, hook),
      ...jumps(hook, true),
      ...jumps(hook, false),
    ]);
}

function write({ draft, setup }: Writing, { kind }: Hook, name: string, lines: readonly Line[]): void {
  const table = kind === "filter" ? "firewalld" : "nat";
  openChain(draft, table, name, setup.defaultZone.source);
  for (const { text, source, isImplicit } of lines)
    draft.rules.push({ verb: "append", table, name, text, source, ...(isImplicit && { isImplicit }) });
}

function linesOf(
  { source, isImplicit }: Pick<ZoneMember, "source" | "isImplicit">,
  tests: readonly string[],
  target: string,
): readonly Line[] {
  return combine(tests, target).map((text) => ({ text, source, isImplicit }));
}

/** Since 2.3, `StrictForwardPorts` accepts only the translations that firewalld has made itself. */
function listStart({ setup }: Writing, hook: Hook): readonly Line[] {
  if (hook.kind !== "filter") return [];
  const isStrict = isYes(setup.settings.get("StrictForwardPorts")?.value);
  const translated = `-m conntrack --ctstate DNAT ${isStrict ? unreadTest("StrictForwardPorts") : ""}`.trim();
  const rules =
    hook === OUTPUT
      ? combine([ESTABLISHED, "-o lo"], "-j ACCEPT")
      : [...combine([ESTABLISHED, translated, "-i lo"], "-j ACCEPT"), `${INVALID} -j DROP`];
  return rules.map((text) => ({ text, source: setup.defaultZone.source }));
}

/** A zone's services and rich rules are only for packets to the host; `_rich_rule_to_policies` in firewall/core/fw_zone.py. */
function listZoneRules(writing: Writing, zone: string, root: XmlElement): ReadonlyMap<Hook, readonly Line[]> {
  const entries = listEntries(writing, root);
  const ofKind = (hook: Hook): readonly Line[] => entries.filter(({ kind }) => kind === hook.kind);
  const forwards = childrenOf(root, "forward").length > 0;
  const inside = writing.members.filter(
    (member) => forwards && member.zone === zone && !member.to.includes("-o +"),
  );
  return new Map([
    [INPUT, ofKind(INPUT)],
    [FORWARD, inside.flatMap((member) => linesOf(member, member.to, "-j ACCEPT"))],
    [PREROUTING, ofKind(PREROUTING)],
    [POSTROUTING, ofKind(POSTROUTING)],
  ]);
}

const ZONE_TARGETS = new Map([
  ["default", "REJECT"],
  ["%%REJECT%%", "REJECT"],
  ["REJECT", "REJECT"],
  ["DROP", "DROP"],
  ["ACCEPT", "ACCEPT"],
]);

/** The target of a zone, after its rule for ICMP. */
function listEnd(writing: Writing, hook: Hook, zone: string, root: XmlElement): readonly Line[] {
  if (hook.kind !== "filter") return [];
  const { settings, defaultZone } = writing.setup;
  const target = attributeOf(root, "target") || "default";
  const verdict = ZONE_TARGETS.get(target);
  // Since 2.0, priorities change the order of zones.
  const isReordered = ["ingress", "egress"].some(
    (side) => Number(attributeOf(root, `${side}-priority`)) !== 0,
  );
  if (verdict === undefined || isReordered)
    return hook === INPUT ? reportUnread(writing, root, "a zone with a known target and no priority") : [];
  // Before 1.0, this setting hands a packet on to the next zone. Later versions ignore it.
  const drifts = isYes(settings.get("AllowZoneDrifting")?.value) && zone !== defaultZone.value;
  const rules = [
    ...(hook === INPUT ? listIcmpRules(writing, root, target) : []),
    ...(drifts && target === "default" ? [`${unreadTest("AllowZoneDrifting")} -j ACCEPT`] : []),
    `-j ${verdict}`,
  ];
  return rules.map((text) => ({ text, source: root.source }));
}

/** `_icmp_block_inversion` in firewall/core/fw_policy.py. */
function listIcmpRules({ family }: Writing, root: XmlElement, target: string): readonly string[] {
  if (target !== "default" && target !== "ACCEPT") return [];
  const isInverted = childrenOf(root, "icmp-block-inversion").length > 0;
  return [`-p ${family === IPV4 ? "icmp" : "icmpv6"} -j ${isInverted ? "REJECT" : "ACCEPT"}`];
}

interface PolicyJumps {
  readonly hook: Hook;
  readonly priority: number;
  readonly lines: readonly Line[];
}

/** Writes the chains of a policy, and returns the jumps to them. It has none if one of its sides has no member. */
function writePolicy(writing: Writing, name: string, root: XmlElement): readonly PolicyJumps[] {
  const [ingress, egress] = [listSide(writing, root, "ingress-zone"), listSide(writing, root, "egress-zone")];
  if (ingress.length === 0 || egress.length === 0) return [];
  const priority = Number(attributeOf(root, "priority") || -1);
  const target = attributeOf(root, "target") || "CONTINUE";
  if (!Number.isInteger(priority) || !/^(?:CONTINUE|ACCEPT|REJECT|DROP)$/.test(target))
    return reportUnread(writing, root, "a policy with a known target and a priority");
  const entries = listEntries(writing, root);
  return hooksOfPolicy(ingress, egress).flatMap((hook) => {
    const isFinal = hook.kind === "filter" && target !== "CONTINUE";
    const rules = [
      ...entries.filter(({ kind }) => kind === hook.kind),
      ...(isFinal ? [{ text: `-j ${target}`, source: root.source }] : []),
    ];
    if (rules.length === 0) return [];
    const chain = `${hook.prefix}policy_${name}`;
    write(writing, hook, chain, rules);
    const lines = ingress.flatMap((one) =>
      egress.flatMap((other) => {
        const origin = { source: root.source, isImplicit: one.isImplicit || other.isImplicit };
        return linesOf(origin, combine(one.from, other.to), `-j ${chain}`);
      }),
    );
    return { hook, priority, lines };
  });
}

/** `HOST` and `ANY` need no test. Only since 2.0 does a policy for the default zone cover the interfaces that are in no zone. */
function listSide({ members, setup }: Writing, root: XmlElement, side: string): readonly ZoneMember[] {
  return childrenOf(root, side).flatMap((element) => {
    const zone = attributeOf(element, "name");
    const matching = (test: string): ZoneMember => {
      const { source } = element;
      return { zone, from: [test], to: [test], isInterface: false, isImplicit: false, source };
    };
    if (zone === "HOST" || zone === "ANY") return matching("");
    const unbound =
      zone === setup.defaultZone.value ? [matching(unreadTest("policy for the default zone"))] : [];
    const own = members.filter((member) => member.zone === zone);
    return [...doubtIfDeserted(own, setup.zones.get(zone)), ...unbound];
  });
}

/**
 * firewalld 1.3 turns a zone's policies off when NetworkManager takes its last interface, even if the zone still has sources;
 * `_interface` in firewall/core/fw_zone.py.
 */
function doubtIfDeserted(
  members: readonly ZoneMember[],
  zone: XmlElement | undefined,
): readonly ZoneMember[] {
  const namesInterface = zone !== undefined && childrenOf(zone, "interface").length > 0;
  if (!namesInterface || members.some(({ isInterface }) => isInterface)) return members;
  const doubt = (test: string): string =>
    `${test} ${unreadTest("policy for a zone that lost its interface")}`;
  return members.map((member) => ({ ...member, from: member.from.map(doubt), to: member.to.map(doubt) }));
}

/** `_get_table_chains_for_policy_dispatch` in firewall/core/fw_policy.py. */
function hooksOfPolicy(ingress: readonly ZoneMember[], egress: readonly ZoneMember[]): readonly Hook[] {
  const has = (side: readonly ZoneMember[], name: string): boolean => side.some(({ zone }) => zone === name);
  if (has(egress, "HOST")) return has(ingress, "ANY") ? [INPUT, PREROUTING] : [INPUT];
  if (has(ingress, "HOST")) return [OUTPUT, NAT_OUTPUT];
  return [FORWARD, POSTROUTING, ...(egress.some(({ isInterface }) => isInterface) ? [] : [PREROUTING])];
}
