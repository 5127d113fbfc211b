/**
 * Defines three functions that print excerpts, and fail if there is nothing to read.
 *
 * - `corosync_conf` and `ceph_conf` replace names with their addresses in /etc/hosts.
 * - `ha_resources` prints nothing if HA cannot reboot this host. The manager keeps its watchdog for a while after the last resource is
 *   gone, which the directory in /run shows (pve-ha-manager, watchdog-mux.c).
 */
export const QUORUM_SCRIPT = `
excerpt() {
  [ -r "$1" ] && awk -v plain="$2" -v named="$3" 'BEGIN {
    print "# An excerpt for Pointsman. Do not copy it to a host."
    while ((getline <"/etc/hosts") > 0) {
      sub(/#.*/, "")
      for (i = 2; i <= NF; i++) if ($1 !~ /:/ && !($i in ip)) ip[$i] = $1
    }
  }
  { sub(/\\r$/, ""); while (sub(/\\\\\\r?$/, "") && (getline more) > 0) $0 = $0 more }
  match($0, /^[^#;"]*"[^"]*"/) { $0 = substr($0, 1, RLENGTH); gsub(/;/, ",") }
  { sub(/[#;].*/, "") }
  $0 ~ "^[ \\t]*(" plain ")" { print; next }
  match($0, "^[ \\t]*(" named ")[ \\t]*[:=]") {
    line = substr($0, 1, RLENGTH); rest = substr($0, RLENGTH + 1)
    while (match(rest, /[A-Za-z0-9._-]+/)) {
      word = substr(rest, RSTART, RLENGTH)
      line = line substr(rest, 1, RSTART - 1) (word in ip ? ip[word] : word); rest = substr(rest, RSTART + RLENGTH)
    }
    print line rest
  }' "$1"
}
corosync_conf() {
  excerpt /etc/corosync/corosync.conf '[a-z_]+[ \\t]*[{][ \\t]*$|[}][ \\t]*$|((cluster_)?name|nodeid|config_version|(knet_)?transport|(link|ring)number|(mcast)?port|(quorum_|expected_)?votes|two_node|algorithm) *:' 'ring[0-7]_addr|host'
}
ceph_conf() {
  excerpt /etc/ceph/ceph.conf '[[][A-Za-z0-9._-]+[]]|(fsid|(public|cluster)[ _-]network)[ \\t]*=' 'mon[ _-](host|addr)|public[ _-]addr'
}
ha_resources() {
  [ -r /etc/pve/corosync.conf ] || return
  [ ! -d /run/watchdog-mux.active ] || echo 'watchdog: open'
  ! systemctl is-active -q pve-ha-lrm pve-ha-crm || grep -sE '^[a-z]+: *[0-9]+' /etc/pve/ha/resources.cfg || :
}
`;
