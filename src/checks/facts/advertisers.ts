import { cached, distinctBy, type Host, type HostId, type LinkName, type Source } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Topology, topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";

/** A sender of router advertisements. */
export interface Advertiser {
  /** The host, or the address of a router outside the fleet. */
  readonly name: string;
  readonly host: HostId | null;
  /** It offers itself as a default router, as far as is known. */
  readonly isDefault: boolean;
  readonly source: Source | null;
  readonly evidence: string;
}

type Members = ReturnType<Topology["neighboursOf"]>;

/** Returns who advertises on the segment of a link, by the config files and by the routes that hosts have learnt. One list for a segment. */
export function buildAdvertisersOn({
  snapshot,
  configurations,
}: CheckInput): (host: Host, link: LinkName) => readonly Advertiser[] {
  const known = new Map<Members, readonly Advertiser[]>();
  return (own, name) =>
    cached(known, topologyOf(snapshot).neighboursOf(own, name), (members) => {
      const [stated, learnt] = [findStated(members, configurations), findLearnt(members)];
      // Each router whose addresses are unknown may be one of the gateways without an owner.
      const unread = stated.filter(
        ({ host, isDefault }) => isDefault && host && !snapshot.hosts.get(host)?.ipv6,
      );
      const explained = learnt.filter(({ host }) => host === null).slice(0, unread.length);
      const all = [...stated, ...learnt.filter((each) => !explained.includes(each))];
      return distinctBy(
        all.sort((a, b) => Number(b.isDefault) - Number(a.isDefault)),
        (each) => each.name,
      );
    });
}

function findStated(members: Members, configurations: CheckInput["configurations"]): readonly Advertiser[] {
  return members.flatMap(({ host: { id }, link: { name } }) =>
    (configurations.get(id)?.ipv6Daemons ?? [])
      .filter(({ role, link }) => role === "advertises" && link === name)
      .map(({ hasNoDefault, source }) => ({
        name: id,
        host: id,
        isDefault: !hasNoDefault,
        source,
        evidence: `\`${id}\` advertises on \`${name}\``,
      })),
  );
}

/** Only default routes count: Thread border routers and the like advertise their own prefixes, and do no harm. */
function findLearnt(members: Members): readonly Advertiser[] {
  const learnt = members.flatMap(({ host, link: { name } }) =>
    (host.ipv6?.routes ?? []).flatMap(({ protocol, link, gateway, destination }) =>
      protocol === "ra" && link === name && gateway !== null && destination.length === 0
        ? { by: host.id, gateway }
        : [],
    ),
  );
  return distinctBy(learnt, ({ gateway }) => gateway).map(({ by, gateway }) => {
    const owner = members.find(({ host, link }) =>
      host.ipv6?.addresses.some((each) => each.ip === gateway && each.link === link.name),
    );
    const [host, address] = [owner?.host.id ?? null, formatIp(gateway)];
    return {
      name: host ?? address,
      host,
      isDefault: true,
      source: null,
      evidence: `\`${by}\` has learnt \`default via ${address}\``,
    };
  });
}
