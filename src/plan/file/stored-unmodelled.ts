import type { Host, ReservedLease, Snapshot, UnknownFilter } from "#model/index.js";

/** The unmodelled parts of each host, as a plan file has them. */
export function encodeUnmodelled(snapshot: Snapshot): Record<string, readonly object[]> {
  return Object.fromEntries(
    [...snapshot.hosts.values()].flatMap((host) => {
      const ofIpv6 = host.ipv6 ? encodeNotes(host.ipv6).map((note) => ({ ...note, isIpv6: true })) : [];
      const notes = [...encodeNotes(host), ...ofIpv6];
      return notes.length === 0 ? [] : [[host.id, notes]];
    }),
  );
}

function encodeNotes({
  unmodelled,
  filter,
  reserved = [],
}: Pick<Host, "unmodelled" | "filter" | "reserved">): readonly object[] {
  return [
    ...unmodelled.map(({ code, message, lease, concerns }) => ({
      code,
      message,
      ...(lease && { lease }),
      ...((concerns === "route" || concerns === "forwarding") && { concerns }),
    })),
    ...reserved.map(encodeReserved),
    ...(filter === undefined ? [] : [encodeFilter(filter)]),
  ];
}

function encodeReserved({ link, message }: ReservedLease): object {
  return { code: "boot/dynamic-address", message, lease: { link, kind: "reserved", routes: [] } };
}

function encodeFilter({ issue: { code, message }, seesBridged }: UnknownFilter): object {
  return { code, message, seesBridged };
}
