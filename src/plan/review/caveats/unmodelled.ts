import { KEPT_K3S_FLAGS } from "#formats/commands/index.js";
import {
  addTo,
  type DhcpRange,
  type DynamicLink,
  fixedAddresses,
  type HostId,
  type Issue,
  networkOf,
} from "#model/index.js";
import { contains, formatIp, type Prefix } from "#model/ip/index.js";
import { type Caveat, type GuardedStep, restartsDnsmasq } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { caveat } from "./messages.js";

/** A host property that no plan command sets. */
interface Fact {
  /** Two facts are equal if their identities are. */
  readonly identity: string;
  readonly added: string;
  readonly gone: string;
}

/**
 * Differences between the two sides that no plan command covers: DHCP clients, ranges and reservations, and unmodelled host state. The
 * lines of a host's files are compared in `changed-lines`. A guarded step that restarts dnsmasq loads its ranges.
 */
export function findUnmodelledCaveats(
  before: Network,
  after: Network,
  guardedSteps: readonly GuardedStep[] = [],
): readonly Caveat[] {
  const restarted = new Set(guardedSteps.filter(restartsDnsmasq).map(({ host }) => host));
  const hostsOf = new Map<string, HostId[]>();
  for (const host of after.snapshot.hosts.keys()) {
    const [was = [], is = []] = restarted.has(host) ? [] : listOtherRanges(before, after, host);
    const [old, young] = [factsOf(before, host, was), factsOf(after, host, is)];
    const differing = [
      ...[...young].flatMap(([identity, { added }]) => (old.has(identity) ? [] : [added])),
      ...[...old].flatMap(([identity, { gone }]) => (young.has(identity) ? [] : [gone])),
    ];
    const [first] = differing;
    if (first === undefined) continue;
    const rest = differing.length > 1 ? ` (and ${differing.length - 1} more)` : "";
    const text = `${first.replace(/\.$/, "")}${rest}.`;
    addTo(hostsOf, text, host);
  }
  return [...hostsOf].map(([text, hosts]) => caveat.unmodelled(hosts, text));
}

/**
 * The ranges of a host at both ends, but for those of dnsmasq that only get other bounds in a subnet of their server. The checks and the
 * list of uses judge what those cover, and their file has a caveat of its own.
 */
function listOtherRanges(before: Network, after: Network, id: HostId): readonly (readonly DhcpRange[])[] {
  const [old = [], next = []] = [before, after].map(
    ({ configurations }) => configurations.get(id)?.dhcpRanges,
  );
  const entries = after.fleet?.hosts.find((host) => host.id === id)?.configuration ?? [];
  if (!entries.some(({ dialect }) => dialect === "dnsmasq")) return [old, next];
  const isIn = (subnet: Prefix, { link, first, last }: DhcpRange): boolean =>
    link === null && contains(subnet, first) && contains(subnet, last);
  const served = fixedAddresses(after.snapshot.hosts.get(id))
    .map(networkOf)
    .filter((subnet) => [old, next].every((ranges) => ranges.some((range) => isIn(subnet, range))));
  return [old, next].map((ranges) => ranges.filter((range) => !served.some((subnet) => isIn(subnet, range))));
}

function factsOf(
  { snapshot, configurations }: Network,
  id: HostId,
  ranges: readonly DhcpRange[],
): ReadonlyMap<string, Fact> {
  const { unmodelled = [], reserved = [] } = snapshot.hosts.get(id) ?? {};
  const { issues = [], dynamicLinks = [] } = configurations.get(id) ?? {};
  const ofFiles = new Set(issues.map(({ code }) => code));
  const ofState = unmodelled.filter(
    ({ code, lease }) => !ofFiles.has(code) && !dynamicLinks.some(({ link }) => link === lease?.link),
  );
  const facts = [
    ...reserved.map(noteOf),
    ...dynamicLinks.map(clientOf),
    ...ranges.map(rangeOf),
    ...[...ofState, ...issues.filter(isOfNoLine)]
      .filter(({ severity }) => severity === "unmodelled")
      .map(noteOf),
  ];
  return new Map(facts.map((fact) => [fact.identity, fact]));
}

/** k3s flags whose values are kept are compared by value. */
function isOfNoLine({ code, about, source }: Issue): boolean {
  const flag = code === "k3s/unmodelled-flag" ? (about?.[0] ?? "") : "";
  return (source === null || /^(?:k3s|fleet)\//.test(code)) && !KEPT_K3S_FLAGS.has(flag);
}

function noteOf({ message }: { readonly message: string }): Fact {
  return { identity: message, added: message, gone: `this no longer applies: ${message}` };
}

function clientOf({ source: _, ...client }: DynamicLink): Fact {
  const metric = client.metric === undefined ? "" : ` with metric ${client.metric}`;
  return thingOf(client, `a \`${client.protocol}\` client on \`${client.link}\`${metric}`);
}

function rangeOf({ link, first, last }: DhcpRange): Fact {
  const place = link === null ? "" : ` on \`${link}\``;
  const text = `a DHCP range from \`${formatIp(first)}\` to \`${formatIp(last)}\`${place}`;
  return thingOf({ link, first, last }, text);
}

function thingOf(fields: object, text: string): Fact {
  return { identity: JSON.stringify(fields), added: `${text} is added`, gone: `${text} is removed` };
}
