# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- what others change after a guarded step has been activated, and its rollback keeps

# The tools that are done when their activation returns, or whose later additions can be recognised. Any other, such as a command, netifd
# or keepalived, may go on changing the host, and that may be the reason for the rollback.
FINISHED_TOOLS='sysctl|netplan|networkd|networkmanager|ifupdown2|wg-quick|nftables|fw4|ufw|firewalld'
FINISHED_TOOLS="$FINISHED_TOOLS|resolved|dnsmasq|unbound|exportfs|chrony|haproxy"

# At the end of the activation. Nothing is saved if a part cannot be read, or the step's own changes would pass for later ones.
save_activated() {
  local links values facts touched="$touched"
  links=$(own_links) && [ -n "$links" ] && values=$(sysctls) && [ -n "$values" ] || return 0
  touched=$(say "$touched$NL$links" | sort -u)
  facts=$(view) && [ -n "$facts" ] || return 0
  store links-activated "$links" && store sysctls-activated "$values" && store activated "$facts"
}
knows_activated() { [ -e "$R/activated" ] && [ "$rebooted" = no ]; }
# Whether what has appeared since the activation is someone else's.
knows_others() {
  knows_activated && awk -F "$TAB" -v finished="^($FINISHED_TOOLS)\$" '$1 == "activate" && $3 !~ finished { exit 1 }' "$R/guarded"
}
# Prints the words of the step's files and commands.
words_of_step() { { texts_of .; cut -f 4- "$R/guarded"; } | grep -oE '[A-Za-z0-9._:/-]+' | sed 's/:$//'; }
others_links() { ! knows_others || later_links; }
others_facts() { ! knows_others || later_facts "$1"; }
later_links() { missing "$(own_links)" "$(cat "$R/links-activated")$NL$touched$NL$(words_of_step)"; }
# Prints the addresses, routes and rules among facts $1 that have appeared since the activation, without those that are plainly the step's.
# A daemon gives its own the protocol `static`.
later_facts() {
  local came
  came=$(missing "$1" "$(cat "$R/activated")$NL$before" | grep "^[245]$TAB")
  [ -n "$came" ] || return 0
  ! activates "$NETWORK_TOOLS" || came=$(say "$came" | grep -v "${TAB}proto${TAB}static")
  unnamed "$(say "$came" | grep -v "${TAB}proto${TAB}kernel")" "$(words_of_step)"
}
# Prints the host's own firewall rules in $1 that have appeared since the activation, and that the rollback removes.
dropped_rules() {
  [ ! -e "$R/firewall-activated" ] || missing "$(differing_rules '' "$1")" "$old_rules$NL$(cat "$R/firewall-activated")"
}
# Prints the kernel's routes among facts $2 that came with the addresses in $1.
routes_of_others() {
  say "$1" | grep -q "^2$TAB" || return 0
  missing "$2" "$(cat "$R/activated")$NL$before" | grep "^5$TAB.*${TAB}proto${TAB}kernel"
}
# Prints the sysctls that others have set. Daemons write those of links and of forwarding, and do so late. A key that the step names may
# have been loaded from its file again, also by a pattern, so its last part is enough.
others_sysctls() {
  local changed
  knows_others || return 0
  changed=$(missing "$(sysctls)" "$(cat "$R/sysctls-activated")")
  ! activates "$NETWORK_TOOLS" || changed=$(say "$changed" | grep -vE '/(conf|neigh)/|forward')
  [ -n "$changed" ] || return 0
  { words_of_step; part changed && say "$changed"; } | awk -F "$TAB" '
    /^\001/ { all = 1; next }
    !all { if (sub(/.*[.\/]/, "")) named[$0]; next }
    { key = $2; sub(/.*\//, "", key) }
    !(key in named)'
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
# A policy is never kept, nor is another copy of a rule that the step has left: its loader may have run again. networkd and
# NetworkManager add their rules for masquerading only once the link is up.
with_others_rules() {
  local reloaded=''
  if ! knows_others || [ ! -e "$R/firewall-activated" ]; then say "$1"; return; fi
  ! activates "$NETWORK_TOOLS" || reloaded=yes
  { part old && say "$1" && part activated && cat "$R/firewall-activated" && part present && say "$2"; } | awk -v reloaded="$reloaded" "$RULES"'
    { has[part, $1]; has[part, table]; has[part, chain] }
    part == "old" { old[++count] = $0; chains[count] = chain; tables[count] = table; texts[count] = text; last[chain] = ends[table] = count; is_old[$0]; next }
    part == "activated" { known[$0]; next }
    text == "}" && (("activated", chain) in has || ("old", chain) in has) { next }
    $0 in known { if (text !~ /^(:|type |chain |set |map )/) follows[chain]; next }
    owner != "" || $0 in is_old || text ~ /^:[^ ]* (ACCEPT|DROP)$/ { next }
    ("old", $1) in has && !(("activated", $1) in has) { next } # `firewall` passes over a failure of iptables-nft
    reloaded && /io[.]systemd[.]nat|nm-sh/ { next }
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
# Adds what others have changed to the goal of a rollback, and sets stay, theirs and others_rules. $1 has the present firewall rules.
keep_others_changes() {
  local came with_others touched="$touched"
  knows_activated || return 0
  touched=$(say "$touched$NL$(cat "$R/links-activated")" | sort -u)
  present=$(view) || return 0
  came=$(later_facts "$present")
  if ! knows_others; then
    note_lines 'what appeared after the activation was rolled back too, because the step may have added it' \
      "$(missing "$(later_links)" "$(guest_links)"; say "$came" | cut -f 2-; dropped_rules "$1")"
    return 0
  fi
  lost=$(rivals "$came" "$before" by_metric)
  stay=$(missing "$came" "$lost")
  theirs=$(routes_of_others "$stay" "$present")
  old_sysctls=$(with_values "$old_sysctls" "$(others_sysctls)")
  with_others=$(with_others_rules "$old_rules" "$1")
  others_rules=$others_rules$NL$(missing "$with_others" "$old_rules")
  old_rules=$with_others
  note_lost_rules "$(dropped_rules "$1")"
}
# The rules of others must not stop the rollback: one may need a set that only the step had.
firewall_back_anyway() {
  local own
  firewall_back && return
  own=$(missing "$old_rules" "$others_rules")
  [ "$own" != "$old_rules" ] || return
  note_lost_rules "$(missing "$old_rules" "$own")"
  old_rules=$own
  firewall_back
}
note_lost_rules() { note_lines 'a firewall rule of other software was lost with the change' "$1"; }
note_lines() { # TEXT LINES; notes nothing without lines
  local listed
  listed=$(say "$2" | tr "$TAB" ' ' | awk '
    NF && ++count <= 8 { printf "%s%s", (count > 1 ? ", " : ""), $0 }
    END { if (count > 8) printf " and %d more", count - 8 }')
  [ -z "$listed" ] || add_note "$1: $listed"
}

# --- after the confirmation

# Prints the routes among the present facts $3 that have appeared since the change from $1 to $2, and go with it: its own in another form,
# such as with `onlink`, and those that need a link, a source address or a gateway's network that the rollback removes.
routes_of_step() {
  local later
  later=$(missing "$3" "$1$NL$2" | grep "^5$TAB")
  [ -n "$later" ] || return 0
  {
    part new && missing "$2" "$1"
    part kept && say "$1" && missing "$3" "$2" | grep "^2$TAB"
    part later && say "$later"
  } | awk -F "$TAB" "$NETWORK_BITS"'
    function way(  i, key) {
      i = $2 == "-6" ? 3 : 2
      key = $2 FS $i ($i ~ /^(blackhole|unreachable|prohibit|throw)$/ ? FS $(i + 1) : "")
      for (; i < NF; i++) if ($i ~ /^(via|dev|table)$/) key = key FS $(i + 1)
      return key
    }
    function is_in(side, address,  bits, size) {
      bits = network_bits(address "/128")
      for (size = length(bits); size > 0; size--) if ((side, substr(bits, 1, size)) in has) return 1
      return 0
    }
    function needs_step(word, value) {
      if (word == "via") return is_in("new", value) && !is_in("kept", value)
      return word == "src" && ("new", value) in has && !(("kept", value) in has) || word == "dev" && value in made
    }
    /^\001/ { part = substr($0, 2); next }
    /^1/ && part == "kept" && NF == 3 { made[$2] }
    /^2/ { has[part, network_bits($4 == "peer" ? $5 : $3)]; sub(/\/.*/, "", $3); has[part, $3] }
    /^5/ && part == "new" { ways[way()] }
    part == "later" {
      goes = way() in ways
      for (i = 2; i < NF; i++) if (needs_step($i, $(i + 1))) goes = 1
      if (goes) print
    }'
}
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
