import { linkName } from "#model/index.js";
import { addAddresses, readNumber } from "./addresses.js";
import type { Boot } from "./boot-state.js";
import type { IfaceStanza } from "./document.js";
import type { IfupdownDraft } from "./draft.js";
import { type Interface, linesOf, optionOf, unitOf } from "./interfaces.js";
import { setAutoconfiguration } from "./ipv6.js";
import { say } from "./messages.js";

/** Methods that obtain an address dynamically, by family, with their protocol. */
const DYNAMIC: ReadonlyMap<string, string> = new Map([
  ["inet dhcp", "dhcp"],
  ["inet bootp", "bootp"],
  ["inet ipv4ll", "ipv4ll"],
  ["inet6 dhcp", "dhcpv6"],
  ["inet6 auto", "ra"],
]);

/** Applies one stanza's method under Debian's ifupdown: static addresses, or a client that requests them. */
export function applyStanza(draft: IfupdownDraft, iface: Interface, stanza: IfaceStanza): void {
  const method = stanza.method ?? "static";
  setAutoconfiguration(draft, iface, stanza);
  startClient(draft, iface, stanza);
  if (["static", "tunnel", "v4tunnel"].includes(method))
    addAddresses({ link: iface.link, unit: unitOf(iface), stanzas: [stanza] }, draft);
  else for (const option of linesOf(stanza, "address")) draft.issues.push(say.ignoredOption(option, method));
}

/**
 * ifupdown2 merges all stanzas into one, with the method of the first (ifupdown/iface.py, squash). It sets no static address alongside
 * DHCP, and gives a bridge or bond port neither an address nor a DHCP client.
 */
export function applyStanzas({ draft, ports }: Boot, iface: Interface): void {
  const method = iface.stanzas[0]?.method ?? "static";
  const master = ports.get(iface.link);
  const families = new Set<string | null>();
  for (const stanza of iface.stanzas) {
    if (master === undefined && !families.has(stanza.family))
      startClient(draft, iface, { ...stanza, method: methodOf(stanza, method) });
    setAutoconfiguration(draft, iface, stanza);
    families.add(stanza.family);
    if (stanza.family === "inet" && stanza.method === "dhcp" && method !== "dhcp")
      draft.issues.push(say.secondMethod(stanza.source, iface.link, method));
  }
  const addresses = linesOf(iface, "address");
  const asked = method === "dhcp" ? iface.stanzas[0]?.source : addresses[0]?.value.source;
  if (method === "dhcp") for (const option of addresses) draft.issues.push(say.ignoredOption(option, method));
  if (master !== undefined && asked !== undefined)
    draft.issues.push(say.ignoredAddress(asked, iface.link, master));
  const hasNoAddresses = method === "dhcp" || master !== undefined;
  addAddresses({ link: iface.link, unit: unitOf(iface), stanzas: iface.stanzas, hasNoAddresses }, draft);
}

/** The kernel handles router advertisements itself. */
function methodOf({ method }: IfaceStanza, first: string): string {
  return method === "auto" && first !== "dhcp" ? method : first;
}

function startClient(draft: IfupdownDraft, iface: Interface, stanza: IfaceStanza): void {
  // With `wpa-roam`, the network that is found chooses another stanza later.
  const isRoaming = optionOf(stanza.options, "wpa-roam") !== null;
  const protocol = isRoaming ? "wpa-roam" : DYNAMIC.get(`${stanza.family ?? "inet"} ${stanza.method}`);
  if (protocol === undefined) return;
  // Only Debian's ifupdown hands the metric to the client (inet.defn).
  const option = draft.flavour === "ifupdown" ? optionOf(stanza.options, "metric") : null;
  const metric = readNumber(option, "a number", draft);
  const link = linkName(iface.link);
  draft.dynamicLinks.push({ link, protocol, ...(metric === null ? {} : { metric }), source: stanza.source });
}

/** Whether pppd creates the link. The stanza is then named after a provider, and the link is `ppp0` unless `unit` overrides it. */
export function dial({ draft }: Boot, iface: Interface): boolean {
  const stanza = iface.stanzas.find(({ method }) => method === "ppp" || method === "wvdial");
  if (stanza === undefined) return false;
  const next = draft.dynamicLinks.filter(({ protocol }) => protocol === "pppoe").length;
  const unit = readNumber(optionOf(stanza.options, "unit"), "a number", draft);
  const name = unit === null && /^ppp\d+$/.test(iface.link) ? iface.link : `ppp${unit ?? next}`;
  draft.dynamicLinks.push({ link: linkName(name), protocol: "pppoe", source: stanza.source });
  return true;
}
