import { join } from "node:path";
import { parseDocument } from "yaml";
import { guestPortFiles, type LabFile } from "#hosts/lab/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import type { Site, SiteDesign } from "../everyday/site.js";
import { BRANCH_DNSMASQ, BRANCH_FIREWALL } from "./branch-files.js";
import { awaitUnit, copyOf, firstAddressOf, hostsOf, userOf } from "./hosts.js";
import { renew } from "./renewal.js";
import { DNSMASQ, FIREWALL, labFiles, NETWORK_FILES } from "./site-files.js";
import type { Sequence } from "./steps.js";
import { HOST_OF_WAY, openWayIn } from "./way-in.js";

/**
 * One host of each format in a dual-stack LAN. The OpenWrt router `wrt` is both IPv4 gateways, and the operator is behind it. Its
 * stand-in has no IPv6 or DHCP, so the hypervisor `hv` is both IPv6 gateways and runs dnsmasq. `nix` is a guest of `hv`, on a port that
 * no file names. With sudo, root has no login.
 */
export function mixedSite(sequence: Sequence, checkout: string): SiteDesign {
  return {
    name: "mixed",
    source: (folder) => {
      writeFiles(folder, labFiles(sequence.hasBranch));
      return { file: join(folder, "lab.yaml"), tree: folder };
    },
    filesOf: (host) => OTHER_FILES[host] ?? [],
    units: {},
    operatorOn: sequence.wayIn === "node" ? HOST_OF_WAY.node : undefined,
    discover: (site) => discover(site, sequence, checkout),
  };
}

const ADD_USER = `useradd -m -p '*' ops && mv /root/.ssh ~ops/ && chown -R ops: ~ops/.ssh &&
echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops`;

async function discover(site: Site, sequence: Sequence, checkout: string): Promise<void> {
  const { hasSudo } = sequence;
  const hosts = hostsOf(sequence);
  await Promise.all(hosts.map((host) => site.on(host, awaitUnit(host))));
  if (sequence.hasBranch) await renew(site);
  // Pointsman has no login to the machine of the clients.
  await site.on("office", "rm /root/.ssh/authorized_keys");
  const withUser = hosts.filter((host) => userOf(host, hasSudo) === "ops");
  await Promise.all(withUser.map((host) => site.on(host, ADD_USER)));
  // The lab's switch sends a few frames at boot, and its MAC addresses would count as unlisted guests.
  await site.on("hv", "ip link set br0 type bridge fdb_flush");
  const first = HOST_OF_WAY[sequence.wayIn];
  if (first !== null) await openWayIn(site, sequence, firstAddressOf(first));
  const logins = hosts.map((host) => `${userOf(host, hasSudo)}@${firstAddressOf(host)}`);
  await site.sh(`'${checkout}/bin/pointsman' init ${logins.join(" ")} --ssh-config "$SSH_CONFIG"`);
  // The NixOS modules are in the operator's repository, so they are added as `init` asks.
  site.write(copyOf("nix"), NETWORK_FILES.nix);
  const fleet = parseDocument(site.read("pointsman.yaml"));
  fleet.setIn(["hosts", "nix", "configuration"], [{ nixos: copyOf("nix") }]);
  fleet.setIn(["hosts", "nix", "os"], "nixos");
  site.write("pointsman.yaml", fleet.toString());
}

const WANTED = "/etc/systemd/system/multi-user.target.wants";
const RESOLVER = "/lib/systemd/system/systemd-resolved.service";

const RESOLVED: readonly LabFile[] = [
  { path: `${WANTED}/systemd-resolved.service`, symlink: RESOLVER },
  { path: "/etc/systemd/system/dbus-org.freedesktop.resolve1.service", symlink: RESOLVER },
  { path: "/etc/resolv.conf", symlink: "../run/systemd/resolve/stub-resolv.conf" },
];

const RESOLV_CONF: LabFile = {
  path: "/etc/resolv.conf",
  mode: 0o644,
  text: "search lan\nnameserver 10.7.0.20\n",
};

function firewall(text: string): readonly LabFile[] {
  return [
    { path: "/etc/nftables.conf", mode: 0o644, text },
    {
      path: "/etc/systemd/system/sysinit.target.wants/nftables.service",
      symlink: "/lib/systemd/system/nftables.service",
    },
  ];
}

function dnsmasq(text: string): readonly LabFile[] {
  return [
    { path: "/etc/dnsmasq.conf", mode: 0o644, text },
    {
      path: "/etc/systemd/system/dnsmasq.service",
      mode: 0o644,
      text: "[Unit]\nAfter=network.target\n[Service]\nType=forking\nExecStart=/usr/sbin/dnsmasq\n",
    },
    { path: `${WANTED}/dnsmasq.service`, symlink: "../dnsmasq.service" },
  ];
}

const OTHER_FILES: Readonly<Record<string, readonly LabFile[]>> = {
  wrt: [
    {
      path: "/etc/nftables.d/nat.nft",
      mode: 0o644,
      text: 'chain out {\n  type nat hook postrouting priority 100\n  oifname "eth2" masquerade\n}\n',
    },
  ],
  s1: RESOLVED,
  a1: [...RESOLVED, ...firewall(FIREWALL)],
  a2: RESOLVED,
  deb: [RESOLV_CONF, ...firewall(`flush ruleset\n${FIREWALL}`)],
  hv: [
    RESOLV_CONF,
    ...firewall(`table inet site\ndelete table inet site\n${FIREWALL}`),
    // As Proxmox VE does, a guest's port gets the MTU of its bridge.
    ...guestPortFiles([["sh", "-c", "ip link set tap0 mtu $(cat /sys/class/net/br0/mtu) master br0 up"]]),
    ...dnsmasq(DNSMASQ),
  ],
  gw: [RESOLV_CONF, ...firewall(BRANCH_FIREWALL), ...dnsmasq(BRANCH_DNSMASQ)],
  pc: [...RESOLVED, { path: "/etc/fstab", mode: 0o644, text: "nas.home:/home /mnt nfs noauto 0 0\n" }],
};
