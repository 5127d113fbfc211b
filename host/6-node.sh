# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- the commands that scripts carry out. A record with the file `node` changes something that outlasts a reboot.

is_step() { is_script "steps/$1.sh"; }
# Calls a function of a command's script; see lib/step.sh. A record of an earlier release has no scripts of its own.
call_step() { # FUNCTION COMMAND...
  local action="$1" script="$R/script-$2.sh" text
  shift
  if [ -s "$script" ]; then
    set -- "$script" "$action" "$R" "$ID" "${state:-}" "$@"
  elif text=$(script_text "steps/$1.sh"); then
    set -- -c "$text" "$0" "$action" "$R" "$ID" "${state:-}" "$@"
  else
    say "the script for \`$1\` is missing: install the output of \`pointsman init --host-program\`"
    return 1
  fi
  /bin/sh "$@" </dev/null 3<&-
}
checked_step() {
  trouble=$(call_step check_step "$@") || { trouble=${trouble:+line $n: $trouble}; return 1; }
  if [ -e "$R/node" ]; then services=no; fi
}
# `kubeadm-handover` lasts until its list has run, or until the next boot.
turn_on_kube_vips() { [ ! -e "$R/kube-vip-off" ] || call_step end_step kubeadm-handover; }

# From here on the unit may run with part of the change, if only because it crashes and restarts.
unsettle() { [ "$state" = reverting ] || { empty "$R/unsettled" && write_out "$R"; }; }
# node-files new|old: the files of the record that the unit reads at its start.
node_files() {
  way=$1
  unsettle || return
  each_item early_item || { say "$trouble"; return 1; }
  # Always reload: a restored unit file has its old mtime, and systemd only notices newer files.
  systemctl daemon-reload
}
early_item() { [ -z "$early" ] || case $way in new) put ;; *) put_back ;; esac; }
