import {
  type FleetHost,
  type HostId,
  issuesOf,
  type Port,
  type SegmentId,
  type Source,
} from "#model/index.js";

const { unmodelled } = issuesOf("live");

/** What there is to say where live state and fleet file do not have the same hosts and links; each gives one issue. */
export const say = {
  noState: unmodelled.located("no-state", ({ id, source }: FleetHost) => ({
    source,
    message: `Expected the state of \`${id}\` in the snapshot, found none: the fleet file has this host, and nothing is known of it.`,
    hint: "Collect again when the host answers (`pointsman collect`); verdicts that depend on it are unknown until then.",
  })),
  notOfFleet: unmodelled.located("not-of-fleet", (id: HostId) => ({
    source: null,
    message: `Expected a host of the fleet, found \`${id}\` in the snapshot alone: its role, cluster and zone are not known.`,
    hint: "Add it to the fleet file, or take the fleet file that the snapshot was collected with.",
  })),
  noSuchLink: unmodelled.located(
    "no-such-link",
    ({ host, link, segment, source }: Port & { segment: SegmentId; source: Source }) => ({
      source,
      message: `Expected link \`${link}\` of \`${host}\`, which the fleet file plugs into \`${segment}\`, found no link of this name on the host.`,
      hint: "Correct the wiring in the fleet file: `ip link` on the host shows the names. Until then the host counts as disconnected from the segment.",
    }),
  ),
} as const;
