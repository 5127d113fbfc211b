# shellcheck shell=dash
# by-hand NAME forward|revert COMMAND...: runs a staged command of kubeadm's move at once, for a runbook with manual steps. No timer runs,
# and nothing is undone if it fails. It may be repeated. `revert` finds the notes of `forward` by NAME, and removes them once it succeeds.
. 0-start.sh
. 2-scripts.sh
. 6-node.sh

by_hand() {
  local way="${2:-}"
  case ${1:-} in '' | -* | *[!A-Za-z0-9-]*) usage "expected letters, digits and \`-\` as the name, found \`${1:-}\`" ;; esac
  case $way in forward) state=switching ;; revert) state=reverting ;; *) usage "expected forward or revert, found \`$way\`" ;; esac
  case ${3:-} in
    etcd-hand-over | etcd-urls | kubeadm-certify | kubeadm-move | kubeadm-cluster) ;;
    *) usage "expected a command of kubeadm's move, found \`${3:-}\`" ;;
  esac
  ID=$1 R=$S/staged/by-hand.$1.$3
  shift 2
  mkdir -p "$R" 2>/dev/null || refuse "the state directory \`$S\` cannot be written"
  out=$(call_step check_step "$@") || refuse "$out"
  if [ "$way" = forward ]; then rm -f "$R/finished"; fi
  if [ "$1" = etcd-hand-over ]; then empty "$R/unsettled"; fi # a rollback skips it unless a restart is due
  out=$(call_step run_step "$@" 2>&1) || fail "$out"
  if [ "$way" = revert ]; then forget_notes "$1"; else empty "$R/finished"; fi
  say "done $1"
}
# kubeadm's commands undo only what their notes list. An operator may do the work of one that fails in another way, and must then not
# take it for undone. That is said once, so that the runbook can go on.
forget_notes() { # COMMAND
  local was_finished=''
  if [ -e "$R/finished" ]; then was_finished=1; fi
  rm -rf "$R" && mkdir "$R" && empty "$R/finished"
  case $was_finished$1 in
    kubeadm-*) fail "\`$1\` never finished here, so only its own edits are undone: undo what you did in another way, and repeat this" ;;
  esac
}

shift && by_hand "$@"
