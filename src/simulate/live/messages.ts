import type { FleetHost, HostId, Issue, Port, SegmentId, Severity, Source } from "#model/index.js";

function issue(
  severity: Severity,
  code: string,
  source: Source | null,
  [message, hint]: readonly [string, string],
): Issue {
  return { code: `live/${code}`, severity, message, source, hint };
}

/** What there is to say where live state and fleet file do not have the same hosts and links; each gives one issue. */
export const say = {
  noState: ({ id, source }: FleetHost): Issue =>
    issue("unmodelled", "no-state", source, [
      `Expected the state of \`${id}\` in the snapshot, found none: the fleet file has this host, and nothing is known of it.`,
      "Collect again when the host answers (`pointsman collect`); verdicts that depend on it are unknown until then.",
    ]),
  notOfFleet: (id: HostId): Issue =>
    issue("unmodelled", "not-of-fleet", null, [
      `Expected a host of the fleet, found \`${id}\` in the snapshot alone: its role, cluster and zone are not known.`,
      "Add it to the fleet file, or take the fleet file that the snapshot was collected with.",
    ]),
  noSuchLink: ({ host, link, segment, source }: Port & { segment: SegmentId; source: Source }): Issue =>
    issue("unmodelled", "no-such-link", source, [
      `Expected link \`${link}\` of \`${host}\`, which the fleet file plugs into \`${segment}\`, found no link of this name on the host.`,
      "Correct the wiring in the fleet file: `ip link` on the host shows the names. Until then the host counts as disconnected from the segment.",
    ]),
} as const;
