import { bringUp, planOf } from "./boot.js";
import type { Boot } from "./boot-state.js";
import type { Stanza } from "./document.js";
import type { Interface } from "./interfaces.js";

/**
 * Brings up the interfaces that a boot lists, and returns those that wait in vain. `allow-hotplug` acts on a device that exists, so it
 * never starts a stanza that has to create its own (ifupdown's udev helper; ifupdown2's start-networking, ifup_hotplug).
 */
export function startListed(
  boot: Boot,
  listed: readonly Interface[],
  stanzas: readonly Stanza[],
): ReadonlySet<Interface> {
  const hotplug = namesIn(stanzas, /^allow-hotplug$/);
  const others = namesIn(stanzas, /^(?:auto|allow-(?:auto|ovs|mgmt))$/);
  const waiting = new Set<Interface>();
  for (const iface of listed) {
    const name = iface.name.text;
    const isHotplugOnly = hotplug.has(name) && !others.has(name) && !others.has("all");
    if (isHotplugOnly && isVirtual(boot, iface) && !followsParent(boot, name, hotplug)) waiting.add(iface);
    else bringUp(boot, iface);
  }
  if (waiting.size === 0) return waiting;
  const created = new Set<string>(
    boot.draft.steps.flatMap(({ operation }) => (operation.kind === "link-add" ? operation.link.name : [])),
  );
  for (const iface of waiting) if (created.has(iface.name.text)) bringUp(boot, iface);
  return new Set([...waiting].filter(({ name }) => !boot.done.has(name.text)));
}

function namesIn(stanzas: readonly Stanza[], keyword: RegExp): ReadonlySet<string> {
  return new Set(
    stanzas.flatMap((stanza) =>
      stanza.kind === "names" && keyword.test(stanza.keyword) ? stanza.names.map(({ text }) => text) : [],
    ),
  );
}

const CREATES_LINK =
  /\b(?:ip\s+(?:link|tunnel|tuntap)\s+add|brctl\s+addbr)\s+(?:link\s+\S+\s+)?(?:(?:name|dev)\s+)?(\S+)/;

/** An alias is no device. Open vSwitch creates its interfaces from its own database. */
function isVirtual(boot: Boot, iface: Interface): boolean {
  if (iface.isOfOpenVswitch) return false;
  if (iface.name.text !== iface.link || planOf(boot, iface).type !== null) return true;
  return iface.options.some(({ name, value }) => {
    const created = name.text === "pre-up" ? CREATES_LINK.exec(value.text)?.[1] : undefined;
    return created === iface.link || created === "$IFACE";
  });
}

/** Classic ifupdown starts `eth0.5` together with `eth0` if both are in the class; interfaces(5), "VLAN interfaces". */
function followsParent(boot: Boot, name: string, hotplug: ReadonlySet<string>): boolean {
  const parent = boot.interfaces.byName.get(name.replace(/\.\d+$/, ""));
  if (boot.draft.flavour !== "ifupdown" || parent === undefined || !hotplug.has(parent.name.text))
    return false;
  return boot.done.has(parent.name.text) || !isVirtual(boot, parent);
}
