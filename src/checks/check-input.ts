import {
  areOverlaysSame,
  clustersIn,
  configurationIn,
  foldOverlays,
  type Group,
  type Host,
  type HostId,
  isIpv6Read,
  linkOf,
  mapHosts,
  roleOf,
  type Snapshot,
  snapshotIn,
  tellNetworks,
  writeOut,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { isPrivateLink } from "./facts/private-links.js";

import {
  allFlows,
  type BuildEvaluator,
  classesOf,
  representativeFlows,
} from "./facts/representative-flows.js";
import type { CheckInput } from "./findings/rule.js";

/** Fleets of up to this many hosts are evaluated pair by pair, so that findings count every flow. */
const ALL_PAIRS_UP_TO = 64;
/** From this many hosts on, it pays to check first whether there is anything to count. */
const SAMPLED_FROM = 12;

type Given = Omit<CheckInput, "family" | "ipv6" | "flows" | "alikeOf" | "sample">;

/** Builds the input of the rules. Flows are evaluated once, when a rule first needs them. */
export function buildCheckInput(given: Given, buildEvaluator: BuildEvaluator | null = null): CheckInput {
  const input = buildInput({ ...given, family: IPV4 }, buildEvaluator);
  if (!usesIpv6(given.snapshot)) return input;
  const ipv6 = once(() => buildInput({ ...viewAll(given), family: IPV6 }, buildEvaluator));
  const sample = input.sample && { ...input.sample, ipv6: () => ipv6().sample ?? ipv6() };
  return { ...input, ipv6, ...(sample && { sample }) };
}

/** Every host has link-local addresses, and Docker or a VPN may add others by itself. */
function usesIpv6(snapshot: Snapshot): boolean {
  return [...snapshot.hosts.values()].filter(isIpv6Read).some((host) =>
    host.ipv6?.addresses.some((address) => {
      const link = address.scope === "global" ? linkOf(host, address.link) : null;
      return link !== null && !isPrivateLink(snapshot, host, link);
    }),
  );
}

/** Issues belong to no family, so only the input of IPv4 has them. */
function viewAll(given: Given): Given {
  const { snapshot, booted, today, fleet, configurations } = given;
  return {
    ...given,
    snapshot: snapshotIn(snapshot, IPV6),
    booted: booted && snapshotIn(booted, IPV6),
    ...(today && { today: snapshotIn(today, IPV6) }),
    fleet: fleet && {
      ...fleet,
      clusters: clustersIn(
        fleet.clusters.map((cluster) => tellNetworks(cluster, configurations)),
        IPV6,
      ),
    },
    configurations: new Map([...configurations].map(([id, own]) => [id, configurationIn(own, IPV6)])),
    issues: [],
  };
}

function buildInput(
  given: Given & Pick<CheckInput, "family">,
  buildEvaluator: BuildEvaluator | null,
): CheckInput {
  const { snapshot, booted, isExempt } = given;
  const flowsOf = (evaluate: CheckInput["flows"]): CheckInput["flows"] =>
    once(() => (isExempt ? evaluate().filter(({ from, to }) => !isExempt(from, to)) : evaluate()));
  const { size } = snapshot.hosts;
  const classes = size < SAMPLED_FROM ? [] : classesOf(snapshot, labelHosts(given));
  const hidden = size > ALL_PAIRS_UP_TO ? findSpokenFor(given, classes) : new Map<HostId, Host>();
  const shown = {
    ...given,
    snapshot: withGatewayRoutes(snapshot, (host) => hidden.get(host.id)),
    booted: booted && withGatewayRoutes(booted, (host) => (hidden.has(host.id) ? host : undefined)),
  };
  const sample = { ...shown, flows: flowsOf(() => representativeFlows(snapshot, classes, buildEvaluator)) };
  if (size > ALL_PAIRS_UP_TO) {
    const alike = new Map(classes.map((hosts) => [String(hosts[0].id), hosts.map(({ id }) => id)]));
    return { ...sample, alikeOf: (sender) => alike.get(sender) ?? [sender] };
  }
  return {
    ...shown,
    flows: flowsOf(() => allFlows(snapshot, size < SAMPLED_FROM ? null : buildEvaluator)),
    ...(size < SAMPLED_FROM ? {} : { sample }),
  };
}

/** Labels each host with what rules know about it apart from its network. */
function labelHosts({ fleet, configurations }: Given): (host: HostId) => string {
  const stated = new Map(fleet?.hosts.map(({ id, role, device }) => [id, device === undefined ? role : id]));
  return (host) => {
    const roles = fleet?.clusters.map((cluster) => roleOf(cluster, host));
    return `${stated.get(host)} ${roles?.join()} ${configurations.get(host)?.k3s?.role}`;
  };
}

function once<T>(compute: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= compute();
    return value;
  };
}

/**
 * Returns the `host-gw` nodes, with their table, whose routes are represented by the first node of their class. Excludes nodes whose
 * files would give them different routes.
 */
function findSpokenFor(
  { snapshot, booted }: Given,
  classes: readonly Group<Host>[],
): ReadonlyMap<HostId, Host> {
  const { hosts } = foldOverlays(snapshot);
  const others = classes.flatMap((members) => members.slice(1).flatMap(({ id }) => hosts.get(id) ?? []));
  const isAsBooted = ({ id, overlay }: Host): boolean => {
    const twin = booted?.hosts.get(id);
    return twin === undefined || areOverlaysSame(overlay, twin.overlay);
  };
  return new Map(
    others.filter((host) => isHostGateway(host) && isAsBooted(host)).map((host) => [host.id, host]),
  );
}

/** `host-gw` routes use the hosts' own links, so they are expanded and rules check them like any other route. */
function withGatewayRoutes(snapshot: Snapshot, instead: (host: Host) => Host | undefined): Snapshot {
  return mapHosts(snapshot, (host) => instead(host) ?? (isHostGateway(host) ? writeOut(host) : host));
}

function isHostGateway({ overlay }: Host): boolean {
  return overlay?.table.backend === "host-gw";
}
