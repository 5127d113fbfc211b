import {
  cached,
  compareRoutes,
  type Host,
  isSameList,
  type Link,
  linkOf,
  linkOfSysctl,
  memoizedSlot,
} from "#model/index.js";
import type { FleetPart, FleetParts } from "./find-parts.js";

/** Each phase and its rollback ask again, and the simulator keeps its tables by the identity of a stage. */
const mixesOf = memoizedSlot<Host, { readonly from: readonly (FleetPart | Host)[]; readonly stage: Host }>();

/** A host in which these parts are as in their own stages, and all else as in `rest`. */
export function mixStages(rest: Host, stages: ReadonlyMap<FleetPart, Host>, parts: FleetParts): Host {
  const [known, from] = [mixesOf(rest), [...stages].flat()];
  if (known.value === undefined || !isSameList(known.value.from, from))
    known.value = { from, stage: mix(rest, stages, parts) };
  return known.value.stage;
}

function mix(
  rest: Host,
  stages: ReadonlyMap<FleetPart, Host>,
  { ofLink, ofRoute, ofVlan }: FleetParts,
): Host {
  const { id } = rest;
  const take = <T>(listOf: (host: Host) => readonly T[], partOf: (item: T) => FleetPart): readonly T[] => {
    const others = new Map([...stages].filter(([, stage]) => listOf(stage) !== listOf(rest)));
    if (others.size === 0) return listOf(rest);
    const own = [...others].flatMap(([part, stage]) => listOf(stage).filter((item) => partOf(item) === part));
    return [...listOf(rest).filter((item) => !others.has(partOf(item))), ...own];
  };
  const byLink = ({ link }: Pick<Host["addresses"][number], "link">): FleetPart => ofLink(id, link);
  const withTags = (link: Link): Link => {
    const { name, bridgeVlans } = link;
    if (bridgeVlans === undefined || ofLink(id, name) !== null) return link;
    const tags = take((stage) => linkOf(stage, name)?.bridgeVlans?.tagged ?? [], ofVlan);
    if (tags === bridgeVlans.tagged) return link;
    return { ...link, bridgeVlans: { ...bridgeVlans, tagged: tags.toSorted((a, b) => a - b) } };
  };
  const entries = new Map<Host["sysctls"], readonly [string, number][]>();
  return {
    ...rest,
    links: take(
      ({ links }) => links,
      ({ name }) => ofLink(id, name),
    ).map(withTags),
    addresses: take(({ addresses }) => addresses, byLink),
    neighbours: take(({ neighbours }) => neighbours, byLink),
    fdb: take(({ fdb }) => fdb, byLink),
    routes: take(
      ({ routes }) => routes,
      (route) => ofRoute(id, route),
    ).toSorted(compareRoutes),
    sysctls: new Map(
      take(
        ({ sysctls }) => cached(entries, sysctls, () => [...sysctls]),
        ([key]) => ofLink(id, linkOfSysctl(key)),
      ),
    ),
  };
}
