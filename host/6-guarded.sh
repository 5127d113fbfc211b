
# --- guarded changes: files and shell commands whose effect is not known in advance

time_limit() { cat "$R/activation-timeout" 2>/dev/null || sed -n "s/^guarded$TAB//p" "$R/persist"; }

# --- what may be changed, and by whom

# Under sudo, the permission is a rule of its own, for a command that does nothing. It is run rather than listed, because `sudo -l` also
# lists rules that need a password.
is_permitted() {
  [ "${SUDO_UID:-0}" != 0 ] || return 0
  sudo=$(PATH=/run/wrappers/bin:$PATH && command -v sudo) &&
    "$sudo" -n -u "#$SUDO_UID" -- "$sudo" -kn -- /bin/sh /dev/null pointsman-guarded </dev/null >/dev/null 2>&1 && return
  trouble="sudo does not allow guarded changes: install the rules from \`pointsman init --sudoers ${SUDO_USER:-USER} --guarded\`"
  return 1
}
real_path() { # sets real: path $1 without symlinks, even if its last parts do not exist
  real=$1 rest=''
  while [ -n "$real" ] && [ ! -e "$real" ] && [ ! -h "$real" ]; do rest=/${real##*/}$rest real=${real%/*}; done
  real=$(readlink -f "${real:-/}" || readlink "$real")
  real=${real%/}$rest
}
# The rule for proved changes must not write the files that grant more. This list cannot be complete: see SECURITY.md.
grants_nothing() {
  real_path "$S" && state_folder=$real && real_path "$target"
  for path in "$target" "$real"; do
    case $path in
      "$state_folder"/* | */etc/sudo* | /etc/passwd | /etc/shadow | /etc/group | /etc/nsswitch.conf | /etc/pam.* | \
        /etc/security/* | /etc/environment | \
        /etc/ld.so.* | /etc/cron* | /var/spool/* | /etc/ssh/* | */.ssh/* | /root/.* | /etc/profile* | */bin/* | */sbin/* | *.so | *.so.*)
        is_permitted || { trouble="\`$target\` is not a network config file, and $trouble"; return 1; } ;;
    esac
  done
}
may_write() {
  is_path || return
  real_path "$S" && state_folder=$real && real_path "$target"
  for path in "$target" "$real"; do
    case $path/ in
      /etc/pve/*) trouble='is in /etc/pve, which reaches all nodes at once and is read-only without quorum' ;;
      "$state_folder"/* | "$UNITS"/*pointsman* | "$INIT_SCRIPT"/ | */.pointsman-*) trouble='belongs to Pointsman, which needs it to roll back' ;;
      /proc/* | /sys/* | /dev/*) trouble='is not a file on disk' ;;
      *) continue ;;
    esac
    trouble="\`$target\` $trouble"
    return 1
  done
  if is_remote "$(mount_of "$target" | cut -d ' ' -f 1)"; then
    trouble="\`$target\` is on a file server, which a rollback may not reach: change it by hand"
    return 1
  fi
  [ ! -h "$target" ] || { trouble="\`$target\` is a symbolic link to \`$real\`: change that file, or the settings that generate it"; return 1; }
}
# The subcommand: would `arm` accept a guarded change of the paths on standard input?
guardable() {
  is_permitted && can_restore_at_boot || refuse "$trouble"
  while IFS= read -r target; do may_write || refuse "$trouble"; done
  say guardable
}

# --- files

prepare_file() {
  may_write || return
  if activates sysctl; then is_read_at_boot || return; fi
  if [ "$was" = any ]; then
    ! grep -qs 'secret-not-copied:[0-9]' "$text" || { trouble="the new \`$target\` takes secrets from a file that was not read"; return 1; }
    was=-
    [ ! -f "$target" ] || { sum_of "$target" && was=$s; }
    say "$was" >"$R/was-$item" || return
  fi
  [ "$kind" = file ] || { beside_up; return; }
  trouble=$(make_directory "${target%/*}" 2>&1) && with_secrets && beside_up "${mode#-}" || return
  trouble=$({ { [ "$owner" = - ] || chown -- "$owner" "$new"; } && case $mode in - | private) ;; *) chmod -- "$mode" "$new" ;; esac; } 2>&1) ||
    { trouble="\`$target\` cannot be prepared: $trouble"; return 1; }
}
make_directory() { [ -d "$1/" ] || { make_directory "${1%/*}" && say "$1" >>"$R/directories" && mkdir -m 755 "$1"; }; }
write_file() {
  unchanged && empty "$R/written-$item" && to_disk || return
  trouble=$(if [ "$kind" = file ]; then mv -f "$new" "$target"; else rm -f "$target"; fi 2>&1) || return
  write_out "${target%/*}"
}
# Tools such as ufw rewrite the files that they activate, so edits by others are counted from the end of the activation.
note_written() { sum_of "$target" && say "$s" >"$R/written-$item"; }
is_as_written() {
  sum_of "$target"
  [ "$s" = "$(cat "$R/written-$item")" ] || { trouble="\`$target\` was changed by another process"; return 1; }
}
attributes() { ls -ldn "$1" 2>/dev/null | awk '{ print substr($1, 1, 10), $3, $4 }'; }
# An unconfirmed file is restored even if it was edited, because it may be what locks the operator out.
restore_file() { # [quietly]
  [ -e "$R/written-$item" ] || return 0
  unedited || keep_edit "${1:-}"
  [ "$s" != "$was" ] || [ "$(attributes "$target")" != "$(attributes "$R/old-$item")" ] || return 0
  old_back
}
# Copies an edited file to a place that outlasts the record, and notes where. A full disk must not stop the rollback.
keep_edit() { # [quietly]
  local copy="$S/edits/$ID-$item"
  [ -f "$target" ] || return 0
  while [ -e "$copy" ] && ! cmp -s "$target" "$copy"; do copy=$copy+; done
  if ! { mkdir -p "$S/edits" && cp -p "$target" "$copy"; } 2>/dev/null; then
    add_note "an edit of \`$target\` was rolled back, and no copy of it could be saved"
  elif [ -z "${1:-}" ]; then
    add_note "an edit of \`$target\` was rolled back, and is saved as \`$copy\`"
  fi
}
try_restore_file() { restore_file || complain "${trouble:-\`$target\` was not restored}"; }
# The undo may have rewritten the file. Any later edit is the operator's, and must survive a reboot or a second attempt.
restore_finally() { if restore_file quietly; then rm -f "$R/written-$item" 2>/dev/null || :; else try_restore_file; fi; }
complain() { case $complaints in *"$1"*) ;; *) complaints=${complaints:+$complaints; }$1 ;; esac; }

# --- commands

# Calls $2 for each command of kind $1. Together they have $3 seconds.
each_command() {
  command_kind=$1 runner=$2 commands_seconds=${3:-$(time_limit)}
  now
  commands_deadline=$((up + commands_seconds))
  each_line "$R/guarded" one_command
}
one_command() { # save|activate|undo|confirm|check NUMBER TOOL TEXT
  [ "$1" = "$command_kind" ] || return 0
  number=$2 tool=$3 escaped_script=${4:-} output=$R/output-$1
  "$runner"
}
write_script() { printf '%b\n' "$escaped_script" >"$R/$command_kind-$number.sh"; }
# The commands of a tool find its script in their $SAVED.
install_script() {
  find_activation "$escaped_script" || return 0
  mkdir -p "$R/saved-$number" && cp "$R/script-$got" "$R/saved-$number/$got"
}
# A command gets its own session and scope, so that the daemons it starts outlive this program's unit. It writes to a file, because they
# would keep a pipe open. It inherits neither ignored signals nor the timer's protection from the OOM killer.
start_command() {
  set -- /bin/sh "$R/$command_kind-$number.sh"
  ! env --default-signal true 2>/dev/null || set -- env --default-signal "$@"
  ! command -v setsid >/dev/null || set -- setsid "$@"
  ! is_own_systemd || set -- systemd-run --quiet --scope --collect --description="Started by Pointsman for $ID" -- "$@"
  { say 0 >/proc/self/oom_score_adj; } 2>/dev/null
  unset POINTSMAN_APART
  cd / && umask 022 && SAVED=$R/saved-$number HOME=${HOME:-/root} exec "$@"
}
run_command() {
  case $command_kind:$tool in
    activate:netplan | undo:netplan | activate:networkmanager | undo:networkmanager) without_saving run_script ;;
    *) run_script ;;
  esac
}
run_script() {
  [ "$command_kind" = check ] || mkdir -p "$R/saved-$number" 2>/dev/null
  { rm -f "$output" && say '' >"$output"; } 2>/dev/null || output=/dev/null # a full disk must not stop a rollback
  save_routes
  save_guests
  start_command </dev/null >>"$output" 2>&1 3<&- &
  child=$! how_it_ended=''
  if start_of "$child"; then
    born=$start
    ln -sf "$child:$born:$boot" "$R/running" 2>/dev/null
    while alive "$child" "$born" && now && [ "$up" -le "$commands_deadline" ]; do pause; others_back; done
    ! alive "$child" "$born" || { kill_command "$child"; how_it_ended="was killed at the time limit of $commands_seconds s"; }
  fi
  [ -z "$routes$guests" ] || for _ in 1 2 3 4 5 6 7 8 9 10; do pause; others_back; done
  [ -n "$how_it_ended" ] || { wait "$child" && return; how_it_ended="exited with code $?"; }
  said=$(tail_of "$output")
  last=$(tail -n 200 "$output" | cut -c 1-300) && say "$last" >"$output" # it may have filled the disk
  how_it_ended=$how_it_ended${said:+: $said}
  trouble="\`$command_kind\` ($tool) $how_it_ended"
  return 1
}
# Some daemons delete the routes that flannel has added to their links, even after the command has returned.
save_routes() {
  routes=''
  case $command_kind in activate | undo) ;; *) return ;; esac
  if deletes_foreign_routes "$tool"; then ip route save table all proto boot >"$R/routes" && routes=$R/routes; fi 2>/dev/null
}
others_back() {
  if [ -n "$routes" ]; then ip route restore <"$routes" >/dev/null 2>&1; fi
  if [ -n "$guests" ]; then guests_back; fi
}
kill_command() { kill_tree "$1"; kill -9 "-$1"; } 2>/dev/null
kill_leftover() { # the command of a process that was killed
  running=$(readlink "$R/running") && [ "${running#*:*:}" = "$boot" ] && running=${running%:*} || return 0
  ! alive "${running%:*}" "${running#*:}" || kill_command "${running%:*}"
}
# Keeps the start of each line, by which the controller recognises a secret.
tail_of() { tail -n 12 "$1" 2>/dev/null | cut -c 1-300 | awk 'NF { printf "%s%s", shown++ ? " | " : "", $0 }'; }
activates() { grep -qE "^activate${TAB}[0-9]+$TAB($1)$TAB" "$R/guarded"; }

# --- the steps of a guarded record

prepare_guarded() {
  is_permitted && can_restore_at_boot || return
  case $(time_limit) in '' | 0* | *[!0-9]*) trouble='a guarded change needs a time limit in whole seconds'; return 1 ;; esac
  for script in save activate undo confirm check; do each_command "$script" write_script || return; done
  each_command save install_script && each_command save run_command && each_file prepare_file && watch_everything
}
activate() {
  trouble=''
  each_file write_file || { trouble=${trouble:-the state directory cannot be written}; return 1; }
  # The drop-ins of proved steps would make networkd keep what the new files remove.
  if is_own_systemd && { activates 'netplan|networkd|nixos' || grep -qE 'netplan|systemd/network' "$R/guarded"; }; then
    ! drop_keeping || empty "$R/kept-others"
  fi
  each_command activate activate_one || return
  trouble='the state directory cannot be written: no space, or read-only'
  each_file note_written && save_activated
}
activate_one() {
  local activated
  rm -f "$R/firewall-activated"
  empty "$R/begun-$number" && to_disk && run_keeping_sysctls || return
  activated=$(firewall) && store firewall-activated "$activated"
  others_rules_remain "$activated" && guests_remain
}
# Daemons and leases keep changing the kernel after an activation has returned, so the kernel is left to the gate.
as_activated() { each_file is_as_written && others_rules_remain "$(firewall)"; }
# The subcommand. A check that fails is an answer, not an error.
check() {
  open_record
  [ "$state:$rebooted" = switched:no ] || [ "$state" = confirmed ] || refuse "record $ID is $state"
  if ! is_guarded || each_command check run_command "$1"; then say "passed $ID"; return; fi
  say "note $(plain "$(printf %b "$escaped_script")")"
  say "why $(plain "$how_it_ended")"
}
# The first half of a rollback. The facts are restored next, and `finish_undo` comes last. Both add to complaints.
undo() {
  local is_late=''
  kill_leftover
  said=$(tail_of "$R/output-activate")
  [ -z "$said" ] || [ -e "$R/was-confirmed" ] || grep -qsF -e "$(plain "$said")" "$R/note" || add_note "output of the activation: $said"
  edits=''
  [ ! -e "$R/was-confirmed" ] || each_file note_edit
  [ -z "$edits" ] || { complain "$edits"; return 1; } # a confirmed change with an edited file stays whole
  [ ! -e "$R/was-confirmed" ] || is_late=yes
  choose_goal
  tend_boot_unit 2>/dev/null
  each_file try_restore_file
  names_back
  each_command undo undo_tool
  each_file restore_finally
  [ ! -e "$R/kept-others" ] || [ "$rebooted" = yes ] || (umask 022 && keep_others)
  if [ -n "$is_late" ] && [ "$goal" != booted ]; then follow_later_files && store sysctls-before "$old_sysctls"; fi
  [ "$goal" = booted ] || sysctls_back
  firewall_back_anyway # now, because a lease may depend on it
  until_quiet
  [ "$goal" = booted ] || each_fact "$(cat "$R/metrics-before")" metric_back
  adopt_links
  [ "$goal" != booted ] || accept_boot
}
# A node reads its interface and address when it starts, so it restarts once the old network is back.
undo_tool() { [ "$tool" = k3s ] || undo_one; }
undo_node() { [ "$tool" != k3s ] || undo_one; }
undo_one() {
  [ -e "$R/begun-$number" ] || return 0
  run_command && return
  leave_to_next_boot
  now
  [ "$up" -le "$commands_deadline" ] || commands_deadline=$((up + commands_seconds / 2)) # one that hangs must not cost the others their turn
  # Without an undo of its own, a broken activation fails again. Then the comparison with the saved state decides.
  if within "activate$TAB$number${TAB}command$TAB$escaped_script" "$(cat "$R/guarded")"; then
    add_note "without an \`undo\`, the rollback ran \`activate\` again before restoring the saved network state. That command $how_it_ended"
  else complain "$trouble"; fi
}
finish_undo() {
  leave_to_next_boot
  # The timer's attempts may go on for days, on several servers at once. They restart the node only when nothing else is wrong.
  if [ "$verb" = expire ] && [ -h "$R/retry" ]; then
    settings_back
    [ -z "$problem$complaints" ] || return 0
  fi
  each_command undo undo_node
  settings_back
}
settings_back() {
  [ "$goal" = booted ] || sysctls_back || complain "$trouble"
  firewall_back_anyway || complain "$trouble"
}
