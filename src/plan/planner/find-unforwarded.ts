import {
  destinationText,
  foldOverlays,
  type Invariant,
  isIpv6Read,
  ownersOf,
  type Snapshot,
  snapshotIn,
} from "#model/index.js";
import {
  contains,
  FAMILIES,
  type Family,
  formatIp,
  formatPrefix,
  IPV4,
  type Ip,
  type Prefix,
} from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { compileHost } from "#simulate/dataplane/index.js";
import { findInvariant } from "./invariants.js";
import { findMovedWays, type MovedWay, routeTo } from "./moved-ways.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { BrokenFlow } from "./plan-outcome.js";

/** VPNs replace the default route by its two halves. */
const HALF = 1;

/**
 * Finds outbound flows that a change moves to a router whose declared networks do not include them. A default route covers only the
 * internet: a network that currently has its own route must be listed. One that only gets its route now is not known to be in use.
 */
export function findUnforwarded(
  before: Network,
  after: Network,
  invariants: readonly Invariant[],
): readonly BrokenFlow[] {
  const inFamily = (network: Network, family: Family): Network => ({
    ...network,
    snapshot: snapshotIn(network.snapshot, family),
  });
  const families = [...before.snapshot.hosts.values()].some(isIpv6Read) ? FAMILIES : [IPV4];
  return families.flatMap((family) =>
    findInFamily(inFamily(before, family), inFamily(after, family), invariants),
  );
}

function findInFamily(
  before: Network,
  after: Network,
  invariants: readonly Invariant[],
): readonly BrokenFlow[] {
  const moved = findMovedWays(before, after, () => outsideOf(before.snapshot, after.snapshot, invariants));
  if (moved.length === 0) return [];
  const owners = ownersOf(before.snapshot);
  const lost = moved.flatMap((way): readonly BrokenFlow[] => {
    const { from, to, router, was, wanted } = way;
    const id = owners.get(was.gateway)?.at(-1);
    const owner = id && before.snapshot.hosts.get(id);
    const beyond = owner === undefined ? null : routeTo(compileHost(owner), to);
    const network = longer(was.destination, beyond?.destination ?? was.destination);
    const isNew = network.length === 0 && wanted.length > HALF;
    const isFree = findInvariant(invariants, { from, to }, new Map())?.expect === "free";
    const isOpen = network.length === 0 && !isDeclared(after, router);
    if (isFree || isNew || isOpen || isTunnelled(after, way) || isForwarded(network, way)) return [];
    const why = sayUnforwarded(router, network, owner?.id ?? formatIp(was.gateway));
    return [{ from, to: formatPrefix(network), before: ["delivered"], after: ["lost"], why }];
  });
  return [...new Map(lost.map((flow) => [`${flow.from} ${flow.to}`, flow])).values()];
}

function outsideOf(before: Snapshot, after: Snapshot, invariants: readonly Invariant[]): readonly Ip[] {
  const [old, young] = [foldOverlays(before), foldOverlays(after)];
  // Traffic that flannel routes does not go through a router. A network behind a tunnel counts like any other.
  const staged = [...old.hosts.values()].map((host) => ({
    id: host.id,
    stages: [host, young.hosts.get(host.id) ?? host].map(
      ({ overlay: _, owners: _owners, ...stage }) => stage,
    ),
  }));
  const named = invariants.flatMap(({ to }) => (to.kind === "prefix" ? [to.prefix] : []));
  return findOutsideAddresses(staged, named);
}

/** Only a change file lists all that a router forwards. `init` lists just the networks for which hosts use it now. */
function isDeclared({ fleet }: Network, router: Ip): boolean {
  return (fleet?.hosts ?? []).some(
    ({ device }) =>
      device?.isStatedByChange &&
      device.links.some(({ addresses }) => addresses.some(({ ip }) => ip === router)),
  );
}

/** Config files alone do not show the routes of the sender's own tunnels. */
function isTunnelled({ configurations }: Network, { from, to, wanted }: MovedWay): boolean {
  return (configurations.get(from)?.tunnels ?? []).some(({ networks }) =>
    networks.some((each) => contains(each, to) && each.length > wanted.length),
  );
}

function longer(one: Prefix, other: Prefix): Prefix {
  return other.length > one.length ? other : one;
}

function isForwarded(network: Prefix, { to, stated }: MovedWay): boolean {
  return stated.some((one) => contains(one, to) && (one.length > 0 || network.length === 0));
}

/** Explains the loss of a flow that the old next hop forwards and the new one is not declared to forward. */
function sayUnforwarded(router: Ip, network: Prefix, old: string): string {
  return `\`${formatIp(router)}\` is not known to forward \`${destinationText(network)}\`, which is now routed via \`${old}\``;
}
