import type { LinkName } from "#model/index.js";
import { type Cidr, formatPrefix, samePrefix } from "#model/ip/index.js";
import type { ConfigurationEdit, EditedRoute } from "./edit.js";
import { type FlagEdit, isFlagEdit } from "./flags.js";
import { formatDestination, formatGateway, givenKeys } from "./keys.js";

/** An address of a link that gives way to another; null stands for none. */
export interface AddressChange {
  readonly kind: "address";
  readonly link: LinkName;
  readonly from: Cidr | null;
  readonly to: Cidr | null;
}

/** A static route of table main that gives way to another; null stands for none. */
export interface RouteChange {
  readonly kind: "route";
  readonly from: EditedRoute | null;
  readonly to: EditedRoute | null;
}

export interface MtuChange {
  readonly kind: "mtu";
  readonly link: LinkName;
  readonly mtu: number;
}

/** What one edit, or a pair of them, changes of the facts. */
export type Change = AddressChange | RouteChange | MtuChange;

/** A change to make, and the edit that asks for it; a gateway is looked up in the facts first. */
export type Task =
  | { readonly kind: "change"; readonly change: Change; readonly edit: ConfigurationEdit }
  | { readonly kind: "gateway"; readonly edit: Extract<ConfigurationEdit, { kind: "gateway" }> }
  | { readonly kind: "foreign"; readonly edit: ConfigurationEdit };

/**
 * Turns edits into tasks, in their order. An address that is removed from a link and one that is added to it are one task, so that
 * the new one takes the place of the old one in the text; the same holds for two routes of one destination or of one link.
 */
export function tasksOf(edits: readonly ConfigurationEdit[]): readonly Task[] {
  const partners = new Map<ConfigurationEdit, ConfigurationEdit>();
  const removals = edits.filter(
    (edit) =>
      edit.kind === "address-remove" || (edit.kind === "route-remove" && edit.route.type === undefined),
  );
  const additions = edits.filter(({ kind }) => kind.endsWith("-add"));
  for (const isCloseEnough of [sameNetwork, sameLink]) {
    for (const edit of removals) {
      const partner = additions.find((other) => !partners.has(other) && isCloseEnough(edit, other));
      if (partner !== undefined && !partners.has(edit)) partners.set(edit, partner).set(partner, edit);
    }
  }
  return edits.flatMap((edit, index) => {
    const partner = partners.get(edit);
    if (partner === undefined) return [taskOf(edit, [edit])];
    return edits.indexOf(partner) < index ? [] : [taskOf(edit, [edit, partner])];
  });
}

function taskOf(edit: ConfigurationEdit, pair: readonly ConfigurationEdit[]): Task {
  if (edit.kind === "gateway") return { kind: "gateway", edit };
  return isFlagEdit(edit)
    ? { kind: "foreign", edit }
    : { kind: "change", change: changeOf(edit, pair), edit };
}

function changeOf(
  edit: Exclude<ConfigurationEdit, FlagEdit | { kind: "gateway" }>,
  pair: readonly ConfigurationEdit[],
): Change {
  if (edit.kind === "mtu") return edit;
  if ("route" in edit) {
    const from = pair.find((one) => one.kind === "route-remove")?.route ?? null;
    return { kind: "route", from, to: pair.find((one) => one.kind === "route-add")?.route ?? null };
  }
  const { link, ip: address } = edit;
  if (edit.kind === "address-length")
    return { kind: "address", link, from: { address, length: edit.from }, to: { address, length: edit.to } };
  return {
    kind: "address",
    link,
    from: addressOf(pair, "address-remove"),
    to: addressOf(pair, "address-add"),
  };
}

function addressOf(edits: readonly ConfigurationEdit[], kind: "address-add" | "address-remove"): Cidr | null {
  for (const edit of edits) if (edit.kind === kind) return { address: edit.ip, length: edit.length };
  return null;
}

/** A route and the one that takes its place towards the same destination. */
function sameNetwork(edit: ConfigurationEdit, other: ConfigurationEdit): boolean {
  return (
    edit.kind === "route-remove" &&
    other.kind === "route-add" &&
    edit.route.link === other.route.link &&
    samePrefix(edit.route.destination, other.route.destination)
  );
}

/** An address and the one that takes its place, or a route through a gateway and another one through the same. */
function sameLink(edit: ConfigurationEdit, other: ConfigurationEdit): boolean {
  if (edit.kind === "address-remove" && other.kind === "address-add") return edit.link === other.link;
  return (
    edit.kind === "route-remove" &&
    other.kind === "route-add" &&
    edit.route.link === other.route.link &&
    edit.route.gateway === other.route.gateway
  );
}

/** Writes what a change is about, for a message: the new value, or the old one where there is no new one. */
export function formatChange(change: Change): string {
  switch (change.kind) {
    case "mtu":
      return `MTU ${change.mtu} of ${change.link}`;
    case "address": {
      const address = change.to ?? change.from;
      return address === null ? change.link : `${formatPrefix(address)} on ${change.link}`;
    }
    case "route": {
      const route = change.to ?? change.from;
      return route === null ? "a route" : formatRoute(route);
    }
  }
}

/** Writes what gives way in a change, for a message. */
export function formatOld(change: Change): string {
  return change.kind === "mtu" ? formatChange(change) : formatChange({ ...change, to: null });
}

/** Writes a route as `ip route add` takes it. */
export function formatRoute(route: EditedRoute): string {
  const { type, link, metric, isOnlink } = route;
  if (type !== undefined)
    return [type, formatDestination(route), ...givenKeys({ metric: metric || null }).flat()].join(" ");
  const words = givenKeys({ via: formatGateway(route), dev: link, metric: metric || null }).flat();
  return [formatDestination(route), ...words, ...(isOnlink ? ["onlink"] : [])].join(" ");
}
