import type { RandomSource } from "../lab/random-source.js";
import { type Case, type Host, isIPv6, type Link, linkOn, vlansOn, withoutLength } from "./case.js";

/** What a kind of change works on: a copy of the site, which it edits in place. */
export interface Draft {
  readonly random: RandomSource;
  readonly site: Case["after"];
  /** The hosts that changes are about, in random order; `host` is the first. */
  readonly servers: readonly Host[];
  readonly host: Host;
  /** The link with its LAN address. */
  readonly lan: Link;
  /** One or more of the servers, beginning with `host`. */
  readonly some: readonly Host[];
  readonly named: (name: string) => Host | undefined;
}

export type Made = Pick<Case, "safety"> &
  Partial<Pick<Case, "entries" | "freed" | "takesOffer" | "strategy">>;

/** Edits the draft and returns what is known about the change, or null if this kind does not apply to the site. */
export type ChangeKind = (draft: Draft) => Made | null;

export function namesOf(hosts: readonly Host[]): string[] {
  return hosts.map(({ name }) => name);
}

export function linksOn(hosts: readonly Host[], network: string): readonly Link[] {
  return hosts.flatMap((host) => linkOn(host, network) ?? []);
}

/** The last number of a link's first address. */
export function numberOf({ addresses }: Link): number {
  return Number(
    withoutLength(addresses[0] ?? "")
      .split(/[.:]/)
      .at(-1),
  );
}

export function setPrefix(link: Link, length: number): void {
  link.addresses = link.addresses.map((each) => (isIPv6(each) ? each : `${withoutLength(each)}/${length}`));
}

/** Replaces the start of addresses and next hops. */
export function renumber({ links }: Host, from: string, to: string): void {
  const moved = (address: string): string =>
    address.startsWith(from) ? to + address.slice(from.length) : address;
  for (const link of links) {
    link.addresses = link.addresses.map(moved);
    link.routes = link.routes.map((route) => ({ ...route, via: moved(route.via) }));
  }
}

export function setGateway(link: Link, via: string | null, isOfIPv6 = isIPv6(via ?? "")): void {
  const others = link.routes.filter((route) => route.to !== "default" || isIPv6(route.via) !== isOfIPv6);
  link.routes = via === null ? others : [{ to: "default", via }, ...others];
}

/**
 * Sets the MTU of a link and all links below it. Under ifupdown2 also of its VLANs: without `mtu` they did not always inherit it at a
 * cold start.
 */
export function setMtu(host: Host, link: Link, mtu: number): void {
  link.mtu = mtu;
  for (const vlan of host.tool === "ifupdown2" ? vlansOn(host, link) : []) vlan.mtu = mtu;
  for (const lower of host.links.filter(({ name }) => link.lower.includes(name))) setMtu(host, lower, mtu);
}

/** The invariants with which an operator accepts that a host is briefly down. */
export function freeing({ name }: Host): Case["freed"] {
  return [
    { from: "any", to: name },
    { from: name, to: "any" },
  ];
}
