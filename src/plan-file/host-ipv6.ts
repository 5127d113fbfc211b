import type { Network } from "#derive/index.js";
import { ipv6Words, shellCommand } from "#formats/iproute2/index.js";
import { hostId, type Ipv6Setting, ipv6Settings, type Snapshot } from "#model/index.js";
import { findIpv6Difference, type Ipv6Side } from "#plan/index.js";
import type { HostIpv6 } from "./ipv6-schema.js";
import type { PlanFile } from "./schema.js";

/** What the files of each host set of IPv6 before and after a change, with the commands between the two; hosts without IPv6 are left out. */
export function findHostIpv6(before: Network, after: Network): readonly HostIpv6[] {
  const ends = { before: before.snapshot, after: after.snapshot };
  return [...after.configurations.keys()].flatMap((host) => {
    const [old, now] = [before, after].map(({ configurations }) => {
      const configuration = configurations.get(host);
      return configuration === undefined ? [] : [...ipv6Settings(configuration)];
    }) as [Ipv6Setting[], Ipv6Setting[]];
    if (old.length + now.length === 0) return [];
    const settings = { host, before: old, after: now };
    const { forward, revert } = ipv6Commands(settings, ends);
    return [{ ...settings, commands: forward.map(shellCommand), revert: revert.map(shellCommand) }];
  });
}

/** The two networks of a plan: a setting of a link that is not there is not set. */
interface Ends {
  readonly before: Snapshot;
  readonly after: Snapshot;
}

/** Commands as words, there and back. */
export interface Ipv6Commands {
  readonly forward: readonly (readonly [string, ...string[]])[];
  readonly revert: readonly (readonly [string, ...string[]])[];
}

/** The commands that lead from the one end to the other, make before break on both ways. */
export function ipv6Commands(
  { host, before, after }: Pick<HostIpv6, "host" | "before" | "after">,
  ends: Ends,
): Ipv6Commands {
  const sideOf = (snapshot: Snapshot, settings: readonly Ipv6Setting[]): Ipv6Side => ({
    settings,
    links: new Set(snapshot.hosts.get(hostId(host))?.links.map(({ name }) => name)),
  });
  const [old, now] = [sideOf(ends.before, before), sideOf(ends.after, after)];
  return {
    forward: findIpv6Difference(old, now).map(ipv6Words),
    revert: findIpv6Difference(now, old).map(ipv6Words),
  };
}

/** A host whose commands of IPv6 are not what its settings say, as a sentence; null where all are. */
export function findUntrueIpv6({ ipv6 = [] }: Pick<PlanFile, "ipv6">, ends: Ends): string | null {
  const wrong = ipv6.find((each) => {
    const { forward, revert } = ipv6Commands(each, ends);
    const said = [each.commands, each.revert];
    return String(said) !== String([forward.map(shellCommand), revert.map(shellCommand)]);
  });
  return wrong === undefined ? null : `Host \`${wrong.host}\`: its IPv6 commands do not match its settings.`;
}

/** Where a host may be reached whose IPv6 changes: whoever came by an old address needs a new one. */
export function changedIpv6Addresses({ ipv6 = [] }: Pick<PlanFile, "ipv6">, host: string): readonly string[] {
  const changed = ipv6.filter((each) => each.host === host && changesIpv6([each]));
  const settings = changed.flatMap(({ before, after }) => [...before, ...after]);
  return [...new Set(settings.flatMap((each) => (each.kind === "address" ? each.address : [])))];
}

/** Whether a command of IPv6 is part of the change. */
export function changesIpv6(hosts: readonly HostIpv6[]): boolean {
  return hosts.some(({ commands }) => commands.length > 0);
}
