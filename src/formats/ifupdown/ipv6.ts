import { habitStep, ipv6Sysctl, issueIn } from "#formats/reading/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { IfaceStanza } from "./document.js";
import { addStep, type IfupdownDraft } from "./draft.js";
import { type Interface, linesOf, optionOf, unitOf } from "./interfaces.js";
import { say } from "./messages.js";

/** Sets `accept_ra` and `autoconf` as a stanza's lines or its method say. */
export function setAutoconfiguration(draft: IfupdownDraft, iface: Interface, stanza: IfaceStanza): void {
  for (const option of stanza.method === "6to4" ? linesOf(stanza, "local") : [])
    draft.issues.push(issueIn(IPV6, say.unknownOption(option)));
  const usual = usualValues(draft, iface, stanza);
  for (const [at, key] of (usual === null ? [] : ["accept_ra", "autoconf"]).entries()) {
    const line = optionOf(stanza.options, key.replace("_", "-"))?.value;
    const { text = "", source } = line ?? { text: usual?.[at], source: stanza.source };
    if (!/^[012]$/.test(text)) continue;
    const [operation, place] = [ipv6Sysctl(iface.link, key, Number(text)), { unit: unitOf(iface), source }];
    if (line === undefined) draft.steps.push(habitStep(draft.flavour, operation, place));
    else addStep(draft, operation, { ...place, isTolerated: true });
  }
}

/**
 * The two values without a line; null if the tool ignores the lines too. interfaces(5) has those of ifupdown. Debian's ifupdown2 reads
 * the lines only for DHCP (addons/dhcp.py); that of Proxmox VE reads them everywhere, and knows `auto`
 * (addons/auto.py), which like any method counts only in the first stanza.
 */
function usualValues(
  { flavour, host }: IfupdownDraft,
  { stanzas: [first] }: Interface,
  { family, method, options }: IfaceStanza,
): readonly string[] | null {
  const isNew = flavour === "ifupdown2";
  if (isNew && host?.os !== "proxmox") return family === "inet6" && method === "dhcp" ? [] : null;
  if (method === "auto" && (!isNew || first?.method === "auto")) return ["2", "1"];
  if (isNew) return [];
  if (family !== "inet6") return null;
  if (method === "static") return [optionOf(options, "gateway") === null ? "" : "0", "0"];
  return method === "dhcp" ? ["1"] : null;
}
