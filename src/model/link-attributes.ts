import { ATTRIBUTE_RULES, MII_MODES } from "./attribute-table.js";
import type { Link, LinkAttributes, LinkType } from "./link.js";

/** One attribute that differs between two states of a link; null is a default that has no value. */
export interface AttributeDifference {
  readonly attribute: string;
  readonly from: string | null;
  readonly to: string | null;
}

/** The part before the dot: `link`, a kind of link, or the kind of its master with `_slave`. */
export function scopeOf(attribute: string): string {
  return attribute.slice(0, attribute.indexOf("."));
}

/** Whether a link has an attribute only as long as it is a port. */
export function isOfPort(attribute: string): boolean {
  return scopeOf(attribute).endsWith("_slave");
}

/** The word of `ip link` for an attribute. */
export function wordOf(attribute: string): string {
  return ATTRIBUTE_RULES.get(attribute)?.word ?? attribute.slice(attribute.indexOf(".") + 1);
}

/** The attribute that a keyword after `type KIND` sets. An unknown keyword is its own name, so that no plan creates a link without it. */
export function attributeOfWord(kind: string, word: string): string {
  return (
    [...ATTRIBUTE_RULES.keys()].find((name) => scopeOf(name) === kind && wordOf(name) === word) ??
    `${kind}.${word}`
  );
}

/** Whether a command can give an attribute this value. */
export function canSet(attribute: string, value: string | null): value is string {
  return value !== null && ATTRIBUTE_RULES.get(attribute)?.read(value) === value;
}

/** Whether a link of this type has the attribute at all: most options of a bond belong to some of its modes. */
export function fitsMode(type: LinkType, attribute: string): boolean {
  return type.kind !== "bond" || (ATTRIBUTE_RULES.get(attribute)?.modes?.includes(type.mode) ?? true);
}

/** The value that a link has, also where that is the default or a part of its type. */
export function attributeOf(
  { type, attributes }: Pick<Link, "type" | "attributes">,
  name: string,
): string | null {
  if (name === "bond.mode" && type.kind === "bond") return type.mode;
  if (name === "bridge.vlan_filtering" && type.kind === "bridge") return type.isVlanAware ? "1" : "0";
  return attributes?.[name] ?? ATTRIBUTE_RULES.get(name)?.usual ?? null;
}

/** Whether a bridge port exchanges no frames with other isolated ports. */
export function isIsolated({ attributes }: Link): boolean {
  return attributes?.["bridge_slave.isolated"] === "on";
}

/** The link with these attributes in place of its own; defaults are left out. */
export function withAttributes({ attributes: _, ...link }: Link, attributes: LinkAttributes): Link {
  const own = Object.entries(attributes).filter(
    ([name, value]) => value !== ATTRIBUTE_RULES.get(name)?.usual,
  );
  return own.length === 0 ? link : { ...link, attributes: Object.fromEntries(own.sort(inKernelOrder)) };
}

/** Those of a link's attributes that pass a test. */
export function attributesWhere(
  { attributes = {} }: Pick<Link, "attributes">,
  isKept: (name: string, value: string) => boolean,
): LinkAttributes {
  return Object.fromEntries(Object.entries(attributes).filter(([name, value]) => isKept(name, value)));
}

/** The attributes in which `to` differs from `from`, in the kernel's order; none if either's attributes were not read. */
export function differingAttributes(from: Link, to: Link): readonly AttributeDifference[] {
  if (from.attributes === to.attributes || from.hasUnreadAttributes || to.hasUnreadAttributes) return [];
  return Object.entries({ ...from.attributes, ...to.attributes })
    .sort(inKernelOrder)
    .map(([attribute]) => ({ attribute, from: attributeOf(from, attribute), to: attributeOf(to, attribute) }))
    .filter((each) => each.from !== each.to);
}

/** An attribute in the words of `ip`, for a message: `miimon 100`. */
export function attributeText(attribute: string, value: string | null): string {
  return `${wordOf(attribute)} ${value === "" ? "none" : (value ?? "auto")}`;
}

/** Values as `ip` prints them, from any spelling that the kernel takes. A wrong one stays as it is written: no plan sets it. */
export function readAttributes(stated: Iterable<readonly [string, string]>): LinkAttributes {
  return Object.fromEntries(
    [...stated].map(([name, text]) => [name, ATTRIBUTE_RULES.get(name)?.read(text) ?? text]),
  );
}

const PLACES = new Map([...ATTRIBUTE_RULES.keys()].map((name, place) => [name, place]));

/** Orders entries of attributes; unknown ones come last. */
export function inKernelOrder([a]: readonly [string, string], [b]: readonly [string, string]): number {
  return (PLACES.get(a) ?? PLACES.size) - (PLACES.get(b) ?? PLACES.size) || (a < b ? -1 : 1);
}

/** Whether the kernel turns `miimon` on by itself for a bond of this type. */
export function needsMiimon(type: LinkType): boolean {
  return type.kind === "bond" && MII_MODES.includes(type.mode);
}
