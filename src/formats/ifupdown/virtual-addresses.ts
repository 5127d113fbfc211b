import { parseAddressText } from "#formats/reading/index.js";
import { DEFAULT_MTU, DEFAULT_RULES, linkName, type Operation, operation } from "#model/index.js";
import {
  familyOf,
  formatPrefix,
  hostPrefix,
  isIPv6,
  type Prefix,
  parseMac,
  prefix,
} from "#model/ip/index.js";
import type { Boot } from "./boot-state.js";
import type { InterfaceOption } from "./document.js";
import { addStep } from "./draft.js";
import { canonicalName, type Interface, linesOf, unitOf } from "./interfaces.js";
import { say } from "./messages.js";

/** addons/addressvirtual.py, DEFAULT_IP_METRIC. */
const METRIC = 1024;

/**
 * `address-virtual MAC ADDRESS...` creates a MACVLAN link with those addresses, whose routes rank after those of the link itself
 * (addons/addressvirtual.py). Traffic sent by that link is unknown.
 */
export function addVirtualAddresses(boot: Boot, iface: Interface): void {
  for (const [index, option] of linesOf(iface, "address-virtual").entries()) {
    const name = `${iface.link.slice(0, 13).replaceAll(".", "-")}-v${index}`;
    const operations = readVirtual(name, option, boot.mtus.get(iface.link) ?? DEFAULT_MTU);
    if (operations === null)
      boot.draft.issues.push(say.badValue(option, "a unicast MAC address and IP addresses"));
    const master = boot.masters.get(iface.link);
    const joins: readonly Operation[] =
      master === undefined ? [] : [{ kind: "link-master", link: linkName(name), master: linkName(master) }];
    for (const each of operations?.toSpliced(1, 0, ...joins) ?? [])
      addStep(boot.draft, each, { unit: unitOf(iface), source: option.value.source });
  }
}

function readVirtual(name: string, { value }: InterfaceOption, mtu: number): readonly Operation[] | null {
  const { text, source } = value;
  const [first = "", ...words] = text.split(/\s+/);
  const mac = parseMac(first.replace(/\b[\da-f]\b/gi, "0$&"));
  const cidrs = words.map(parseAddressText);
  const addresses = cidrs.filter((cidr) => cidr !== null);
  if ((mac === null && first !== "none") || /^.[13579bdf]:/i.test(first) || addresses.length < cidrs.length)
    return null;
  const link = linkName(name);
  const type = { kind: "other", name: "macvlan" } as const;
  const added = addresses.flatMap(({ address: ip, length }): readonly Operation[] => {
    const address = operation.address({ link, ip, length, hasNoPrefixRoute: true, source });
    const place = { destination: prefix(ip, length), link, preferredSource: isIPv6(ip) ? null : ip, source };
    const route = operation.route({ ...place, metric: METRIC, protocol: "kernel" });
    return [
      { kind: "address-add", address },
      ...(length === familyOf(ip).bits ? [] : [{ kind: "route-append", route } as const]),
    ];
  });
  const made = operation.link({ name: link, type, mac, mtu, source });
  return [{ kind: "link-add", link: made }, { kind: "link-up", link }, ...added];
}

/** Whether the host holds a VRRP, CARP or MLAG address is decided at run time, so a rule marks packets to it as unknown. */
export function doubtFloatingAddresses({ draft }: Boot, iface: Interface): void {
  for (const option of iface.options) {
    if (!/^(?:vrrp|ucarp-vip|clagd-vxlan-anycast-ip)$/.test(canonicalName(option))) continue;
    const { text, source } = option.value;
    for (const cidr of text.split(/\s+/).flatMap((word) => parseAddressText(word) ?? [])) {
      const network = prefix(cidr.address, cidr.length);
      const to = draft.destinations.has(formatPrefix(network)) ? hostPrefix(cidr.address) : network;
      draft.issues.push(say.floatingAddress(source, option.name.text, formatPrefix(to)));
      for (const each of doubt(to, option.name.text))
        addStep(draft, each, { unit: unitOf(iface), source, isTolerated: true });
    }
  }
}

/** Priority 0 puts it after table local, and leaves the priorities of later rules unchanged. */
function doubt(to: Prefix, text: string): readonly Operation[] {
  const action = { kind: "unmodelled", text } as const;
  return DEFAULT_RULES.slice(0, 1).map((local) => ({ kind: "rule-add", rule: { ...local, to, action } }));
}
