import { renderOperation } from "#formats/iproute2/index.js";
import { describeRouterosStep } from "#formats/routeros/index.js";
import { type Address, type Host, type Operation, type Route, viewOf } from "#model/index.js";
import { formatIp, formatPrefix, IPV6, isIPv6, isLinkLocalIp, type Prefix } from "#model/ip/index.js";
import { stateAfter } from "./action.js";

/**
 * The manual step on a device, independent of its UI's terms; `state` is the device before the step.
 *
 * @example deviceWords(gw, operation) // "on `gw`: add the route to `10.9.0.0/16` via `10.0.0.9`"
 */
export function deviceWords(state: Host, operation: Operation): string {
  const onLinux = renderOperation(operation);
  const own = describeRouterosStep(
    { before: state, after: stateAfter(state, operation) },
    operation,
    onLinux,
  );
  return `on \`${state.id}\`: ${own ?? wordsOf(state, operation) ?? `do the equivalent of \`${onLinux}\``}`;
}

function wordsOf(state: Host, operation: Operation): string | null {
  switch (operation.kind) {
    case "ipv6":
      return wordsOf(viewOf(state, IPV6), operation.operation);
    case "address-add":
      return addAddress(state, operation.address);
    case "address-delete":
      return deleteAddress(state, operation);
    case "route-add":
    case "route-append":
      return `add the ${routeText(operation.route)}`;
    case "route-replace":
      return `change the ${destinationText(operation.route.destination)} to go ${byText(operation.route)}`;
    case "route-delete":
      return `remove the ${routeText(operation.route)}`;
    case "link-add":
      return `create the interface \`${operation.link.name}\``;
    case "link-delete":
      return `delete the interface \`${operation.link}\``;
    case "link-up":
      return `enable the interface \`${operation.link}\``;
    case "link-down":
      return `disable the interface \`${operation.link}\``;
    case "link-mac":
      return `set the MAC address of \`${operation.link}\` to \`${operation.mac}\``;
    case "sysctl":
      return settingText(operation, state.isIpv6View ? "IPv6" : "IP");
    default:
      return null;
  }
}

type LinkAddress = Pick<Address, "link" | "ip" | "length">;

/** Few devices allow the same address twice: the operator sees a new prefix length where the kernel sees a second address. */
function addAddress(state: Host, { link, ip, length }: LinkAddress): string {
  const old = twinOf(state, { link, ip, length });
  if (old === null) return `add the address \`${formatPrefix({ address: ip, length })}\` to \`${link}\``;
  return `change the prefix length of \`${formatIp(ip)}\` on \`${link}\` from /${old} to /${length}`;
}

function deleteAddress(state: Host, { link, ip, length }: LinkAddress): string {
  const left = twinOf(state, { link, ip, length });
  if (left === null)
    return `remove the address \`${formatPrefix({ address: ip, length })}\` from \`${link}\``;
  return `make sure that \`${formatIp(ip)}\` on \`${link}\` has only the prefix length /${left}, not /${length}`;
}

function twinOf({ addresses }: Host, { link, ip, length }: LinkAddress): number | null {
  const twin = addresses.find((one) => one.link === link && one.ip === ip && one.length !== length);
  return twin?.length ?? null;
}

type Way = Pick<Route, "destination" | "gateway" | "link">;

function routeText(route: Way): string {
  return `${destinationText(route.destination)} ${byText(route)}`;
}

function destinationText(destination: Prefix): string {
  return destination.length === 0
    ? `${isIPv6(destination.address) ? "IPv6 " : ""}default route`
    : `route to \`${formatPrefix(destination)}\``;
}

function byText({ gateway, link }: Way): string {
  if (gateway !== null && isIPv6(gateway) && isLinkLocalIp(gateway))
    return `via \`${gateway}\` on \`${link ?? ""}\``;
  return gateway === null ? `through \`${link ?? ""}\`` : `via \`${formatIp(gateway)}\``;
}

/** Describes settings by the names that router UIs use. */
function settingText(
  { key, value }: Extract<Operation, { kind: "sysctl" }>,
  protocol: string,
): string | null {
  const isOn = value !== 0;
  if (key === "ip_forward" || key === "conf.all.forwarding")
    return `${isOn ? "enable" : "disable"} ${protocol} forwarding (routing)`;
  if (key === "icmp_echo_ignore_all") return isOn ? "disable ping replies" : "enable ping replies";
  return null;
}
