import { habitStep } from "#formats/reading/index.js";
import { inFamily, linkSysctlKey } from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { canonicalName, type Interface, optionOf } from "./interfaces.js";
import { implicitPlan } from "./links.js";

/**
 * ifupdown2 enables forwarding on a bridge that has an address in its stanzas, a VLAN or an alias, and disables it on any other,
 * regardless of `ip_forward`. It does so each time it brings the bridge up, before the `up` lines (addons/address.py,
 * _set_bridge_forwarding). Its versions disagree about a bridge with DHCP and no address, so nothing is set for that here.
 */
export function setBridgeForwarding(boot: Boot, iface: Interface, unit: string): void {
  const isRouted = iface.options.some(isAddress) || hasUpper(boot, iface);
  if (!isRouted && iface.stanzas.some(({ method }) => method === "dhcp")) return;
  const operation = {
    kind: "sysctl",
    key: linkSysctlKey(iface.link, "forwarding"),
    value: Number(isRouted),
  } as const;
  for (const family of FAMILIES)
    boot.draft.steps.push(
      habitStep("ifupdown2", inFamily(operation, family), { unit, source: iface.name.source }),
    );
}

/** An IPv6 address counts too. */
function isAddress(option: InterfaceOption): boolean {
  return canonicalName(option) === "address";
}

/** Only interfaces that come up at boot count. */
function hasUpper({ interfaces }: Boot, bridge: Interface): boolean {
  return interfaces.boot.some(({ text }) => {
    const iface = interfaces.byName.get(text);
    if (iface === undefined || iface === bridge) return false;
    if (iface.link !== text) return iface.link === bridge.link;
    const lower = optionOf(iface.options, "vlan-raw-device")?.value ?? implicitPlan(iface.name).lower;
    return lower?.text === bridge.link;
  });
}
