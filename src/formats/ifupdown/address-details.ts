import type { IfaceStanza, InterfaceOption } from "./document.js";
import type { Flavour } from "./draft.js";
import { canonicalName, optionOf } from "./interfaces.js";

/** The lines that add details to one address. */
export interface AddressDetails {
  readonly netmask: InterfaceOption | null;
  readonly broadcast: InterfaceOption | null;
  readonly scope: InterfaceOption | null;
  /** `preferred-lifetime`. */
  readonly lifetime: InterfaceOption | null;
  readonly pointopoint: InterfaceOption | null;
}

const LIFETIME = "preferred-lifetime";

type Detail = keyof AddressDetails;

/**
 * The details of each `address` line in some stanzas. Debian's ifupdown has one address per stanza, and all lines apply to it.
 * ifupdown2 applies a line to the last address above it and drops it if there is none; only peers are counted (networkinterfaces.py,
 * _add_to_iface_config). It then concatenates the lists of all stanzas, so a detail may move to an earlier address.
 */
export function addressDetails(
  stanzas: readonly IfaceStanza[],
  flavour: Flavour,
): ReadonlyMap<InterfaceOption, AddressDetails> {
  const options = stanzas.flatMap((stanza) => stanza.options);
  const addresses = options.filter((option) => canonicalName(option) === "address");
  const lists = stanzas.map(detailsByNumber);
  const column = (name: Detail): readonly (InterfaceOption | null | undefined)[] =>
    flavour === "ifupdown2"
      ? lists.flatMap((list) => Array.from(list[name]))
      : [optionOf(options, name === "lifetime" ? LIFETIME : name)];
  const netmasks = column("netmask");
  const broadcasts = column("broadcast");
  const scopes = column("scope");
  const lifetimes = column("lifetime");
  const peers = column("pointopoint");
  return new Map(
    addresses.map((address, index) => [
      address,
      {
        netmask: netmasks[index] ?? null,
        broadcast: broadcasts[index] ?? null,
        scope: scopes[index] ?? null,
        lifetime: lifetimes[index] ?? null,
        pointopoint: peers[index] ?? optionOf(index === 0 ? options : [], "dstaddr"),
      },
    ]),
  );
}

function detailsByNumber(stanza: IfaceStanza): Readonly<Record<Detail, readonly InterfaceOption[]>> {
  const lines: Readonly<Record<Detail, InterfaceOption[]>> = {
    netmask: [],
    broadcast: [],
    scope: [],
    lifetime: [],
    pointopoint: [],
  };
  let count = 0;
  for (const option of stanza.options) {
    const name = canonicalName(option);
    const detail =
      name === LIFETIME
        ? "lifetime"
        : (["netmask", "broadcast", "scope"] as const).find((one) => one === name);
    if (name === "address") count += 1;
    else if (name === "pointopoint") lines.pointopoint.push(option);
    else if (detail !== undefined && count > 0)
      lines[detail][Math.max(lines[detail].length, count - 1)] = option;
  }
  return lines;
}
