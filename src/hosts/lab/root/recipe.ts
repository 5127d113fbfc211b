/** The release of Debian that the root is made of; systemd, netplan and etcd of another one are other facts. */
export const SUITE = process.env["POINTSMAN_LAB_SUITE"] ?? "bookworm";

/** Everything that some lab host runs; services start only where a host's files say so. */
export const PACKAGES: readonly string[] = [
  "systemd",
  "systemd-sysv",
  "dbus",
  "iproute2",
  "iputils-ping",
  "iputils-arping",
  "openssh-server",
  "ifupdown2",
  // ifupdown2 asks brctl of its bridges, and warns where there is none.
  "bridge-utils",
  "netplan.io",
  "python3",
  "procps",
  "kmod",
  "netbase",
  "nftables",
  "iptables",
  "ipset",
  "etcd-server",
  "etcd-client",
  // The stand-in for k3s makes etcd's certificates with it.
  "openssl",
  "nix-bin",
  // debootstrap resolves no virtual package: nix-bin needs its `perl-dbdabi`.
  "libdbi-perl",
  "sudo",
  "fping",
  "curl",
  "tcpdump",
  // Not `busybox-static`: its shell runs every applet, whether the root has a link to it or not.
  "busybox",
  "keepalived",
  "network-manager",
  // The virtual `logind` that its polkitd needs.
  "libpam-systemd",
];

/** What would work against the clock, the network or the console of a lab host. */
export const MASKED: readonly string[] = [
  "apt-daily.timer",
  "apt-daily-upgrade.timer",
  "console-getty.service",
  "dpkg-db-backup.timer",
  "e2scrub_all.timer",
  "e2scrub_reap.service",
  "fstrim.timer",
  "getty.target",
  "systemd-pstore.service",
  "systemd-timesyncd.service",
];

/** Services that packages turn on and only some hosts run; a host's files turn on its own. */
export const NOT_ENABLED: readonly string[] = [
  "etc/systemd/system/basic.target.wants/networking.service",
  "etc/systemd/system/network.target.wants/networking.service",
  "etc/systemd/system/shutdown.target.wants/networking.service",
  "etc/systemd/system/multi-user.target.wants/etcd.service",
  "etc/systemd/system/etcd2.service",
  "etc/systemd/system/multi-user.target.wants/keepalived.service",
  "etc/systemd/system/multi-user.target.wants/NetworkManager.service",
  "etc/systemd/system/network-online.target.wants/NetworkManager-wait-online.service",
];

/** What one root has of another host, or what only an installation needs. */
export const LEFT_OUT: readonly string[] = [
  "etc/apt/sources.list",
  "etc/hostname",
  "etc/resolv.conf",
  "usr/share/doc",
  "usr/share/locale",
  "usr/share/man",
  "var/cache/apt",
  "var/lib/apt/lists",
  "var/lib/dbus/machine-id",
];

/** The SSH server answers keys alone, at once, and with the host key that the lab has made. */
export const SSHD_CONFIGURATION = `HostKey /etc/ssh/ssh_host_ed25519_key
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin prohibit-password
UsePAM no
UseDNS no
MaxStartups 200
`;

/** What a program of Debian needs besides its libraries, in the root of busybox. */
export const BUSYBOX_FILES: Readonly<Record<string, string>> = {
  "etc/passwd":
    "root:x:0:0:root:/root:/bin/ash\nsshd:x:22:22:sshd:/var/empty:/bin/false\nnobody:x:65534:65534:nobody:/var:/bin/false\n",
  "etc/group": "root:x:0:\nsshd:x:22:\nnogroup:x:65534:\n",
  "etc/shadow": "root:*:0:0:99999:7:::\nsshd:*:0:0:99999:7:::\n",
  "etc/shells": "/bin/ash\n/bin/sh\n",
  "etc/os-release":
    'NAME="pointsman lab: stand-in for OpenWrt"\nID=pointsman-lab-busybox\nPRETTY_NAME="busybox, stand-in for OpenWrt"\n',
  "etc/nsswitch.conf": "passwd: files\ngroup: files\nshadow: files\nhosts: files\n",
  "etc/ssh/sshd_config": SSHD_CONFIGURATION.replace("UsePAM no\n", ""),
};

/**
 * The applets of OpenWrt's busybox (package/utils/busybox/Config-defaults.in) that scripts can use, and `init` in place of procd.
 * It has no `timeout`, `setsid`, `stat`, `hostname` or `arp`.
 */
export const BUSYBOX_APPLETS: readonly string[] =
  `[ [[ ash awk basename brctl cat chgrp chmod chown chroot cmp cp
  cut date dd df dirname dmesg du echo egrep env expr false fgrep find free grep gunzip gzip halt head hexdump id
  ifconfig init ip kill killall less ln logger ls md5sum mkdir mkfifo mknod mktemp mount mv nc netstat nslookup pidof
  ping ping6 poweroff printf ps pwd readlink reboot rm rmdir route sed seq sh sha256sum sleep sort start-stop-daemon
  strings sync sysctl tail tar tee test time top touch tr traceroute true udhcpc umount uname uniq uptime vi wc which
  xargs yes zcat`.split(/\s+/);

/** Folders of the root of busybox; `/var` is kept in memory there, as OpenWrt keeps it. */
export const BUSYBOX_FOLDERS: readonly string[] = [
  "bin",
  "sbin",
  "usr/bin",
  "usr/sbin",
  "lib",
  "dev",
  "proc",
  "sys",
  "run",
  "tmp",
  "root",
  "mnt",
];

/** OpenSSH's server: what reaches a busybox host is then the same as what reaches the others. */
export const SSHD = "usr/sbin/sshd";

/** OpenWrt has it for its firewall. Without it, the rules of a router could not be read. */
export const NFT = "usr/sbin/nft";

/** Counts up when the steps change and these lists do not. */
const STEPS_VERSION = 1;

/** All that a root follows from, in an order of its own: its digest names the root. */
export const RECIPE = {
  STEPS_VERSION,
  SUITE,
  PACKAGES,
  MASKED,
  NOT_ENABLED,
  LEFT_OUT,
  SSHD_CONFIGURATION,
  BUSYBOX_APPLETS,
  BUSYBOX_FILES,
  BUSYBOX_FOLDERS,
  SSHD,
  NFT,
} as const;
