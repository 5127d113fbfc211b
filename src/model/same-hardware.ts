import type { Host } from "./host.js";
import type { Link } from "./link.js";
import { linkOf } from "./link-lookup.js";

/**
 * A host that was booted from files, with the network cards that only the files of its other state name: no command adds or deletes a card, so
 * it is there, and down. The host itself where it lacks none.
 */
export function withCardsOf(host: Host, other: Host): Host {
  if (host.links === other.links) return host;
  const lacking = other.links.filter((link) => isOnlyNamed(link) && linkOf(host, link.name) === null);
  return lacking.length === 0 ? host : { ...host, links: [...host.links, ...lacking.map(unconfigured)] };
}

/** A card that the fleet file knows has a place there, and an interface that a file creates has one in that file. */
function isOnlyNamed({ type, source }: Link): boolean {
  return type.kind === "ethernet" && source === null;
}

function unconfigured({ name, type }: Link): Link {
  return {
    name,
    type,
    mac: null,
    mtu: 1500,
    isUp: false,
    hasCarrier: false,
    master: null,
    isNoArp: false,
    source: null,
  };
}
