import { renderOperation } from "#formats/iproute2/index.js";
import { describeRouterosStep } from "#formats/routeros/index.js";
import type { Address, Host, Operation, Route } from "#model/index.js";
import { formatIPv4, formatPrefix, type Prefix } from "#model/ip/index.js";
import { stateAfter } from "./action.js";

/**
 * What a person does at a device, whatever its pages call it; `state` is the device as it is before.
 *
 * @example deviceWords(gw, operation) // "on `gw`: add the route to `10.9.0.0/16` by `10.0.0.9`"
 */
export function deviceWords(state: Host, operation: Operation): string {
  const onLinux = renderOperation(operation);
  const own = describeRouterosStep(
    { before: state, after: stateAfter(state, operation) },
    operation,
    onLinux,
  );
  return `on \`${state.id}\`: ${own ?? wordsOf(state, operation) ?? `do what \`${onLinux}\` does on Linux`}`;
}

function wordsOf(state: Host, operation: Operation): string | null {
  switch (operation.kind) {
    case "address-add":
      return addAddress(state, operation.address);
    case "address-delete":
      return deleteAddress(state, operation);
    case "route-add":
    case "route-append":
      return `add the ${routeText(operation.route)}`;
    case "route-replace":
      return `change the ${destinationText(operation.route.destination)}: it goes ${byText(operation.route)} now`;
    case "route-delete":
      return `remove the ${routeText(operation.route)}`;
    case "link-add":
      return `set up the link \`${operation.link.name}\``;
    case "link-delete":
      return `take the link \`${operation.link}\` away`;
    case "link-up":
      return `turn the link \`${operation.link}\` on`;
    case "link-down":
      return `turn the link \`${operation.link}\` off`;
    case "link-mac":
      return `see that \`${operation.link}\` has the Ethernet address \`${operation.mac}\``;
    case "sysctl":
      return settingText(operation);
    default:
      return null;
  }
}

type LinkAddress = Pick<Address, "link" | "ip" | "length">;

/** Few devices have one address twice: what is another prefix length to a person is another address to the kernel. */
function addAddress(state: Host, { link, ip, length }: LinkAddress): string {
  const old = twinOf(state, { link, ip, length });
  if (old === null) return `give \`${link}\` the address \`${formatPrefix({ address: ip, length })}\``;
  return `change the prefix length of \`${formatIPv4(ip)}\` on \`${link}\` from /${old} to /${length}`;
}

function deleteAddress(state: Host, { link, ip, length }: LinkAddress): string {
  const left = twinOf(state, { link, ip, length });
  if (left === null) return `take the address \`${formatPrefix({ address: ip, length })}\` off \`${link}\``;
  return `see that \`${formatIPv4(ip)}\` on \`${link}\` has the prefix length /${left} alone, and not /${length} any more`;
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
  return destination.length === 0 ? "default route" : `route to \`${formatPrefix(destination)}\``;
}

function byText({ gateway, link }: Way): string {
  return gateway === null ? `out of \`${link ?? ""}\`` : `by \`${formatIPv4(gateway)}\``;
}

/** Settings by the names that pages of routers have for them. */
function settingText({ key, value }: Extract<Operation, { kind: "sysctl" }>): string | null {
  const isOn = value !== 0;
  if (key === "ip_forward" || key === "conf.all.forwarding")
    return isOn
      ? "have it pass packets on between its links (routing, IP forwarding)"
      : "have it pass no packets on between its links (no routing, no IP forwarding)";
  if (key === "icmp_echo_ignore_all")
    return isOn ? "have it answer no echo requests (ping)" : "have it answer echo requests (ping)";
  return null;
}
