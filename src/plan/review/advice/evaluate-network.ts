import { buildCheckInput, type Finding, RULES, runChecks } from "#checks/index.js";
import { type Address, findElected, type Host, isSameValue, mapHosts, type Snapshot } from "#model/index.js";
import { buildStraightEvaluator } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The findings for a network, with locations that can be opened from here, and with untested advice. */
export function evaluateNetwork(network: Network, before?: Network, rules = RULES): readonly Finding[] {
  const { fleet, configurations, issues, placeOf, measurement, balancers, booted = null } = network;
  const { vrrp, heldFiles } = network;
  const snapshot = before === undefined ? network.snapshot : withOwnAddressesFirst(network, before);
  const measured = measurement === undefined ? {} : { measurement };
  const current = before === undefined ? {} : { today: before.snapshot };
  const input = buildCheckInput(
    { snapshot, fleet, configurations, issues, booted, balancers, vrrp, heldFiles, ...measured, ...current },
    buildStraightEvaluator,
  );
  return runChecks(input, rules).map((finding) => ({
    ...finding,
    source: finding.source === null ? null : placeOf(finding.source),
  }));
}

/** A step that changes a node's addresses leaves no elected one ahead of them, so that is what a check would see afterwards. */
function withOwnAddressesFirst({ snapshot }: Network, before: Network): Snapshot {
  const reorder = (host: Host): Host => {
    const old = before.snapshot.hosts.get(host.id);
    if (host.elected === undefined || isSameValue(host.addresses, old?.addresses)) return host;
    const isElected = ({ ip }: Address): number => Number(findElected(host, ip) !== null);
    return { ...host, addresses: host.addresses.toSorted((a, b) => isElected(a) - isElected(b)) };
  };
  return [...snapshot.hosts.values()].some(({ elected }) => elected) ? mapHosts(snapshot, reorder) : snapshot;
}
