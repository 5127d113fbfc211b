import { distinctBy, type Host, mapHosts, type Snapshot, type Traffic, viewOf } from "#model/index.js";
import { contains, FAMILIES, formatIp, type Ip, type Prefix, prefixKey } from "#model/ip/index.js";
import { PART_OF_INTERNET } from "#plan/differential/index.js";
import { listGivenUp } from "#plan/file/index.js";
import { reopenChange } from "#plan/safety/index.js";
import { type FlowEnd, type FlowUse, listUses } from "#plan/uses/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { LiveTraffic } from "./read-connections.js";

const DNS_PORT = 53;

/** The connections that a plan must keep, of those that the hosts have now. */
export function listLiveUses(
  ready: Pick<ReadyPlan, "plan" | "ends">,
  live: Snapshot,
  traffic: LiveTraffic,
): readonly FlowUse[] {
  const change = reopenChange(ready);
  const { before, intent } = change;
  const rerouted = listRerouted(ready.ends);
  const snapshot = mapHosts(before.snapshot, (host) => {
    const own = traffic.get(host.id);
    return own === undefined ? host : { ...host, traffic: withPublicIn(own, rerouted) };
  });
  const givenUp = listGivenUp(ready.plan);
  const unplanned = new Map(
    [...live.hosts].map(([id, host]) => [id, listUnplannedNetworks(host, snapshot.hosts.get(id))]),
  );
  return listUses({ ...change, before: { ...before, snapshot } }, intent).flatMap((use) => {
    if (use.kind !== "flow" || use.evidence.kind !== "connection" || use.host === null) return [];
    // The plan has judged DNS servers by the settings, which say which ones the change drops. Pre-flight queries them too.
    if (use.port?.number === DNS_PORT && use.evidence.direction !== "in") return [];
    const networks = unplanned.get(use.host) ?? [];
    const isUnplanned = (ip: Ip): boolean => networks.some((network) => contains(network, ip));
    if (isAt(use.to, (ip) => givenUp.has(formatIp(ip)) || isUnplanned(ip))) return [];
    // A container is masqueraded, so it takes its host's routes.
    return isAt(use.from, isUnplanned) ? { ...use, from: { kind: "self" } } : use;
  });
}

/** The ranges to which some host gains, loses or changes a route. What happens to the internet as a whole, the plan has judged. */
function listRerouted({ before, after }: ReadyPlan["ends"]): readonly Prefix[] {
  const routesOf = ({ hosts }: Snapshot): ReadonlyMap<string, Prefix> =>
    new Map(
      [...hosts.values()].flatMap((host) =>
        FAMILIES.flatMap((family) => viewOf(host, family).routes)
          .filter(({ destination }) => destination.length > PART_OF_INTERNET)
          .map(({ destination, gateway, link }) => [
            `${host.id} ${prefixKey(destination)} ${gateway && formatIp(gateway)} ${link}`,
            destination,
          ]),
      ),
    );
  const [old, young] = [routesOf(before), routesOf(after)];
  const changed = [...old, ...young].filter(([key]) => !(old.has(key) && young.has(key)));
  return distinctBy(
    changed.map(([, destination]) => destination),
    prefixKey,
  );
}

/** Adds the connections with public machines in these ranges, which no plan has seen. A way in is among the others already. */
function withPublicIn(traffic: Traffic, ranges: readonly Prefix[]): Traffic {
  const isInside = (ip: Ip): boolean => ranges.some((range) => contains(range, ip));
  const more = (traffic.withPublic ?? []).filter(({ peer }) => isInside(peer));
  const connections = distinctBy(
    [...traffic.connections, ...more],
    ({ client, server, port }) => `${formatIp(client)} ${formatIp(server)} ${port.protocol} ${port.number}`,
  );
  return { ...traffic, connections };
}

function isAt(end: FlowEnd, fits: (ip: Ip) => boolean): boolean {
  return end.kind === "address" && fits(end.ip);
}

/** A plan from config files lacks the interfaces of containers and VPNs. It would send their packets by its default route. */
function listUnplannedNetworks(live: Host, planned: Host | undefined): readonly Prefix[] {
  const known = new Set(planned?.links.map(({ name }) => name));
  return FAMILIES.flatMap((family) => viewOf(live, family).routes).flatMap(({ link, destination }) =>
    link !== null && !known.has(link) && destination.length > 1 ? destination : [],
  );
}
