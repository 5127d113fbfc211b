import { linkSysctlKey } from "#model/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { canonicalName, type Interface, optionOf } from "./interfaces.js";
import { implicitPlan } from "./links.js";

/**
 * ifupdown2 turns forwarding on at a bridge whose stanzas have an address, or that a VLAN or an alias stands on, and off at any other,
 * whatever `ip_forward` says, each time it brings the bridge up and before its `up` lines (addons/address.py, _set_bridge_forwarding).
 * Of a bridge with DHCP and no address its versions say either: nothing is said of it here.
 */
export function setBridgeForwarding(boot: Boot, iface: Interface, unit: string): void {
  const isRouted = iface.options.some(isAddress) || hasUpper(boot, iface);
  if (!isRouted && iface.stanzas.some(({ method }) => method === "dhcp")) return;
  boot.draft.steps.push({
    operation: { kind: "sysctl", key: linkSysctlKey(iface.link, "forwarding"), value: isRouted ? 1 : 0 },
    source: iface.name.source,
    unit,
    onRefusal: "continue",
    habitOf: "ifupdown2",
  });
}

/** One of IPv6 counts too. */
function isAddress(option: InterfaceOption): boolean {
  return canonicalName(option) === "address";
}

/** Of the interfaces that a boot brings up: others do not count. */
function hasUpper({ interfaces }: Boot, bridge: Interface): boolean {
  return interfaces.boot.some(({ text }) => {
    const iface = interfaces.byName.get(text);
    if (iface === undefined || iface === bridge) return false;
    if (iface.link !== text) return iface.link === bridge.link;
    const lower = optionOf(iface.options, "vlan-raw-device")?.value ?? implicitPlan(iface.name).lower;
    return lower?.text === bridge.link;
  });
}
