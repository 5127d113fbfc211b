/** A guarded change that must stop at its first host. */
export interface Harm {
  readonly name: string;
  /** The keys of its entry in a change file, besides `hosts`. */
  readonly entry: Readonly<Record<string, unknown>>;
  /** The content of the file `source`, which the entry may name. */
  readonly source: string;
  /** What the report must name. */
  readonly cause: RegExp;
}

const to = (path: string): Harm["entry"] => ({ files: [{ from: "source", to: path }] });
const filter = (hook: string, rules: string): string =>
  `table inet site {\n  chain ${hook} {\n    type filter hook ${hook} priority 0;\n    ${rules}\n  }\n}\n`;

/** `plan` does not take a file of this name for a firewall. `undo` does nothing, so the host has to restore its own tables. */
const LOADED = { ...to("/etc/site.rules"), activate: "nft -f /etc/site.rules", undo: "true" };

/** The first two also get a fault at each journal entry. */
export const HARMS: readonly Harm[] = [
  {
    name: "a firewall that drops new SSH logins, by a rule that the model does not know",
    entry: to("/etc/nftables.conf"),
    source: filter("input", "tcp dport 22 ct state new meta cpu < 4096 drop"),
    cause: /`n2`/,
  },
  {
    name: "a new sysctl file that breaks the operator's check",
    entry: { ...to("/etc/sysctl.d/90-site.conf"), check: "test $(sysctl -n net.core.somaxconn) -gt 100" },
    source: "net.core.somaxconn = 1\nnet.ipv4.tcp_syn_retries = 2\n",
    cause: /somaxconn/,
  },
  {
    name: "a firewall that drops everything",
    entry: LOADED,
    source: filter("input", "policy drop;"),
    cause: /`n2`/,
  },
  {
    name: "a firewall that drops only UDP 8472",
    entry: LOADED,
    source: filter("input", "udp dport 8472 drop"),
    cause: /8472/,
  },
  {
    name: "a firewall that drops only full-size packets",
    entry: LOADED,
    source: filter("input", "ip protocol != tcp meta length > 1300 drop"),
    cause: /bytes/,
  },
  {
    name: "a dead DNS server",
    entry: {
      ...to("/etc/site.resolv"),
      activate: "cp /etc/site.resolv /run/resolv.conf",
      undo: "cp /etc/site.resolv /run/resolv.conf",
    },
    source: "nameserver 10.7.0.53\n",
    cause: /DNS|resolve/,
  },
  {
    name: "a rule set that flushes kube-proxy's",
    entry: LOADED,
    source: `flush ruleset\n${filter("input", "accept")}`,
    cause: /KUBE-SERVICES/,
  },
  {
    name: "a file that does not parse",
    entry: LOADED,
    source: "table inet site {\n  chian input\n",
    cause: /syntax error/,
  },
  {
    name: "an activation that hangs",
    entry: { ...to("/etc/site/a.conf"), activate: "cat /etc/site/a.conf; sleep 600", undo: "true" },
    source: "waiting for a lock\n",
    cause: /waiting for a lock/,
  },
  {
    name: "an activation that moves the NIC into a new bridge and forgets its address",
    entry: { ...to("/etc/site.batch"), activate: "ip -batch /etc/site.batch", undo: "true" },
    source: "link add br9 type bridge\nlink set eth0 master br9\naddr flush dev eth0 scope global\n",
    cause: /`n2`/,
  },
];
