import type { HostId } from "#model/index.js";
import { factOfKey, type NetworkReading } from "./fact.js";

/** Follows the MTUs of each host's links from one reading to the next. */
export class LinkSizes {
  readonly #last = new Map<HostId, ReadonlyMap<string, number>>();
  readonly #narrowed = new Set<HostId>();

  note(host: HostId, { facts }: NetworkReading): void {
    const now = new Map<string, number>();
    for (const [key, value] of facts) {
      // Most of the thousands of facts are sysctls and routes.
      if (!key.endsWith("mtu")) continue;
      const { kind, link, name } = factOfKey(key);
      if (kind === "link" && name === "mtu") now.set(link, Number(value));
    }
    const last = this.#last.get(host);
    if (now.entries().some(([link, mtu]) => mtu < (last?.get(link) ?? 0))) this.#narrowed.add(host);
    this.#last.set(host, new Map([...(last ?? []), ...now]));
  }

  /** The hosts that have had a link with a lower MTU since the last call. */
  takeNarrowed(): readonly HostId[] {
    const hosts = [...this.#narrowed];
    this.#narrowed.clear();
    return hosts;
  }
}
