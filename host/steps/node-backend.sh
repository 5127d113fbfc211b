# shellcheck shell=dash
# node-backend UNIT NAMESPACE NAME BACKEND: sets the backend in that ConfigMap. flanneld reads it only when it starts.
. lib/unit-step.sh
. lib/kubectl.sh

check_step() {
  [ $# = 4 ] || reject_line
  check_unit "$1"
  check_names "$@"
}
run_step() { open_unit "$1" && shift && node_backend "$@"; }
node_backend() {
  namespace=$1 map=$2 backend=$3
  find_kubectl || { say 'kubectl is not installed'; return 1; }
  patiently $(($(start_seconds) / 3)) replace_backend || { say "cannot set the backend in the ConfigMap $namespace/$map: ${out##*"$NL"}"; return 1; }
}
replace_backend() {
  local limit=10 type text
  ask_api -n "$namespace" get configmap "$map" -o json || return
  type='(\\"[Tt][Yy][Pp][Ee]\\"([ :]|\\[nrt])*\\")'
  text=$(say "$out" | sed -n '/^{/,$p' | sed -E "/^ *\"net-conf.json\":/s/$type(vxlan|host-gw)/\\1$backend/")
  say "$text" | grep -qE "^ *\"net-conf.json\":.*$type$backend" || { out='its net-conf.json has neither vxlan nor host-gw'; return 1; }
  ask_api replace --validate=false -f - <<END
$text
END
}

start_step "$@"
