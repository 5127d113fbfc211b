import type { EditedRoute } from "#formats/editing/index.js";
import { contains, prefix } from "#ip/index.js";
import { addAddresses } from "./addresses.js";
import type { IfaceStanza } from "./document.js";
import { newDraft } from "./draft.js";
import { type Stanzas, stanzasOf } from "./edit-stanza.js";

/** The stanza that gives the link the network of the next hop, or null. */
export function stanzaTowards(files: Stanzas, { gateway, link }: EditedRoute): IfaceStanza | null {
  if (gateway === null) return null;
  const reaches = (stanza: IfaceStanza): boolean => {
    const draft = newDraft(files.flavour, []);
    addAddresses({ stanza, link, unit: "" }, draft);
    return draft.steps.some(({ operation }) => {
      if (operation.kind !== "address-add") return false;
      const { ip, length } = operation.address;
      return contains(prefix(ip, length), gateway);
    });
  };
  return stanzasOf(files, link).find(reaches) ?? null;
}

/** Whether a command of this stanza runs before the next hop can be reached: ifupdown ends one stanza before it begins the next. */
export function isTooEarly(files: Stanzas, stanza: IfaceStanza, route: EditedRoute): boolean {
  const home = route.isOnlink ? null : stanzaTowards(files, route);
  return home !== null && files.stanzas.indexOf(stanza) < files.stanzas.indexOf(home);
}
