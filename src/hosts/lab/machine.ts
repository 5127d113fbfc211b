import { say } from "./messages.js";
import { isInstalled } from "./root/index.js";
import { runWords } from "./run-words.js";
import type { LabHost } from "./specification.js";

const COMMANDS = ["ip", "bridge", "nsenter", "unshare", "mount", "umount", "nft"];
const SYSTEMD_COMMANDS = ["systemd-nspawn", "ssh-keygen"];

/** Throws if this machine cannot build a lab, because the user is not root or something is missing. */
export function requireMachine({ hasSystemd }: { readonly hasSystemd: boolean }): void {
  requireRoot();
  const missing = [...COMMANDS, ...(hasSystemd ? SYSTEMD_COMMANDS : [])].filter(
    (command) => !isInstalled(command),
  );
  if (missing.length > 0) throw say.missingCommands(missing);
}

/** Throws unless run as root: other users cannot see or change any part of a lab. */
export function requireRoot(): void {
  if (process.getuid?.() !== 0) throw say.notRoot();
}

/** Each `probe` follows `ip link add`, next to a bridge named `lower`. */
const DRIVERS = {
  bond: { makes: "bonds", module: "bonding", probe: "type bond" },
  dummy: { makes: "dummy interfaces", module: "dummy", probe: "type dummy" },
  vlan: { makes: "VLANs", module: "8021q", probe: "link lower type vlan id 2" },
  "vlan-aware": { makes: "VLAN-aware bridges", module: "8021q", probe: "type bridge vlan_filtering 1" },
  vrf: { makes: "VRFs", module: "vrf", probe: "type vrf table 2" },
} as const;

/** A kind of interface that not every kernel has. */
export type LabDriver = keyof typeof DRIVERS;

/** Throws unless the kernel creates each of these in a temporary namespace. It loads the modules that it has. */
export async function requireDrivers(
  drivers: readonly LabDriver[],
  kind: LabHost["kind"],
  hasCluster = false,
): Promise<void> {
  if (drivers.length === 0) return;
  requireMachine({ hasSystemd: kind === "systemd" });
  const probes = drivers.map((driver) => `ip link add ${DRIVERS[driver].probe} || echo ${driver}`);
  const input = ["ip link add name lower type bridge", ...probes].join("\n");
  const failed = (await runWords(["unshare", "--net", "sh", "-e"], { input })).stdout.split("\n");
  const missing = drivers.filter((driver) => failed.includes(driver)).map((driver) => DRIVERS[driver]);
  if (missing.length === 0) return;
  const modules = [...new Set(missing.map(({ module }) => module))];
  const ofBooted = hasCluster ? null : " --systemd";
  throw say.noDrivers(
    missing.map(({ makes }) => makes),
    modules,
    kind === "systemd" ? ofBooted : "",
  );
}
