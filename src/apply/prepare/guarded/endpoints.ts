import {
  DEFAULT_MTU,
  type Host,
  type HostId,
  hasRole,
  type Ipv6Setting,
  isCniLink,
  isTransientLink,
  lastingIpv6,
  leasesOf,
  linkName,
  linkOf,
} from "#model/index.js";
import {
  formatIPv6Network,
  formatIp,
  formatPrefix,
  isLinkLocalIPv6,
  parseIPv4,
  parseIPv6Cidr,
  prefix,
} from "#model/ip/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { SurveyedHost } from "./survey.js";

/** An address of a host, of either family. */
export interface Endpoint {
  readonly address: string;
  readonly network: string;
  readonly isIpv6: boolean;
  /** It is the node's address in the pod network. */
  readonly isOfPods: boolean;
  readonly mtu: number;
  /** The address before the run that this one is or replaces; null if it is an additional one. */
  readonly origin: Pick<Endpoint, "address" | "mtu"> | null;
}

/** A host's addresses after the proved phases, and after its guarded step. */
export type HostEndpoints = Readonly<Record<"waiting" | "changed", readonly Endpoint[]>>;

/** The most that a pod network's tunnel adds to a packet: WireGuard's, as flannel counts it. */
const TUNNEL_BYTES = 80;

/** Follows the addresses that a host has now through the changes that the plan declares. */
export function followEndpoints(
  { plan, states }: Pick<ReadyPlan, "plan" | "states">,
  id: HostId,
  { live, step }: { readonly live: SurveyedHost | undefined; readonly step: GuardedStep | undefined },
): HostEndpoints {
  const [first, last] = [states[0].hosts.get(id), states.at(-1)?.hosts.get(id)];
  const ipv6 = plan.ipv6?.find(({ host }) => host === id);
  const planned = endpointsOf(first, staticAddresses(ipv6?.before));
  const proved = endpointsOf(last, staticAddresses(ipv6?.after));
  const held = lastingIpv6(live?.state.measuredIpv6?.addresses).map(
    ({ ip, length, link }) => `${ip}/${length} ${link}`,
  );
  const now = live === undefined ? planned : endpointsOf(live.state, held);
  const waiting = replace(now, without(planned, proved), without(proved, planned)).map((own) => {
    const { network = own.network, mtu = own.mtu } =
      proved.find(({ address }) => address === own.address) ?? {};
    return { ...own, network, mtu: Math.min(mtu, own.mtu) };
  });
  const [removed = [], added = []] = [step?.addresses?.removed, step?.addresses?.added].map((list = []) =>
    list.flatMap((cidr) => readEndpoint(cidr, "", DEFAULT_MTU)),
  );
  // Static addresses may take the place of a lease or of router advertisements, whose addresses the plan does not know.
  const hasUnknownLease = last !== undefined && leasesOf(last).length > 0;
  const dynamic = without(waiting, proved).filter(
    ({ isIpv6, isOfPods }) =>
      !isOfPods && (isIpv6 || hasUnknownLease) && added.some((each) => each.isIpv6 === isIpv6),
  );
  const most = step?.loweredMtu ?? Number.POSITIVE_INFINITY;
  const changed = replace(waiting, [...removed, ...dynamic], added);
  return {
    waiting,
    changed: changed.map((own) => ({
      ...own,
      mtu: Math.min(own.mtu, most - (own.isOfPods ? TUNNEL_BYTES : 0)),
    })),
  };
}

function staticAddresses(settings: readonly Ipv6Setting[] = []): readonly string[] {
  return settings.flatMap((each) =>
    each.kind === "address" ? `${each.address}/${each.length} ${each.link}` : [],
  );
}

/** Many hosts have the same addresses for their containers, guests and Services, so those say nothing about one host. */
function endpointsOf(host: Host | undefined, ipv6: readonly string[]): readonly Endpoint[] {
  if (host === undefined) return [];
  const ipv4 = host.addresses.flatMap(({ ip, length, link, scope }) =>
    scope === "global" ? `${formatIp(ip)}/${length} ${link}` : [],
  );
  return [...ipv4, ...ipv6].flatMap((text) => {
    const [cidr = "", link = ""] = text.split(" ");
    const isPrivate = isTransientLink(link) || hasRole(link, "container-bridge", "guest-bridge", "service");
    return isPrivate ? [] : readEndpoint(cidr, link, linkOf(host, linkName(link))?.mtu ?? DEFAULT_MTU);
  });
}

function readEndpoint(cidr: string, link: string, mtu: number): readonly Endpoint[] {
  const [address = "", length] = cidr.split("/");
  const [ipv4, ipv6] = [parseIPv4(address), parseIPv6Cidr(cidr)];
  const known = { address, mtu, isOfPods: isCniLink(link), origin: { address, mtu } };
  if (ipv4 !== null)
    return [{ ...known, isIpv6: false, network: formatPrefix(prefix(ipv4, Number(length))) }];
  if (ipv6 === null || isLinkLocalIPv6(ipv6.address) || address === "::1") return [];
  return [{ ...known, isIpv6: true, network: formatIPv6Network(ipv6) }];
}

function without(some: readonly Endpoint[], others: readonly Endpoint[]): readonly Endpoint[] {
  return some.filter(({ address }) => others.every((other) => other.address !== address));
}

/** Each removed address has at most one successor: an added one in its network, or else the next of its kind. */
function replace(
  own: readonly Endpoint[],
  removed: readonly Endpoint[],
  added: readonly Endpoint[],
): readonly Endpoint[] {
  const kept = without(own, without(removed, added));
  let gone = without(own, kept);
  const successors = without(added, kept).map((young) => {
    const old =
      gone.find(({ network }) => network === young.network) ??
      gone.find(
        ({ isIpv6, isOfPods, network }) =>
          isIpv6 === young.isIpv6 &&
          isOfPods === young.isOfPods &&
          added.every((each) => each.network !== network),
      );
    gone = gone.filter((each) => each !== old);
    return { ...young, mtu: old?.mtu ?? young.mtu, origin: old?.origin ?? null };
  });
  return [...kept, ...successors];
}
