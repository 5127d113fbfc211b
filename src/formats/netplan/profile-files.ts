import { baseName } from "#formats/reading/index.js";
import type { Issue } from "#model/index.js";
import type { Definition } from "./document.js";
import { type Fields, fieldsOf, joinFields, textOf } from "./fields.js";
import { say } from "./messages.js";

/**
 * Whether NetworkManager owns a file. Whenever it saves a profile, it writes that profile's file anew, with nothing else in it
 * (netplan.c, netplan_netdef_write_yaml).
 */
export function isProfileFile(path: string): boolean {
  return /^90-NM-[\da-f]{8}-[\da-f-]{27}\.yaml$/i.test(baseName(path));
}

/** The name of a profile's file. */
export function profileFileName(uuid: string): string {
  return `90-NM-${uuid}.yaml`;
}

/** The UUID of a definition's profile, if it states one. */
export function uuidOfProfile({ fields }: Definition): string | null {
  return textOf(fieldsOf(fields, "networkmanager"), "uuid")?.value ?? null;
}

/** What a definition passes through to its profile. For Wi-Fi, NetworkManager stores that below the profile's only access point. */
export function passthroughOf({ fields }: Definition): Fields {
  const points = [...fieldsOf(fields, "access-points").values()];
  const holders = [fields, ...(points.length === 1 ? points.map(joinFields) : [])];
  return joinFields(holders.flatMap((holder) => fieldsOf(holder, "networkmanager").get("passthrough") ?? []));
}

/** Reports the definitions that begin in the file of another's profile. */
export function reportStrays(definitions: readonly Definition[]): readonly Issue[] {
  const owners = new Map(definitions.map((each) => [profileFileName(uuidOfProfile(each) ?? ""), each.id]));
  return definitions.flatMap(({ id, source }) => {
    const owner = isProfileFile(source.file) ? owners.get(baseName(source.file)) : undefined;
    return owner === undefined || owner === id ? [] : say.inProfileFile(source, id, owner);
  });
}
