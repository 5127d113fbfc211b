import { type HostId, inFamily, matchLink } from "#model/index.js";
import { familyOf, isIPv6 } from "#model/ip/index.js";
import { TEMPORARY_KINDS, type TemporaryKind, type TemporaryProposal } from "../phases/temporary-setting.js";
import {
  proposeBothPrefixes,
  proposeGatewayAddress,
  proposeKeptSecondaries,
  proposeSecondAddress,
} from "./address-proposals.js";
import type { Ask, Propose } from "./ask.js";
import { proposePinnedNeighbour } from "./neighbour-proposals.js";
import { touchesOwned } from "./owned-facts.js";
import { proposeLooseFilter, proposeSilentRedirects } from "./quiet-proposals.js";
import { proposeRoutes } from "./route-proposals.js";
import { operationName } from "./scaffold.js";
import type { FlowWalk } from "./temporary-setting-search.js";

const PROPOSERS: Readonly<Record<TemporaryKind, Propose>> = {
  "kept-secondaries": proposeKeptSecondaries,
  "silent-redirects": proposeSilentRedirects,
  "loose-filter": proposeLooseFilter,
  "both-prefixes": proposeBothPrefixes,
  "host-route": proposeRoutes,
  "gateway-route": proposeRoutes,
  "second-address": proposeSecondAddress,
  "gateway-address": proposeGatewayAddress,
  "pinned-neighbour": proposePinnedNeighbour,
  // The phase search places flushes: they fix transitions, not states.
  flush: () => [],
};

const IPV4_ONLY: readonly TemporaryKind[] = ["kept-secondaries", "loose-filter", "both-prefixes"];

/** Everything that might help a flow, the mildest kinds first; each once. */
export function proposeTemporarySettings(
  ask: Ask,
  kinds: readonly TemporaryKind[],
): readonly TemporaryProposal[] {
  const exists = (kind: TemporaryKind): boolean => !isIPv6(ask.walk.flow.to) || !IPV4_ONLY.includes(kind);
  const desired = TEMPORARY_KINDS.filter((kind) => kinds.includes(kind) && exists(kind));
  const proposers = new Set(desired.map((kind) => PROPOSERS[kind]));
  const isAllowed = ({ kind, host, make }: TemporaryProposal): boolean =>
    kinds.includes(kind) &&
    !make.some((operation) => ask.around.endsOf(host).some((end) => touchesOwned(end, operation)));
  const all = [...proposers]
    .flatMap((propose) => propose(ask))
    .filter(isAllowed)
    .map((each) => forWholeHost(ask, each));
  const once = new Map(all.map((each) => [proposalName(each), each] as const).reverse());
  return [...once.values()].reverse().sort((a, b) => desired.indexOf(a.kind) - desired.indexOf(b.kind));
}

/** Proposers see the hosts in the family of the flow. */
function forWholeHost({ walk }: Ask, proposal: TemporaryProposal): TemporaryProposal {
  return { ...proposal, make: proposal.make.map((operation) => inFamily(operation, familyOf(walk.flow.to))) };
}

/** A key for a proposal, made of its host and operations. */
export function proposalName({ host, make }: TemporaryProposal): string {
  return `${host} ${make.map(operationName).join(" ")}`;
}

/** Proposes the same temporary setting for every equivalent host, using the same flow with the two hosts swapped. */
export function proposeLikewise(
  ask: Ask,
  proposal: TemporaryProposal,
  alike: readonly HostId[],
): readonly TemporaryProposal[] {
  return alike.flatMap((other): readonly TemporaryProposal[] => {
    if (other === proposal.host) return [proposal];
    const exchanged = { ...ask, walk: exchange(ask, proposal.host, other) };
    const same = PROPOSERS[proposal.kind](exchanged)
      .map((each) => forWholeHost(ask, each))
      .find(({ host, kind, shape }) => host === other && kind === proposal.kind && shape === proposal.shape);
    return same === undefined ? [] : [same];
  });
}

function exchange({ walk, around }: Ask, one: HostId, other: HostId): FlowWalk {
  const name = (host: HostId): HostId => (host === one ? other : host === other ? one : host);
  const [own, others] = [around.addressesOf(one), around.addressesOf(other)];
  const place = own.indexOf(walk.flow.to);
  const back = others.indexOf(walk.flow.to);
  const to = place >= 0 ? others[place] : back >= 0 ? own[back] : walk.flow.to;
  return {
    ...walk,
    flow: { ...walk.flow, from: name(walk.flow.from), to: to ?? walk.flow.to },
    path: walk.path.map(name),
    back: walk.back.map(name),
    hops: walk.hops.map((hop) => {
      const host = name(hop.host);
      return {
        ...hop,
        host,
        link: hop.link && matchLink(hop.link, around.endsOf(hop.host), around.endsOf(host)),
      };
    }),
  };
}
