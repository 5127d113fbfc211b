import { type ConfigurationTree, listEtcFolders } from "#model/index.js";

const RULE_FILES = ["before", "user", "after"].flatMap((name) => [`ufw/${name}.rules`, `ufw/${name}6.rules`]);
const FILES = ["ufw/ufw.conf", "default/ufw", "ufw/sysctl.conf", ...RULE_FILES];

/** The files that ufw reads at its start. */
export const UFW_PATHS: readonly string[] = FILES.map((name) => `/etc/${name}`);

/** For each of ufw's paths on a host, where the config directory has that file or would have it. */
export function findUfwPaths(
  host: Parameters<typeof listEtcFolders>[0],
  tree: ConfigurationTree,
): ReadonlyMap<string, string> {
  const folders = listEtcFolders(host);
  const etc = folders.find((folder) => tree.read(`${folder}ufw/ufw.conf`) !== null) ?? folders[0];
  return new Map(FILES.map((name) => [`/etc/${name}`, `${etc}${name}`]));
}

/** The settings of the sysctl.conf that ufw installs. */
export const STOCK_UFW_SYSCTLS = `net/ipv4/conf/all/accept_redirects=0
net/ipv4/conf/default/accept_redirects=0
net/ipv6/conf/all/accept_redirects=0
net/ipv6/conf/default/accept_redirects=0
net/ipv4/icmp_echo_ignore_broadcasts=1
net/ipv4/icmp_ignore_bogus_error_responses=1
net/ipv4/icmp_echo_ignore_all=0
net/ipv4/conf/all/log_martians=0
net/ipv4/conf/default/log_martians=0
`;
