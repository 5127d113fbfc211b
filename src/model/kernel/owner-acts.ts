import { contains, formatPrefix, IPV6, type Ip } from "#model/ip/index.js";
import { routeSlot } from "../compare/keys.js";
import { isSameValue } from "../compare/same-value.js";
import { viewOf, withWholeView } from "../family-view.js";
import { flannelAddress } from "../flannel/address.js";
import type { AnnouncedAddress, Host, OwnedPart, Route } from "../host.js";
import type { SettingsStep } from "../host-setting.js";
import { vxlanBytesOf } from "../link.js";
import type { Operation, OwnerResult } from "../operation.js";
import { ownedPart, withOwnedPart } from "../owners/owned-part.js";
import { followsNextHop, ownerOfRoute } from "../owners/owner.js";
import { err, ok, type Result } from "../result.js";
import { needsRestart } from "../settings/kinds.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

/**
 * The host after its software has recreated its part. Refused if the result cannot be as expected: the software takes the first address
 * of its link (flannel, pkg/ip, GetInterfaceIP4Addrs), its tunnel needs the lower link and takes its MTU from it, the kernel requires
 * on-link next hops, and a cluster's service removes no route of a lease.
 */
export function letOwnerAct(
  host: Host,
  operation: Extract<Operation, { readonly kind: "owner-acts" }>,
): Result<Host, Refusal> {
  const { isRestart, settings, serversAt, ipv6 } = operation;
  const refusal = refuseSettings(host, settings, isRestart);
  if (refusal !== null) return err(refusal);
  const view = ipv6 && actInFamily(viewOf(host, IPV6), ipv6, operation);
  if (host.isIpv6View || view?.ok === false) return view ?? ok(host);
  const acted = actInFamily(host, operation, operation);
  if (!acted.ok) return acted;
  const { links, fdb } = acted.value;
  const laid = view ? withWholeView(acted.value, { ...view.value, links, fdb }) : acted.value;
  const started = { ...(settings && { settings: settings.to }), ...(serversAt && { serversAt }) };
  return ok(laid.owners === undefined ? laid : { ...laid, owners: { ...laid.owners, ...started } });
}

function actInFamily(
  host: Host,
  { nodeIp, announced, expected }: OwnerResult,
  { service, isRestart, isLease }: Extract<Operation, { readonly kind: "owner-acts" }>,
): Result<Host, Refusal> {
  const laid = withOwnedPart(host, expected);
  const choosesAddress = isRestart || !(host.isIpv6View || followsAddress(host, announced, expected));
  const refusal =
    refuseNodeIp(host, nodeIp) ??
    (choosesAddress ? refuseFirst(host, announced) : null) ??
    refuseLinks(laid, expected) ??
    refuseMtus(host, laid) ??
    refuseRoutes(laid, expected) ??
    (isLease === true || (service === null && isRestart) ? null : refuseLeases(host, expected));
  if (refusal !== null) return err(refusal);
  return ok(
    host.owners === undefined
      ? laid
      : { ...laid, owners: { ...host.owners, announced, ...(nodeIp && { nodeIp }) } },
  );
}

/** Calico keeps its address when that moves from a NIC to a bridge, and only moves its routes. Its tunnel still names the NIC here. */
function followsAddress(host: Host, announced: AnnouncedAddress | null, { routes }: OwnedPart): boolean {
  const hasMoved = host.addresses.some(({ ip, link }) => ip === announced?.ip && link !== announced.link);
  return hasMoved && isSameValue(host.owners?.announced, announced) && routes.some(followsNextHop);
}

function refuseSettings(
  { owners }: Host,
  step: SettingsStep | undefined,
  isRestart: boolean,
): Refusal | null {
  if (step === undefined) return null;
  if (!isSameValue(owners?.settings, step.from)) return refuse.otherSettings();
  return needsRestart(step) && !isRestart ? refuse.readAtStart() : null;
}

/** A service can only start with a node address that its host can use. */
function refuseNodeIp({ owners, addresses }: Host, nodeIp: Ip | undefined): Refusal | null {
  if (nodeIp === undefined || owners === undefined) return null;
  return addresses.some(({ ip, dad }) => ip === nodeIp && dad === undefined) ? null : refuse.notItsAddress();
}

/**
 * The version of flannel is unknown, so a static address must also be the very first, which is all that counted before 0.28. No command
 * can move a dynamic one, so either rule will do for it.
 */
function refuseFirst(host: Host, announced: AnnouncedAddress | null): Refusal | null {
  if (announced === null) return null;
  const chosen = flannelAddress(host, announced.link);
  const first = host.addresses.find(({ link, scope }) => link === announced.link && scope === "global");
  const taken = [chosen, first].filter((each) => each?.ip === announced.ip && each.dad === undefined);
  const isTaken = taken.length === 2 || taken[0]?.origin !== undefined;
  return isTaken ? null : refuse.notFirst(announced.link);
}

function refuseLinks({ links }: Host, expected: OwnedPart): Refusal | null {
  const names = new Set(links.map(({ name }) => name));
  const lost = expected.links.find(
    ({ type }) => type.kind === "vxlan" && type.lower !== null && !names.has(type.lower),
  );
  return lost === undefined ? null : refuse.noSuchLink(lost.name);
}

function refuseMtus(host: Host, laid: Host): Refusal | null {
  const before = new Map(host.links.map(({ name, mtu }) => [name, mtu]));
  const below = new Map(laid.links.map(({ name, mtu }) => [name, mtu]));
  for (const { name, type, mtu } of laid.links) {
    if (type.kind !== "vxlan" || type.lower === null) continue;
    const [old, lower] = [before.get(name), below.get(type.lower)];
    if (old === undefined || old === mtu || lower === undefined) continue;
    // Where flannel runs in a pod, the plan sets the MTU itself.
    const room = lower - vxlanBytesOf(type);
    if (mtu !== room && !(host.owners?.flannelPod && mtu < room))
      return refuse.mtuFromBelow(name, type.lower);
  }
  return null;
}

function refuseRoutes({ routes }: Host, expected: OwnedPart): Refusal | null {
  const direct = routes.filter(({ gateway, type, link }) => gateway === null && type === "unicast" && link);
  const isOnLink = ({ gateway, link, isOnlink }: Route): boolean =>
    gateway === null ||
    isOnlink ||
    direct.some((route) => route.link === link && contains(route.destination, gateway));
  return expected.routes.every(isOnLink) ? null : refuse.invalidGateway();
}

function refuseLeases(host: Host, expected: OwnedPart): Refusal | null {
  const lost = ownedPart(host).routes.find(
    (route) =>
      ownerOfRoute(route, host) === "DHCP" &&
      !expected.routes.some(
        (other) =>
          routeSlot(other) === routeSlot(route) &&
          other.gateway === route.gateway &&
          other.link === route.link,
      ),
  );
  return lost === undefined ? null : refuse.leaseHolds(formatPrefix(lost.destination));
}
