import { type HostId, isOfIpv4, isSameValue } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type NetworkEnds, type PlanOutcome, type UnknownOutcome, unproved } from "#plan/planner/index.js";

/** The hosts on which a DHCP client is added, removed or changed. */
export function findOtherClients({ before, after }: NetworkEnds): readonly HostId[] {
  return [...after.configurations.keys()].filter((host) => {
    const [old, young] = [before, after].map(({ configurations }) =>
      configurations.get(host)?.dynamicLinks.map(({ source: _, ...client }) => client),
    );
    return !isSameValue(old, young);
  });
}

/**
 * Live state shows a leased address like any other. But no proved command stops a DHCP client, and one stopped by its daemon removes its
 * address, even if the files set the same one: networkd-dhcp4.c, dhcp4_remove_address_and_routes.
 */
export function findEndedLeases(outcome: PlanOutcome, ends: NetworkEnds): UnknownOutcome | null {
  if (outcome.kind !== "proved" && outcome.kind !== "nothing-to-do") return null;
  const hosts = findOtherClients(ends).filter((host) => {
    const [old = [], young = []] = [ends.before, ends.after].map(({ configurations }) =>
      configurations
        .get(host)
        ?.dynamicLinks.filter(isOfIpv4)
        .map(({ link }) => link),
    );
    const held = ends.before.snapshot.hosts.get(host)?.addresses ?? [];
    return held.some(({ link }) => old.includes(link) && !young.includes(link));
  });
  if (hosts.length === 0) return null;
  return unproved(
    `The change turns off DHCP on ${fewQuoted(hosts)}. When the client stops, it removes its address and routes.`,
  );
}
