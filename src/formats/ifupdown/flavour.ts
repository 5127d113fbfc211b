import type { HostFacts } from "#model/index.js";
import type { IfaceStanza, InterfaceOption } from "./document.js";
import type { Flavour } from "./draft.js";
import { isOfIfupdownNg } from "./ifupdown-ng.js";
import { linesOf } from "./interfaces.js";
import { isIfupdown2Option } from "./options.js";
import type { JoinedDocument } from "./sources.js";

/** The tool that the fleet file names for a host, or null. */
export function statedFlavour(host: HostFacts | undefined): Flavour | null {
  if (host?.versions.ifupdown2 !== undefined) return "ifupdown2";
  return host?.versions.ifupdown === undefined ? null : "ifupdown";
}

/** The stated tool; else ifupdown2 on Proxmox VE or if a stanza uses ifupdown2-only syntax; else Debian's ifupdown. */
export function detectFlavour(document: JoinedDocument): Flavour {
  const isNew =
    document.host?.os === "proxmox" ||
    document.isProxmox ||
    document.stanzas.some((stanza) => stanza.kind === "iface" && isIfupdown2Stanza(stanza));
  return statedFlavour(document.host) ?? (isNew && !isNextGeneration(document) ? "ifupdown2" : "ifupdown");
}

/** Whether the file is for ifupdown-ng, which is read as a variant of Debian's ifupdown. */
export function isNextGeneration({ host, stanzas }: JoinedDocument): boolean {
  return statedFlavour(host) === null && host?.os !== "proxmox" && isOfIfupdownNg(stanzas);
}

/**
 * Whether a line names a bond's ports in a way that only the other tool knows (ifupdown2, addons/bond.py; ifenslave). If the tool is
 * only guessed, the file is assumed to work. Proxmox VE wrote `slaves` while it still had ifenslave.
 */
export function isIgnoredBondLine({ name }: InterfaceOption, host: HostFacts | undefined): boolean {
  const stated = statedFlavour(host);
  if (stated === "ifupdown") return /^bond[-_]ports$/.test(name.text);
  if (name.text === "slaves") return stated === "ifupdown2";
  return /^bond[-_]master$/.test(name.text) && (stated === "ifupdown2" || host?.os === "proxmox");
}

function isIfupdown2Stanza(stanza: IfaceStanza): boolean {
  const isTypeless = stanza.family === null && stanza.inherits === null;
  return (
    isTypeless ||
    /^vmbr\d+$/.test(stanza.name.text) ||
    linesOf(stanza, "address").length > 1 ||
    linesOf(stanza, "gateway").length > 1 ||
    stanza.options.some(isIfupdown2Option)
  );
}
