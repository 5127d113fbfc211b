# shellcheck shell=dash
# etcd-urls UNIT ADDRESS...: sets this member's peer URLs. Retries, because etcd drops one of two concurrent changes, and may be starting.
. lib/unit-step.sh
. lib/etcd.sh

check_step() {
  case $# in [23]) ;; *) reject_line ;; esac
  check_unit "$1"
  check_names "$@"
}
run_step() { open_node "$1" && shift && etcd_urls "$@"; }
etcd_urls() {
  wanted=$(for address; do say "https://$(with_port "$address" 2380)"; done | sort) objection=''
  patiently $(($(start_seconds) / 2)) has_urls || { say "cannot change the peer URLs of the etcd member: ${objection:-etcd does not answer}"; return 1; }
}
has_urls() {
  # shellcheck disable=SC2046 # the five words of a member
  set -- $(members 2>/dev/null | grep ' self ')
  [ $# = 5 ] || return
  [ "$(say "$4" | tr , '\n' | sort)" != "$wanted" ] || return 0
  objection=$(etcd_ask Cluster/MemberUpdate "8 $(say "$1" | tr . ' ')$(for url in $wanted; do
    printf ' 18 %s %s' "${#url}" "$(printf %s "$url" | od -An -v -tu1 | tr '\n' ' ')"
  done)")
  return 1
}

start_step "$@"
