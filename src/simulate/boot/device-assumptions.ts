import type { Fleet } from "#model/index.js";

const MAX_NAMED = 6;

/** What is taken to be so of hosts that are described by facts, as sentences for the operator; none where there are no such hosts. */
export function assumedDevices({ hosts }: Fleet): readonly string[] {
  const names = hosts.flatMap(({ id, device }) =>
    device === undefined || device.isStatedByChange ? [] : [`\`${id}\``],
  );
  if (names.length === 0) return [];
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more hosts` : "";
  return [
    `Nobody logs in to ${names.slice(0, MAX_NAMED).join(", ")}${more}: the fleet file describes them. What it does not state (packet filters, address translation, other routes) stays as it is, and what they do while they take a new setting over is not part of the proof.`,
  ];
}
