# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- what others change after a guarded step has been activated, and its rollback keeps

# At the end of the activation. Whatever appears later is someone else's, unless the step's own programs can be slow to add it.
save_activated() {
  local links touched="$touched"
  links=$(own_links)
  touched=$(say "$touched$NL$links" | sort -u)
  store links-activated "$links" && store sysctls-activated "$(sysctls)" && store activated "$(view)"
}
# Whether the step's changes can be told from those of others. A service or a command may go on changing the host, and that may be why
# the timer has expired.
knows_others() {
  [ -e "$R/activated" ] && [ "$rebooted" = no ] || return
  [ "$verb" != expire ] || ! activates 'command|k3s|flannel|nixos'
}
# Prints the words of the step's files and commands.
words_of_step() { { texts_of .; cut -f 4- "$R/guarded"; } | grep -oE '[A-Za-z0-9._:/-]+' | sed 's/:$//'; }
others_links() {
  knows_others || return 0
  missing "$(own_links)" "$(cat "$R/links-activated")$NL$touched$NL$(words_of_step)"
}
# Prints the addresses, routes and rules among facts $1 that others have added. A daemon gives its own the protocol `static`.
others_facts() {
  local came
  knows_others || return 0
  came=$(missing "$1" "$(cat "$R/activated")$NL$before" | grep "^[245]$TAB")
  [ -n "$came" ] || return 0
  ! activates "$NETWORK_TOOLS" || came=$(say "$came" | grep -v "${TAB}proto${TAB}static")
  unnamed "$(say "$came" | grep -v "${TAB}proto${TAB}kernel")" "$(words_of_step)"
}
# Prints the kernel's routes among facts $2 that came with the addresses in $1.
routes_of_others() {
  say "$1" | grep -q "^2$TAB" || return 0
  missing "$2" "$(cat "$R/activated")$NL$before" | grep "^5$TAB.*${TAB}proto${TAB}kernel"
}
# Prints the sysctls that others have set. Daemons and services write those of links and of forwarding, and do so late.
others_sysctls() {
  local changed
  knows_others || return 0
  changed=$(missing "$(sysctls)" "$(cat "$R/sysctls-activated")")
  if activates "$NETWORK_TOOLS|k3s|flannel"; then say "$changed" | grep -vE '/(conf|neigh)/|forward'; else say "$changed"; fi
}
# Prints facts $1, with the values that facts $2 have for the same sysctls.
with_values() {
  { say "$2" && part old && say "$1"; } | awk -F "$TAB" '
    /^\001/ { all = 1; next }
    !all { line[$2] = $0; next }
    NF { print $2 in line ? line[$2] : $0 }'
}
# Prints rules $1 with the rules that others have added to the host's own since the activation, as $2 has them. A rule goes to the start
# of its chain if it is there now, and else to its end. One is left out if its chain, its table, its target or its set goes with the step.
# A policy is never kept.
with_others_rules() {
  if ! knows_others || [ ! -e "$R/firewall-activated" ]; then say "$1"; return; fi
  { part old && say "$1" && part activated && cat "$R/firewall-activated" && part present && say "$2"; } | awk "$RULES"'
    { has[part, table]; has[part, chain] }
    part == "old" { old[++count] = $0; chains[count] = chain; tables[count] = table; texts[count] = text; last[chain] = ends[table] = count; is_old[$0]; next }
    part == "activated" { known[$0]++; next }
    text == "}" && (("activated", chain) in has || ("old", chain) in has) { next }
    known[$0]-- > 0 { if (text !~ /^(:|type |chain |set |map )/) follows[chain]; next }
    owner != "" || $0 in is_old || text ~ /^:[^ ]* (ACCEPT|DROP)$/ { next }
    match(text, /@[^ ]+/) { jump = substr(text, RSTART + 1, RLENGTH - 1) }
    !(("old", chain) in has) && ("activated", chain) in has && !($1 != "nft" && $3 ~ /^(INPUT|OUTPUT|FORWARD|PREROUTING|POSTROUTING)$/) { next }
    $1 == "nft" && !(("old", table) in has) && ("activated", table) in has { next }
    jump != "" && ("activated", table FS jump) in has && !(("old", table FS jump) in has) { next }
    !(("old", chain) in has) { added[table] = added[table] $0 "\n"; next }
    # Of the lines in a known chain or set, only rules can be added one by one.
    $1 !~ /^nft/ ? text !~ /^-A/ : !is_chain(chain) || text ~ /^type / { next }
    { if (chain in follows) back[chain] = back[chain] $0 "\n"; else front[chain] = front[chain] $0 "\n" }
    function is_chain(name,  i) { for (i = 1; i <= count; i++) if (chains[i] == name) return texts[i] ~ /^chain / }
    END {
      for (i = 1; i <= count; i++) {
        chain = chains[i]; is_closing = old[i] ~ /^nft/ && i == last[chain]
        if (texts[i] !~ /^(:|type |chain |comment )/) { printf "%s", front[chain]; front[chain] = "" }
        if (is_closing) printf "%s", back[chain]
        if (old[i] ~ /^nft\t/ && i == ends[tables[i]]) { printf "%s", added[tables[i]]; delete added[tables[i]] }
        print old[i]
        if (i == last[chain] && !is_closing) printf "%s%s", front[chain], back[chain]
      }
      for (table in added) printf "%s", added[table]
    }'
}
# Adds what others have changed to the goal of a rollback, and sets stay and theirs. $1 has the present firewall rules.
keep_others_changes() {
  local came touched="$touched"
  knows_others || return 0
  touched=$(say "$touched$NL$(cat "$R/links-activated")" | sort -u)
  present=$(view) || return 0
  came=$(others_facts "$present")
  lost=$(rivals "$came" "$before" by_metric)
  stay=$(missing "$came" "$lost")
  theirs=$(routes_of_others "$stay" "$present")
  old_sysctls=$(with_values "$old_sysctls" "$(others_sysctls)")
  own_rules=$old_rules
  old_rules=$(with_others_rules "$old_rules" "$1")
  came=$(missing "$(differing_rules '' "$1")" "$old_rules$NL$(cat "$R/firewall-activated" 2>/dev/null)")
  [ -z "$came" ] || add_note "a firewall rule of other software was lost with the change: $(first "$came" | tr "$TAB" ' ')"
}
# The rules of others must not stop the rollback: one may need a set that only the step had.
firewall_back_anyway() {
  firewall_back && return
  [ "${own_rules:-$old_rules}" != "$old_rules" ] || return
  add_note "a firewall rule of other software was lost with the change: $(first "$(missing "$old_rules" "$own_rules")" | tr "$TAB" ' ')"
  old_rules=$own_rules
  firewall_back
}

# --- after the confirmation

# Gives old_sysctls the value that a boot would give, for each key that a later file names. It may repeat the value of the step.
follow_later_files() {
  local folder name later stated files=''
  for folder in /usr/lib/sysctl.d /run/sysctl.d /etc/sysctl.d; do
    for name in $(names "$folder" ''); do
      case $name in *.conf) files="$files$name $folder/$name$NL" ;; esac
    done
  done
  files=$(say "${files}zz /etc/sysctl.conf" | awk 'NF { path[$1] = $2 } END { for (name in path) print name, path[name] }' | sort | cut -d ' ' -f 2)
  stated=$(sysctls_of_later "$files")
  # Only the keys that the rollback would write.
  later=$(with_values "$(missing "$old_sysctls" "$(sysctls)")" "$stated")
  old_sysctls=$(with_values "$old_sysctls" "$later")
}
# Prints as facts the keys whose last value in files $1 is that of a file that is newer than the step.
sysctls_of_later() {
  local file
  for file in $1; do
    real_path "$file"
    if grep -qF "$TAB$real$TAB" "$R/guarded" || [ -z "$(find "$real" -newer "$R/sysctls-after" 2>/dev/null)" ]; then part old; else part later; fi
    cat "$file" 2>/dev/null && say
  done | awk -v OFS="$TAB" '
    /^\001/ { part = substr($0, 2); next }
    /^[ \t]*-?[a-z][^=]*=/ {
      key = value = $0; sub(/^[ \t]*-?/, "", key); sub(/[ \t]*=.*/, "", key); sub(/^[^=]*=[ \t]*/, "", value); gsub(/[ \t]+/, " ", value); sub(/ $/, "", value)
      if (key ~ /^[a-z]*[.]/) { gsub(/\//, "\001", key); gsub(/[.]/, "/", key); gsub(/\001/, ".", key) }
      if (part == "later") values[key] = value; else delete values[key]
    }
    END { for (key in values) print 6, key, values[key] }'
}
# A later step has saved this one's sysctls as its old values. Its own rollback must go back to what this one had found. $1 has those.
hand_on_sysctls() {
  local other own saved
  own=$(missing "$(cat "$R/sysctls-after")" "$1")
  for other in $(later_records); do
    saved=$(cat "$other/sysctls-before" 2>/dev/null) || continue
    saved=$(with_values "$saved" "$(with_values "$(missing "$own" "$(missing "$own" "$saved")")" "$1")")
    (R=$other && store sysctls-before "$saved")
  done
}
