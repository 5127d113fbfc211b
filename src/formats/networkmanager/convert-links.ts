import { attributeSteps, bootOperation } from "#formats/reading/index.js";
import { newLink } from "#formats/systemd/index.js";
import {
  type BootStep,
  DEFAULT_MTU,
  DEFAULT_PORT_VLANS,
  type LinkAttributes,
  type LinkName,
  type LinkType,
  linkName,
  type Operation,
  type Source,
} from "#model/index.js";
import type { ProfileDevice } from "./profile.js";
import type { ActiveProfile } from "./select.js";

/** One step of the daemon, which goes on after a refusal. */
export function stepOf(operation: Operation, source: Source): BootStep {
  return { operation: bootOperation(operation), source, unit: "NetworkManager", onRefusal: "continue" };
}

/** The steps that make links, join them and bring them up. */
export function linkSteps(activations: readonly ActiveProfile[]): readonly BootStep[] {
  const byLink = new Map(activations.map((one) => [one.link, one]));
  const isVlan = ({ lower }: ActiveProfile): number => Number(lower !== null);
  const depthOf = (one: ActiveProfile): number => {
    const below = one.lower === null ? undefined : byLink.get(one.lower);
    return isVlan(one) + (below === undefined ? 0 : isVlan(below));
  };
  const ordered = activations.toSorted((a, b) => depthOf(a) - depthOf(b));
  return [
    ...ordered.flatMap((one) => makingSteps(one, byLink)),
    ...ordered.flatMap(masterSteps),
    ...ordered.filter((one) => hasLateMtu(one, byLink)).flatMap(mtuSteps),
    ...ordered.flatMap((one) => portSteps(one, byLink)),
    ...ordered.flatMap((one) => vlanSteps(one, byLink.get(one.controller ?? one.link))),
    ...ordered.flatMap((one) => upSteps(one, byLink)),
  ];
}

type ByLink = ReadonlyMap<LinkName, ActiveProfile>;

function makingSteps(activation: ActiveProfile, byLink: ByLink): readonly BootStep[] {
  const { link, lower, profile } = activation;
  const { clonedMac, attributes, source } = profile;
  const type = typeOf(activation);
  const inherited = lower === null ? null : parentMtu(lower, byLink);
  const steps: BootStep[] = [];
  if (type !== null) {
    const all = { ...attributes, ...defaultVlanOf(profile.device) };
    const made = newLink(link, type, { source, attributes: all, mtu: inherited ?? usualMtu(type) });
    const vlans = type.kind === "bridge" && type.isVlanAware ? { bridgeVlans: DEFAULT_PORT_VLANS } : {};
    steps.push(stepOf({ kind: "link-add", link: { ...made, ...vlans } }, source));
  }
  if (clonedMac !== null)
    steps.push(stepOf({ kind: "link-mac", link, mac: clonedMac.value }, clonedMac.source));
  return hasLateMtu(activation, byLink) ? steps : [...steps, ...mtuSteps(activation)];
}

/** A bridge without an MTU has the lowest of its ports. */
function parentMtu(parent: LinkName, byLink: ByLink): number | null {
  const { mtu = null, device } = byLink.get(parent)?.profile ?? {};
  if (mtu !== null || device?.kind !== "bridge") return mtu?.value ?? null;
  const ports = [...byLink.values()].filter(({ controller }) => controller === parent);
  return ports.length === 0
    ? null
    : Math.min(...ports.map(({ profile }) => profile.mtu?.value ?? DEFAULT_MTU));
}

/** A bond's port gets its MTU after it has joined, and a bridge's VLAN after the bridge has its ports. */
function hasLateMtu({ controller, lower }: ActiveProfile, byLink: ByLink): boolean {
  const kindOf = (link: LinkName | null): string | undefined =>
    link === null ? undefined : byLink.get(link)?.profile.device.kind;
  return kindOf(controller) === "bond" || kindOf(lower) === "bridge";
}

function mtuSteps({ link, profile: { mtu } }: ActiveProfile): readonly BootStep[] {
  return mtu === null ? [] : [stepOf({ kind: "link-mtu", link, mtu: mtu.value }, mtu.source)];
}

function defaultVlanOf(device: ProfileDevice): LinkAttributes {
  const isOther = device.kind === "bridge" && device.isVlanAware && device.defaultVlan !== 1;
  return isOther ? { "bridge.vlan_default_pvid": String(device.defaultVlan) } : {};
}

function usualMtu(type: LinkType): number {
  return type.kind === "other" && type.name === "wireguard" ? 1420 : DEFAULT_MTU;
}

function typeOf({ profile: { device, type }, lower }: ActiveProfile): LinkType | null {
  switch (device.kind) {
    case "ethernet":
    case "wifi":
    case "loopback":
    case "vpn":
      return null;
    case "dummy":
      return { kind: "dummy" };
    case "bond":
      return { kind: "bond", mode: device.mode };
    case "bridge":
      return { kind: "bridge", isVlanAware: device.isVlanAware };
    case "vlan":
      return lower === null ? { kind: "other", name: type } : { kind: "vlan", id: device.id, lower };
    case "dialled":
    case "wireguard":
    case "other":
      return { kind: "other", name: type };
  }
}

function masterSteps({ link, controller: master, profile }: ActiveProfile): readonly BootStep[] {
  const { source } = profile.controller ?? profile;
  return master === null ? [] : [stepOf({ kind: "link-master", link, master }, source)];
}

function portSteps({ link, controller, profile }: ActiveProfile, byLink: ByLink): readonly BootStep[] {
  if (controller === null || byLink.get(controller)?.profile.device.kind !== "bridge") return [];
  return attributeSteps(link, profile.portAttributes).map((each) => stepOf(each, profile.source));
}

function vlanSteps({ link, profile }: ActiveProfile, bridge: ActiveProfile | undefined): readonly BootStep[] {
  const device = bridge?.profile.device;
  if (device?.kind !== "bridge" || !device.isVlanAware) return [];
  const isSelf = bridge?.link === link;
  const ranges = isSelf ? device.vlans : profile.portVlans;
  return ranges.map(({ value, source }) =>
    stepOf({ kind: "bridge-vlan-add", link, ...value, isSelf }, source),
  );
}

/** NetworkManager brings up every NIC that it manages, including one that only carries a VLAN or PPPoE. */
function upSteps({ link, lower, profile }: ActiveProfile, byLink: ByLink): readonly BootStep[] {
  const { device, name, source } = profile;
  const contactedOn =
    device.kind === "dialled" && device.protocol === "pppoe" ? (device.parent ?? name) : null;
  const below = lower ?? (contactedOn === null ? null : linkName(contactedOn));
  const links = below === null || byLink.has(below) ? [link] : [below, link];
  return links.map((each) => stepOf({ kind: "link-up", link: each }, source));
}
