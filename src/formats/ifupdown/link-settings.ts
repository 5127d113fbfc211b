import { DEFAULT_MTU, inFamily, linkName, linkSysctlKey, type Operation, type Source } from "#model/index.js";
import { IPV4, IPV6, type Mac, parseMac } from "#model/ip/index.js";
import { readNumber } from "./addresses.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { addStep, type IfupdownDraft } from "./draft.js";
import { type Interface, optionOf, unitOf } from "./interfaces.js";
import type { LinkPlan } from "./links.js";
import { say } from "./messages.js";
import { warnOfPortsLeftDown } from "./ports-left-down.js";

/** Sets the MAC address, MTU and sysctls of a link. */
export function setLink(boot: Boot, iface: Interface, plan: LinkPlan): void {
  const link = linkName(iface.link);
  const add = (operation: Operation, option: InterfaceOption): void =>
    addStep(boot.draft, operation, { unit: unitOf(iface), source: option.value.source });
  for (const name of ["hwaddress", "bridge-hw", "hw-mac-address"]) {
    const option = optionOf(iface.options, name);
    const mac = option === null ? null : readMac(option, boot.draft);
    if (option !== null && mac !== null) add({ kind: "link-mac", link, mac }, option);
  }
  warnOfPortsLeftDown(iface, plan, boot.draft);
  const option = mtuOption(boot, iface);
  const mtu = readNumber(option, "an MTU in bytes", boot.draft);
  if (option !== null && mtu !== null) setMtu(boot, iface, { link, mtu, source: option.value.source });
  else if (needsUsualMtu(boot, iface, plan))
    setMtu(boot, iface, { link, mtu: DEFAULT_MTU, source: iface.name.source });
  for (const [name, key, family = IPV4] of SYSCTLS) {
    const line = optionOf(iface.options, name);
    const text = line?.value.text ?? "";
    const value = /^[012]$/.test(text) ? Number(text) : Number(/^(?:on|yes)$/.test(text));
    if (line !== null)
      add(inFamily({ kind: "sysctl", key: linkSysctlKey(iface.link, key), value }, family), line);
  }
}

/** The last two are read by a script of the package vlan. */
const SYSCTLS = [
  ["ip-forward", "forwarding"],
  ["ip6-forward", "forwarding", IPV6],
  ["arp-accept", "arp_accept"],
  ["ip-proxy-arp", "proxy_arp"],
  ["ip-rp-filter", "rp_filter"],
] as const;

function setMtu(
  boot: Boot,
  iface: Interface,
  { link, mtu, source }: { readonly link: string; readonly mtu: number; readonly source: Source },
): void {
  boot.mtus.set(link, mtu);
  addStep(boot.draft, { kind: "link-mtu", link: linkName(link), mtu }, { unit: unitOf(iface), source });
}

/**
 * Debian's ifupdown hands the `mtu` of a bridge to its ports (bridge-utils, ifupdown.sh), and raises that of a `vlan-raw-device` to the
 * VLAN's (vlan, if-pre-up.d/vlan).
 */
export function setLowerMtus(boot: Boot, iface: Interface, plan: LinkPlan): void {
  const value = optionOf(iface.options, "mtu")?.value;
  if (boot.draft.flavour !== "ifupdown" || iface.isOfOpenVswitch || !/^\d{1,9}$/.test(value?.text ?? ""))
    return;
  const mtu = Number(value?.text);
  const raw = optionOf(iface.options, "vlan-raw-device")?.value;
  const raised = raw !== undefined && mtuOf(boot, raw.text) < mtu ? [raw] : [];
  for (const { text, source } of plan.type?.kind === "bridge" ? plan.ports : raised)
    if (mtuOf(boot, text) !== mtu) setMtu(boot, iface, { link: text, mtu, source });
}

function mtuOf(boot: Boot, link: string): number {
  return boot.mtus.get(link) ?? DEFAULT_MTU;
}

/** A bridge without an explicit MTU takes the smallest MTU of its ports. */
export function followPorts(boot: Boot, bridge: string, { type, ports }: LinkPlan): void {
  if (type?.kind === "bridge" && ports.length > 0)
    boot.mtus.set(bridge, Math.min(...ports.map(({ text }) => mtuOf(boot, text))));
}

/** ifupdown2 gives 1500 to a link without `mtu`, but not to VLANs, VRFs and slaves of bonds (addons/address.py, _process_mtu_config_mtu_none). */
function needsUsualMtu(boot: Boot, iface: Interface, { type }: LinkPlan): boolean {
  if (boot.draft.flavour !== "ifupdown2" || iface.isOfOpenVswitch || iface.link === "lo") return false;
  if (type?.kind === "vrf") return false;
  const mtu = mtuOf(boot, iface.link);
  return type?.kind === "vxlan" ? mtu > DEFAULT_MTU : type?.kind !== "vlan" && mtu !== DEFAULT_MTU;
}

/**
 * ifupdown applies the MTU of each non-DHCP IPv4 stanza (inet.defn), and that of an IPv6 stanza only if it is larger (inet6.defn).
 * ifupdown2 uses the first.
 */
function mtuOption(boot: Boot, iface: Interface): InterfaceOption | null {
  if (boot.draft.flavour === "ifupdown2" || iface.isOfOpenVswitch) return optionOf(iface.options, "mtu");
  let last: InterfaceOption | null = null;
  for (const { family, method, options } of iface.stanzas) {
    const option = optionOf(options, "mtu");
    if (option === null) continue;
    const before: number = last === null ? mtuOf(boot, iface.link) : Number(last.value.text);
    if (method !== "dhcp") last = family !== "inet6" || Number(option.value.text) > before ? option : last;
    else if (Number(option.value.text) !== before)
      boot.draft.issues.push(say.dhcpMtu(option.value.source, iface.link));
  }
  return last;
}

/** `hwaddress ADDRESS`, `hwaddress ether ADDRESS`; a random one stays unknown, and `bridge_hw` may name a port. */
function readMac(option: InterfaceOption, draft: IfupdownDraft): Mac | null {
  const [word = ""] = option.value.text.split(/\s/).filter((each) => each !== "" && each !== "ether");
  const mac = parseMac(word) ?? draft.host?.ports.find(({ name }) => name === word)?.mac ?? null;
  const isName = word === "random" || (/^bridge/.test(option.name.text) && !word.includes(":"));
  if (mac === null && !isName) draft.issues.push(say.badValue(option, "a MAC address"));
  return mac;
}
