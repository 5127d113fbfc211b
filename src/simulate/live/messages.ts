import {
  type FleetHost,
  type HostId,
  issuesOf,
  type Port,
  type SegmentId,
  type Source,
} from "#model/index.js";

const { unmodelled } = issuesOf("live");

/** Messages for hosts and links that differ between live state and the fleet file; each returns one issue. */
export const say = {
  noState: unmodelled.located("no-state", ({ id, source, isWorkstation }: FleetHost) => ({
    source,
    message: `\`${id}\` is in the fleet file, but missing from the snapshot.`,
    hint: isWorkstation
      ? "It is a workstation, which only commands on it can read. Elsewhere, results that depend on it are unknown."
      : "Run `pointsman collect` when the host is reachable. Until then, results that depend on it are unknown.",
  })),
  notOfFleet: unmodelled.located("not-of-fleet", (id: HostId) => ({
    source: null,
    message: `\`${id}\` is in the snapshot, but not in the fleet file. Its role, cluster and zone are unknown.`,
    hint: "Add it to the fleet file, or use the fleet file that the snapshot was collected with.",
  })),
  noSuchLink: unmodelled.located(
    "no-such-link",
    ({ host, link, segment, source }: Port & { segment: SegmentId; source: Source }) => ({
      source,
      message: `The fleet file connects \`${link}\` on \`${host}\` to segment \`${segment}\`, but the host has no such interface.`,
      hint: "Correct the name in the fleet file (see `ip link` on the host). Until then, the host is treated as disconnected from the segment.",
    }),
  ),
} as const;
