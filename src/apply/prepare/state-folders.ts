import type { HostProgram, RunProgram } from "#apply/engine/index.js";
import { type HostId, STATE_FOLDER } from "#model/index.js";

/** OpenWrt keeps /var in memory (base-files makes it a link to /tmp): what is to be there after a boot lies in /etc. */
const ON_FLASH = "/etc/pointsman";

/** Where the host program lies on hosts that do not keep /var, by the operating systems of a fleet. */
export function stateFoldersOf(
  hosts: readonly { readonly name: string; readonly os: string }[],
): ReadonlyMap<string, string> {
  return new Map(hosts.flatMap(({ name, os }) => (os === "openwrt" ? [[name, ON_FLASH] as const] : [])));
}

/** Notes in the program where its hosts have their state, so that whoever continues the run looks there, and people are told so. */
export function withStateFolders(program: RunProgram, { folderOf }: HostProgram): RunProgram {
  const others = program.hosts.flatMap(
    (host): readonly { readonly host: HostId; readonly folder: string }[] => {
      const folder = folderOf?.(host) ?? STATE_FOLDER;
      return folder === STATE_FOLDER ? [] : [{ host, folder }];
    },
  );
  return others.length === 0 ? program : { ...program, stateFolders: others };
}
