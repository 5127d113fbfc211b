import { z } from "zod";
import { called, optional, text, VALUES } from "#formats/document/index.js";
import { BOND_MODES } from "#model/index.js";
import { EXPECTED } from "./messages.js";

const { link } = VALUES;
const NEW_NAME = /^[A-Za-z][\w.-]{0,14}$/;
const KERNEL = "the kernel's";

/** The name of an interface that a change creates. */
export const newName = called(
  "interface",
  text((value) => NEW_NAME.test(value), EXPECTED.newName, NEW_NAME.source),
);

const vlanId = z.int().min(1).max(4094);
const milliseconds = z.int().min(0).max(600_000);

/** The value of an entry's `vlan`. */
export const vlan = z.strictObject({
  id: vlanId.describe("Its tag."),
  name: optional(newName, "Its name.", "`PARENT.ID`, or `vlanID` if that is too long"),
  move: optional(z.boolean(), "Whether the parent's addresses and routes move onto it.", "`false`"),
});

/** The value of an entry's `bond`. */
export const bond = z.strictObject({
  name: newName.describe("Its name."),
  ports: optional(z.array(link).min(1).max(64), "All its ports. A new bond needs them."),
  mode: optional(z.enum(BOND_MODES), "Its mode. LACP is `802.3ad`.", "`active-backup`"),
  miimon: optional(milliseconds, "Milliseconds between checks of the carrier.", "100"),
  upDelay: optional(milliseconds, "Milliseconds until a port with a new carrier is used.", KERNEL),
  downDelay: optional(milliseconds, "Milliseconds until a port without a carrier is given up.", KERNEL),
  primary: optional(link, "The port to prefer in `active-backup`."),
  hashPolicy: optional(
    z.enum(["layer2", "layer2+3", "layer3+4", "encap2+3", "encap3+4"]),
    "What chooses a flow's port: MAC addresses (2), IP addresses (3) or ports (4).",
    KERNEL,
  ),
  lacpRate: optional(z.enum(["slow", "fast"]), "How often the switch is asked to send LACP packets.", KERNEL),
  minLinks: optional(z.int().min(0).max(64), "How many ports LACP needs for a carrier.", KERNEL),
});

const vlanRange = called(
  "range",
  text((value) => parseVlanRange(value).length > 0, EXPECTED.vlans, "^[0-9]+(-[0-9]+)?$"),
);

/** The value of an entry's `bridge`. */
export const bridge = z.strictObject({
  name: newName.describe("Its name."),
  ports: optional(z.array(link).max(1024), "All its ports, except those of guests. A new bridge needs them."),
  vlanAware: optional(z.boolean(), "Whether it filters VLANs.", "`false`, or `true` with `vlans`"),
  vlans: optional(
    z
      .array(z.union([vlanId, vlanRange]))
      .min(1)
      .max(1024),
    "The tagged VLANs of its ports.",
    "`2-4094` when it becomes VLAN-aware",
  ),
  stp: optional(z.boolean(), "Whether it runs the spanning tree protocol.", "`false`"),
});

/** The IDs in `10` or `20-29`; none if that is not a range of VLANs. */
export function parseVlanRange(range: string): readonly number[] {
  const [first = 0, last = first] = /^\d+(?:-\d+)?$/.test(range) ? range.split("-").map(Number) : [];
  return first < 1 || last > 4094 ? [] : Array.from({ length: last - first + 1 }, (_, at) => first + at);
}
