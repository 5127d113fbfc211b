import type { Ip } from "#model/ip/index.js";
import type { Neighbour } from "../host.js";
import type { LinkName } from "../identifiers.js";
import { type Draft, findLink } from "./draft.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { insertRow, keepRows, rowsBy, setRow } from "./rows.js";

/** `ip neigh replace` (net/core/neighbour.c, neigh_add). */
export function replaceNeighbour(draft: Draft, neighbour: Neighbour): Refusal | null {
  if (findLink(draft, neighbour.link) === null) return refuse.noSuchLink(neighbour.link);
  if (neighbour.mac === null && !neighbour.isProxy && NEEDS_MAC.has(neighbour.state))
    return refuse.neighbourWithoutMac();
  const twin = rowsBy(draft.neighbours, ipOf, neighbour.ip).find((other) => isSameEntry(other, neighbour));
  const at = twin === undefined ? -1 : draft.neighbours.list.indexOf(twin);
  if (at < 0) insertRow(draft.neighbours, draft.neighbours.list.length, neighbour);
  else setRow(draft.neighbours, at, neighbour);
  return null;
}

/** NUD_VALID: states in which packets are sent to the entry's MAC address. */
const NEEDS_MAC: ReadonlySet<string> = new Set([
  "permanent",
  "noarp",
  "reachable",
  "probe",
  "stale",
  "delay",
]);

function ipOf({ ip }: Neighbour): Ip {
  return ip;
}

function isSameEntry(a: Neighbour, b: Pick<Neighbour, "link" | "ip" | "isProxy">): boolean {
  return a.link === b.link && a.ip === b.ip && a.isProxy === b.isProxy;
}

/** `ip neigh del`. */
export function deleteNeighbour(
  draft: Draft,
  key: { readonly link: LinkName; readonly ip: Ip; readonly isProxy?: boolean },
): Refusal | null {
  if (findLink(draft, key.link) === null) return refuse.noSuchLink(key.link);
  const isProxy = key.isProxy ?? false;
  const before = draft.neighbours.list;
  keepRows(draft.neighbours, (other) => !isSameEntry(other, { ...key, isProxy }));
  return draft.neighbours.list === before ? refuse.noSuchNeighbour() : null;
}

/** `ip neigh flush`: permanent, noarp and proxy entries stay. */
export function flushNeighbours(draft: Draft, link: LinkName | null): Refusal | null {
  if (link !== null && findLink(draft, link) === null) return refuse.noSuchLink(link);
  keepRows(
    draft.neighbours,
    (entry) =>
      entry.isProxy ||
      entry.state === "permanent" ||
      entry.state === "noarp" ||
      (link !== null && entry.link !== link),
  );
  return null;
}
