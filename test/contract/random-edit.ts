import * as fc from "fast-check";
import type { Edit, EditedRoute } from "#formats/editing/index.js";
import { type HostConfiguration, type LinkName, linkName, MAIN_TABLE, type Route } from "#model/index.js";
import { DEFAULT_PREFIX, ipv4, prefix } from "#model/ip/index.js";
import { addRoute, removeRoute } from "./edits.js";

/** Numbers that select an edit for a configuration. */
export interface EditSeed {
  readonly kind: number;
  readonly link: number;
  readonly fact: number;
  readonly host: number;
  readonly length: number;
  readonly isOnlink: boolean;
  readonly metric: number | null;
}

export const editSeed: fc.Arbitrary<EditSeed> = fc.record({
  kind: fc.nat(9),
  link: fc.nat(20),
  fact: fc.nat(20),
  host: fc.nat(0xffff),
  length: fc.integer({ min: 8, max: 32 }),
  isOnlink: fc.boolean(),
  metric: fc.constantFrom(null, null, 5, 300),
});

/** An edit for files with this configuration. It often targets an existing item. */
export function editOf(configuration: HostConfiguration, seed: EditSeed): Edit {
  const facts = factsOf(configuration);
  const link = pick(facts.links, seed.link) ?? linkName("eth0");
  const address = pick(facts.addresses, seed.fact) ?? { link, ip: ipv4(0x0a000001), length: 24 };
  const ip = ipv4(0x0a000000 + seed.host);
  const { length, isOnlink } = seed;
  switch (seed.kind) {
    case 0:
    case 1: {
      const to = length === address.length ? length - 1 : length;
      return {
        subject: "address",
        link: address.link,
        from: { address: address.ip, length: address.length },
        to: { address: address.ip, length: to },
      };
    }
    case 2:
      return { subject: "address", link, from: null, to: { address: ip, length } };
    case 3:
      return {
        subject: "address",
        link: address.link,
        from: { address: address.ip, length: address.length },
        to: null,
      };
    case 4:
    case 5:
    case 6: {
      const defaults = facts.routes.filter(({ destination }) => destination.length === 0);
      const home = pick(defaults, seed.fact)?.link ?? address.link;
      if (seed.kind === 6) return { subject: "gateway", link: home, from: null, to: null };
      return { subject: "gateway", link: home, from: null, to: { link: home, gateway: ip, isOnlink } };
    }
    case 7:
      return addRoute(routeOf(seed, link));
    case 8:
      return removeRoute(pick(facts.routes, seed.fact) ?? routeOf(seed, link));
    default:
      return { subject: "mtu", link, from: null, to: 1280 + (seed.host % 8000) };
  }
}

function routeOf({ host, length, fact, isOnlink, metric }: EditSeed, link: LinkName): EditedRoute {
  const destination = fact === 0 ? DEFAULT_PREFIX : prefix(ipv4(0xac100000 + host * 256), length);
  const gateway = fact % 4 === 1 ? null : ipv4(0x0a000000 + ((host * 7) % 65536));
  return { destination, gateway, link, metric, isOnlink: isOnlink && gateway !== null };
}

function pick<T>(values: readonly T[], index: number): T | null {
  return values[index % Math.max(values.length, 1)] ?? null;
}

function factsOf({ steps, dynamicLinks }: HostConfiguration) {
  const addresses = steps.flatMap(({ operation }) =>
    operation.kind === "address-add" ? [operation.address] : [],
  );
  const routes = steps.flatMap(({ operation }) =>
    operation.kind === "route-add" || operation.kind === "route-append" || operation.kind === "route-replace"
      ? editedRoute(operation.route)
      : [],
  );
  const ups = steps.flatMap(({ operation }) => (operation.kind === "link-up" ? [operation.link] : []));
  const links = [...ups, ...addresses.map(({ link }) => link), ...dynamicLinks.map(({ link }) => link)];
  return { addresses, routes, links: [...new Set(links)] };
}

function editedRoute({ destination, gateway, link, metric, isOnlink, table, type }: Route): EditedRoute[] {
  const isStatic = link !== null && table === MAIN_TABLE && type === "unicast";
  return isStatic ? [{ destination, gateway, link, metric, isOnlink }] : [];
}
