# shellcheck shell=dash
# node-cni MTU BRIDGE: sets the MTU in the config of the plugin `bridge`, which containerd and CRI-O watch, and in the running pods.
. lib/step.sh
. lib/files.sh
. lib/pods.sh

CNI_CONFIGS=/etc/cni/net.d
BRIDGE_PLUGIN='"type"[[:space:]]*:[[:space:]]*"bridge"'
CNI_MTU='\("mtu"[[:space:]]*:[[:space:]]*\)[0-9][0-9]*'

check_step() {
  [ $# = 2 ] || reject_line
  mark_node
  check_mtu "$1"
  find_cni || reject "$trouble"
}
run_step() { node_cni "$@"; }
node_cni() {
  mtu=$1 trouble=''
  if [ "$state" = reverting ]; then restore_cni; else edit_cni; fi || trouble=${trouble:-cannot write $cni_file}
  sleep 2 # for pods that are being created from the old config
  [ -z "$trouble" ] || { say "$trouble" && [ "$state" = reverting ]; } || return
  resize_pods "$mtu" "$2" && [ -z "$trouble" ]
}
edit_cni() {
  find_cni && cp "$cni_file" "$R/cni.old" && with_mtu <"$cni_file" >"$R/cni.new" && say "$mtu $cni_file" >"$R/cni" && to_disk &&
    filter_file "$cni_file" cat "$R/cni.new"
}
restore_cni() {
  [ -e "$R/cni" ] && read -r cni_mtu cni_file <"$R/cni" && [ -e "$cni_file" ] && ! cmp -s "$cni_file" "$R/cni.old" || return 0
  if cmp -s "$cni_file" "$R/cni.new"; then
    filter_file "$cni_file" cat "$R/cni.old"
  else # an edit by someone else stays
    old_mtu=$(sed -n 's/.*"mtu"[[:space:]:]*\([0-9]*\).*/\1/p' "$R/cni.old")
    filter_file "$cni_file" sed -E "s/(\"mtu\"[[:space:]:]*)$cni_mtu([^0-9]|\$)/\1${old_mtu:-$mtu}\2/"
  fi
}
with_mtu() { if grep -q "$CNI_MTU" "$cni_file"; then sed "s/$CNI_MTU/\1$mtu/"; else sed "s/$BRIDGE_PLUGIN/&, \"mtu\": $mtu/"; fi; }
find_cni() { # sets cni_file, the first by name
  # shellcheck disable=SC2010 # the order is that of `ls`
  cni_file=$CNI_CONFIGS/$(LC_ALL=C ls "$CNI_CONFIGS" 2>/dev/null | grep -E '[.](conf|conflist|json)$' | head -n 1)
  grep -qs "$BRIDGE_PLUGIN" "$cni_file" && case $(grep -oi '"mtu"' "$cni_file" | grep -c .):$(grep -c "$CNI_MTU" "$cni_file") in 0:0 | 1:1) return ;; esac
  trouble="cannot set the MTU of pods: the first config in $CNI_CONFIGS must use the plugin \`bridge\`, and have at most one \`\"mtu\": NUMBER\`"
  return 1
}

start_step "$@"
