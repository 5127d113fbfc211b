import { moveBehind } from "#model/difference/index.js";
import {
  type Address,
  applyOperation,
  distinctBy,
  type ElectedAddress,
  findElected,
  groupBy,
  type Host,
  type HostId,
  isSameValue,
  mapHosts,
  networkOf,
  statesAddress,
} from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { listMovingAddresses, type MovingAddress } from "#model/pools/index.js";
import type { NetworkEnds } from "./change.js";
import type { Network } from "./network.js";

/**
 * Notes on each host the addresses that a program may give it, whether or not it has them now. Both ends get the same ones, so that no
 * difference between them adds one. An address that a host's network files state at either end is its own.
 */
export function noteElected({ before, after }: NetworkEnds): NetworkEnds {
  const moving = [before, after].flatMap(listMovingAddresses).filter(({ isOnInterface }) => isOnInterface);
  if (moving.length === 0) return { before, after };
  const claims = moving.flatMap((address) => address.candidates.map((host) => ({ host, address })));
  const byHost = groupBy(claims, ({ host }) => host);
  const isStated = (host: HostId, { ip }: MovingAddress): boolean =>
    [before, after].some(({ configurations }) => statesAddress(configurations.get(host), ip));
  const note = (host: Host): Host => {
    const own = (byHost.get(host.id) ?? []).flatMap(({ address }) =>
      isStated(host.id, address) ? [] : address,
    );
    return own.length === 0 ? host : { ...host, elected: distinctBy(own, ({ ip }) => ip).map(toElected) };
  };
  const noteTarget = (host: Host): Host => {
    const isChanged = !isSameValue(host.addresses, before.snapshot.hosts.get(host.id)?.addresses);
    return isChanged ? withOwnPrimaries(note(host)) : note(host);
  };
  const map = (network: Network, each: typeof note): Network => ({
    ...network,
    snapshot: mapHosts(network.snapshot, each),
  });
  return { before: map(before, note), after: map(after, noteTarget) };
}

function toElected({ ip, program }: MovingAddress): ElectedAddress {
  return program === "keepalived" || program === "kube-vip" ? { ip, program } : { ip };
}

/** A secondary address may be deleted with its primary, so the host program lets none of a host's own follow an elected one. */
function withOwnPrimaries(host: Host): Host {
  const ahead = host.addresses.filter(
    (address, place) =>
      findElected(host, address.ip) !== null &&
      host.addresses.every((other, at) => at > place || !isOwnBeside(host, other, address)) &&
      host.addresses.some((other) => isOwnBeside(host, other, address)),
  );
  const moved = moveBehind(host, ahead).reduce((state, operation) => {
    const next = applyOperation(state, operation);
    return next.ok ? next.value : state;
  }, host);
  return moved === host ? host : { ...moved, sysctls: host.sysctls };
}

function isOwnBeside(host: Host, own: Address, elected: Address): boolean {
  const isSameSubnet = own.length === elected.length && contains(networkOf(elected), own.ip);
  return own.link === elected.link && isSameSubnet && findElected(host, own.ip) === null;
}
