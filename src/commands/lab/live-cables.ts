import { operationWords } from "#formats/iproute2/index.js";
import { guestPortFiles, type LabHost, type LabSpecification } from "#hosts/lab/index.js";
import { type Host, hasRole, isTransientLink, type Link, type Port, type Snapshot } from "#model/index.js";
import { isHardware, operationsToReach } from "#simulate/boot/index.js";
import { specifyLinks } from "./specify.js";
import { specifySegments } from "./specify-segments.js";

/** Adds to a lab from config files what only the live state shows: the ports of guests, spare NICs, and where the cables lead. */
export function withLiveCables(lab: LabSpecification, live: Snapshot): LabSpecification {
  const planned = specifySegments(live);
  const wired = new Set(planned.flatMap(({ ports }) => ports.map(keyOf)));
  const hosts = lab.hosts.map((host) => withLivePorts(host, live.hosts.get(host.id), wired));
  const cables = new Set(
    hosts.flatMap(({ id, links }) => links.map(({ name }) => keyOf({ host: id, link: name }))),
  );
  const segments = new Map(
    lab.segments.map((each) => [
      each.id,
      { ...each, ports: each.ports.filter((port) => !wired.has(keyOf(port))) },
    ]),
  );
  for (const { id, ports } of planned) {
    const { mtu = null, ports: kept = [] } = segments.get(id) ?? {};
    segments.set(id, { id, mtu, ports: [...kept, ...ports.filter((port) => cables.has(keyOf(port)))] });
  }
  return { ...lab, hosts, segments: [...segments.values()] };
}

function keyOf({ host, link }: Port): string {
  return `${host} ${link}`;
}

function withLivePorts(host: LabHost, live: Host | undefined, wired: ReadonlySet<string>): LabHost {
  if (host.kind !== "systemd" || live === undefined) return host;
  const guests = new Set(live.links.filter(isOfGuest).map(({ name }) => name));
  const added = specifyLinks(live)
    .filter(({ name }) => !host.links.some((link) => link.name === name))
    .filter(
      ({ name }) =>
        guests.has(name) || (wired.has(keyOf({ host: host.id, link: name })) && !isTransientLink(name)),
    );
  const files = guests.size === 0 ? [] : guestPortFiles(connectGuests(live, guests));
  return { ...host, links: [...host.links, ...added], files: [...host.files, ...files] };
}

function isOfGuest(link: Link): boolean {
  return hasRole(link.name, "guest", "guest-firewall") && (isHardware(link) || link.type.kind === "bridge");
}

/** The guests' part of the commands that would build the host's layer 2. */
function connectGuests(live: Host, guests: ReadonlySet<string>): readonly (readonly string[])[] {
  const links = live.links.filter(({ type }) => type.kind !== "other");
  const all = operationsToReach([
    {
      ...live,
      links,
      addresses: live.addresses.filter(({ link }) => link === "lo"),
      routes: live.routes.filter(({ link }) => link === "lo"),
      neighbours: [],
      sysctls: new Map(),
    },
  ]);
  return (all.ok ? all.value : []).flatMap((operation) => {
    const link = "link" in operation ? operation.link : null;
    const words = operationWords(operation);
    return link !== null && words !== null && guests.has(typeof link === "string" ? link : link.name)
      ? [words]
      : [];
  });
}
