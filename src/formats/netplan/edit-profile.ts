import { newFile, type Rewrites, type YamlPatch, yamlWord } from "#formats/editing/index.js";
import { type LinkName, sha256Of } from "#model/index.js";
import type { NetplanDevice } from "./document.js";
import { patchDevice } from "./edit-definition.js";
import type { NetplanDevices } from "./edit-device.js";
import { isProfileFile, profileFileName, uuidOfProfile } from "./profile-files.js";

/** Whether a definition is in the file that NetworkManager writes for it. */
export function isProfile({ files }: NetplanDevices, device: NetplanDevice): boolean {
  const name = profileFileName(uuidOfProfile(device) ?? "");
  return files.some(({ path }) => isProfileFile(path) && path.endsWith(name));
}

/** Whether a new definition needs a profile's file: the one that it follows is for a NetworkManager that writes such files. */
export function needsProfile({ files }: NetplanDevices, like: NetplanDevice | undefined): boolean {
  return like?.renderer === "NetworkManager" && files.some(({ path }) => isProfileFile(path));
}

/**
 * Defines an interface as NetworkManager would, so that saving the profile replaces this file and adds no second one. A NIC is named
 * by `match`: if its name were the ID, a save would drop it, and the profile would fit any NIC (parse-nm.c,
 * netplan_parser_load_keyfile).
 */
export function* defineProfile(
  now: () => NetplanDevices,
  { kind, id: name }: Pick<NetplanDevice, "kind" | "id">,
  keys: YamlPatch,
  passed: YamlPatch = {},
): Rewrites {
  const { devices } = now();
  // The same change gives the same UUID, so that a plan can be made again.
  const seed = [name, ...devices.map(uuidOfProfile)].join();
  const uuid = sha256Of(seed).replace(/(.{8})(.{4})(.{3})(.{3})(.{12}).*/, "$1-$2-4$3-8$4-$5");
  const isNic = kind === "ethernets";
  yield newFile(now(), profileFileName(uuid), ["network:", "  version: 2"]);
  // Of two profiles that fit a NIC, NetworkManager would take the one that it has used last.
  const rank = isNic && devices.some(mayFitAnyNic) ? { "connection.autoconnect-priority": '"1"' } : {};
  yield patchDevice(
    now().files.find(({ path }) => path.endsWith(profileFileName(uuid))),
    { kind, id: isNic ? `NM-${uuid}` : name },
    {
      renderer: "NetworkManager",
      ...(isNic && { match: { name: yamlWord(name) } }),
      ...keys,
      networkmanager: { uuid: `"${uuid}"`, name: yamlWord(name), passthrough: { ...passed, ...rank } },
    },
  );
}

/** Now, or once it is saved. */
function mayFitAnyNic({ kind, id, match }: NetplanDevice): boolean {
  return kind === "ethernets" && (match?.name ?? id) === id && !match?.mac;
}

/**
 * The parent of a VLAN in a profile's file. A save makes it the `link`, which NetworkManager gets as it is unless it is an ID.
 * The ID of a definition with `match` is avoided, because netplan would give that profile a random UUID (nm.c,
 * write_nm_conf_access_point).
 */
export function parentOfProfile(lower: NetplanDevice, name: LinkName): string {
  const uuid = lower.id === name && lower.match !== null ? uuidOfProfile(lower) : null;
  return uuid === null ? yamlWord(name) : `"${uuid}"`;
}
