import { keySourceAt, type PathStep, parseChecked, parseDestination } from "#formats/document/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import {
  type DeviceFacts,
  type DeviceLink,
  type DeviceRoute,
  type LinkName,
  linkName,
  type Source,
} from "#model/index.js";
import { contains, type Ip, parseIPv4, prefix } from "#model/ip/index.js";
import { parseHostAddress } from "./host-address.js";
import type { DeviceDocument, HostDocument } from "./schema.js";

/** Converts a device's description into facts. A route whose next hop no link reaches is omitted, and `deviceIssues` reports it. */
export function convertDevice(
  { role }: HostDocument,
  device: DeviceDocument,
  tree: YamlTree,
  hostPath: readonly PathStep[],
): DeviceFacts {
  const placeOf = (...steps: readonly PathStep[]): Source =>
    keySourceAt(tree, [...hostPath, "device", ...steps]);
  const links = Object.entries(device.links).map(
    ([name, addresses]): DeviceLink => ({
      name: linkName(name),
      addresses: addresses.flatMap((text) => parseHostAddress(text) ?? []),
      source: placeOf("links", name),
    }),
  );
  const routes = Object.entries(device.routes ?? {}).flatMap(([destination, by]): readonly DeviceRoute[] => {
    const way = findWay(links, by);
    if (way === null) return [];
    return [
      {
        destination: parseChecked(parseDestination, destination),
        ...way,
        source: placeOf("routes", destination),
      },
    ];
  });
  return {
    links: inOrder(links),
    routes: inOrder(routes),
    forwards: device.forwards ?? role === "router",
    answers: device.answers ?? true,
  };
}

/** The next hop with the link that reaches it, or only the link; null if there is neither. */
export function findWay(
  links: readonly Pick<DeviceLink, "name" | "addresses">[],
  by: string,
): { readonly gateway: Ip | null; readonly link: LinkName } | null {
  const named = links.find(({ name }) => name === by);
  if (named !== undefined) return { gateway: null, link: named.name };
  const gateway = parseIPv4(by);
  if (gateway === null) return null;
  const isOwn = links.some(({ addresses }) => addresses.some(({ ip }) => ip === gateway));
  const near = links
    .flatMap(({ name, addresses }) => addresses.map((address) => ({ name, ...address })))
    .filter(({ ip, length }) => contains(prefix(ip, length), gateway))
    .sort((one, other) => other.length - one.length)[0];
  return isOwn || near === undefined ? null : { gateway, link: near.name };
}

/** JavaScript lists keys that look like integers first; the file's own order is in the sources. */
export function inOrder<Value extends { readonly source: Source }>(
  values: readonly Value[],
): readonly Value[] {
  return [...values].sort((a, b) => a.source.line - b.source.line || a.source.column - b.source.column);
}
