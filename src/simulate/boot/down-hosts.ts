import {
  configuredAddresses,
  type Fleet,
  type FleetHost,
  type HostId,
  hasNoLogin,
  type Invariant,
  type Snapshot,
} from "#model/index.js";
import { familyOf } from "#model/ip/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import type { OpenedChange } from "./change.js";
import type { Network } from "./network.js";
import { withPodSlices } from "./other-hosts.js";
import { deriveSnapshot } from "./snapshot.js";
import { fleetWithout, snapshotWithout } from "./without-hosts.js";

/**
 * The hosts that have a login but no state in a snapshot. An `operator` whose files give it an address is never among them, since plans
 * protect it. Nor is a host without config files that the fleet file describes or that routes: there would be no telling what depends on it.
 */
export function findDownHosts({ fleet, snapshot }: Network, collected: Snapshot): readonly HostId[] {
  const hasAddress = (state: Snapshot, id: HostId): boolean =>
    configuredAddresses(state.hosts.get(id) ?? { addresses: [] }).some(({ scope }) => scope !== "host");
  const mayBeDown = (host: FleetHost): boolean => {
    if (hasNoLogin(host) || (host.id === fleet?.operator && hasAddress(snapshot, host.id))) return false;
    return host.configuration.length > 0 || (host.role !== "router" && !hasAddress(snapshot, host.id));
  };
  const isRead = (id: HostId): boolean => (collected.hosts.get(id)?.addresses.length ?? 0) > 0;
  return (fleet?.hosts ?? []).flatMap((host) => (mayBeDown(host) && !isRead(host.id) ? host.id : []));
}

/**
 * A change of files for the hosts that run: both ends lose the others, and `down` remembers them. `isLeftOut`: the operator
 * has named them, so the change may differ in their files.
 */
export function setHostsAside(
  ends: OpenedChange,
  hosts: readonly HostId[],
  { isLeftOut = false } = {},
): OpenedChange {
  if (hosts.length === 0) return ends;
  const gone = new Set(hosts);
  const known = ends.down ?? { hosts: [], leftOut: [], whole: ends };
  const down = {
    whole: known.whole,
    hosts: [...known.hosts, ...hosts],
    leftOut: isLeftOut ? [...known.leftOut, ...hosts] : known.leftOut,
  };
  return {
    ...ends,
    before: keepRunning(ends.before, ends.before, gone),
    after: keepRunning(ends.after, ends.before, gone),
    down,
    rulesFirst: ofOthers(ends.rulesFirst, gone),
    requested: ofOthers(ends.requested, gone),
  };
}

function keepRunning(network: Network, start: Network, gone: ReadonlySet<HostId>): Network {
  if (network.fleet === null) return network;
  const fleet: Fleet = {
    ...fleetWithout(withPodSlices(network.fleet, start), gone),
    invariants: network.fleet.invariants.filter((each) => !needsAnswer(each, start.snapshot, gone)),
  };
  const configurations = ofOthers(network.configurations, gone);
  return { ...network, ...deriveSnapshot(fleet, configurations, network.hasIpv6), fleet, configurations };
}

function ofOthers<T>(byHost: ReadonlyMap<HostId, T>, gone: ReadonlySet<HostId>): ReadonlyMap<HostId, T> {
  return new Map([...byHost].filter(([id]) => !gone.has(id)));
}

/** An invariant that names a host matches nothing without it. One that names its address would fail. */
function needsAnswer({ to, expect }: Invariant, { hosts }: Snapshot, gone: ReadonlySet<HostId>): boolean {
  if (expect !== "delivered" || to.kind !== "prefix") return false;
  const { address, length } = to.prefix;
  const addresses = [...gone].flatMap((id) => configuredAddresses(hosts.get(id) ?? { addresses: [] }));
  return length === familyOf(address).bits && addresses.some(({ ip }) => ip === address);
}

/** Collected state without these hosts. One that is left out may have answered then, so its measurements go too. */
export function collectedWithout(collected: Network, hosts: readonly HostId[] = []): Network {
  if (hosts.length === 0) return collected;
  const { snapshot, measurement } = collected;
  const own = hosts.flatMap((id) => configuredAddresses(snapshot.hosts.get(id) ?? { addresses: [] }));
  const addresses = new Set(own.map(({ ip }) => ip));
  const keep = (pairs: readonly MeasuredPair[]) =>
    pairs.filter(({ from, to }) => !hosts.includes(from) && !addresses.has(to));
  return {
    ...collected,
    snapshot: snapshotWithout(snapshot, new Set(hosts)),
    ...(measurement && {
      measurement: {
        ...measurement,
        pairs: keep(measurement.pairs),
        ...(measurement.ipv6 && { ipv6: keep(measurement.ipv6) }),
      },
    }),
  };
}
