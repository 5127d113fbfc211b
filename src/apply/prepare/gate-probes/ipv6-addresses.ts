import { findDisturbedLinks, isLinkLeft } from "#model/difference/index.js";
import {
  type Address,
  fixedIpv6,
  type Host,
  type HostId,
  isCniLink,
  isPrivateLink,
  type LinkName,
  lastingIpv6,
  linkOf,
  type Snapshot,
  subnetOfIpv6,
  viewOf,
} from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { wiringPartOf } from "#plan/search/index.js";
import { findFarAddresses } from "#simulate/boot/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";

/** An IPv6 address that can be pinged, and the network from which it is reachable without a router. */
export interface PingedAddress {
  readonly host: HostId;
  readonly address: string;
  readonly network: string;
  readonly link: LinkName;
  /** Otherwise only the live host has it, as one from a router advertisement. */
  readonly isPlanned: boolean;
}

/** The addresses before the first phase and after each: the plan's own, and those of the live hosts that it leaves alone. */
export function listPingedAddresses(
  ready: ReadyPlan,
  live: Snapshot | undefined,
): readonly (readonly PingedAddress[])[] {
  const having = ready.states.map(({ hosts }) =>
    [...hosts.values()].filter((host) => fixedIpv6(host).length > 0),
  );
  const far = findFarAddresses(
    having.flat().map((host) => viewOf(host, IPV6)),
    ready.states[0].segments,
  );
  const planned = having.map((hosts) =>
    hosts.flatMap((host) =>
      describe(
        host,
        fixedIpv6(host).filter(({ ip, link }) => !far.has(ip) && !isPrivateLink(link)),
        true,
      ),
    ),
  );
  const known = new Set(planned.flat().map(({ address }) => address));
  const recabled = new Set(
    [...ready.changes.keys()].map(wiringPartOf).flatMap((part) => (part?.kind === "port" ? part.host : [])),
  );
  const kept = [...(live?.hosts.values() ?? [])]
    .flatMap((host) => (recabled.has(host.id) ? [] : listKept(ready, host)))
    .filter(({ address }) => !known.has(address));
  return planned.map((own) => [...own, ...kept]);
}

/** An interface loses its IPv6 if it goes down or joins a master. It may be left behind if it loses a port or its IPv4. */
function listKept({ changes }: ReadyPlan, host: Host): readonly PingedAddress[] {
  const lasting = lastingIpv6(host.ipv6?.addresses);
  if (lasting.length === 0) return [];
  const stages = changes.get(host.id)?.stages ?? [];
  const [start, target] = [stages[0], stages.at(-1)];
  const disturbed = findDisturbedLinks(stages);
  return describe(
    host,
    lasting.filter(
      ({ link }) => !disturbed.has(link) && !(start && target && isLinkLeft(link, start, target)),
    ),
    false,
  );
}

/** The addresses on a CNI's interfaces come and go with the pods. */
function describe(host: Host, addresses: readonly Address[], isPlanned: boolean): readonly PingedAddress[] {
  return addresses.flatMap((address) => {
    const { link, ip } = address;
    if (isCniLink(link) || !linkOf(host, link)?.hasCarrier) return [];
    return { host: host.id, address: formatIp(ip), network: subnetOfIpv6(address), link, isPlanned };
  });
}
