# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists
# shellcheck disable=SC2030,SC2031 # a subshell works on the record of another phase, and must not change ours

# --- reloading the network daemon

# A daemon loads whole files, so it also loads lines that the plan does not state. So the facts and what the daemon holds are compared
# around each reload, and any difference is put back at once. In a change that is a failure. A rollback goes on, and notes it.

# Has the daemon read the new files (lay_trial) or the real ones (drop_trial). The host's state is the same afterwards.
tell_daemon() {
  local touched="$touched" managed links wanted held held_sysctls without_ipv6 present facts at_rest='' code strays='' is_reset=''
  find_daemon || return 0
  managed=$(daemon_links)
  { say "$managed" >"$R/old-managed"; } 2>/dev/null
  managed=$touched$NL$managed
  links=$(link_names)
  watch_all_links
  read_view '' "$daemon"
  wanted=$facts
  hold_state "$touched"
  { say "$managed" >"$R/managed" && say "$links" >"$R/old-links" && store reloading "$wanted"; } 2>/dev/null
  umask 022 # networkd ignores files that it cannot read
  each_item "$1" && read_again
  code=$?
  umask 077
  [ "$code" != 0 ] || release_servers
  facts=$at_rest
  [ -n "$facts" ] || read_view '' "$daemon"
  present=$facts
  undo_reload || code=1
  [ "$1" = lay_trial ] || take_given_sysctls
  rm -f "$R/reloading" 2>/dev/null
  [ "$code" = 0 ] || return "$code"
  if [ -z "$strays" ]; then
    [ "$1" != lay_trial ] || tried=$(netplan_trial)
    [ -n "$is_reset" ] || note_clean_reload
  elif [ "$1" = lay_trial ]; then
    trouble="$daemon configured a different network from its files: $strays"
    return 1
  fi
}
# Brings the host back to $links, $held and $wanted. Sets strays, and keeps that in the record for the note of its rollback.
undo_reload() {
  local code=0 why="${trouble:-}" stuck
  drop_new_links "$links"
  undo_held
  undo_sysctls
  if [ "$present" != "$wanted" ] && ! undo_daemon; then code=1 why=$trouble; fi
  if [ -n "$stuck" ]; then
    code=1 why="$daemon configured a different network from its files, which cannot be undone: $(describe_held "$stuck")"
  fi
  correct_neighbours
  if [ -n "$strays" ] && [ ! -s "$R/loaded" ]; then store loaded "$daemon $strays"; fi
  trouble=$why
  return "$code"
}
# Sets touched. An unloaded file may give the daemon a link that it does not manage yet.
watch_all_links() { touched=$managed$NL$(say "$links" | grep -vE -e "$OTHERS_LINKS" -e '^lo$'); }
# Undoes the reloads of this run that were killed, or their settings would pass for those of other software.
finish_reloads() {
  local file
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/reloading"
  for file in $paths; do
    [ "$rebooted" = yes ] || finish_reload "${file%/*}"
    rm -f "$file"
  done 2>/dev/null
}
finish_reload() ( # of record $1
  R=$1 strays=''
  find_daemon || return
  managed=$(cat "$R/managed") links=$(cat "$R/old-links") wanted=$(cat "$R/reloading") held=$(cat "$R/held")
  held_sysctls=$(cat "$R/held-sysctls")
  watch_all_links
  until_calm
  present=$(daemon_view)
  undo_reload
)
# Under a stray bridge, bond or MAC address, the host has answered ARP with a MAC address that is gone now. Neighbours
# would keep sending there for most of a minute.
correct_neighbours() {
  local link
  [ -n "$strays" ] || return 0
  for link in $(of_managed "$wanted" | awk -F "$TAB" '$1 == 2 && !seen[$2]++ { print $2 }'); do
    is_cni "$link" || set -- "$@" "$link"
  done
  announce "$@"
}
# Links of guests, pods and VPNs come and go at any time.
daemon_links() {
  local got link links=''
  case $daemon in
    netifd) links=$(link_names) ;;
    networkmanager) links=$(LC_ALL=C nmcli -t -e no -f STATE,DEVICE device | sed -n 's/^connected://p') ;;
    *)
      list_networkd_links
      IFS=$NL
      for link in $got; do
        IFS=$SPACES
        # shellcheck disable=SC2086 # the words of a line
        case $link in *' configur'*) set -- $link && links=$links$NL$2 ;; esac
      done
      IFS=$SPACES ;;
  esac
  own_of "$links"
}
own_of() { # prints each of links $1 once, except those of pods
  local link seen=''
  for link in $1; do
    is_cni "$link" || within "$link" "$seen" || { say "$link" && seen=$seen$NL$link; }
  done
}
# Deletes the bridges, bonds and VLANs that the daemon has created beyond links $1. One may have taken a NIC's address.
drop_new_links() {
  local link created
  created=$(link_names)
  [ "$created" != "$1" ] || return 0
  created=$(missing "$created" "$1" | grep -vE "$OTHERS_LINKS")
  for link in $created; do
    is_virtual "$link" || continue
    if [ "$daemon" = netifd ] || networkctl status "$link" 2>/dev/null | grep -q 'Network File: /' ||
      within "$link" "$(daemon_links)"; then
      ip link del dev "$link" && strays="created \`$link\`" present=$(daemon_view)
    fi
  done
}
# Brings the kernel from facts $present back to $wanted, and adds what the daemon's files have changed to strays.
undo_daemon() {
  local bulk='' before="$wanted" gone come
  managed=$managed$NL$(daemon_links)
  # A restart also drops what other software has added. That says nothing about the files.
  add_lost_facts
  add_lost_facts # a gateway is accepted only once it has a route
  compare_with_wanted && return
  strays=${strays:-$(describe_facts "$gone" "$come")}
  for _ in 1 2 3; do
    take_all "$come"
    present=$(daemon_view)
    add_lost_facts
    compare_with_wanted && return
  done
  trouble="$daemon configured a different network from its files, which cannot be undone:"
  trouble="$trouble $(describe_facts "$gone" "$come")"
  return 1
}
add_lost_facts() {
  local lost
  lost=$(of_managed "$(missing "$wanted" "$present")")
  [ -n "$lost" ] || return 0
  each_fact "$(missing "$lost" "$(moved "$lost")")" add_back
  present=$(daemon_view)
}
compare_with_wanted() { # sets gone and come
  gone=$(of_daemon "$(of_managed "$(unlike "$wanted" "$present")")")
  come=$(of_daemon "$(of_managed "$(unlike "$present" "$wanted")")")
  [ -z "$gone$come" ]
}
describe_facts() { # REMOVED ADDED
  local removed added
  removed=$(first "$1")
  added=$(first "$2")
  say "removed \`${removed#*"$TAB"}\`, added \`${added#*"$TAB"}\`"
}
# Prints the facts of $1 that $2 lacks. If a route is both in a file and added by hand, the daemon adds its own copy.
unlike() {
  { say "$2" && printf '\001\n' && say "$1"; } | awk '
    /^\001$/ { all = 1; next }
    { key = $0; gsub(/\tproto\t[^\t]*|\tonlink/, "", key) }
    !all { there[key]; next }
    key != "" && !(key in there)'
}
# Prints the facts of $1, except those of links that neither the daemon nor the change manages.
of_managed() {
  [ -n "$1" ] || return 0
  { missing "$touched" "$managed" && printf '\001\n' && say "$1"; } | awk -F "$TAB" '
    /^\001$/ { all = 1; next }
    !all { others[$0]; next }
    /^[123789]/ && $2 in others { next }
    { for (i = 2; i < NF; i++) if ($i == "dev" && $(i + 1) in others) next }
    { print }'
}
# Prints the facts in $1 that a daemon may have added or removed. Other software keeps changing virtual addresses, and
# routes and rules without the daemon's protocol. netifd gives its rules none, and busybox shows none at all.
of_daemon() {
  local of_others netifd="^4${TAB}pref"
  of_others=$(unnamed "$1" | grep "^[459]$TAB" | grep -v "${TAB}proto${TAB}static")
  if [ "$daemon" = netifd ]; then
    has_iproute2 || netifd="^[45]${TAB}[^-]"
    of_others=$(say "$of_others" | grep -v "$netifd")
  fi
  missing "$1" "$(moved "$1")$NL$of_others"
}

# At confirmation. The daemon already runs on the texts of the new files, so it is not reloaded.
end_trial() {
  local code
  find_daemon || return 0
  [ "$daemon" != nixos ] || return 0 # it runs the old system until the next boot, so its trial files stay
  # Earlier versions did not try every daemon before confirmation.
  [ -s "$R/tried" ] || { tell_daemon drop_trial; return; }
  umask 022
  each_item drop_trial
  code=$?
  [ "$daemon" != networkd ] || keep_others
  umask 077
  [ "$code" = 0 ] || return "$code"
  # This applies nothing to an active link. Without it, NetworkManager would write later edits to the trial file.
  if has_profiles && ! trouble=$(reload_profiles 2>&1); then
    trouble="NetworkManager failed to reload its files: $trouble"
    return 1
  fi
}

# Phases roll back one at a time. The daemon gets the old files only with the last one, or it would undo the others too
# early. A later run may have moved some of them to `history`.
daemon_back() {
  local phases phase
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*"
  phases=$paths
  for phase in $phases; do
    if [ "$phase" != "$R" ] && is_in_effect "$phase"; then
      drop_own_trial >/dev/null 2>&1
      return 0
    fi
  done
  for phase in $phases; do
    trouble=$(load_old_files "$phase")
    [ -z "$trouble" ] || return
  done
  give_ports_back "$phases" || :
}
is_in_effect() (
  R=$1
  state_of || return
  case $state in armed | reverted) return 1 ;; esac
)
# The phase may be retried, and a daemon restart must not apply its trial files.
drop_own_trial() (
  umask 022
  find_daemon && each_item drop_trial || return
  if uses netplan; then netplan generate || return; fi
  has_profiles && reload_profiles && hand_back_early
)
load_old_files() ( # of record $1; prints what went wrong
  R=$1 ID=${1##*/}
  touched=$(cat "$R/touched")
  tell_daemon drop_trial >/dev/null || say "$trouble"
)
# A run without files has not restarted networkd, which must get its ports back.
give_ports_back() (
  has_hidden=''
  for phase in $1; do
    [ ! -s "$phase/persist" ] || return 0
    [ ! -e "$phase/hides" ] || has_hidden=yes
  done
  [ -z "$has_hidden" ] || refresh_networkd
)
# The last step of a rollback: daemons have had their say, and the saved state has the last word. Sets problem.
end_as_saved() {
  local daemon=''
  if is_guarded || ! is_own_network || ! run_has_files; then return 0; fi
  if is_openwrt; then daemon=netifd; fi
  settled && return
  extra=$(of_daemon "$(unlike "$extra" "$before")")
  gone=$(of_daemon "$(unlike "$(missing "$gone" "$stay")" "$present")")
  [ -z "$gone$extra" ] || second_level
}
# The files belong to a host's last phase, but their daemon is reloaded when its first phase is rolled back.
run_has_files() {
  local file
  list "$S/[rh]*/${ID%-p[0-9]*}-p[0-9]*/persist"
  for file in $paths; do [ ! -s "$file" ] || return 0; done
  return 1
}
# A confirmed change has no timer left. If its rollback reloads a daemon, it gets a new one, which finishes the rollback
# should this process be killed. A rollback never waits for that, and goes on without it.
time_rollback() {
  local seconds=120
  [ "$verb" = revert ] && [ -z "$unwritable" ] && run_has_files || return 0
  ! timer_lives 2>/dev/null || return 0
  ! is_guarded || seconds=$((seconds + 2 * $(time_limit)))
  [ ! -e "$R/node" ] || seconds=$((seconds + 2 * $(cat "$R/start-timeout" 2>/dev/null || say 180)))
  now
  if [ -e "$R/program" ] || cp "$0" "$R/program"; then
    store deadline $((up + seconds)) && start_timer "$R" "pointsman-${ID}_$$" $((up + seconds))
  fi >/dev/null 2>&1
  return 0
}
