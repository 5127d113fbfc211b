import type { Refusal } from "./refusal.js";

function refusal(kind: Refusal["kind"], kernelMessage: string): Refusal {
  return { kind, kernelMessage };
}

/**
 * What `ip`, `bridge` and `sysctl` print when the kernel refuses. Texts that begin with `Error:` are the kernel's own (netlink extended
 * acknowledgement); `RTNETLINK answers:` is strerror(3); the others are the tool's, which never asked the kernel.
 */
export const refuse = {
  noSuchLink: (name: string): Refusal => refusal("no-such-link", `Cannot find device "${name}"`),
  noSuchMaster: (name: string): Refusal =>
    refusal("no-such-link", `Error: argument "${name}" is wrong: Device does not exist`),
  linkExists: (): Refusal => refusal("link-exists", "RTNETLINK answers: File exists"),
  linkNotDeletable: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Operation not supported"),
  lowerLinkIsDown: (): Refusal => refusal("link-is-down", "RTNETLINK answers: Network is down"),
  mtuTooSmall: (): Refusal => refusal("invalid-value", "Error: mtu less than device minimum."),
  mtuTooLarge: (): Refusal => refusal("invalid-value", "Error: mtu greater than device maximum."),
  mtuAboveLower: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Numerical result out of range"),
  mtuAboveVxlanLower: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  macNotUnicast: (): Refusal =>
    refusal("invalid-value", "RTNETLINK answers: Cannot assign requested address"),
  notAMaster: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Operation not supported"),
  bridgeInBridge: (): Refusal => refusal("invalid-value", "Error: Can not enslave a bridge to a bridge."),
  portIsUp: (): Refusal => refusal("invalid-value", "Error: Device can not be enslaved while up."),
  bondIsUp: (): Refusal => refusal("invalid-value", "Error: unable to set option because the bond is up."),
  bondHasPorts: (): Refusal =>
    refusal("invalid-value", "Error: unable to set option because the bond device has slaves."),
  notInThisMode: (): Refusal => refusal("invalid-value", "Error: option not supported in mode."),
  needsMiimon: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Operation not permitted"),
  notOfThisKind: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Operation not supported"),
  forwardDelayRange: (): Refusal =>
    refusal("invalid-value", "RTNETLINK answers: Numerical result out of range"),
  loopbackInVrf: (): Refusal => refusal("invalid-value", "Error: Can not enslave loopback device to a VRF."),
  vrfInVrf: (): Refusal => refusal("invalid-value", "Error: Can not enslave an L3 master device to a VRF."),
  vrfTable: (): Refusal => refusal("invalid-value", "Error: Invalid VRF table id."),
  loopbackInBridge: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  /** The kernel would do it, but a request for one address would lose others too. */
  takesOthersAlong: (): Refusal =>
    refusal("invalid-value", "its other addresses in the same subnet would be deleted too"),
  onlyWhenCreated: (): Refusal => refusal("invalid-value", "this option can only be set on a new interface"),
  /** Not the kernel's words but what the software does: it takes the first address. */
  notFirst: (link: string): Refusal =>
    refusal("not-first", `a different address is first on \`${link}\` and would be announced instead`),
  mtuFromBelow: (link: string, lower: string): Refusal =>
    refusal("invalid-value", `\`${link}\` inherits its MTU from \`${lower}\`, which now has a different MTU`),
  /** Nor these: a client holds the routes of its lease until the DHCP server gives others. */
  leaseHolds: (destination: string): Refusal =>
    refusal(
      "invalid-value",
      `the route to ${destination} comes from a DHCP lease, which a plan cannot change`,
    ),
  otherSettings: (): Refusal =>
    refusal("invalid-value", "its service does not have the settings that this step expects"),
  readAtStart: (): Refusal =>
    refusal("invalid-value", "its service reads these settings only when it starts"),
  /** Nor these: what k3s and etcd need of a member that changes its address. */
  memberElsewhere: (): Refusal =>
    refusal("invalid-value", "its etcd member is not in the state that this step expects"),
  notCertified: (): Refusal =>
    refusal("invalid-value", "its etcd certificates do not include both addresses"),
  notListed: (): Refusal =>
    refusal("invalid-value", "its etcd member would use an address that is not in its peer URLs"),
  cannotBind: (): Refusal =>
    refusal("no-such-address", "its etcd member would listen on an address that the host does not have"),
  notItsAddress: (): Refusal =>
    refusal("no-such-address", "its node address would not be assigned to the host"),
  addressExists: (): Refusal => refusal("address-exists", "Error: ipv4: Address already assigned."),
  addressScope: (): Refusal => refusal("invalid-value", "Error: ipv4: Invalid scope value."),
  onlyForIpv6: (): Refusal => refusal("invalid-value", "this step needs an IPv6 address"),
  noSuchAddress: (): Refusal => refusal("no-such-address", "Error: ipv4: Address not found."),
  routeExists: (): Refusal => refusal("route-exists", "RTNETLINK answers: File exists"),
  noSuchRoute: (): Refusal => refusal("no-such-route", "RTNETLINK answers: No such process"),
  noSuchTable: (): Refusal => refusal("no-such-route", "Error: FIB table does not exist."),
  invalidGateway: (): Refusal => refusal("invalid-gateway", "Error: Nexthop has invalid gateway."),
  gatewayScope: (): Refusal => refusal("invalid-gateway", "Error: Nexthop has invalid scope."),
  gatewayLinkIsDown: (): Refusal => refusal("link-is-down", "RTNETLINK answers: Network is down"),
  onlinkWithoutLink: (): Refusal => refusal("no-link", "Error: Nexthop device required for onlink."),
  onlinkLinkIsDown: (): Refusal => refusal("link-is-down", "Error: Nexthop device is not up."),
  routeLinkIsDown: (): Refusal => refusal("link-is-down", "Error: Device for nexthop is not up."),
  onlinkWithoutGateway: (): Refusal =>
    refusal("invalid-gateway", "Error: Invalid flags for nexthop - PERVASIVE and ONLINK can not be set."),
  noLink: (): Refusal => refusal("no-link", "RTNETLINK answers: No such device"),
  routeScope: (): Refusal => refusal("invalid-value", "Error: Invalid scope."),
  hostScopeWithGateway: (): Refusal =>
    refusal("invalid-gateway", "Error: Route with host scope can not have a gateway."),
  discardWithNextHop: (): Refusal =>
    refusal(
      "invalid-value",
      "Error: Gateway, device and multipath can not be specified for this route type.",
    ),
  sourceNotOwn: (): Refusal => refusal("source-not-own", "Error: Invalid prefsrc address."),
  ruleExists: (): Refusal => refusal("rule-exists", "RTNETLINK answers: File exists"),
  noSuchRule: (): Refusal => refusal("no-such-rule", "RTNETLINK answers: No such file or directory"),
  noSuchNeighbour: (): Refusal =>
    refusal("no-such-neighbour", "RTNETLINK answers: No such file or directory"),
  neighbourWithoutMac: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  noSuchFdbEntry: (): Refusal => refusal("no-such-fdb-entry", "RTNETLINK answers: No such file or directory"),
  fdbWithoutRemote: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  noSuchBridgePort: (name: string): Refusal => refusal("no-such-link", `Cannot find bridge device "${name}"`),
  vlanRange: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  noSuchVlan: (): Refusal => refusal("no-such-vlan", "RTNETLINK answers: No such file or directory"),
  notABridgePort: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Operation not supported"),
  noSuchSysctl: (key: string, family = "ipv4"): Refusal =>
    refusal(
      "invalid-value",
      `sysctl: cannot stat /proc/sys/net/${family}/${key.replaceAll(/[./]/g, (sign) => (sign === "." ? "/" : "."))}: No such file or directory`,
    ),
} as const;

/** The same where IPv6 has other words. */
export const refuse6 = {
  mtuTooSmall: (): Refusal => refusal("invalid-value", "RTNETLINK answers: Invalid argument"),
  disabled: (): Refusal => refusal("invalid-value", "Error: ipv6: IPv6 is disabled on this device."),
  notAssignable: (): Refusal =>
    refusal("invalid-value", "RTNETLINK answers: Cannot assign requested address"),
  addressExists: (): Refusal => refusal("address-exists", "Error: ipv6: address already assigned."),
  noSuchAddress: (): Refusal => refusal("no-such-address", "Error: ipv6: address not found."),
  staysTentative: (): Refusal => refusal("link-is-down", "duplicate address detection cannot pass"),
  gatewayIsOwn: (): Refusal => refusal("invalid-gateway", "Error: Gateway can not be a local address."),
  gatewayNotUnicast: (): Refusal => refusal("invalid-gateway", "Error: Invalid gateway address."),
  gatewayNotOnLink: (): Refusal => refusal("invalid-gateway", "RTNETLINK answers: No route to host"),
  gatewayElsewhere: (): Refusal =>
    refusal("invalid-gateway", "Error: Nexthop has invalid gateway or device mismatch."),
  gatewayWithoutLink: (): Refusal => refusal("no-link", "Error: Egress device not specified."),
  gatewayOnLoopback: (): Refusal =>
    refusal("invalid-gateway", "Error: Egress device can not be loopback device for this route."),
  routeLinkIsDisabled: (): Refusal => refusal("invalid-value", "Error: IPv6 is disabled on nexthop device."),
  sourceNotOwn: (): Refusal => refusal("source-not-own", "Error: Invalid source address."),
} as const;
