import type { HostLimits, Issue, Route } from "#model/index.js";
import { say } from "./messages.js";
import type { RawLink } from "./schema.js";

/** Counts what a file holds, batch by batch; gives an issue as soon as it is too much. */
export type Counter<T> = (batch: readonly T[], file: string) => Issue | null;

/** Who signs routes and is no routing daemon; /etc/iproute2/rt_protos. */
const NO_DAEMONS: ReadonlySet<string> = new Set(["kernel", "boot", "static", "dhcp"]);

/** Counts the routes of routing daemons, and the others apart. */
export function routeCounter({ routes: most }: HostLimits): Counter<Route> {
  const byProtocol = new Map<string, number>();
  const counts = { ofDaemons: 0, others: 0 };
  return (batch, file) => {
    for (const { protocol } of batch) {
      byProtocol.set(protocol, (byProtocol.get(protocol) ?? 0) + 1);
      counts[NO_DAEMONS.has(protocol) ? "others" : "ofDaemons"] += 1;
    }
    if (Math.max(counts.ofDaemons, counts.others) <= most) return null;
    const [commonest] = [...byProtocol].reduce((a, b) => (b[1] > a[1] ? b : a));
    return say.tooManyRoutes(file, most, commonest);
  };
}

/** Counts the virtual links, and the others apart. */
export function linkCounter({ links: most }: HostLimits): Counter<RawLink> {
  const counts = { virtual: 0, others: 0 };
  return (batch, file) => {
    for (const { linkinfo } of batch) counts[linkinfo?.info_kind === undefined ? "others" : "virtual"] += 1;
    return Math.max(counts.virtual, counts.others) <= most ? null : say.tooManyLinks(file, most);
  };
}

/** Counts rules, neighbours or forwarding entries. */
export function entryCounter({ entries: most }: HostLimits): Counter<unknown> {
  let count = 0;
  return (batch, file) => {
    count += batch.length;
    return count <= most ? null : say.tooManyEntries(file, most);
  };
}
