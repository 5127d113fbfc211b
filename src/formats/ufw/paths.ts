import { type ConfigurationTree, homesOf } from "#model/index.js";

const RULE_FILES = ["before", "user", "after"].flatMap((name) => [`ufw/${name}.rules`, `ufw/${name}6.rules`]);
const FILES = ["ufw/ufw.conf", "default/ufw", "ufw/sysctl.conf", ...RULE_FILES];
/** A copy of /etc under any name, by the network files in it. A netplan file without a number may be one of many hosts'. */
const ETC = /^(?:\.\/)?(etc\/|(?:.*\/)?(?=netplan(?:\/\d[^/]*)?$|network\/interfaces$))/;

/** For each of ufw's paths on a host, where the config directory has that file or would have it. */
export function findUfwPaths(
  host: Parameters<typeof homesOf>[0],
  tree: ConfigurationTree,
): ReadonlyMap<string, string> {
  const folders = [
    ...homesOf(host).flatMap((home) => [`${home}/etc/`, `${home}/`]),
    ...host.configuration.flatMap(({ path }) => ETC.exec(path)?.[1] ?? []),
  ];
  const etc = folders.find((folder) => tree.read(`${folder}ufw/ufw.conf`) !== null) ?? folders[0];
  return new Map(FILES.map((name) => [`/etc/${name}`, `${etc}${name}`]));
}
