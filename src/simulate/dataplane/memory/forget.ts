import type { LinkName, Operation } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** A cache, or one requested entry in it. */
export type Cache =
  | { readonly kind: "neighbour"; readonly link: LinkName; readonly ip: Ip }
  | { readonly kind: "redirect"; readonly link: LinkName };

/**
 * Whether the operation clears what the host has learnt. A flush does; a link that goes down or is deleted loses its entries
 * (net/core/neighbour.c, neigh_ifdown); and a manual entry replaces the learnt one.
 */
export function forgets(operation: Operation, cache: Cache): boolean {
  switch (cache.kind) {
    case "neighbour":
      return forgetsNeighbour(operation, cache);
    case "redirect":
      return operation.kind === "route-cache-flush" || losesLink(operation, cache.link);
  }
}

function forgetsNeighbour(
  operation: Operation,
  { link, ip }: Extract<Cache, { readonly kind: "neighbour" }>,
): boolean {
  switch (operation.kind) {
    case "neighbour-flush":
      return operation.link === null || operation.link === link;
    case "neighbour-replace": {
      const { neighbour } = operation;
      return !neighbour.isProxy && neighbour.link === link && neighbour.ip === ip;
    }
    case "neighbour-delete":
      return operation.isProxy !== true && operation.link === link && operation.ip === ip;
    case "cutover-end":
      return operation.links.includes(link);
    case "link-mac":
      return operation.link === link;
    default:
      return losesLink(operation, link);
  }
}

function losesLink(operation: Operation, link: LinkName): boolean {
  return (operation.kind === "link-down" || operation.kind === "link-delete") && operation.link === link;
}
