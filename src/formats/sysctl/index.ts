/**
 * sysctl.d(5) and sysctl.conf(5): the kernel settings that a host's /etc makes at boot.
 *
 * For: the keys that the simulator follows, and making any key permanent.
 * Not for: the files of packages in /usr/lib, whose values the fleet file states.
 * Law: never throws; a line that is not a boot step is still a statement, so a change to it is guarded.
 */

export { SYSCTL_FORMAT } from "./format.js";
export {
  listSettings,
  parseSysctlStatements,
  readSysctlFiles,
  settingOperation,
  sysctlOperation,
} from "./read.js";
