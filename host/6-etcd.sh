
# --- the etcd member of this host, by curl: k3s and RKE2 have no etcdctl

# k3s uses ::1 if its first Service network is IPv6 (pkg/daemons/config/types.go, Loopback). 094D is the metrics port.
etcd_host() { if grep -qs ' 0*10*:094D 0*:0000 0A' /proc/net/tcp6; then say '[::1]'; else say 127.0.0.1; fi; }
with_port() { case $1 in *:*) say "[$1]:$2" ;; *) say "$1:$2" ;; esac; }
# Prints the length and the bytes of each address on standard input, in decimal, so that its spelling does not matter.
address_bytes() {
  awk -F: 'NF == 1 { gsub(/[.]/, " "); print 4, $0 } NF > 1 {
    all = 16; missing = 8
    for (i = 1; i <= NF; i++) missing -= $i != ""
    for (i = 1; i <= NF; i++) {
      if ($i == "") { for (; missing > 0; missing--) all = all " 0 0"; continue }
      for (value = at = 0; at++ < length($i);) value = value * 16 + index("123456789abcdef", tolower(substr($i, at, 1)))
      all = all " " int(value / 256) " " value % 256
    }
    print all
  }'
}
# A request is a byte 0, its length in four bytes and a protobuf message (etcd, api/etcdserverpb/rpc.proto). $1: the method; $2: the message, its
# bytes as decimal numbers; the rest is for curl.
etcd_call() {
  method=$1 message=$2
  shift 2
  printf "$(say "$message" | awk '{ printf "\\000\\000\\000\\%03o\\%03o", NF / 256, NF % 256; for (i = 1; i <= NF; i++) printf "\\%03o", $i }')" |
    curl -q -sS -m 3 --noproxy '*' --http2 --cacert "$authority" --cert "$client.crt" --key "$client.key" -H 'content-type: application/grpc' \
      -H 'te: trailers' --data-binary @- "$@" "https://$(etcd_host):2379/etcdserverpb.$method"
}
# Prints etcd's error, if any. Errors also come with HTTP 200, and a change that timed out may have succeeded, so callers must verify.
etcd_ask() { etcd_call "$1" "$2" -D - -o /dev/null 2>&1 | tr -d '\r' | sed -n -e 's/^grpc-message: *//p' -e '/^curl: /p'; }
# Prints each member: ID self|other voter|learner PEER-URLS CLIENT-URLS. IDs stay as varint bytes: 64-bit integers are too large for awk.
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
leads() { metrics | grep -qx 'etcd_server_is_leader 1'; }

# etcd-urls UNIT ADDRESS...: sets this member's peer URLs. Retries, because etcd drops one of two concurrent changes, and may be starting.
etcd_urls() {
  wanted=$(for address; do say "https://$(with_port "$address" 2380)"; done | sort) objection=''
  patiently $(($(start_seconds) / 2)) has_urls || { say "cannot change the peer URLs of the etcd member: ${objection:-etcd does not answer}"; return 1; }
}
has_urls() {
  set -- $(members 2>/dev/null | grep ' self ')
  [ $# = 5 ] || return
  [ "$(say "$4" | tr , '\n' | sort)" != "$wanted" ] || return 0
  objection=$(etcd_ask Cluster/MemberUpdate "8 $(say "$1" | tr . ' ')$(for url in $wanted; do
    printf ' 18 %s %s' "${#url}" "$(printf %s "$url" | od -An -v -tu1 | tr '\n' ' ')"
  done)")
  return 1
}
# etcd-hand-over UNIT ADDRESS...: if this member leads, transfers leadership to the first of these members that accepts. Stopping a leader
# would block writes during the election. A failed transfer does not block a rollback. The command fails while the quorum needs this member,
# even for the rollback timer.
etcd_hand_over() {
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  patiently 20 is_spare || { say 'cannot restart this etcd member: the others have no quorum without it; fix them first'; return 1; }
  leads || return 0
  for address; do
    heir=$(members 2>/dev/null | grep ' other voter ' | grep -F "https://$(with_port "$address" 2380)") || continue
    objection=$(etcd_ask Maintenance/MoveLeader "8 $(say "${heir%% *}" | tr . ' ')")
    leads || return 0
  done
  [ "$state" = reverting ] || { say "cannot transfer the leadership to another etcd member${objection:+: $objection}"; return 1; }
}
# A member without a leader does not help the quorum. An inactive peer whose port answers may be cut off only by the change.
is_spare() {
  set -- $(member_state)
  [ "${1:-0}" = 1 ] || return 0
  others=$(members 2>/dev/null | grep ' other voter ')
  needed=$((($(say "$others" | grep -c .) + 1) / 2 + 1))
  [ -z "$others" ] || [ "$2" -ge "$needed" ] || [ "$(each_fact "$others" answers | grep -c .)" -ge "$needed" ]
}
answers() {
  for url in $(say "$1" | awk '{ gsub(/,/, " ", $4); print $4 }'); do
    curl -q -s -m 2 --noproxy '*' -o /dev/null "$url" </dev/null
    case $? in 6 | 7 | 28) ;; *) say yes && return ;; esac # DNS failure, no connection, timeout; other errors come from TLS
  done
}
# etcd-certified UNIT ADDRESS...: checks that this member's peer certificate covers these addresses. In DER, an address SAN is the tag 0x87,
# its length and its bytes (RFC 5280, 4.2.1.6).
etcd_certified() {
  der=" $(sed -n -e '/END CERT/q' -e '/^[^-]/p' "$tls/peer-server-client.crt" | base64 -d | od -An -v -tu1 | tr -s ' \n' '  ') "
  for address; do
    case $der in *" 135 $(say "$address" | address_bytes) "*) ;; *) say "\`$tls/peer-server-client.crt\` is not valid for \`$address\`"; return 1 ;; esac
  done
}
# kube RUN UNIT snapshot PHASE: has k3s or RKE2 save etcd's data, and files that under the run's record of this phase, as on kubeadm.
kube_snapshot() {
  local data folder program earlier said name saved='' kept="$ETCD_SNAPSHOTS/$ID-p$1.db"
  open_node "$unit"
  data=${tls%/server/*}
  folder=$(stated etcd-snapshot-dir etcd-snapshot-dir | grep . | tail -n 1)
  folder=${folder:-$data/server/db/snapshots}
  PATH=$PATH:/usr/local/bin:/opt/bin:$(variable PATH | tail -n 1)
  PATH=${PATH%:}
  program=$(say "$started" | sed -n "s,^word \(/.*/$brand\)\$,\1,p" | head -n 1)
  [ -x "$program" ] || program=$brand
  mkdir -p "$ETCD_SNAPSHOTS" && has_room_for_snapshot "$data/server/db/etcd" || fail "too little space for a snapshot of etcd in $data and $ETCD_SNAPSHOTS"
  if [ "$data" = "$data_dir" ]; then set --; else set -- --data-dir "$data"; fi
  earlier=$(names "$folder" '')
  said=$(env "${env_prefix}_CONFIG_FILE=$config" "$program" etcd-snapshot save "$@" 2>&1) || fail "${said##*"$NL"}"
  # Others keep files there too, and a scheduled snapshot may appear meanwhile.
  for name in $(names "$folder" '' | grep -vxF -e "$earlier"); do
    [ -f "$folder/$name" ] && [ ! -h "$folder/$name" ] || continue
    case " $said " in *[!a-zA-Z0-9.-]"${name%.zip}"[!a-zA-Z0-9-]*) saved=$folder/$name ;; esac
  done
  case $saved in
    '') fail "$brand has saved no snapshot in $folder" ;;
    *.zip) gzip -dc <"$saved" >"$kept" && rm "$saved" ;;
    *) mv -f "$saved" "$kept" ;;
  esac || { rm -f "$kept"; fail "cannot move the snapshot $saved to $ETCD_SNAPSHOTS"; }
  is_whole_snapshot "$kept" || { rm -f "$kept"; fail 'the snapshot does not match its checksum'; }
  write_out "$kept"
  say "saved $kept"
}
has_room_for_snapshot() { # the data directory of etcd
  local size
  size=$(du -k "$1/member/snap/db") && df -Pk "$1" "$ETCD_SNAPSHOTS" | awk -v size="${size%%"$TAB"*}" 'NR > 1 && $4 < 3 * size { exit 1 }'
}
# etcd ends a snapshot with the SHA-256 of the rest (server/etcdserver/api/v3rpc/maintenance.go), so this needs no etcdutl.
is_whole_snapshot() {
  local size
  size=$(wc -c <"$1") && [ "$size" -gt 32 ] &&
    [ "$(head -c $((size - 32)) "$1" | sha256sum | cut -c 1-64)" = "$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')" ]
}
