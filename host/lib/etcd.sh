# shellcheck shell=dash
# The etcd member of this host, by curl: k3s and RKE2 have no etcdctl.
. 2-records.sh
. lib/addresses.sh
. lib/node.sh

# k3s uses ::1 if its first Service network is IPv6 (pkg/daemons/config/types.go, Loopback). 094D is the metrics port.
etcd_host() { if grep -qs ' 0*10*:094D 0*:0000 0A' /proc/net/tcp6; then say '[::1]'; else say 127.0.0.1; fi; }
# A request is a byte 0, its length in four bytes and a protobuf message (etcd, api/etcdserverpb/rpc.proto). $1: the method; $2: the message, its
# bytes as decimal numbers; the rest is for curl.
etcd_call() {
  method=$1 message=$2
  shift 2
  # shellcheck disable=SC2059 # the format consists of octal escapes
  printf "$(say "$message" | awk '{ printf "\\000\\000\\000\\%03o\\%03o", NF / 256, NF % 256; for (i = 1; i <= NF; i++) printf "\\%03o", $i }')" |
    curl -q -sS -m 3 --noproxy '*' --http2 --cacert "$authority" --cert "$client.crt" --key "$client.key" -H 'content-type: application/grpc' \
      -H 'te: trailers' --data-binary @- "$@" "https://$(etcd_host):2379/etcdserverpb.$method"
}
# Prints etcd's error, if any. Errors also come with HTTP 200, and a change that timed out may have succeeded, so callers must verify.
etcd_ask() { etcd_call "$1" "$2" -D - -o /dev/null 2>&1 | tr -d '\r' | sed -n -e 's/^grpc-message: *//p' -e '/^curl: /p'; }
# Prints each member: ID self|other voter|learner PEER-URLS CLIENT-URLS. IDs stay as varint bytes: 64-bit integers are too large for awk.
# shellcheck disable=SC2016 # a program for awk
MEMBERS='
function varint(  byte, scale) {
  bytes = ""; value = 0; scale = 1
  do { byte = b[at++]; bytes = bytes (bytes == "" ? "" : ".") byte; value += byte % 128 * scale; scale *= 128 } while (byte >= 128)
}
function field(  key) { varint(); key = value; varint(); size = key % 8 == 2 ? value : 0; return int(key / 8) }
function text(  i, all) { for (i = 0; i < size; i++) all = all sprintf("%c", b[at + i] + 0); return all }
{ for (i = 1; i <= NF; i++) b[count++] = $i + 0 }
END {
  for (at = 5; at < count; at = end) {
    outer = field(); end = at + size; id = peers = clients = ""; vote = "voter"
    for (; at < end; at += size) {
      inner = outer "." field()
      if (inner == "1.2") self = bytes
      if (inner == "2.1") id = bytes
      if (inner == "2.3") peers = peers (peers == "" ? "" : ",") text()
      if (inner == "2.4") clients = clients (clients == "" ? "" : ",") text()
      if (inner == "2.5" && value) vote = "learner"
    }
    if (outer == 2) print id, id == self ? "self" : "other", vote, peers, clients == "" ? "-" : clients
  }
}'
members() { etcd_call Cluster/MemberList '' | od -An -v -tu1 | awk "$MEMBERS"; }
metrics() { curl -q -s -m 3 --noproxy '*' "http://$(etcd_host):2381/metrics"; }
member_state() { # prints whether it has a leader, and its number of active peers; nothing if it does not answer
  metrics | awk '/^etcd_server_has_leader / { leader = $2 } /^etcd_network_active_peers/ { peers += $2 } END { if (leader != "") print leader, peers + 0 }'
}
has_room_for_snapshot() { # the data directory of etcd
  local size
  size=$(du -k "$1/member/snap/db") && df -Pk "$1" "$ETCD_SNAPSHOTS" | awk -v size="${size%%"$TAB"*}" 'NR > 1 && $4 < 3 * size { exit 1 }'
}
