import { fnv1a, type HostId, type LinkName, makeUpMac } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";

/** Gives a link that no file gives an Ethernet address one of its own, always the same for the same names. */
export type MacSource = (host: HostId, link: LinkName) => Mac;

/**
 * A source of made-up addresses (02:...) that differ from each other and from the known ones. Where two
 * names hash to one address, the one that is asked for later gets another.
 */
export function buildMacSource(known: Iterable<Mac>): MacSource {
  const taken = new Map<string, string>([...known].map((address) => [address, ""]));
  return (host, link) => {
    const name = `${host} ${link}`;
    for (let attempt = 0; ; attempt++) {
      const derived = makeUpMac(fnv1a(attempt === 0 ? name : `${name} ${attempt}`));
      const owner = taken.get(derived);
      if (owner !== undefined && owner !== name) continue;
      taken.set(derived, name);
      return derived;
    }
  };
}
