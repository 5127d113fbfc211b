# shellcheck shell=dash
# The snapshots of etcd that k3s and RKE2 make.
. lib/etcd.sh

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
  if ! { mkdir -p "$ETCD_SNAPSHOTS" && has_room_for_snapshot "$data/server/db/etcd"; }; then
    fail "too little space for a snapshot of etcd in $data and $ETCD_SNAPSHOTS"
  fi
  if [ "$data" = "$data_dir" ]; then set --; else set -- --data-dir "$data"; fi
  earlier=$(names "$folder" '')
  said=$(env "${env_prefix}_CONFIG_FILE=$config" "$program" etcd-snapshot save "$@" 2>&1) || fail "${said##*"$NL"}"
  # Others keep files there too, and a scheduled snapshot may appear meanwhile.
  for name in $(names "$folder" '' | grep -vxF -e "$earlier"); do
    if [ ! -f "$folder/$name" ] || [ -h "$folder/$name" ]; then continue; fi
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
# etcd ends a snapshot with the SHA-256 of the rest (server/etcdserver/api/v3rpc/maintenance.go), so this needs no etcdutl.
is_whole_snapshot() {
  local size
  size=$(wc -c <"$1") && [ "$size" -gt 32 ] &&
    [ "$(head -c $((size - 32)) "$1" | sha256sum | cut -c 1-64)" = "$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \n')" ]
}
