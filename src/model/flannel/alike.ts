import { samePrefix } from "#model/ip/index.js";
import { isSameList } from "../lists.js";
import { memoized } from "../memoized.js";
import type { Overlay, OverlayTable } from "../overlay.js";

/** Whether a host gets the same entries from both once it has received its peers' announcements; their addresses are ignored. */
export function areOverlaysAlike(one: Overlay | undefined, other: Overlay | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return (
    one.link === other.link && isSameList(one.apart, other.apart) && areTablesAlike(one.table, other.table)
  );
}

/** The same with the same addresses. */
export function areOverlaysSame(one: Overlay | undefined, other: Overlay | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return areOverlaysAlike(one, other) && compare(one.table, other.table) === "same";
}

/** Whether two tables differ at most in the addresses that their nodes announce. */
export function areTablesAlike(one: OverlayTable, other: OverlayTable): boolean {
  return compare(one, other) !== "other";
}

type Likeness = "same" | "alike" | "other";

/** Each node of a cluster asks about the same two. */
const compareOnce = memoized((one: OverlayTable) =>
  memoized((other: OverlayTable) => compareRows(one, other)),
);

function compare(one: OverlayTable, other: OverlayTable): Likeness {
  return one === other ? "same" : compareOnce(one)(other);
}

function compareRows(one: OverlayTable, other: OverlayTable): Likeness {
  const isAlike =
    one.backend === other.backend &&
    one.nodes.length === other.nodes.length &&
    one.nodes.every(({ host, subnet, mac }, index) => {
      const twin = other.nodes[index];
      return twin?.host === host && twin.mac === mac && samePrefix(twin.subnet, subnet);
    });
  if (!isAlike) return "other";
  return one.nodes.every(({ address }, index) => address === other.nodes[index]?.address) ? "same" : "alike";
}
