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
import { kubeVipAddressOf, listMovingAddresses, type MovingAddress } from "#model/pools/index.js";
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
    const elected = distinctBy(own, ({ ip }) => ip).map((address) => toElected(address, { before, after }));
    return own.length === 0 ? host : { ...host, elected };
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

function toElected(address: MovingAddress, ends: NetworkEnds): ElectedAddress {
  const { ip, program } = address;
  if (program === "kube-vip") return { ip, program, ...describeKubeVip(address, ends) };
  return program === "keepalived" ? { ip, program } : { ip };
}

/** A manifest in the config directory may be that of any number of hosts, so only the cluster's own pods are counted. */
function describeKubeVip(
  { ip, isOfService }: MovingAddress,
  { before: { balancers }, after }: NetworkEnds,
): Pick<ElectedAddress, "isStaticPod" | "isAlone"> {
  const own = (balancers?.objects ?? []).filter(({ program }) => program === "kube-vip");
  const present = after.fleet?.clusters.find(({ vip }) => vip === ip)?.oldVip ?? ip;
  const pods = own.filter(
    (each) =>
      each.kind === "Pod" &&
      (isOfService ? "svc_enable" in each.content : kubeVipAddressOf(each) === present),
  );
  if (pods.length === 0 || own.some(({ kind }) => kind === "DaemonSet")) return {};
  const running = new Set(pods.flatMap(({ server, name }) => (server === null ? [] : name)));
  return { isStaticPod: true, ...(running.size === 1 && { isAlone: true }) };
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
