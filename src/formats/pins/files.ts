import { DISTRIBUTIONS, memoized, NODE_PROGRAM_PATTERN, NODE_PROGRAMS } from "#model/index.js";
import { PIN_KINDS, type PinKind } from "./look.js";
import type { Syntax } from "./scan.js";

/** The files of one program. */
export interface FileSource extends Syntax {
  readonly kind: PinKind;
  /** Their locations on a host, as shell globs. */
  readonly paths: string;
  /** Recognises them by path in any other location. */
  readonly name: RegExp;
  /** Keys whose kind differs from the file's. */
  readonly kinds: Readonly<Partial<Record<PinKind, string>>>;
}

const HASH = "(^|[ ;])#";
const HASH_OR_SEMICOLON = "(^| )#|;";
const LIKE_C = "(^|[ ;])(#|//|/[*])";
const XML = "<!--[^>]*>? *$";

/** These paths for k3s and for RKE2. `%` stands for the name, and `CONFIG` and `DATA` for the directories. */
function both(...paths: readonly string[]): string {
  return NODE_PROGRAMS.flatMap((name) => {
    const { configDir, dataDir } = DISTRIBUTIONS[name];
    return paths.map((path) => path.replace("CONFIG", configDir).replace("DATA", dataDir).replace("%", name));
  }).join(" ");
}

/** A source with comments after `#` and no keys, unless `more` says otherwise. */
export function source(
  kind: PinKind,
  name: RegExp,
  paths: string,
  more: Partial<FileSource> = {},
): FileSource {
  const { keys = "", kinds = {} } = more;
  const all = [keys, ...Object.values(kinds)].filter((each) => each !== "").join("|");
  return { kind, name, paths, comment: HASH, through: "", ...more, kinds, keys: all };
}

/** Files whose syntax is not known. In a host's part of the config directory, any file may be one. */
export const OTHER_FILES: FileSource = source(
  "other",
  /(^|\/)(smb\.conf|Caddyfile)$/,
  [
    "/etc/default/* /etc/sysconfig/dhcpd /etc/conf.d/* /etc/environment /etc/rc.local",
    "/etc/systemd/system/*.service /etc/systemd/system/*.socket /etc/systemd/system/*.d/*.conf",
    "/etc/network/if-up.d/* /etc/networkd-dispatcher/*/* /etc/NetworkManager/dispatcher.d/*",
    "/etc/wireguard/*.conf /etc/openvpn/*.conf /etc/openvpn/*/*.conf /etc/swanctl/swanctl.conf",
    "/etc/samba/smb.conf /etc/iscsi/ifaces/* /etc/iscsi/nodes/*/*/default /etc/drbd.d/*.res",
    "/etc/pve/datacenter.cfg /etc/pve/sdn/*.cfg",
    "/etc/postgresql/*/*/postgresql.conf /etc/mysql/*.d/*.cnf /etc/redis/*.conf /etc/postfix/main.cf",
    "/etc/caddy/Caddyfile /etc/apache2/sites-enabled/* /etc/httpd/conf.d/*.conf /etc/traefik/*.y*ml",
    "/etc/avahi/avahi-daemon.conf /etc/snmp/snmpd.conf /etc/rsyslog.conf /etc/rsyslog.d/*.conf",
  ].join(" "),
  { comment: `^ *(;|//)|${HASH}|${XML}`, keys: "interfaces?|subnet|AllowedIPs" },
);

/** All files that are scanned. A file belongs to the first source that matches its name, or else its path on a host. */
export const FILE_SOURCES: readonly FileSource[] = [
  source("dns", /dnsmasq(\.conf|\.d\/[^/]+)$/, "/etc/dnsmasq.conf /etc/dnsmasq.d/*", {
    keys: "address|host-record",
    kinds: {
      dhcp: "dhcp-host|dhcp-range|dhcp-option|dhcp-option-force|dhcp-boot|dhcp-relay",
      resolver: "server|rev-server",
      socket: "listen-address|interface",
    },
  }),
  source("dhcp", /(^|\/)ethers$/, "/etc/ethers"),
  source("dns", /(^|\/)dhcp$/, "/etc/config/dhcp", {
    keys: "domain|hostrecord|dnsmasq",
    kinds: { dhcp: "host|dhcp|relay|boot|tag" },
    through: "option|list",
  }),
  source("dns", /unbound[^/]*(\.conf|\/.*\.conf)$/, "/etc/unbound/*.conf /etc/unbound/*.d/*.conf", {
    keys: "local-data|local-data-ptr",
    kinds: { access: "access-control", resolver: "forward-addr|stub-addr", socket: "interface" },
  }),
  source("resolver", /(^|\/)named\.conf(\.\w+)?$/, "/etc/named.conf /etc/bind/named.conf*", {
    comment: LIKE_C,
    keys: "forwarders|primaries|masters|also-notify",
    kinds: { access: "acl|allow-(query|recursion|transfer|update)", socket: "listen-on|listen-on-v6" },
  }),
  source(
    "dns",
    /\.zone$|(^|\/)(bind|named|zones)\/db\.[^/]+$/,
    // Not `db.*.jnl`: the journals next to zone files are binary.
    ["/etc/bind", "/etc/bind/zones", "/var/lib/bind", "/var/named"]
      .map((folder) => `${folder}/db.*[!l] ${folder}/db.*[!n]l ${folder}/*.zone`)
      .join(" "),
    { comment: ";" },
  ),
  source("dns", /(^|\/)custom\.list$/, "/etc/pihole/custom.list"),
  source("dns", /(^|\/)pihole\.toml$/, "/etc/pihole/pihole.toml", {
    keys: "dns",
    kinds: { dhcp: "dhcp" },
    through: ".*",
  }),
  source(
    "dhcp",
    /(^|\/)dhcpd[^/]*\.conf$/,
    "/etc/dhcp/dhcpd.conf /etc/dhcp/dhcpd6.conf /etc/dhcp/dhcpd.d/* /etc/dhcpd.conf",
    {
      keys: "fixed-address6?|subnet6?|range6?|option|next-server",
    },
  ),
  source("dhcp", /kea-dhcp[46][^/]*\.(conf|json)$/, "/etc/kea/kea-dhcp[46]*", {
    comment: LIKE_C,
    keys: "ip-address|ip-addresses|subnet|pool|routers|domain-name-servers|next-server",
    through: "data",
  }),
  source("corosync", /(^|\/)corosync\.conf$/, "/etc/pve/corosync.conf /etc/corosync/corosync.conf", {
    keys: "ring[0-7]_addr|bindnetaddr|host",
  }),
  source("storage", /(^|\/)storage\.cfg$/, "/etc/pve/storage.cfg", {
    keys: "server|server2|portal",
    kinds: { ceph: "monhost" },
  }),
  source("ceph", /(^|\/)ceph\.conf$/, "/etc/ceph/*.conf", {
    comment: HASH_OR_SEMICOLON,
    keys: "(mon|public|cluster)(_host|_addr|_network)?",
  }),
  source("nfs-export", /(^|[/.])exports$/, "/etc/exports /etc/exports.d/*.exports"),
  source("storage", /(^|\/)fstab$/, "/etc/fstab /etc/auto.* /etc/systemd/system/*.mount"),
  source(
    "keepalived",
    /keepalived[^/]*(\.conf|\/.*\.conf)$/,
    "/etc/keepalived/*.conf /etc/keepalived/*/*.conf",
    {
      comment: "(^| )[#!]",
      keys: "virtual_(ipaddress|ipaddress_excluded|routes|server)|real_server|unicast_(src_ip|peer)|mcast_src_ip|interface|track_interface",
    },
  ),
  source("hosts", /(^|\/)hosts$/, "/etc/hosts", { comment: "#" }),
  source("access", /(^|\/)hosts\.(allow|deny)$/, "/etc/hosts.allow /etc/hosts.deny"),
  source(
    "resolver",
    /(^|\/)resolv(ed)?\.conf$/,
    "/etc/resolv.conf /run/systemd/resolve/resolv.conf /etc/systemd/resolved.conf /etc/systemd/resolved.conf.d/*.conf",
    { comment: HASH_OR_SEMICOLON, keys: "nameserver|DNS|FallbackDNS" },
  ),
  source(
    "time",
    /(^|\/)(chrony|ntp|timesyncd)\.conf$/,
    "/etc/chrony.conf /etc/chrony/chrony.conf /etc/chrony/*.d/* /etc/ntp.conf /etc/ntpsec/ntp.conf /etc/systemd/timesyncd.conf",
    {
      comment: "^ *[!;%]|(^| )#",
      keys: "server|peer|pool|NTP",
      kinds: { access: "allow|deny|restrict", socket: "bindaddress" },
    },
  ),
  source("registry", /(^|\/)registries\.yaml$/, `${both("CONFIG/registries.yaml")} /etc/docker/daemon.json`, {
    keys: "mirrors|configs|endpoint|registry-mirrors|insecure-registries",
  }),
  source(
    "cluster-config",
    new RegExp(
      String.raw`${NODE_PROGRAM_PATTERN}/config\.yaml(\.d/[^/]+)?$|${NODE_PROGRAM_PATTERN}[^/]*\.service(\.env|\.d/[^/]+)?$|kubeadm-flags\.env$`,
    ),
    `${both("CONFIG/config.yaml", "CONFIG/config.yaml.d/*.y*ml", "CONFIG/config.yaml.d/.*.y*ml", "/etc/systemd/system/%*.service", "/etc/systemd/system/%*.service.env", "/etc/systemd/system/%*.service.d/*.conf")} /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet`,
    {
      keys: "server|node-ip|node-external-ip|advertise-address|bind-address|tls-san|datastore-endpoint|etcd-s3-endpoint|flannel-iface|K3S_URL",
    },
  ),
  source(
    "kubeconfig",
    /kubeconfig(\.ya?ml)?$|\.kube\/config$|(^|\/)admin\.conf$/,
    `${both("CONFIG/%.yaml")} /etc/kubernetes/*.conf /root/.kube/config /home/*/.kube/config`,
    { keys: "server" },
  ),
  source(
    "manifest",
    /\/(server\/manifests\/.+|kubernetes\/manifests\/[^/]+)\.ya?ml$/,
    // k3s also applies the files of subdirectories (pkg/deploy/controller.go), and the kubelet does not.
    `${both(...["", "*/", "*/*/", "*/*/*/"].map((below) => `DATA/server/manifests/${below}*.y*ml`))} /etc/kubernetes/manifests/*.y*ml`,
    {
      keys: "host|advertise-address|(listen|advertise|initial-advertise)-(client|peer)-urls|initial-cluster",
      kinds: { "kube-vip": "address|vip_address|vip_interface", metallb: "addresses|interfaces" },
    },
  ),
  source("bgp-peer", /(^|\/)(frr|bird)\.conf$/, "/etc/frr/frr.conf /etc/bird.conf /etc/bird/bird.conf", {
    comment: "^ *!|(^|[ ;])(#|/[*])",
    keys: "neighbor",
  }),
  source(
    "firewall",
    /(^|\/)(nftables\.conf|rules\.v[46]|ufw\/\w+\.rules)$/,
    "/etc/nftables.conf /etc/sysconfig/nftables.conf /etc/iptables/rules.v[46] /etc/sysconfig/iptables /etc/sysconfig/ip6tables /etc/ufw/*.rules /etc/nftables/*.nft /etc/nftables.d/* /etc/ipset.conf /etc/iptables/ipsets /etc/shorewall/* /etc/ferm/ferm.conf",
  ),
  source("firewall", /(^|\/)firewalld\/.*\.xml$/, "/etc/firewalld/*.xml /etc/firewalld/*/*.xml", {
    comment: XML,
  }),
  source(
    "access",
    /(^|\/)(pg_hba\.conf|jail\.local|squid\.conf|rsyncd\.conf)$/,
    "/etc/postgresql/*/*/pg_hba.conf /var/lib/pgsql/data/pg_hba.conf /etc/fail2ban/jail.local /etc/fail2ban/jail.d/* /etc/squid/squid.conf /etc/rsyncd.conf",
  ),
  source(
    "guest",
    /(^|\/)(qemu-server|lxc)\/\d+\.conf$/,
    "/etc/pve/qemu-server/*.conf /etc/pve/lxc/*.conf /etc/libvirt/qemu/*.xml /etc/libvirt/qemu/networks/*.xml",
  ),
  source("other", /(^|\/)radvd\.conf$/, "/etc/radvd.conf", { keys: "prefix|route|RDNSS" }),
  source("known-hosts", /known_hosts$/, "/etc/ssh/ssh_known_hosts"),
  source(
    "other",
    /(^|\/)nginx\.conf$/,
    "/etc/nginx/nginx.conf /etc/nginx/conf.d/*.conf /etc/nginx/sites-enabled/*",
    {
      keys: "server|proxy_pass",
      kinds: { socket: "listen" },
    },
  ),
  source(
    "other",
    /(^|\/)(haproxy\.cfg|prometheus\.ya?ml|crontab|sshd_config)$/,
    "/etc/haproxy/*.cfg /etc/prometheus/*.y*ml /etc/crontab /etc/cron.d/* /var/spool/cron/* /var/spool/cron/crontabs/* /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf",
    { keys: "server|targets", kinds: { socket: "bind|listen|ListenAddress" } },
  ),
  OTHER_FILES,
];

/** Each with the text before its first wildcard, which rules out most paths without compiling a pattern. */
const GLOBS = FILE_SOURCES.flatMap((each) =>
  each.paths.split(" ").map((glob) => ({ source: each, glob, start: glob.replace(/[*?[].*/, "") })),
);

const patternOf = memoized(
  (glob: string) =>
    new RegExp(`${glob.replaceAll(".", "\\.").replaceAll("[!", "[^").replaceAll("*", "[^/]*")}$`),
);

/** The source that a file of this name belongs to. */
export function sourceOfPath(path: string): FileSource | undefined {
  const rooted = `/${path}`;
  return (
    FILE_SOURCES.find(({ name }) => name.test(path)) ??
    GLOBS.find(({ glob, start }) => rooted.includes(start) && patternOf(glob).test(rooted))?.source
  );
}

/** Whether a file may have a setting of one of these kinds. Only its name can rule that out. */
export function mayHold(path: string, kinds: readonly PinKind[]): boolean {
  const known = FILE_SOURCES.find(({ name }) => name.test(path));
  return known === undefined || kinds.some((kind) => kind === known.kind || kind in known.kinds);
}

/** What a setting of such a file is for. */
export function kindOfKey({ kind, kinds }: FileSource, key: string): PinKind {
  return (
    PIN_KINDS.find((each) => kinds[each] !== undefined && new RegExp(`^(${kinds[each]})$`).test(key)) ?? kind
  );
}
