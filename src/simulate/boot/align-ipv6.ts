import {
  type Host,
  type HostConfiguration,
  isSameValue,
  linkOf,
  linkOfSysctl,
  mapHosts,
  type Operation,
  startIpv6,
  topLinkOf,
  tryOperation,
} from "#model/index.js";
import type { OpenedChange } from "./change.js";
import { bootAgain, type Network } from "./network.js";

interface Sides<Side> {
  readonly before: Side;
  readonly after: Side;
}

/** Makes the IPv6 of two sets of files comparable. If only one uses it, the other still has what its tools set by themselves. */
export function alignIpv6(ends: OpenedChange): OpenedChange {
  const { before, after } = ends;
  if (
    [before, after].some(({ fleet, directory }) => fleet === null || directory !== undefined) ||
    ends.liveStart !== null
  )
    return ends;
  if (!before.hasIpv6 && !after.hasIpv6) return { ...ends, ...withIpv6Habits(ends) };
  const start = (network: Network): Network =>
    network.hasIpv6 ? network : bootAgain({ ...network, hasIpv6: true });
  return { ...ends, before: start(before), after: start(after) };
}

type Booted = Pick<Network, "snapshot" | "configurations">;

/**
 * Even in a fleet without IPv6, the kernel takes router advertisements on an interface that a plan creates. So a host whose tools prevent
 * that on other interfaces than before gets a stack with just those sysctls.
 */
export function withIpv6Habits<Side extends Booted>({ before, after }: Sides<Side>): Sides<Side> {
  const give = (own: Side, other: Side): Side => ({
    ...own,
    snapshot: mapHosts(own.snapshot, (host) => {
      const [habits, others] = [
        listHabits(own.configurations.get(host.id)),
        listHabits(other.configurations.get(host.id)),
      ];
      const { ipv6, ...bare } = host;
      if (isSameValue([...habits.keys()], [...others.keys()])) return ipv6 === undefined ? host : bare;
      const needed = [...habits].flatMap(([key, habit]) =>
        others.has(key) || hearsRouters(host, key) ? habit : [],
      );
      return needed.reduce(tryOperation, startIpv6(bare));
    }),
  });
  return { before: give(before, after), after: give(after, before) };
}

function listHabits(configuration: HostConfiguration | undefined): ReadonlyMap<string, Operation> {
  const habits = new Map<string, Operation>();
  for (const { operation, habitOf } of configuration?.steps ?? []) {
    if (operation.kind !== "ipv6" || habitOf === undefined || operation.operation.kind !== "sysctl") continue;
    const { key, value } = operation.operation;
    if (linkOfSysctl(key) !== null && key.endsWith(value === 0 ? ".accept_ra" : ".forwarding"))
      habits.set(key, operation);
  }
  return habits;
}

/** A port never sees an advertisement. */
function hearsRouters(host: Host, key: string): boolean {
  const name = linkOfSysctl(key);
  return name !== null && linkOf(host, name) !== null && topLinkOf(host, name) === name;
}
