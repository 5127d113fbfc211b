import { keySourceAt, type PathStep, sourceAt } from "#formats/document/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import { type Issue, linkName } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { destinationOf, findWay } from "./convert-device.js";
import { parseHostAddress } from "./host-address.js";
import { say } from "./messages.js";
import type { DeviceDocument, FleetDocument } from "./schema.js";

interface Device {
  readonly host: string;
  readonly device: DeviceDocument;
  readonly document: FleetDocument;
  readonly tree: YamlTree;
}

/** Inconsistencies in hosts that are described by facts. */
export function deviceIssues(document: FleetDocument, tree: YamlTree): readonly Issue[] {
  return Object.entries(document.hosts).flatMap(([host, { device }]) => {
    if (device === undefined) return [];
    const given = { host, device, document, tree };
    return [...loginIssues(given), ...linkIssues(given), ...addressIssues(given), ...routeIssues(given)];
  });
}

function loginIssues({ host, document, tree }: Device): readonly Issue[] {
  return (["configuration", "ssh"] as const)
    .filter((key) => document.hosts[host]?.[key] !== undefined)
    .map((key) => say.deviceWith(keySourceAt(tree, ["hosts", host, key]), host, key));
}

/** Each link named by the wiring or `macs` must exist on the device: a misspelt one would be a port without an address. */
function linkIssues({ host, device, document, tree }: Device): readonly Issue[] {
  const links = Object.keys(device.links);
  const tell = (source: Issue["source"], link: string): readonly Issue[] =>
    source === null || Object.hasOwn(device.links, link)
      ? []
      : [say.unknownDeviceLink(source, link, { host, links })];
  const named = Object.keys(document.hosts[host]?.macs ?? {}).flatMap((link) =>
    tell(keySourceAt(tree, ["hosts", host, "macs", link]), link),
  );
  const wired = Object.entries(document.segments ?? {}).flatMap(([segment, { ports }]) =>
    ports.flatMap((port, index) =>
      port.host === host
        ? tell(sourceAt(tree, ["segments", segment, "ports", index, "link"]), port.link)
        : [],
    ),
  );
  return [...named, ...wired];
}

function addressIssues({ host, device, tree }: Device): readonly Issue[] {
  const addresses = Object.entries(device.links).flatMap(([link, texts]) =>
    texts.map((text, index) => ({ text, path: ["hosts", host, "device", "links", link, index] })),
  );
  return repeated(addresses, ({ text }) => String(parseHostAddress(text)?.ip)).map(({ text, path }) =>
    say.deviceSaysTwice(sourceAt(tree, path), text),
  );
}

function routeIssues({ host, device, tree }: Device): readonly Issue[] {
  const links = Object.entries(device.links).map(([name, texts]) => ({
    name: linkName(name),
    addresses: texts.flatMap((text) => parseHostAddress(text) ?? []),
  }));
  const routes = Object.entries(device.routes ?? {}).map(([destination, by]) => {
    const path: readonly PathStep[] = ["hosts", host, "device", "routes", destination];
    return { destination, by, path };
  });
  return [
    ...routes
      .filter(({ destination, by }) => findWay(links, destinationOf(destination, by), by) === null)
      .map(({ by, path }) => say.deviceHopOffLink(sourceAt(tree, path), by, host)),
    ...repeated(routes, ({ destination, by }) => formatPrefix(destinationOf(destination, by))).map(
      ({ destination, path }) => say.deviceSaysTwice(keySourceAt(tree, path), destination),
    ),
  ];
}

/** The values that duplicate an earlier one. */
function repeated<Value>(values: readonly Value[], identityOf: (value: Value) => string): readonly Value[] {
  const identities = values.map(identityOf);
  return values.filter((_, index) => identities.indexOf(identities[index] ?? "") < index);
}
