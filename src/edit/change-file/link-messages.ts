import { harm } from "#edit/harm/index.js";
import type { EditRefusal } from "#formats/editing/index.js";
import { type HostId, issuesOf, type Source, wordOf } from "#model/index.js";
import { fewQuoted, quoted, quotedAnd } from "#model/text/index.js";

const { error } = issuesOf("change");

/** Errors found when a request for VLANs, bonds, bridges or a network is compared with a host. */
export const linkMistake = {
  unknownNic: error("unknown-link", (host: HostId, name: string, known: readonly string[]) => ({
    message: `\`${host}\` has no interface \`${name}\`. It has ${quoted(known, 12)}.`,
    hint: "If it is an unused NIC, add it to its segment in the fleet file.",
  })),
  noPorts: error("unknown-link", (host: HostId, kind: string, name: string, known: readonly string[]) => ({
    message: `\`${host}\` has no ${kind} \`${name}\`.${known.length === 0 ? "" : ` It has ${quoted(known, 12)}.`}`,
    hint: "To create it, list its `ports`.",
  })),
  nameTaken: error("link-name", (host: HostId, name: string) => ({
    message: `\`${host}\` already has a different interface named \`${name}\`.`,
    hint: "Choose another `name`.",
  })),
  otherId: error("link-name", (host: HostId, name: string, id: number) => ({
    message: `\`${name}\` on \`${host}\` is VLAN ${id}. The old and the new VLAN must both exist while hosts move, so they need different names.`,
    hint: `Leave \`name\` out or choose another, and add an entry with \`remove: ${name}\`.`,
  })),
  reservedName: error("link-name", (name: string) => ({
    message: `The interface name \`${name}\` is reserved.`,
    hint: "Choose another `name`.",
  })),
  misleadingName: error("link-name", (name: string) => ({
    message: `The name \`${name}\` would be mistaken for a different VLAN.`,
    hint: "Use `PARENT.ID` and `vlanID` only for the VLAN with that parent and ID.",
  })),
  vlanExists: error("link-name", (host: HostId, name: string) => ({
    message: `\`${host}\` already has this VLAN as \`${name}\`.`,
    hint: "Leave `name` out.",
  })),
  isPort: error("is-port", (host: HostId, port: string, master: string) => ({
    message: `\`${port}\` on \`${host}\` is a port of \`${master}\`.`,
    hint: `Use \`${master}\` instead, or take \`${port}\` out of its \`ports\` in an earlier entry.`,
  })),
  unfitPort: error("unfit-port", (host: HostId, port: string, master: string) => ({
    message: `\`${port}\` on \`${host}\` cannot be a port of \`${master}\`.`,
    hint: "A bond takes NICs. A bridge also takes bonds, and VLANs of other interfaces.",
  })),
  unfitParent: error("unfit-port", (host: HostId, link: string) => ({
    message: `\`${link}\` on \`${host}\` cannot carry a VLAN.`,
    hint: "Set `link` to a NIC, bond or bridge.",
  })),
  oddDelay: error("bond-option", (delay: number, miimon: number) => ({
    message: `The bond's delay of ${delay} ms is not a multiple of its \`miimon\`, which is ${miimon}.`,
    hint: "Change the delay or `miimon`.",
  })),
  portOptions: error("port-options", (host: HostId, port: string, options: readonly string[]) => ({
    message: `\`${port}\` on \`${host}\` has port options that cannot be moved: ${quoted(options.map(wordOf))}.`,
    hint: "Edit the config files, and plan with `--to`.",
  })),
  otherMode: error("bond-option", (option: string, mode: string) => ({
    message: `A bond in mode \`${mode}\` has no \`${wordOf(option)}\`.`,
    hint: "Remove the option, or set another `mode`.",
  })),
  strayPrimary: error("bond-option", (host: HostId, primary: string) => ({
    message: `The primary \`${primary}\` is not a port of the bond on \`${host}\`.`,
    hint: "Add it to `ports`.",
  })),
  bothAddressed: error("both-addressed", (host: HostId, links: readonly string[]) => ({
    message: `${quotedAnd(links)} on \`${host}\` both have IP settings, which cannot be merged.`,
    hint: "Remove the addresses or DHCP of one of them first, in a separate change.",
  })),
  nothingToMove: error("no-address", (host: HostId, link: string) => ({
    message: `\`${link}\` on \`${host}\` has no address to move.`,
    hint: "Set `link` to the interface that has the addresses, or remove `move`.",
  })),
  twoTags: error("two-tags", (host: HostId, bridge: string) => ({
    message: `\`${bridge}\` on \`${host}\` is already on a VLAN, so frames would get two tags.`,
    hint: "Set `link` to the NIC or bond below it.",
  })),
  taggedGuests: error("tagged-guests", harm.taggedGuests),
  notRemovable: error("not-removable", (host: HostId, name: string) => ({
    message: `\`${name}\` on \`${host}\` is not a VLAN, bond or bridge.`,
    hint: "To remove its addresses, use `addresses: { remove: [...] }`.",
  })),
  hasVlans: error("not-removable", (host: HostId, name: string, vlans: readonly string[]) => ({
    message: `Removing \`${name}\` on \`${host}\` would also delete ${fewQuoted(vlans)}.`,
    hint: "Remove its VLANs in earlier entries, or give them a new parent with `moveTo`.",
  })),
  noHostNumber: error("host-number", (host: HostId, addresses: readonly string[]) => ({
    message: `Cannot tell the host number of \`${host}\`: it has ${addresses.length === 0 ? "no known IPv4 address" : fewQuoted(addresses)}.`,
    hint: `${addresses.length === 0 ? "If it uses DHCP, make its lease static with `dhcp: false` first" : "Select one address with `within:`"}, or assign the new address with \`addresses: { add: [...] }\`.`,
  })),
  hasNumber: error("host-number", (host: HostId, address: string) => ({
    message: `\`${host}\` already has \`${address}\` on another interface.`,
    hint: "To move it to a VLAN, set `move: true` in `vlan` and leave `network` out. Otherwise choose another network.",
  })),
  unusableNumber: error("host-number", (host: HostId, address: string, owner: HostId | null) => ({
    message: `\`${host}\` would get \`${address}\`, which ${owner === null ? "is not a host address" : `belongs to \`${owner}\``}.`,
    hint: "Use a larger network, or a separate entry with `addresses: { add: [...] }` for this host.",
  })),
} as const;

/** Why a host's interfaces are left as they are. */
export const linkRefusal = {
  noLogin: (source: Source): EditRefusal => ({
    message: "Pointsman cannot change the interfaces of a device without a login.",
    hint: "Change them manually. For a VLAN on a device of the fleet file, list it by name in `hosts`.",
    source,
  }),
  noFormat: (source: Source): EditRefusal => ({
    message: "None of this host's config files can define interfaces.",
    hint: "Add its network files to `configuration` in the fleet file.",
    source,
  }),
  wired: (link: string, segment: string): EditRefusal => ({
    message: `Cannot remove \`${link}\`: the fleet file lists it as a port of segment \`${segment}\`.`,
    hint: "List the NIC that has the cable there instead.",
    source: null,
  }),
} as const;

/** What an edit does beyond the request. Hosts with the same caveat share one line. */
export const linkCaveat = {
  raised: (link: string, mtu: number): string =>
    `\`${link}\` gets MTU ${mtu} too, because it carries the interface. That also applies to its own addresses.`,
} as const;
