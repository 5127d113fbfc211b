import {
  type Case,
  type Host,
  hasKnownOrder,
  isInside,
  isIPv6,
  nodesOf,
  type Packet,
  type Site,
  withoutLength,
} from "./case.js";
import { ROUTER_LINK_LOCAL } from "./ipv6-site.js";
import { guestAddress, INTERNET, INTERNET_IPV6, neighbourName, podAddress, SERVICE } from "./machines.js";
import type { Plan } from "./plan-file.js";

/** One question to the kernel. An endpoint is a machine, or `HOST/pod`; a guest's name also begins with that of its host. */
export interface Flow {
  readonly from: string;
  readonly to: string;
  /** null: whichever address it has at the time. */
  readonly address: string | null;
  readonly version: 4 | 6;
  /** A ping; a new TCP connection with full-size packets; the same over one that stays open; whether there is a route; ARP on `link`; `packet`. */
  readonly probe: "small" | "full" | "open" | "route" | "arp" | "packet";
  readonly packet?: Packet;
  readonly link?: string;
  /** Addresses that do not count for a flow without an address. */
  readonly except?: readonly string[];
  /** Where an `open` flow comes from. */
  readonly source?: string;
}

/** The flows probed when a site starts. Those that work then must keep working. */
export function candidateFlows(site: Site): readonly Flow[] {
  const between = (from: string, to: string, address: string, hasTransfer: boolean): readonly Flow[] => {
    const version = isIPv6(address) ? 6 : 4;
    const probes = hasTransfer ? (["small", "full", "open"] as const) : (["small"] as const);
    return probes.map((probe) => ({ from, to, address, version, probe }));
  };
  // A transfer goes both ways, so one for each pair is enough.
  const ofHosts = site.hosts.flatMap((from, place) =>
    site.hosts
      .filter((to) => to !== from)
      .flatMap((to) =>
        addressesOf(to).flatMap((address) =>
          between(from.name, to.name, address, site.hosts.indexOf(to) > place),
        ),
      )
      .filter(
        ({ address, to }) =>
          sharesNetwork(from, address ?? "") || isRouted(from, address ?? "", firstAddressesOf(site, to)),
      ),
  );
  const hasInternet = site.hosts.some(({ ports }) => ports.some(({ segment }) => segment === "wan"));
  const outward = hasInternet
    ? site.hosts.flatMap((host) =>
        [INTERNET, INTERNET_IPV6]
          .filter((address) => hasRoutes(host, address))
          .flatMap((address) => between(host.name, "internet", address, false)),
      )
    : [];
  const guests = site.hosts.flatMap((host) =>
    host.guests.map((guest) => ({ ...guest, name: `${host.name}/${guest.port}` })),
  );
  const ofGuests = guests.flatMap(({ name, vlan }, place) => [
    ...between(name, neighbourName(vlan), guestAddress(1, vlan), true),
    ...guests
      .filter((other, later) => later > place && other.vlan === vlan)
      .flatMap((other) => between(name, other.name, guestAddress(other.number, vlan), true)),
  ]);
  const nodes = nodesOf(site).map(({ name }) => name);
  const ofPods = nodes.flatMap((from, own): readonly Flow[] => [
    { from, to: "services", address: SERVICE, version: 4, probe: "route" },
    ...nodes.flatMap((to, place) =>
      place === own
        ? []
        : [
            ...between(from, `${to}/pod`, podAddress(place), false),
            ...between(`${from}/pod`, `${to}/pod`, podAddress(place), place > own),
          ],
    ),
  ]);
  return [...ofHosts, ...outward, ...ofGuests, ...ofPods];
}

/**
 * The initially working flows that the change must preserve. If a host removes the address, the flow moves to whichever it has; an open
 * connection cannot follow.
 */
export function protectedFlows(
  working: readonly Flow[],
  { freed }: Pick<Case, "freed">,
  targetAddresses: ReadonlyMap<string, readonly string[]>,
): readonly Flow[] {
  const demanded = working.filter((flow) => !freed.some((invariant) => isFreedBy(invariant, flow)));
  const following = demanded.flatMap((flow) => {
    const kept = targetAddresses.get(flow.to);
    if (kept === undefined || flow.probe === "open" || kept.includes(flow.address ?? "")) return [flow];
    return kept.some((address) => isIPv6(address) === (flow.version === 6))
      ? [{ ...flow, address: null }]
      : [];
  });
  return [...new Map(following.map((flow) => [JSON.stringify(flow), flow])).values()];
}

/** The flows to new addresses, which must work at the end of a change that is known to be good. */
export function addedFlows(change: Case): readonly Flow[] {
  const [old, all] = [change.before, change.after].map(({ hosts }) => hosts.flatMap(addressesOf));
  const added = all?.filter((address) => !old?.includes(address));
  return candidateFlows(change.after).filter(
    ({ address }) => hasKnownOrder(change) && added?.includes(address ?? ""),
  );
}

/** No snapshot says whether a gateway outside the fleet exists. The plan has to say so, and `apply` pings it before the change. */
export function leftToApply({ hosts }: Site, { caveats }: Pick<Plan, "caveats">): Case["freed"] {
  if (!caveats.some(({ kind }) => kind === "outside")) return [];
  const owned = hosts.flatMap(addressesOf);
  const hasUnknownGateway = ({ links }: Host): boolean =>
    links.some(
      ({ name, routes }) =>
        name !== "wan" &&
        routes.some(({ to, via }) => to === "default" && !owned.includes(via) && via !== ROUTER_LINK_LOCAL),
    );
  return hosts.filter(hasUnknownGateway).map(({ name }) => ({ from: name, to: "internet" }));
}

/** Whether the plan declares that the flow may fail in this phase, counted from 1: by its strategy, or as a gap. */
export function isExcused(flow: Flow, plan: Plan, phase: number): boolean {
  const isStopped = (number: number): boolean => {
    const members = plan.clusters.flatMap(({ servers, agents }) => [...servers, ...agents]);
    const moving = plan.phases[number - 1]?.steps.map(({ host }) => host) ?? [];
    const stopped = {
      live: [],
      "rolling-stop": members.filter((host) => moving.includes(host)),
      "full-stop": members,
    };
    const touches = stopped[plan.strategy ?? "live"].some((host) => endsAt(flow, host));
    return touches && (flow.probe === "open" || flow.from !== plan.operator);
  };
  // The services of a stopped member have closed their connections.
  const phases = flow.probe === "open" ? Array.from({ length: phase }, (_, index) => index + 1) : [phase];
  return phases.some(isStopped) || plan.gaps.some((gap) => isInGap(flow, gap, phase));
}

/** A cutover's gap excuses only flows of its hosts, and only while they are in their batch. */
export function isCutOff(flow: Flow, { gaps }: Plan, phase: number, inBatch: readonly string[]): boolean {
  const declared = gaps.flatMap((gap) => (gap.cause === "cutover" && gap.phase === phase ? gap.hosts : []));
  return inBatch.some((host) => declared.includes(host) && endsAt(flow, host));
}

export function describeFlow({ from, to, address, version, probe, packet }: Flow): string {
  const what = {
    small: "ping",
    full: "full-size packets",
    open: "the open connection",
    route: "the route",
    arp: "ARP",
    packet: packet?.port,
  }[probe];
  return `${what} from ${from} to ${to} (${address ?? `any IPv${version} address`})`;
}

/** What kind of flow it is, for counting. */
export function subjectOf({ from, to, address, version, probe }: Flow): string {
  if (probe === "route") return "service-route";
  const ends = [from, to].some((end) => end.endsWith("/pod"))
    ? "pod"
    : from.includes("/")
      ? "guest"
      : to === "internet"
        ? "outward"
        : "host";
  return `${ends}${address === null ? "-by-name" : ""}-${probe}${version === 6 ? "-ipv6" : ""}`;
}

function isInGap(flow: Flow, gap: Plan["gaps"][number], phase: number): boolean {
  const hasBegun = gap.phase !== null && gap.phase <= phase;
  if (!hasBegun || !gap.hosts.some((host) => endsAt(flow, host))) return false;
  if (gap.cause === "cutover") return false;
  if (gap.cause === "cutover-pods" && !subjectOf(flow).startsWith("pod")) return false;
  if (gap.cause === "guests-cut-off" && !subjectOf(flow).startsWith("guest")) return false;
  if (gap.cause === "pods-keep-mtu" && !/^pod-(full|open)$/.test(subjectOf(flow))) return false;
  const isNamed =
    gap.addresses.length === 0 || gap.addresses.some((each) => [flow.address, flow.source].includes(each));
  if (gap.kind === "open-connections") return flow.probe === "open" && isNamed;
  // A flow by name may use any address of its host, and any flow may come from one.
  const mayUse = isNamed || flow.address === null || gap.hosts.includes(flow.from);
  return mayUse && (gap.phase === phase || gap.seconds === null);
}

function endsAt({ from, to }: Flow, host: string): boolean {
  return [from, to].some((end) => end.split("/")[0] === host);
}

/** An invariant on a node covers its pods. One on a hypervisor does not cover its guests, and none that names a host covers Services. */
export function isFreedBy({ from, to }: Case["freed"][number], flow: Flow): boolean {
  const covers = (end: string, name: string): boolean => end === "any" || name.replace(/\/pod$/, "") === end;
  const isAddress = /^[\d./]+$|:/.test(to) && isIPv6(to) === (flow.version === 6);
  // The planner represents the outside world by an address of its own choice.
  const names = (address: string | null | undefined): boolean =>
    isAddress &&
    (flow.to === "internet" && flow.probe !== "packet"
      ? !/^(10\.|fd)/.test(to)
      : isInside(address ?? "", to));
  const isForward = covers(from, flow.from) && (covers(to, flow.to) || names(flow.address));
  const isBackward =
    flow.probe !== "small" && covers(from, flow.to) && (covers(to, flow.from) || names(flow.source));
  return isForward || isBackward;
}

function addressesOf({ links }: Host): readonly string[] {
  return links.filter(({ name }) => name !== "wan").flatMap(({ addresses }) => addresses.map(withoutLength));
}

/** Of each family in which the host has a route back. */
function firstAddressesOf({ hosts }: Site, name: string): readonly string[] {
  const host = hosts.find((each) => each.name === name);
  const link = host?.links.find(({ network }) => network === "lan" || network === "office");
  const all = (link?.addresses ?? [])
    .map(withoutLength)
    .filter((address) => host && hasRoutes(host, address));
  return [false, true].flatMap((isSix) => all.find((address) => isIPv6(address) === isSix) ?? []);
}

function isRouted(from: Host, address: string, targets: readonly string[]): boolean {
  return targets.includes(address) && hasRoutes(from, address);
}

/** In the family of this address. */
function hasRoutes({ links }: Host, address: string): boolean {
  return links.some(({ routes }) =>
    routes.some(({ to, via }) => to === "default" && isIPv6(via) === isIPv6(address)),
  );
}

function sharesNetwork({ links }: Host, address: string): boolean {
  return links.some(({ addresses }) => addresses.some((own) => isInside(address, own)));
}
