import { type ElectedAddress, findElected, type Host, type LinkName, type Operation } from "#model/index.js";
import { contains, type Ip, isIPv6, prefix } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";

interface PlacedAddress {
  readonly link: LinkName;
  readonly ip: Ip;
  readonly length: number;
}

/** The IPv4 address that an operation adds or deletes, or null. */
function addressOf(operation: Operation): PlacedAddress | null {
  if (operation.kind === "address-delete") return operation;
  if (operation.kind !== "address-add" && operation.kind !== "address-last") return null;
  return isIPv6(operation.address.ip) ? null : operation.address;
}

/**
 * The elected address that an operation adds or deletes, or whose kernel route it changes; else null. No command does that: the address
 * may be on another host by then, and would end up on two.
 */
export function findElectedIn(host: Host, operation: Operation): ElectedAddress | null {
  const route = "route" in operation && operation.kind !== "route-delete" ? operation.route : null;
  const ip = (route?.protocol === "kernel" ? route.preferredSource : addressOf(operation)?.ip) ?? null;
  return ip === null ? null : findElected(host, ip);
}

/**
 * The interface of a node's address, if these operations change its addresses and an elected one may be among them; else null. The
 * kubelet, flannel and Calico take the first address there, so the host program removes an elected one that gets ahead of the node's.
 */
export function findReorderedLink(host: Host, operations: readonly Operation[]): LinkName | null {
  if (!host.elected?.some(({ ip }) => !isIPv6(ip)) || !host.owners?.podNetworks.length) return null;
  const own = nodeAddressOf(host);
  const link = host.addresses.find(({ ip }) => ip === own)?.link ?? null;
  return operations.some((operation) => addressOf(operation)?.link === link) ? link : null;
}

/** Whether an operation leaves an elected address first on that interface, if the host has one. */
export function putsElectedFirst(host: Host, operation: Operation): boolean {
  const changed = addressOf(operation);
  if (changed === null || findReorderedLink(host, [operation]) === null) return false;
  const first = host.addresses.find(({ link, scope }) => link === changed.link && scope === "global");
  if (first === undefined || findElectedIn(host, operation) !== null) return false;
  const isFirstGone = first.ip === changed.ip && first.length === changed.length;
  return isFirstGone || findElected(host, first.ip) !== null;
}

/** The elected addresses that an operation removes for a moment, if the host has them. */
export function listDisturbed(host: Host, operation: Operation): readonly ElectedAddress[] {
  const elected = host.elected?.filter(({ ip }) => !isIPv6(ip)) ?? [];
  if (putsElectedFirst(host, operation)) return elected;
  // On any host, an elected address that is promoted in place of the host's own gives way again.
  const gone = operation.kind === "address-add" ? null : addressOf(operation);
  const isPrimary = host.addresses.some(
    ({ link, ip, length, isSecondary }) =>
      !isSecondary && link === gone?.link && ip === gone.ip && length === gone.length,
  );
  return gone !== null && isPrimary
    ? elected.filter(({ ip }) => contains(prefix(gone.ip, gone.length), ip))
    : [];
}
