import { KEPT_K3S_FLAGS } from "#formats/commands/index.js";
import { addTo, type DhcpRange, type DynamicLink, type HostId, type Issue } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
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
    const [old, young] = [factsOf(before, host, restarted), factsOf(after, host, restarted)];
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

function factsOf(
  { snapshot, configurations }: Network,
  id: HostId,
  restarted: ReadonlySet<string>,
): ReadonlyMap<string, Fact> {
  const { unmodelled = [], reserved = [] } = snapshot.hosts.get(id) ?? {};
  const { issues = [], dynamicLinks = [], dhcpRanges = [] } = configurations.get(id) ?? {};
  const ofFiles = new Set(issues.map(({ code }) => code));
  const ofState = unmodelled.filter(
    ({ code, lease }) => !ofFiles.has(code) && !dynamicLinks.some(({ link }) => link === lease?.link),
  );
  const facts = [
    ...reserved.map(noteOf),
    ...dynamicLinks.map(clientOf),
    ...(restarted.has(id) ? [] : dhcpRanges.map(rangeOf)),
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
