import { cached, type LinkName, memoizedSlot } from "#model/index.js";
import { type Ip, isIPv6, isLoopbackIp, type Mac } from "#model/ip/index.js";
import { answerArp, mayClaim } from "../routing/arp-answer.js";
import type { CompiledHost, CompiledLink } from "../routing/compiled-host.js";
import { findAnycast, indexOwners, mayAnswerForOthers } from "../routing/owners.js";
import { isLocalAddress } from "../routing/route-lookup.js";
import type { Ages, HostAge } from "./ages.js";
import type { LinkOf, PastLayer2 } from "./past-layer2.js";

/** A host that, in one of its stages, gives its link's MAC address to others that resolve an IP address. */
export interface AddressClaim extends HostAge {
  readonly link: LinkName;
  readonly mac: Mac;
  /** Its host and link: one value for the claims of all stages. */
  readonly by: LinkOf;
}

/** What others may have learnt of an address. */
export interface Claims {
  /** Includes all claims that a link may have received in any stage; empty if they cannot have changed. */
  readonly of: (asker: LinkOf, ip: Ip) => readonly AddressClaim[];
  /** The claims of all other hosts, on any segment and whether or not they changed. */
  readonly all: (asker: number, ip: Ip) => readonly AddressClaim[];
}

/** Indexes the claims. If links may have changed domains, any claim may come from another domain. */
export function buildClaims({ stages }: Ages, past: PastLayer2): Claims {
  const owners = indexOwners(stages);
  const anycast = findAnycast(stages);
  const ownersOf = (ip: Ip): readonly number[] => anycast(ip).concat(owners.get(ip) ?? []);
  const proxies = stages.flatMap((own, host) => (own.some(mayAnswerForOthers) ? [host] : []));
  const volatile = new Map<Ip, boolean>();
  const isVolatile = (ip: Ip): boolean =>
    cached(volatile, ip, () => ownersOf(ip).some((host) => isClaimedInChange(stages[host] ?? [], ip)));
  const hasVaryingProxies = proxies.some((host) => (stages[host]?.length ?? 0) > 1);
  const known = new Map<Ip | string, readonly AddressClaim[]>();
  const all = (asker: number, ip: Ip): readonly AddressClaim[] => {
    // Without proxies, the requester does not matter.
    const key = proxies.length === 0 ? ip : `${asker} ${ip}`;
    const found = cached(known, key, () =>
      [...new Set([...ownersOf(ip), ...proxies])].flatMap((host) =>
        collect(stages, past, { asker, ip, host }),
      ),
    );
    const mayClaimItself = proxies.length > 0 || ownersOf(ip).includes(asker);
    return mayClaimItself ? found.filter(({ host }) => host !== asker) : found;
  };
  const hasManyLinks = (host: number): boolean =>
    stages[host]?.some((stage) => stage.host.links.length > FEW_LINKS) === true;
  const heardBy = (asker: LinkOf, ip: Ip): readonly AddressClaim[] =>
    cached(known, `${asker.host} ${asker.link} ${ip}`, () =>
      [...new Set([...ownersOf(ip), ...proxies])]
        .filter((host) => host !== asker.host)
        .flatMap((host) =>
          collect(stages, past, { asker: asker.host, ip, host, links: past.linksMet(asker, host) }),
        ),
    );
  return {
    all,
    of: (asker, ip) => {
      if (!past.isVarying && !hasVaryingProxies && !isVolatile(ip)) return [];
      return ownersOf(ip).some(hasManyLinks) ? heardBy(asker, ip) : all(asker.host, ip);
    },
  };
}

/** A host claims an address on all its links. With so few, that costs less than to find those that the asker has met. */
const FEW_LINKS = 8;

interface Asked {
  readonly asker: number;
  readonly ip: Ip;
  readonly host: number;
  /** Defaults to all of the host's. */
  readonly links?: ReadonlySet<LinkName>;
}

function collect(
  stages: Ages["stages"],
  past: PastLayer2,
  { asker, ip, host, links }: Asked,
): readonly AddressClaim[] {
  const own = stages[host] ?? [];
  const asking = own.some(mayAnswerForOthers) ? (stages[asker] ?? []) : [];
  const senders = [...new Set(asking.flatMap(({ ownAddresses }) => [...ownAddresses]))];
  const isProxy = (state: CompiledHost, link: CompiledLink): boolean =>
    state.mayAnswerForOthers &&
    senders.some((sender) => answerArp(state, { link, sender, target: ip }) === "proxy");
  const outer = new Map<LinkName, LinkOf | null>();
  const findOuter = (link: LinkName): LinkOf | null => (past.isInner({ host, link }) ? null : { host, link });
  const claims: AddressClaim[] = [];
  own.forEach((state, stage) => {
    const asked = links && [...links].flatMap((name) => state.linkByName.get(name) ?? []);
    for (const link of asked ?? state.links) {
      const { mac } = link.link;
      const by = mac && cached(outer, link.name, findOuter);
      if (mac && by && (mayClaim(state, link, ip) || isProxy(state, link)))
        claims.push({ host, stage, link: link.name, mac, by });
    }
  });
  return claims;
}

/** Whether a host's claim to the address differs between its stages. */
function isClaimedInChange(stages: readonly CompiledHost[], ip: Ip): boolean {
  return (
    stages.length > 1 && !isLoopbackIp(ip) && new Set(stages.map((stage) => claimOf(stage, ip))).size > 1
  );
}

/** For stages that may announce any own address on any link, as by default; null for others. */
const commonClaimOf = memoizedSlot<CompiledHost, string | null>();

function claimOf(stage: CompiledHost, ip: Ip): string {
  const own = (): string =>
    stage.links.map((link) => (mayClaim(stage, link, ip) ? `${link.name} ${link.link.mac}` : "")).join();
  if (isIPv6(ip) || !isLocalAddress(stage, ip)) return own();
  const common = commonClaimOf(stage);
  if (common.value === undefined)
    common.value = stage.links.every((link) => link.arpAnnounce === 0) ? own() : null;
  return common.value ?? own();
}
