import { keySourceAt, type PathStep, parseChecked } from "#formats/document/index.js";
import { familyOfText, parseIpOf } from "#formats/reading/index.js";
import type { YamlTree } from "#formats/yaml/index.js";
import {
  type DeviceFacts,
  type DeviceLink,
  type DeviceRoute,
  type LinkName,
  linkName,
  type Source,
} from "#model/index.js";
import {
  contains,
  familyOf,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  type Prefix,
  parseIpPrefix,
  prefix,
} from "#model/ip/index.js";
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
    const to = destinationOf(destination, by);
    const way = findWay(links, to, by);
    if (way === null) return [];
    return [
      {
        destination: to,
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

/** A route's destination. `default` has the family of its next hop. */
export function destinationOf(text: string, by: string): Prefix {
  return parseChecked((each) => parseIpPrefix(each, familyOfText(by)), text);
}

/** The next hop with the link that reaches it, or only the link; null if there is neither. A link-local one is written `fe80::1%wan`. */
export function findWay(
  links: readonly Pick<DeviceLink, "name" | "addresses">[],
  to: Prefix,
  by: string,
): { readonly gateway: Ip | null; readonly link: LinkName } | null {
  const named = links.find(({ name }) => name === by);
  if (named !== undefined) return { gateway: null, link: named.name };
  const [text = "", zone] = by.split("%");
  const gateway = parseIpOf(familyOf(to.address), text);
  if (gateway === null) return null;
  if (zone !== undefined)
    return isIPv6(gateway) && isLinkLocalIp(gateway) && links.some(({ name }) => name === zone)
      ? { gateway, link: linkName(zone) }
      : null;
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
