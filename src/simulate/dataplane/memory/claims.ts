import { cached, type LinkName } from "#model/index.js";
import { type Ip, isIPv6, isLoopbackIp, type Mac } from "#model/ip/index.js";
import { answerArp, mayClaim } from "../routing/arp-answer.js";
import type { CompiledHost } from "../routing/compiled-host.js";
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
  /** All claims that the host may have received, in any stage and on any segment; empty if they cannot have changed. */
  readonly of: (asker: number, ip: Ip) => readonly AddressClaim[];
  /** The same, whether or not they changed. */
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
  const known = new Map<string, readonly AddressClaim[]>();
  const all = (asker: number, ip: Ip): readonly AddressClaim[] => {
    // Without proxies, the requester does not matter.
    const key = proxies.length === 0 ? String(ip) : `${asker} ${ip}`;
    const found = cached(known, key, () =>
      collect(stages, { asker, ip, hosts: new Set([...ownersOf(ip), ...proxies]) }).filter(
        ({ by }) => !past.isInner(by),
      ),
    );
    const isOwn = ({ host }: AddressClaim): boolean => host === asker;
    return found.some(isOwn) ? found.filter((claim) => !isOwn(claim)) : found;
  };
  return {
    all,
    of: (asker, ip) => (past.isVarying || hasVaryingProxies || isVolatile(ip) ? all(asker, ip) : []),
  };
}

interface Asked {
  readonly asker: number;
  readonly ip: Ip;
  readonly hosts: ReadonlySet<number>;
}

function collect(stages: Ages["stages"], { asker, ip, hosts }: Asked): readonly AddressClaim[] {
  if (hosts.size === 0) return [];
  const senders = [...new Set((stages[asker] ?? []).flatMap(({ ownAddresses }) => [...ownAddresses]))];
  const links = new Map<string, LinkOf>();
  return [...hosts].flatMap((host) =>
    (stages[host] ?? []).flatMap((state, stage) =>
      state.links.flatMap((link): readonly AddressClaim[] => {
        const { mac } = link.link;
        if (mac === null) return [];
        const isProxy = (sender: Ip): boolean => answerArp(state, { link, sender, target: ip }) === "proxy";
        const isClaiming = mayClaim(state, link, ip) || (state.mayAnswerForOthers && senders.some(isProxy));
        if (!isClaiming) return [];
        const by = cached(links, `${host} ${link.name}`, () => ({ host, link: link.name }));
        return [{ host, stage, link: link.name, mac, by }];
      }),
    ),
  );
}

/** Whether a host's claim to the address differs between its stages. */
function isClaimedInChange(stages: readonly CompiledHost[], ip: Ip): boolean {
  return (
    stages.length > 1 && !isLoopbackIp(ip) && new Set(stages.map((stage) => claimOf(stage, ip))).size > 1
  );
}

/** For stages that may announce any own address on any link, as by default; null for others. */
const commonClaims = new WeakMap<CompiledHost, string | null>();

function claimOf(stage: CompiledHost, ip: Ip): string {
  const own = (): string =>
    stage.links.map((link) => (mayClaim(stage, link, ip) ? `${link.name} ${link.link.mac}` : "")).join();
  if (isIPv6(ip) || !isLocalAddress(stage, ip)) return own();
  const common = (): string | null => (stage.links.every((link) => link.arpAnnounce === 0) ? own() : null);
  return cached(commonClaims, stage, common) ?? own();
}
