import {
  type Address,
  DEFAULT_MTU,
  fixedIpv6,
  type Host,
  type HostId,
  hasRole,
  isCniLink,
  isTransientLink,
  leasesOf,
  linkOf,
} from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, isLinkLocalIp, parseIp, prefix } from "#model/ip/index.js";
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
  { states }: Pick<ReadyPlan, "states">,
  id: HostId,
  { live, step }: { readonly live: SurveyedHost | undefined; readonly step: GuardedStep | undefined },
): HostEndpoints {
  const [first, last] = [states[0].hosts.get(id), states.at(-1)?.hosts.get(id)];
  const [planned, proved] = [endpointsOf(first, fixedIpv6(first)), endpointsOf(last, fixedIpv6(last))];
  const held = (live?.state.ipv6?.addresses ?? []).filter(
    ({ origin, isDeprecated }) => origin !== "temporary" && !isDeprecated,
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

/** Many hosts have the same addresses for their containers, guests and Services, so those say nothing about one host. */
function endpointsOf(host: Host | undefined, ipv6: readonly Address[]): readonly Endpoint[] {
  if (host === undefined) return [];
  return [...host.addresses, ...ipv6].flatMap(({ ip, length, link, scope }) => {
    const isPrivate = isTransientLink(link) || hasRole(link, "container-bridge", "guest-bridge", "service");
    return isPrivate || scope !== "global"
      ? []
      : readEndpoint(`${formatIp(ip)}/${length}`, link, linkOf(host, link)?.mtu ?? DEFAULT_MTU);
  });
}

function readEndpoint(cidr: string, link: string, mtu: number): readonly Endpoint[] {
  const [address = "", length] = cidr.split("/");
  const ip = parseIp(address);
  if (ip === null || (isIPv6(ip) && isLinkLocalIp(ip))) return [];
  const network = formatPrefix(prefix(ip, Number(length)));
  return [{ address, mtu, isOfPods: isCniLink(link), origin: { address, mtu }, isIpv6: isIPv6(ip), network }];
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
