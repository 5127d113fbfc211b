import {
  addTo,
  type BootStep,
  DEFAULT_MTU,
  type Fleet,
  type FleetHost,
  type HostConfiguration,
  type Link,
  type LinkName,
  type Source,
} from "#model/index.js";
import { parentOf } from "#model/stack/index.js";
import type { MacSource } from "./mac.js";

/**
 * A host's physical links before its configuration is applied: those named by the fleet's wiring, its `macs` or a device's facts. Links
 * that the configuration creates are excluded; if one is wired, its ports count instead. The boot reports links that only the
 * configuration names.
 */
export function deriveHardware(
  fleet: Fleet,
  host: FleetHost,
  given: { readonly configuration: HostConfiguration; readonly macOf: MacSource },
): readonly Link[] {
  const made = new Set(
    given.configuration.steps.flatMap(({ operation }) =>
      operation.kind === "link-add" ? [operation.link.name] : [],
    ),
  );
  const wired = wiredLinks(fleet, host);
  const stated = host.device?.links.map(({ name }) => name) ?? [];
  const below = findPortsBelow(given.configuration, wired);
  const names = new Set([...wired.keys(), ...host.macs.keys(), ...stated, ...below.keys()]);
  return [...names]
    .filter((name) => name !== "lo" && !made.has(name))
    .map((name) => ({
      name,
      type: { kind: "ethernet" } as const,
      mac: host.macs.get(name) ?? host.macs.get(below.get(name) ?? name) ?? given.macOf(host.id, name),
      mtu: DEFAULT_MTU,
      isUp: false,
      hasCarrier: false,
      master: null,
      isNoArp: false,
      source: wired.get(name) ?? host.source,
    }));
}

/** A wired macvlan, veth, or bridge without ports has no interface to take a MAC address from. */
export function withOwnMacs(
  fleet: Fleet,
  host: FleetHost,
  { configuration, macOf }: { readonly configuration: HostConfiguration; readonly macOf: MacSource },
): HostConfiguration {
  const wired = wiredLinks(fleet, host);
  const lowers = indexLowers(configuration);
  const give = (step: BootStep): BootStep => {
    if (step.operation.kind !== "link-add") return step;
    const { link } = step.operation;
    const needsOwn = link.type.kind === "ethernet" || (link.type.kind === "bridge" && !lowers.has(link.name));
    if (!needsOwn || link.mac !== null || !wired.has(link.name)) return step;
    const mac = host.macs.get(link.name) ?? macOf(host.id, link.name);
    return { ...step, operation: { ...step.operation, link: { ...link, mac } } };
  };
  return { ...configuration, steps: configuration.steps.map(give) };
}

/** The ports below wired links that have nothing wired below them. The port whose MAC address a link takes is returned with that link. */
function findPortsBelow(
  configuration: HostConfiguration,
  wired: ReadonlyMap<LinkName, Source>,
): ReadonlyMap<LinkName, LinkName | null> {
  const lowers = indexLowers(configuration);
  const macvlans = new Set(
    configuration.steps.flatMap(({ operation }) =>
      operation.kind === "link-add" && parentOf(operation.link) !== null ? operation.link.name : [],
    ),
  );
  return new Map(
    [...wired.keys()].flatMap((top) => {
      const found = new Set(lowers.get(top));
      for (const name of found) for (const lower of lowers.get(name) ?? []) found.add(lower);
      if ([...found].some((name) => wired.has(name))) return [];
      return [...found]
        .filter((name) => !lowers.has(name))
        .map((name, place) => [name, place === 0 && !macvlans.has(top) ? top : null] as const);
    }),
  );
}

function indexLowers({ steps }: HostConfiguration): ReadonlyMap<LinkName, readonly LinkName[]> {
  const lowers = new Map<LinkName, LinkName[]>();
  for (const { operation } of steps) {
    if (operation.kind === "link-master" && operation.master !== null)
      addTo(lowers, operation.master, operation.link);
    if (operation.kind !== "link-add") continue;
    const { name, type, master } = operation.link;
    if (master !== null) addTo(lowers, master, name);
    const lower = type.kind === "vlan" ? type.lower : parentOf(operation.link);
    if (lower !== null) addTo(lowers, name, lower);
  }
  return lowers;
}

function wiredLinks(fleet: Fleet, host: FleetHost): ReadonlyMap<LinkName, Source> {
  const wired = new Map<LinkName, Source>();
  for (const segment of fleet.segments) {
    for (const port of segment.ports) {
      if (port.host === host.id) wired.set(port.link, segment.source);
    }
  }
  return wired;
}
