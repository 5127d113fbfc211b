import {
  bootHost,
  emptyConfiguration,
  type HostId,
  type LinkName,
  linkName,
  makeUpMac,
  operation,
  type Segment,
} from "#model/index.js";
import { type CompiledHost, compileHost } from "../routing/compiled-host.js";
import { buildLayer2, type Domain, type Layer2 } from "./layer2.js";
import type { Leg } from "./leg.js";

/** Part of a fleet, with a probe in the place of the rest: a host with one leg in each VLAN of some segments. */
export interface Probed {
  readonly layer2: Layer2;
  /** By segment and tag. Two parts of a fleet meet where they have the same key. */
  readonly outlets: ReadonlyMap<string, Outlet>;
}

/** A leg of the probe. */
export interface Outlet {
  readonly domain: Domain;
  readonly leg: Leg;
}

/** No host of a fleet has a blank in its name. */
const PROBE = "the probe" as HostId;

/** Builds the domains of some hosts, by index. `tagsOn` gives the VLANs in which a segment is probed, beside its untagged one. */
export function probeLayer2(
  hosts: ReadonlyMap<number, CompiledHost>,
  segments: readonly Segment[],
  tagsOn: (segment: Segment) => Iterable<number> | undefined,
): Probed {
  const nameOf = (place: number, tag = 0): LinkName => linkName(`p${place}.${tag}`);
  const places = segments.flatMap((segment, place) => {
    const tags = tagsOn(segment);
    return tags === undefined ? [] : [...new Set([0, ...tags])].map((tag) => ({ segment, place, tag }));
  });
  const links = places.map(({ place, tag }) =>
    operation.link({
      name: nameOf(place, tag),
      type: tag === 0 ? { kind: "ethernet" } : { kind: "vlan", id: tag, lower: nameOf(place) },
      ...{ mac: makeUpMac(0), isUp: true, hasCarrier: true },
    }),
  );
  // Holes preserve each host's index in its legs and ports.
  const states: CompiledHost[] = [];
  for (const [index, state] of hosts) states[index] = state;
  const probe = states.push(compileHost({ ...BLANK, links })) - 1;
  const plugged = segments.map((segment, place) =>
    tagsOn(segment)
      ? { ...segment, ports: [...segment.ports, { host: PROBE, link: nameOf(place) }] }
      : segment,
  );
  const layer2 = buildLayer2(states, plugged);
  const outlets = places.flatMap(({ segment, place, tag }) => {
    const domain = layer2.domainOf(probe, nameOf(place, tag));
    const leg = domain?.byHost.get(probe)?.find(({ link }) => link === nameOf(place, tag));
    return domain && leg ? [[`${segment.id} ${tag}`, { domain, leg }] as const] : [];
  });
  return { layer2, outlets: new Map(outlets) };
}

const BLANK = bootHost({
  id: PROBE,
  configuration: emptyConfiguration(),
  hardware: [],
  sysctls: new Map(),
}).host;
