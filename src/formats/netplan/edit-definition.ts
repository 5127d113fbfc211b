import {
  keyOf,
  type Proposal,
  patchYaml,
  type Rewrites,
  type YamlFile,
  type YamlPatch,
} from "#formats/editing/index.js";
import type { LinkName } from "#model/index.js";
import type { NetplanDevice } from "./document.js";
import { type NetplanDevices, partsOf } from "./edit-device.js";
import { fieldsOf, textOf } from "./fields.js";
import { passthroughOf } from "./profile-files.js";

/** What a definition says if it has nothing to say. */
export const BARE = { dhcp4: "false" };

/** The definition that configures a link. */
export function deviceOf({ devices, names }: NetplanDevices, link: LinkName): NetplanDevice | undefined {
  return devices.find(({ id }) => names.get(id)?.includes(link));
}

/** Rewrites the definitions of some links, provided that each has one to itself. */
export function withDevices(
  opened: NetplanDevices,
  links: readonly LinkName[],
  rewrite: (...devices: NetplanDevice[]) => Rewrites,
): Rewrites {
  const devices: NetplanDevice[] = [];
  for (const link of links) {
    const device = deviceOf(opened, link);
    if (device === undefined) return [{ found: `no definition of \`${link}\``, source: null }];
    const { id, source } = device;
    const other = opened.names.get(id)?.find((name) => name !== link);
    if (other !== undefined)
      return [{ found: `the definition \`${id}\`, which also matches \`${other}\``, source }];
    if (partsOf(opened, link).length === 0) return [{ found: `a YAML alias as \`${id}\``, source }];
    devices.push(device);
  }
  return rewrite(...devices);
}

/** The last file with a link's definition, or a later one if only that can refer to the link `named`. */
export function fileFor(opened: NetplanDevices, link: LinkName, named = link): YamlFile | undefined {
  const parts = [partsOf(opened, link).at(-1), partsOf(opened, named)[0]];
  return opened.files.findLast((file) => parts.some((part) => part?.file === file));
}

/**
 * Patches a definition in one file; null removes it.
 *
 * @param written the lines of new keys.
 */
export function patchDevice(
  file: YamlFile | undefined,
  { kind, id }: Pick<NetplanDevice, "kind" | "id">,
  patch: YamlPatch | null,
  written: readonly (readonly [key: string, lines: readonly string[]])[] = [],
): Proposal {
  if (file === undefined) return [];
  const lines = new Map(written.map(([key, own]) => [`network/${kind}/${id}/${key}`, own]));
  const network = { [kind]: { [id]: patch } };
  // netplan refuses an empty `network`.
  return (
    patchYaml(file, { network }, lines) ?? patchYaml(file, { network: { ...network, version: "2" } }) ?? []
  );
}

/** Applies a patch that removes keys to each part of a definition. The first part stays, since later files refer to it. */
export function dropKeys(
  opened: NetplanDevices,
  link: LinkName,
  device: NetplanDevice,
  patch: YamlPatch,
): Proposal {
  return partsOf(opened, link).flatMap(({ file, map }, index) => {
    const isEmptied = map.items.length > 0 && map.items.every((pair) => Object.hasOwn(patch, keyOf(pair)));
    return patchDevice(file, device, index === 0 && isEmptied ? { ...patch, ...BARE } : patch);
  });
}

/** Says whether a link is meant to have no address: netplan would let NetworkManager give it a link-local one (nm.c). */
export function setUnaddressed(opened: NetplanDevices, link: LinkName, isUnaddressed: boolean): Proposal {
  const device = deviceOf(opened, link);
  if (device?.renderer !== "NetworkManager") return [];
  if (isUnaddressed)
    return patchDevice(fileFor(opened, link), device, passing(device, { "ipv4.method": "disabled" }));
  const isDisabled = textOf(passthroughOf(device), "ipv4.method")?.value === "disabled";
  return isDisabled ? dropKeys(opened, link, device, passing(device, { "ipv4.method": null })) : [];
}

/** The patch that sets or removes keys of `passthrough`. Those of an access point would take precedence, so they go. */
export function passing({ fields }: NetplanDevice, passthrough: YamlPatch): YamlPatch {
  const none = Object.fromEntries(Object.keys(passthrough).map((key) => [key, null]));
  const points = fieldsOf(fields, "access-points")
    .keys()
    .map((ssid) => [ssid, { networkmanager: { passthrough: none } }] as const);
  const isOfWifi = fields.has("access-points") && Object.keys(passthrough).length > 0;
  return {
    networkmanager: { passthrough },
    ...(isOfWifi && { "access-points": Object.fromEntries(points) }),
  };
}
