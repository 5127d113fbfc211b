import { ATTRIBUTE_RULES } from "../attribute-table.js";
import type { Link, LinkAttributes } from "../link.js";
import {
  attributeOf,
  attributesWhere,
  canSet,
  fitsMode,
  inKernelOrder,
  isOfPort,
  needsMiimon,
  scopeOf,
  withAttributes,
} from "../link-attributes.js";
import type { Operation } from "../operation.js";
import { setVlanFiltering } from "./bridge-vlans.js";
import { type Draft, findLink, portsOf, replaceLink } from "./draft.js";
import { forgetBondStates } from "./link-state.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

type LinkSet = Extract<Operation, { readonly kind: "link-set" }>;

/** `ip link set LINK [type KIND] WORD VALUE`. A value that is not understood is only noted, as a boot has it: no plan sets one. */
export function setAttribute(draft: Draft, { link: name, attribute, value }: LinkSet): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  const refusal = whyNotNow(draft, link, attribute) ?? whyNotThis(link, attribute, value);
  if (refusal !== null) return refusal;
  if (attribute === "bridge.vlan_filtering") setVlanFiltering(draft, link, value === "1");
  else replaceLink(draft, withValue(link, attribute, value));
  if (RESELECTING.includes(attribute)) forgetBondStates(draft, link);
  return null;
}

/** The options that make a running bond choose its active port again. */
const RESELECTING = ["bond.primary", "bond.primary_reselect", "bond_slave.prio"];

/**
 * A link as `ip link add` makes it with its parent and the options of its kind. Those that the kernel would refuse are left out, as the tools of the
 * platforms do and as its command does.
 */
export function asCreated({
  attributes = {},
  hasUnreadAttributes: _,
  bondState: _state,
  ...bare
}: Link): Link {
  const start = bare.type.kind === "bond" ? withValue(bare, "bond.mode", bare.type.mode) : bare;
  return Object.entries(attributes)
    .filter(([attribute]) => attribute === "link.link" || scopeOf(attribute) === bare.type.kind)
    .sort(inKernelOrder)
    .reduce<Link>(
      (link, [attribute, value]) =>
        whyNotThis(link, attribute, value) === null ? withValue(link, attribute, value) : link,
      start,
    );
}

/** drivers/net/bonding/bond_options.c, bond_opt_check_deps. */
function whyNotNow(draft: Draft, link: Link, attribute: string): Refusal | null {
  const scope = scopeOf(attribute);
  const own = isOfPort(attribute) ? `${findLink(draft, link.master)?.type.kind}_slave` : link.type.kind;
  if (scope !== "link" && scope !== own) return refuse.notOfThisKind();
  if (ATTRIBUTE_RULES.get(attribute)?.isFixed) return refuse.onlyWhenCreated();
  const without = ATTRIBUTE_RULES.get(attribute)?.without;
  if (without === "ports" && portsOf(draft, link.name).length > 0) return refuse.bondHasPorts();
  const needsDown = without === "up" || attribute === "bond.mode";
  return needsDown && link.isUp && fitsMode(link.type, attribute) ? refuse.bondIsUp() : null;
}

/** The delays of a bond, which the kernel keeps as multiples of `miimon`; bond_options.c, _bond_option_delay_set. */
const DELAYS = ["bond.updelay", "bond.downdelay", "bond.peer_notify_delay"];

/** Hundredths of a second, under STP; net/bridge/br_stp.c, br_set_forward_delay. */
const [LEAST_DELAY, MOST_DELAY] = [200, 3000];

function whyNotThis(link: Link, attribute: string, value: string): Refusal | null {
  if (!fitsMode(link.type, attribute)) return refuse.notInThisMode();
  if (DELAYS.includes(attribute) && numberOf(link, "bond.miimon") === 0) return refuse.needsMiimon();
  const isOutside = Number(value) < LEAST_DELAY || Number(value) > MOST_DELAY;
  const hasStp = attribute === "bridge.forward_delay" && numberOf(link, "bridge.stp_state") > 0;
  return hasStp && isOutside ? refuse.forwardDelayRange() : null;
}

function withValue(link: Link, attribute: string, value: string): Link {
  if (attribute === "bond.mode") return withMode({ ...link, type: { kind: "bond", mode: value } });
  const others = canSet(attribute, value) ? sideEffects(link, attribute, Number(value)) : {};
  return withAttributes(link, { ...link.attributes, [attribute]: value, ...others });
}

/** bond_option_mode_set. The options of other modes have no effect, and are not read from a snapshot either. */
function withMode(link: Link): Link {
  const isUnwatched = needsMiimon(link.type) && numberOf(link, "bond.miimon") === 0;
  const watched = isUnwatched ? withValue(link, "bond.miimon", "100") : link;
  const isKept = (name: string): boolean => fitsMode(link.type, name) && name !== "bond.arp_validate";
  return withAttributes(watched, attributesWhere(watched, isKept));
}

/** A bond has one of its two monitors, and STP brings the forward delay into its range (net/bridge/br_stp_if.c, br_stp_start). */
function sideEffects(link: Link, attribute: string, value: number): LinkAttributes {
  const miimon = numberOf(link, "bond.miimon");
  if (DELAYS.includes(attribute)) return { [attribute]: String(value - (value % miimon)) };
  if (attribute === "bond.miimon") {
    const delays = DELAYS.map((name) => [name, String((numberOf(link, name) / (miimon || 1)) * value)]);
    const arp = value > 0 && numberOf(link, "bond.arp_interval") > 0;
    return { ...Object.fromEntries(delays), ...(arp && NO_ARP_MONITOR) };
  }
  if (attribute === "bond.arp_interval" && value > 0)
    return Object.fromEntries(["bond.miimon", ...DELAYS].map((name) => [name, "0"]));
  const delay = numberOf(link, "bridge.forward_delay");
  if (attribute !== "bridge.stp_state" || value === 0 || Number.isNaN(delay)) return {};
  return { "bridge.forward_delay": String(Math.min(Math.max(delay, LEAST_DELAY), MOST_DELAY)) };
}

const NO_ARP_MONITOR = { "bond.arp_interval": "0", "bond.arp_validate": "none" };

function numberOf(link: Link, attribute: string): number {
  return Number(attributeOf(link, attribute));
}
