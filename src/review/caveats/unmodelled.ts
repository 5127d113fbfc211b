import type { Network } from "#derive/index.js";
import { KEPT_K3S_FLAGS } from "#formats/commands/index.js";
import { formatIPv4 } from "#ip/index.js";
import type { HostConfiguration, HostId, Issue, LinkName } from "#model/index.js";
import type { Caveat } from "#plan-file/index.js";
import { caveat } from "./messages.js";

/** What two sides have differently and no command of a plan speaks of: DHCP, IPv6 that only a boot brings, and whatever was read and is not followed. */
export function findUnmodelledCaveats(before: Network, after: Network): readonly Caveat[] {
  const hostsOf = new Map<string, HostId[]>();
  for (const host of after.snapshot.hosts.keys()) {
    const [old, young] = [factsOf(before, host), factsOf(after, host)];
    const differing = [
      ...young.filter((fact) => !old.includes(fact)),
      ...old.filter((fact) => !young.includes(fact)).map(describeGone),
    ];
    const [first] = differing;
    if (first === undefined) continue;
    const rest = differing.length > 1 ? ` (and ${differing.length - 1} more)` : "";
    const text = `${first.replace(/\.$/, "")}${rest}.`;
    hostsOf.set(text, [...(hostsOf.get(text) ?? []), host]);
  }
  return [...hostsOf].map(([text, hosts]) => caveat.unmodelled(hosts, text));
}

/** A fact is a thing, or the whole sentence of a note. */
function describeGone(fact: string): string {
  return /^(?:a |IPv6 )/.test(fact)
    ? `no longer ${fact}`
    : `this holds today, and not in the target: ${fact}`;
}

function factsOf(network: Network, id: HostId): readonly string[] {
  const configuration = network.configurations.get(id);
  const issues = [...(network.snapshot.hosts.get(id)?.unmodelled ?? []), ...(configuration?.issues ?? [])];
  const reserved = network.snapshot.hosts.get(id)?.reserved ?? [];
  const messages = [...issues.filter(isUnmodelled), ...reserved].map(({ message }) => withoutPlaces(message));
  const links = new Set(network.snapshot.hosts.get(id)?.links.map(({ name }) => name));
  return [
    ...new Set([...messages, ...(configuration === undefined ? [] : configured(configuration, links))]),
  ];
}

/** Flags of k3s whose values are kept are compared by these. */
function isUnmodelled({ severity, code, message }: Issue): boolean {
  const flag = code === "k3s/unmodelled-flag" ? (/`--([a-z-]+)`/.exec(message)?.[1] ?? "") : "";
  return severity === "unmodelled" && !KEPT_K3S_FLAGS.has(flag);
}

/** IPv6 that is set by commands is left to those. */
function configured(
  { ipv6, dhcpRanges }: HostConfiguration,
  links: ReadonlySet<LinkName>,
): readonly string[] {
  const unset = ipv6.filter(
    ({ link, settings }) => settings === undefined || link === null || !links.has(link),
  );
  return [
    ...unset.map(
      ({ link, kind, text }) => `IPv6 ${kind} \`${text}\`${link === null ? "" : ` on \`${link}\``}`,
    ),
    ...dhcpRanges.map(
      ({ link, first, last }) =>
        `a DHCP range from \`${formatIPv4(first)}\` to \`${formatIPv4(last)}\`${link === null ? "" : ` on \`${link}\``}`,
    ),
  ];
}

/** Some messages name a section by its line, which moves with every line above it. */
function withoutPlaces(message: string): string {
  return message.replace(/ at line \d+/g, "");
}
