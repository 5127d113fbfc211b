import type { HostProgram, RunProgram } from "#apply/engine/index.js";
import { type HostId, STATE_FOLDER } from "#model/index.js";

/** OpenWrt keeps /var in memory (base-files makes it a link to /tmp), so anything that must survive a reboot goes in /etc. */
const ON_FLASH = "/etc/pointsman";

/** The host program's directory on hosts whose /var is not persistent, based on the fleet's operating systems. */
export function stateFoldersOf(
  hosts: readonly { readonly name: string; readonly os: string }[],
): ReadonlyMap<string, string> {
  return new Map(hosts.flatMap(({ name, os }) => (os === "openwrt" ? [[name, ON_FLASH] as const] : [])));
}

/** Records the hosts' state directories in the program, for the controller that continues the run and for messages. */
export function withStateFolders(program: RunProgram, { folderOf }: HostProgram): RunProgram {
  const others = program.hosts.flatMap(
    (host): readonly { readonly host: HostId; readonly folder: string }[] => {
      const folder = folderOf?.(host) ?? STATE_FOLDER;
      return folder === STATE_FOLDER ? [] : [{ host, folder }];
    },
  );
  return others.length === 0 ? program : { ...program, stateFolders: others };
}
