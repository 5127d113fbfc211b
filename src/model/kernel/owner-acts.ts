import { contains, formatPrefix, type Ip } from "#model/ip/index.js";
import { routeSlot } from "../compare/keys.js";
import { isSameValue } from "../compare/same-value.js";
import type { AnnouncedAddress, Host, OwnedPart, Route } from "../host.js";
import type { SettingsStep } from "../host-setting.js";
import { VXLAN_BYTES } from "../link.js";
import type { Operation } from "../operation.js";
import { ownedPart, withOwnedPart } from "../owners/owned-part.js";
import { ownerOfRoute } from "../owners/owner.js";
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
  const { announced, expected, service, isRestart, isLease, settings, serversAt } = operation;
  const laid = withOwnedPart(host, expected);
  const refusal =
    refuseSettings(host, settings, isRestart) ??
    refuseFirst(host, announced) ??
    refuseLinks(laid, expected) ??
    refuseMtus(host, laid) ??
    refuseRoutes(laid, expected) ??
    (isLease === true || (service === null && isRestart) ? null : refuseLeases(host, expected));
  if (refusal !== null) return err(refusal);
  const started = { ...(settings && { settings: settings.to }), ...(serversAt && { serversAt }) };
  return ok(
    host.owners === undefined ? laid : { ...laid, owners: { ...host.owners, announced, ...started } },
  );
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

/** The host once its service has started with a node address, which it has to hold by then. */
export function startNode(host: Host, nodeIp: Ip | undefined): Result<Host, Refusal> {
  if (nodeIp === undefined || host.owners === undefined) return ok(host);
  return host.addresses.some(({ ip }) => ip === nodeIp)
    ? ok({ ...host, owners: { ...host.owners, nodeIp } })
    : err(refuse.notItsAddress());
}

function refuseFirst({ addresses }: Host, announced: AnnouncedAddress | null): Refusal | null {
  if (announced === null) return null;
  const first = addresses.find(({ link, scope }) => link === announced.link && scope === "global");
  return first?.ip === announced.ip ? null : refuse.notFirst(announced.link);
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
    if (old === undefined || old === mtu || lower === undefined || mtu === lower - VXLAN_BYTES) continue;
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
