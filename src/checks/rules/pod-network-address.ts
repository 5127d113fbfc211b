import { type Address, type Host, holdsIp, linkOf, networkOf } from "#model/index.js";
import { contains, formatIp, formatPrefix, parseIPv4 } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { evaluateUndelivered } from "../facts/filtered-flows.js";
import { isLive } from "../facts/flannels.js";
import { adviseOnStranded, describeStranded, findStrandedNodes } from "../facts/pod-network-ends.js";
import {
  describeOrigin,
  detectAddress,
  listSetUpNodes,
  MAX_PEERS,
  type SetUpNode,
  splitDetection,
} from "../facts/pod-network-nodes.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check [Calico and Cilium](cluster.md#pod-networks) choose a node's address and interfaces by settings that are not
 * updated when the node's network changes. The check reports that:
 *
 * - Calico uses an address that no other node reaches, although they reach the node at another one (error). The address
 *   is the source of its VXLAN tunnel in a snapshot, or without that tunnel the one that its detection finds.
 * - Calico's `interface=`, `cidr=`, `can-reach=` or `skip-interface=` finds no address. Calico then keeps the address
 *   that it had. That is an error if the planned change breaks the detection or removes the kept address, and otherwise
 *   a warning.
 * - Calico would move to another address. `first-found` takes the newest interface, such as a new storage VLAN. That is
 *   a warning if the other nodes are known to reach the new address, and otherwise an error.
 * - the target of `can-reach=` is in a subnet that the node leaves, so Calico would keep the old address too long
 *   (error).
 * - Cilium's `devices` no longer matches the interface with the node IP (error), or matches no interface at all
 *   (warning).
 * - the node IP moves to a bridge, which some versions of Cilium leave out unless `devices` names it (warning).
 *
 * A DNS name in `can-reach=` is not resolved. Nodes with DHCP are checked only from a snapshot.
 *
 * **Fix:** First list both the old and the new interface or subnet in the setting, or let Calico use
 * `kubernetes-internal-ip`. Deploy that, and plan again.
 */
export const podNetworkAddress = defineRule({
  name: "pod-network-address",
  harm: "breaks",
  title: "The pod network misses the node's address",
  explanation:
    "Calico detects each node's address by a method such as `interface=` or `cidr=`, and repeats that while it runs. Cilium attaches to the interfaces in `devices`. Neither setting follows a change of the hosts.",
  check: (input) => {
    const nodes = listSetUpNodes(input).filter(({ host }) => isLive(input) || !hasLease(input, host));
    const stranded = checkUsedAddresses(input, nodes);
    return nodes.flatMap((node) => {
      const faults = [
        stranded.get(node.host) ?? checkDetection(input, node, nodes),
        checkDevices(input, node),
      ];
      const shared = { host: node.host.id, source: null, evidence: [describeOrigin(node.setup)] };
      return faults.flatMap((fault) => (fault === null ? [] : { ...shared, ...fault }));
    });
  },
});

type Fault = Pick<Found, "severity" | "message" | "wayOut">;

const DEPLOY = "Deploy that before the change, and plan again from a new snapshot or from the new manifests.";

function hasLease({ configurations }: CheckInput, { id }: Host): boolean {
  return configurations.get(id)?.dynamicLinks.some(({ protocol }) => protocol === "dhcp") === true;
}

function nodeEndOf(host: Host): Address | undefined {
  return host.addresses.find(({ ip }) => ip === nodeAddressOf(host));
}

function describe({ ip, link }: Address): string {
  return `\`${formatIp(ip)}\` on \`${link}\``;
}

/** The target of a change still has the tunnels of its start. */
function checkUsedAddresses(input: CheckInput, nodes: readonly SetUpNode[]): ReadonlyMap<Host, Fault> {
  const found = isLive(input) && input.today === undefined ? findStrandedNodes(input.snapshot, nodes) : [];
  return new Map(
    found.map((each) => [
      each.host,
      { severity: "error", message: describeStranded(each), wayOut: adviseOnStranded(each) },
    ]),
  );
}

function checkDetection(input: CheckInput, node: SetUpNode, all: readonly SetUpNode[]): Fault | null {
  const now = input.today?.hosts.get(node.host.id) ?? node.host;
  const [was, is] = [detectAddress(now), detectAddress(node.host, now)];
  if (is === null) return findsNothing(node, now, was);
  if (!was || !is || was.ip === is.ip) return null;
  if (was.ip === nodeAddressOf(now) && is.ip === nodeAddressOf(node.host)) return staysBehind(node, was, is);
  const peers = all.filter((peer) => peer !== node && peer.cluster === node.cluster).slice(0, MAX_PEERS);
  const cutOff = peers.find(({ host }) => evaluateUndelivered(input, host.id, { to: is.ip }));
  const { name, detection } = node.setup;
  const isKept = holdsIp(node.host, was.ip) || was.ip === nodeAddressOf(now);
  const harm = cutOff
    ? `\`${cutOff.host.id}\` is not known to reach that address`
    : "Its pods may be cut off meanwhile";
  return {
    severity: cutOff ? "error" : "warning",
    message: `${name} on \`${node.host.id}\` will move from ${describe(was)} to ${describe(is)}, by \`${detection}\`. ${harm}.`,
    wayOut: isKept
      ? `To keep it on the node IP, set its address detection to \`kubernetes-internal-ip\`. ${DEPLOY}`
      : `No step restarts ${name} for this address. Add both subnets to \`externalNodesList\` if it uses IPIP, and restart its pod once the address has changed.`,
  };
}

/** Calico then keeps the address in its Node; node/pkg/lifecycle/startup/startup.go, configureIPsAndSubnets. */
function findsNothing({ host, setup }: SetUpNode, now: Host, was: Address | null | undefined): Fault {
  const kept = was?.ip ?? nodeAddressOf(now);
  const isLost = kept !== null && !holdsIp(host, kept);
  const harm = isLost
    ? `It would keep \`${formatIp(kept)}\`, which the host loses, so its pods would be cut off`
    : "It keeps the address that it has, but fails to start if the node joins again";
  const [own, { method }] = [nodeEndOf(host), splitDetection(setup)];
  const added = own && { cidr: formatPrefix(networkOf(own)), interface: own.link }[method];
  const wider = added ? `\`${setup.detection},${added}\` or ` : "";
  return {
    severity: was || isLost ? "error" : "warning",
    message: `${setup.name} on \`${host.id}\` finds no address by \`${setup.detection}\`. ${harm}.`,
    wayOut: `Set its address detection to ${wider}\`kubernetes-internal-ip\`. ${DEPLOY}`,
  };
}

/** The route to a target in the old subnet has the old address as its source for as long as the node holds that. */
function staysBehind({ host, setup }: SetUpNode, was: Address, is: Address): Fault | null {
  const { method, values } = splitDetection(setup);
  const target = method === "can-reach" ? parseIPv4(values[0] ?? "") : null;
  if (target === null || !contains(networkOf(was), target) || contains(networkOf(is), target)) return null;
  return {
    severity: "error",
    message: `${setup.name} on \`${host.id}\` would keep \`${formatIp(was.ip)}\` until that address is removed, because the target of \`${setup.detection}\` is in the old subnet. Its pods would then be cut off until it notices.`,
    wayOut: `Set its address detection to \`kubernetes-internal-ip\`. ${DEPLOY}`,
  };
}

function checkDevices(input: CheckInput, { host, setup }: SetUpNode): Fault | null {
  const { devices, name } = setup;
  const now = input.today?.hosts.get(host.id) ?? host;
  const [was, is] = [nodeEndOf(now), nodeEndOf(host)];
  if (devices === undefined || was === undefined || is === undefined || isDevice(host, is, devices))
    return null;
  const isNew = isDevice(now, was, devices);
  if (!isNew && (devices.length === 0 || host.addresses.some((own) => isDevice(host, own, devices))))
    return null;
  const why =
    devices.length === 0
      ? "without `devices`, some versions leave bridges out"
      : `\`devices\` is \`${devices.join(" ")}\``;
  return {
    severity: isNew && devices.length > 0 ? "error" : "warning",
    message: `${name} on \`${host.id}\` ${devices.length > 0 ? "does" : "may"} not attach to \`${is.link}\`, which has the node IP: ${why}. NodePorts, load balancers and masquerading need that, if ${name} provides them.`,
    wayOut: `Set \`devices\` to \`${[...(devices.length > 0 ? devices : [was.link]), is.link].join(" ")}\`. ${DEPLOY}`,
  };
}

/** Cilium, pkg/datapath/linux/devices_controller.go, isSelectedDevice. A `+` at the end matches the rest of a name. */
function isDevice(host: Host, { link }: Address, devices: readonly string[]): boolean {
  if (devices.length === 0) return linkOf(host, link)?.type.kind !== "bridge";
  return devices.some((name) => (name.endsWith("+") ? link.startsWith(name.slice(0, -1)) : link === name));
}
