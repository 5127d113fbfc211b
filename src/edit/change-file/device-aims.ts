import type { LinkEdit } from "#formats/editing/index.js";
import { renderDevice } from "#formats/fleet/index.js";
import type { DeviceFacts, DeviceRoute, Fleet, FleetHost, Source } from "#model/index.js";
import { defaultPrefix, FAMILIES, type Family } from "#model/ip/index.js";
import { findHostEdits } from "./find-edits.js";
import type { HostAim } from "./host-aim.js";
import { note } from "./messages.js";

/** A fleet with its devices in the desired state, and the edits that its file needs once the operator has reconfigured them. */
export interface ChangedDevices {
  readonly fleet: Fleet;
  readonly notes: readonly string[];
}

/** Devices have no files to edit: the requested values become their new facts. */
export function changeDevices(fleet: Fleet, aims: readonly HostAim[]): ChangedDevices {
  const changed = new Map(
    aims.flatMap((aim) => {
      const { device } = aim;
      if (device === null || findHostEdits(aim) === null) return [];
      return [[aim.host.id, { aim, device: factsOf(aim, device) }] as const];
    }),
  );
  if (changed.size === 0) return { fleet, notes: [] };
  const hosts = fleet.hosts.map((host): FleetHost => {
    const device = changed.get(host.id)?.device;
    return device === undefined ? host : { ...host, device };
  });
  const notes = [...changed].flatMap(([host, { aim, device }]) => [
    note.newFacts(host, renderDevice(device)),
    ...[...aim.mtus]
      .filter(([link, mtu]) => aim.facts.mtus.get(link) !== mtu)
      .map(([link, mtu]) => note.deviceMtu(host, link, mtu)),
  ]);
  return { fleet: { ...fleet, hosts }, notes };
}

/** A device's facts after one step of a change to its VLANs. */
export function withVlanEdit(device: DeviceFacts, edit: LinkEdit, source: Source): DeviceFacts {
  const { links, routes } = device;
  if (edit.subject === "add" && edit.type.kind === "vlan") {
    const { id, lower } = edit.type;
    return { ...device, links: [...links, { name: edit.link, addresses: [], vlan: { id, lower }, source }] };
  }
  if (edit.subject !== "move") return device;
  const moved = new Map([
    [edit.link, []],
    [edit.to, links.find(({ name }) => name === edit.link)?.addresses],
  ]);
  return {
    ...device,
    links: links.map((link) => ({ ...link, addresses: moved.get(link.name) ?? link.addresses })),
    routes: routes.map((route) => (route.link === edit.link ? { ...route, link: edit.to } : route)),
  };
}

function factsOf(aim: HostAim, device: DeviceFacts): DeviceFacts {
  const links = device.links.map((link) => ({
    ...link,
    addresses: aim.addresses
      .filter((own) => own.link === link.name)
      .map(({ ip, length }) => ({ ip, length })),
  }));
  return {
    ...device,
    links,
    routes: [...FAMILIES.flatMap((family) => defaultsOf(aim, device, family)), ...routesOf(aim)],
  };
}

/** A new gateway replaces a default route through a link: a device has one or the other. */
function defaultsOf(aim: HostAim, device: DeviceFacts, family: Family): readonly DeviceRoute[] {
  const defaults = aim.defaults.filter((way) => way.family === family);
  const build = ({ gateway, link }: Pick<DeviceRoute, "gateway" | "link">): DeviceRoute => ({
    destination: defaultPrefix(family),
    gateway,
    link,
    source: device.routes.find(({ destination }) => destination.length === 0)?.source ?? aim.host.source,
  });
  const byGateway = defaults.filter(({ gateway }) => gateway !== null);
  if (byGateway.length > 0) return byGateway.map(build);
  return defaults.filter(({ was }) => was !== null && was.gateway === null).map(build);
}

function routesOf({ routes, host }: HostAim): readonly DeviceRoute[] {
  return routes.map(({ route: { destination, gateway, link } }) => ({
    destination,
    gateway,
    link,
    source: host.source,
  }));
}
