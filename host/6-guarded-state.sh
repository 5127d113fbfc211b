
# --- the state that a guarded change is rolled back to: facts of all the host's own links, sysctls and the firewall

link_names() { ip -o link show "$@" | names_of_links; }
names_of_links() { sed -e 's/^[0-9]*: //' -e 's/[@:].*//'; }
# A link that a changed network file names is the host's own, whatever it is called.
own_links() { all_links=$(link_names) && missing "$all_links" "$(missing "$(say "$all_links" | grep -E "$OTHERS_LINKS")" "$(cat "$R/stated")")"; }
texts_of() { pattern=$1 && each_file both_texts; } # prints the old and new text of the files whose path matches $1
both_texts() { ! say "$target" | grep -qE "$pattern" || grep -hs '' "$R/old-$item" "$text" || :; }
watch_everything() {
  stated=$(texts_of '/(network|netplan|NetworkManager|wireguard)(/|$)')
  say "$stated" | sed 's/#.*//' | grep -oE '[A-Za-z0-9._-]+' | grep -E "$OTHERS_LINKS" >"$R/stated"
  own_links >>"$R/links" || return
  # A single address counts as virtual, unless a network file states it.
  say "$stated" | grep -oE '[0-9a-f.:]+/(32|128)' >>"$R/words"
  ! say "$stated" | grep -qiE 'mac-?addr|hwaddr' || empty "$R/macs"
  { texts_of keepalived; cat /etc/keepalived/keepalived.conf; } | awk '
    { for (i = 1; i <= NF; i++) if ($i ~ /^virtual_ipaddress/) inside = 1; else if ($i ~ /}/) inside = 0
      else if (inside && $i ~ /^[0-9a-f]*[.:][0-9a-f.:]+(\/|$)/) { sub(/\/.*/, "", $i); print $i } }' >>"$R/keep"
  has_iproute2 || return 0
  watch_options bond mode miimon xmit_hash_policy lacp_rate && watch_options bridge stp_state vlan_filtering
}
watch_options() { # KIND OPTION...
  links=$(link_names type "$1" | grep -xF -f "$R/links")
  shift
  for link in $links; do for option; do say "$link$TAB$option" >>"$R/options" || return; done; done
}
# Prints the links that lead into a container, and those that Proxmox VE creates for a tagged guest.
guest_links() { ip -o link show | grep -E ' link-netns|(: |master )vmbr[0-9]+v[0-9]+[: ]' | sed -e 's/^[0-9]*: //' -e 's/[@:].*//'; }
# The links that have appeared, and are not those of guests or others, belong to the change: `before` gets the fact that they did not exist.
adopt_links() {
  for link in $(missing "$(own_links)" "$touched$NL$(guest_links)$NL$(others_links)"); do touched=$touched$NL$link before=$before${NL}1$TAB$link$TAB-; done
  store before "$before" && store touched "$touched"
}
store() { { say "$2" >"$R/$1.new" && mv -f "$R/$1.new" "$R/$1"; } 2>/dev/null; }
save_state() { # before|after
  trouble='the firewall cannot be read'
  rules=$(firewall) || return
  trouble="the state directory \`$S\` cannot be written: no space, or read-only"
  store "names-$1" "$(numbered_links)" && store "metrics-$1" "$(address_metrics)" || return
  store "firewall-$1" "$rules" && store "sysctls-$1" "$(sysctls)" && store "leases-$1" "$(leased_links)"
}
# At confirmation. What others have changed since the activation is saved as if it had been there before, so that no rollback undoes it.
keep_guarded() {
  local came own with_others
  rm -f "$R/guests" "$R/held"
  adopt_links && save_view after && save_state after || return
  came=$(others_facts "$(saved after)")
  came=$(missing "$came" "$(rivals "$came" "$before" by_metric)")
  before=$(say "$before$NL$came$NL$(routes_of_others "$came" "$(saved after)")" | grep . | sort -u)
  own=$(cat "$R/firewall-before")
  with_others=$(with_others_rules "$own" "$(cat "$R/firewall-after")")
  came=$(cat "$R/firewall-others" 2>/dev/null; missing "$with_others" "$own")
  store before "$before" && store sysctls-before "$(with_values "$(cat "$R/sysctls-before")" "$(others_sysctls)")" &&
    store firewall-others "$came" && store firewall-before "$with_others" || return
  rm -f "$R/activated"
}
leased_links() { ip -o -4 addr show | awk '/ dynamic / { print $2 }'; }

changed_tables() { differing_rules "$(cat "$R/firewall-before")" "$(cat "$R/firewall-after")" | cut -f 1,2 | sort -u; }
# A rollback resets those tables in full and has no timer, so it must not remove a later rule, which may be what admits SSH.
note_later_rules() {
  known=$(cat "$R/firewall-before" "$R/firewall-after")
  later=$(missing "$(in_tables 1 "$(changed_tables)" "$(differing_rules '' "$(firewall)")")" "$known")
  [ -z "$later" ] ||
    edits="${edits:+$edits; }the rollback would remove a firewall rule that was added later (\`$(first "$later")\`): remove it first"
}

# Prints the rules $1 without those of programs that the change has started, such as firewalld: its undo may stop them again.
# Without the rules of the activation, it takes those of the confirmation (records of 0.3.0), or else $1 (the activation has just failed).
without_started_programs() {
  {
    part before && cat "$R/firewall-before"
    part after && { cat "$R/firewall-activated" || cat "$R/firewall-after" || say "$1"; } 2>/dev/null
    part present && say "$1"
  } | awk "$RULES"'
    part != "present" { had[part, owner]; next }
    owner == "" || ("before", owner) in had || !(("after", owner) in had)'
}

# Sets goal, and before, old_sysctls and old_rules to what the rollback must reach. They are stored for a second attempt, if there is room.
choose_goal() {
  goal=saved old_sysctls=$(cat "$R/sysctls-before") old_rules=$(cat "$R/firewall-before")
  others_rules=$(cat "$R/firewall-others" 2>/dev/null)
  rules=$(firewall) || rules=$old_rules
  rules=$(without_started_programs "$rules")
  if [ -e "$R/was-confirmed" ] && ! has_booted_new_names; then
    # Days may have passed, so only the differences that the change made are reverted.
    touched=$({ say "$touched" && own_links; } | sort -u)
    present=$(view)
    lost=$(routes_of_step "$before" "$(saved after)" "$present")
    before=$(without_change "$before" "$(saved after)" "$(missing "$present" "$lost")")
    hand_on_sysctls "$old_sysctls"
    old_sysctls=$(without_change "$old_sysctls" "$(cat "$R/sysctls-after")" "$(sysctls)")
    changed=$(changed_tables)
    old_rules=$(merged_rules "$(in_tables 1 "$changed" "$old_rules" && in_tables 0 "$changed" "$rules")" "$rules" stale)
    store before "$before" && store touched "$touched" && store sysctls-before "$old_sysctls" && store goal-boot "$boot"
  elif [ "$rebooted" = yes ] && [ "$(cat "$R/goal-boot" 2>/dev/null)" != "$boot" ]; then
    goal=booted old_rules=$rules before=$(missing "$before" "$(missing "$before" "$(view)")")
  else
    old_rules=$(merged_rules "$old_rules" "$rules") # an undo may flush what others have added by now
  fi
  store firewall-before "$old_rules"
  keep_others_changes "$rules"
  rm -f "$R/was-confirmed" 2>/dev/null
}
# Facts name their links. So neither the saved nor the present state is the goal if the rollback may rename a NIC.
has_booted_new_names() {
  [ "$rebooted" = yes ] && grep -qE "^file.*$TAB/etc/(systemd/network/[^$TAB]*\.link|udev/rules\.d/)" "$R/guarded" &&
    [ -n "$(missing "$(saved after | awk -F "$TAB" '$1 == 1 && NF > 3 { print $2 }')" "$(link_names)")" ]
}
# Whether this boot began with the files of a later phase of the run, which also held the change of this record.
booted_with_later() { (cd "$S" && set +f && grep -qsx "$boot" ./*/"${ID%-p[0-9]*}"-p*/goal-boot); }
# The host has booted from its old files, and the saved state is that of another boot. Only what the undo has removed of it is put back.
accept_boot() { before=$(without_change "$before" '' "$(view)"); }
# Prints the facts $3 without the change that led from $1 to $2. A value that has changed once more since then stays: that of a sysctl, an
# option or a neighbour, each of a link's, and the way to a destination.
without_change() {
  local old new replaced
  old=$(missing "$1" "$2") new=$(missing "$2" "$1")
  replaced=$(rivals "$(missing "$3" "$1$NL$2")" "$(missing "$new" "$3")" by_metric)
  [ -z "$replaced" ] || old=$(missing "$old" "$(rivals "$old" "$replaced" by_metric)")
  { part new && say "$new" && part present && say "$3" && part old && say "$old"; } | awk -F "$TAB" -v OFS="$TAB" '
    /^\001/ { part = substr($0, 2); next }
    !NF { next }
    { key = /^[16]/ ? $1 FS $2 : /^[78]/ ? $1 FS $2 FS $3 : $0 }
    part == "new" { given[key] = $0; added[$0] }
    part == "present" { present[key] = $0 }
    part == "old" {
      if (key in given && key in present && split(given[key], was) == NF && split(present[key], now) == NF) {
        for (i = 3; i <= NF; i++) if (now[i] != was[i]) $i = now[i]
      }
      delete present[key]
      print
    }
    END { for (key in present) if (!(present[key] in added)) print present[key] }' | sort -u
}
# Waits up to 20 s for the old leases, and until daemons have left the network alone for over a second.
until_quiet() {
  now
  latest=$((up + 20)) since=$up seen=''
  activates "$NETWORK_TOOLS|command" || [ "$(view)" != "$before" ] || return 0
  while now && [ "$up" -lt "$latest" ]; do
    present=$(view) unleased=$(missing "$(cat "$R/leases-before")" "$(leased_links)")
    [ "$present" = "$seen" ] && [ -z "$unleased" ] || since=$up seen=$present
    [ $((up - since)) -lt 2 ] || return 0
    sleep 1
  done
  [ -z "$unleased" ] || add_note "no DHCP lease yet on $unleased"
}

# --- sysctls

# Prints as facts all writable network sysctls, but for those that the kernel or routers set, and any other that a sysctl file names.
sysctls() (
  named=$({ texts_of sysctl; set +f; grep -hs '' /etc/sysctl.conf /etc/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf; } |
    sed -n 's/^[[:space:]]*-\{0,1\}\([a-z][^=[:space:]]*\)[[:space:]]*=.*/\1/p' | sed '/^[a-z]*\./y,./,/.,')
  cd /proc/sys && set +f && {
    find net -type f -perm -600 | grep -vE '/nf_log/|/(mtu|hop_limit|stable_secret|tcp_fastopen_key|base_reachable_time|retrans_time)$'
    [ -z "$named" ] || find $named -type f -perm -600
  } 2>/dev/null | sort -u | tr '\n' '\0' | xargs -0 grep -sH '' | tr '\t' ' ' | sed -e "s/:/$TAB/" -e "s/^/6$TAB/"
)
changed_sysctls() { each_fact "$(missing "$old_sysctls" "$(sysctls)")" if_sysctl_exists; }
if_sysctl_exists() { [ ! -e "/proc/sys/$2" ] || say "$line"; }
write_sysctl() { { say "${3:-}" >"/proc/sys/$2"; } 2>/dev/null; }
sysctls_back() {
  # Keys that set other keys go first. Some are accepted only after another, so all are tried twice.
  for keys in '/(ip_forward|all/|default/)' . . '^$'; do
    changed=$(changed_sysctls)
    [ -n "$changed" ] || return 0
    each_fact "$(say "$changed" | grep -E "$keys")" write_sysctl
  done
  trouble="sysctl not restored: $(first "$changed" | cut -f 2- | tr '/\t' '.=')"
  return 1
}
