import {
  type ConfigurationFile,
  daemonsOf,
  type FleetHost,
  FORMAT_FACTS,
  type NetworkDaemon,
} from "#model/index.js";
import { copiedFiles, filesBelow, folderName } from "./copied-files.js";
import { type LabFile, plainFile, programFile } from "./lab-file.js";
import type { PlatformHost } from "./platform-host.js";
import { enabledUnit, unitPath } from "./systemd-files.js";

/** Whether the fleet file names Debian's own ifupdown. All other hosts get ifupdown2, which reads the files of both. */
export function hasClassicIfupdown({ configuration }: FleetHost): boolean {
  const versions = configuration.find(({ dialect }) => dialect === "ifupdown")?.host?.versions;
  return versions?.ifupdown !== undefined && versions.ifupdown2 === undefined;
}

/** ifupdown or ifupdown2, which reads /etc/network/interfaces in networking.service: Debian, and Proxmox VE. */
export function ifupdownFiles(host: PlatformHost, file: ConfigurationFile): readonly LabFile[] {
  const folder = "/etc/network";
  const beside = filesBelow(host.tree, folderName(file.path)).filter(({ below }) =>
    below.startsWith("interfaces.d/"),
  );
  return [
    ...copiedFiles(host, file, { folder, mode: 0o644 }),
    ...beside.map(({ below, text }) => ({ path: `${folder}/${below}`, mode: 0o644, text })),
    enabledUnit("networking.service", "network.target", "/lib/systemd/system/networking.service"),
    enabledUnit("networking.service", "multi-user.target", "/lib/systemd/system/networking.service"),
    plainFile(unitPath("networking.service.d/order.conf"), NETWORKING_ORDER),
    ...(hasClassicIfupdown(host.host) ? [HOTPLUG] : []),
    ...writableInterfaces("networking.service"),
  ];
}

/** Lab hosts have no udev, which would start each `allow-hotplug` interface. */
const HOTPLUG = plainFile(
  "/usr/lib/systemd/system/networking.service.d/hotplug.conf",
  "[Service]\nExecStart=-/sbin/ifup --all --read-environment --allow=hotplug\n",
);

function writableInterfaces(unit: string): readonly LabFile[] {
  return [
    programFile(SYSFS_PROGRAM, WRITABLE_INTERFACES),
    plainFile(`/usr/lib/systemd/system/${unit}.d/lab.conf`, `[Service]\nExecStartPre=+${SYSFS_PROGRAM}\n`),
  ];
}

const SYSFS_PROGRAM = "/usr/local/lib/pointsman-lab-sysfs";

/**
 * ifupdown2 sets MTUs and options through /sys. These two directories contain only the interfaces of the network
 * namespace that mounts them (network_namespaces(7)). The rest belongs to this machine, and stays read-only.
 */
const WRITABLE_INTERFACES = `#!/bin/sh -e
[ ! -w /sys/class/net/lo/mtu ] || exit 0
mount --mkdir -t sysfs -o ro sysfs /run/lab-sysfs
trap 'umount /run/lab-sysfs' EXIT
mount -o remount,rw /run/lab-sysfs
for part in class/net devices/virtual/net; do mount --bind "/run/lab-sysfs/$part" "/sys/$part"; done
`;

/** The top-level ifupdown2 file, if the fleet provides none. It includes the others. */
export function firstInterfaces(host: PlatformHost): readonly LabFile[] {
  const entries = host.host.configuration.filter(({ dialect }) => dialect === "ifupdown");
  if (entries.length === 0) return [];
  const files = entries.flatMap((entry) => copiedFiles(host, entry, { folder: "/etc/network", mode: 0o644 }));
  return [plainFile("/etc/network/interfaces", files.map(({ path }) => `source ${path}\n`).join(""))];
}

/** Debian's ifupdown2 unit, unlike Proxmox VE's, is not ordered before the network targets, so services start too early. */
const NETWORKING_ORDER = `[Unit]
Wants=network-pre.target network.target
After=local-fs.target network-pre.target systemd-sysctl.service
Before=network.target network-online.target
`;

/** netplan, whose generator writes files for systemd-networkd or NetworkManager at each boot: Ubuntu. */
export function netplanFiles(host: PlatformHost, file: ConfigurationFile): readonly LabFile[] {
  const files = inOwnDirectory(host, file);
  const hasProfiles = files.some(
    (one) => "text" in one && /^[^#\n]*\brenderer: *["']?NetworkManager/m.test(one.text),
  );
  // netplan's generator starts networkd if needed.
  return [...files, NO_UDEV, ...(hasProfiles ? networkManagerUnits() : networkdUnits())];
}

/** `netplan apply` gives up if `udevadm trigger` fails, as it does with a read-only /sys. */
const NO_UDEV = programFile("/usr/bin/udevadm", "#!/bin/sh\n# Stand-in: lab hosts have no udev.\n");

/** The files of a config format that a daemon reads itself, and that daemon's units. Nothing for other formats. */
export function daemonFiles(host: PlatformHost, file: ConfigurationFile): readonly LabFile[] {
  const [daemon] = daemonsOf(file.dialect);
  return daemon === undefined ? [] : [...inOwnDirectory(host, file), ...UNITS[daemon]()];
}

function inOwnDirectory(host: PlatformHost, file: ConfigurationFile): readonly LabFile[] {
  const { directory, privateFiles } = FORMAT_FACTS[file.dialect];
  return directory === null
    ? []
    : copiedFiles(host, file, { folder: directory, mode: privateFiles.length > 0 ? 0o600 : 0o644 });
}

const UNITS: Readonly<Record<NetworkDaemon, () => readonly LabFile[]>> = {
  "systemd-networkd": networkdUnits,
  NetworkManager: networkManagerUnits,
};

/** No lab server answers the DHCP client that NetworkManager would start on each NIC without a profile. */
function networkManagerUnits(): readonly LabFile[] {
  const unit = "/lib/systemd/system/NetworkManager";
  return [
    enabledUnit("NetworkManager.service", "multi-user.target", `${unit}.service`),
    enabledUnit("NetworkManager-wait-online.service", "network-online.target", `${unit}-wait-online.service`),
    plainFile("/etc/NetworkManager/conf.d/lab.conf", "[main]\nno-auto-default=*\n"),
  ];
}

function networkdUnits(): readonly LabFile[] {
  const unit = "/lib/systemd/system/systemd-networkd";
  return [
    enabledUnit("systemd-networkd.service", "multi-user.target", `${unit}.service`),
    programFile(MATCH_PROGRAM, MATCH_BY_NAME),
    plainFile(`/usr${unit}.service.d/lab.conf`, `[Service]\nExecStartPre=+${MATCH_PROGRAM}\n`),
    enabledUnit("systemd-networkd.socket", "sockets.target", `${unit}.socket`),
    enabledUnit(
      "systemd-networkd-wait-online.service",
      "network-online.target",
      `${unit}-wait-online.service`,
    ),
  ];
}

const MATCH_PROGRAM = "/usr/local/lib/pointsman-lab-match";

/**
 * A veth has no permanent MAC address, so `PermanentMACAddress=`, which netplan writes for `match: macaddress`, never matches one. A
 * drop-in names the NIC that has that address at the first boot. It is outside /etc, so that `init` does not copy it.
 */
const MATCH_BY_NAME = `#!/bin/sh
for file in /run/systemd/network/*.network /etc/systemd/network/*.network; do
  folder=/usr/local/lib/systemd/network/\${file##*/}.d
  [ -f "$file" ] && [ ! -d "$folder" ] || continue
  names=$(for mac in $(sed -n 's/^PermanentMACAddress *=//p' "$file"); do
    ip -br link show type veth | grep -iF " $mac " | cut -d@ -f1
  done | xargs)
  [ -n "$names" ] || continue
  mkdir -p "$folder"
  printf '[Match]\\nPermanentMACAddress=\\nName=\\nName=%s\\n' "$names" >"$folder/lab.conf"
done
`;
