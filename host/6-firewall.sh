
# --- the firewall, as lines of TOOL TABLE OBJECT TEXT. An object is a chain or a set, and its first line declares it.

PATH=$PATH:$K3S_BIN/aux # k3s brings iptables for hosts that have none

iptables_tools() {
  for family in ip ip6; do
    ! command -v "${family}tables-nft-save" >/dev/null || say "${family}tables-nft"
    { read -r _ <"/proc/net/${family}_tables_names"; } 2>/dev/null || continue # asking the legacy tool would load its modules
    for name in "${family}tables-legacy" "${family}tables"; do ! command -v "$name-save" >/dev/null || { say "$name" && break; }; done
  done
}
# nft cannot load all that it prints of iptables' rules, so a table that iptables can read is left to iptables. Chains and sets in it that
# only nft shows have the tool `nft-part`.
firewall() {
  {
    for saver in $(iptables_tools); do part "$saver" && "$saver-save" || [ "${saver#*-}" = nft ] || exit; done # a kernel may lack nftables
    { part nft && nft -s list ruleset; } || ! nft list tables >/dev/null || exit
    part end
  } 2>/dev/null | awk -v OFS="$TAB" '
    /^\001/ { tool = substr($0, 2); next }
    tool != "nft" {
      if (/^\*/) { table = substr($0, 2); in_nft = tool ~ /nft/ ? (tool ~ /6/ ? "ip6 " : "ip ") table : ""; taken[in_nft, "-"] }
      if (/^:/) { taken[in_nft, substr($1, 2)]; print tool, table, substr($1, 2), $1 " " $2 }
      if (/^-A/) print tool, table, $2, $0
      next
    }
    /^table / { table = $2 " " $3; is_locked = /# progname / && $3 != "firewalld" }
    is_locked { next } # `flags owner`: only that program can write it
    /^(table |})/ { object = "-" }
    /^\t[a-z].*[{]$/ { object = $2 }
    NF && !/^#/ && !((table, object) in taken) { sub(/^[\t ]+/, ""); print ((table, "-") in taken ? "nft-part" : tool), table, object, $0 }
    END { exit tool != "end" }'
}
# For each line, sets owner (empty for the host itself) and anchor: the name of a part that its owner never removes while it runs, unlike
# the rules of a pod or a service.
RULES='
function owner_of(name) {
  if (name ~ /^'"$OPERATOR_CHAINS"'$/) return ""
  '"$RETURN_CHAIN_OWNER"'
  return ""
}
BEGIN { FS = OFS = "\t" }
/^\001/ { part = substr($0, 2); next }
!NF { next }
{
  table = $1 FS $2; chain = table FS $3; text = substr($0, length(chain) + 2); anchor = jump = ""
  if (match(text, /(^| )(-[jg]|jump|goto) [^ ]+$/)) { jump = text; sub(/.* /, "", jump) }
  owner = owner_of($3)
  if ($1 == "nft" && $2 ~ / firewalld(_|$)/) { # its rules follow from its files and its runtime settings
    owner = $2
    if (text ~ /^table inet firewalld /) anchor = "the table"
  } else if ($1 == "nft" && $2 ~ / '"$OTHERS_TABLES"'/) {
    owner = $2
    if (text ~ /^type .* hook /) hooked[chain]
    else if (chain in hooked && text != "}" && $2 !~ / '"$POD_TABLES"'/ || text ~ /^table /) anchor = $3 == "-" ? "the table" : "its rules"
  } else if (owner != "") {
    if (text ~ /^-A/ && ($2 " " $3) ~ /^'"$LASTING_CHAINS"'/) anchor = $3
  } else if ((owner = owner_of(jump)) != "") {
    if (jump !~ /[0-9]/) anchor = jump
  } else if (text ~ /comment "?'"$OTHERS_COMMENTS"'/) owner = "comment"
  if (anchor != "") anchor = $1 " " $2 ": " anchor
}'
two_rule_sets() { part old && say "$1" && part new && say "$2"; }
lost_rules() { # prints the anchors of $1 that $2 lacks
  two_rule_sets "$1" "$2" | awk "$RULES"'
    anchor != "" { if (part == "old") lost[anchor]; else delete lost[anchor] }
    END { for (anchor in lost) print anchor }' | sort
}
others_rules_remain() { # PRESENT-RULES
  ! activates k3s || return 0 # its flags decide which rules it keeps
  flushed=$(lost_rules "$(cat "$R/firewall-before")" "$1")
  [ -z "$flushed" ] || { trouble="the change removed firewall rules of Kubernetes or other software ($(first "$flushed"))"; return 1; }
}
# Prints the host's own lines that only one of $1 and $2 has at that position. Sets that packets fill are compared without their elements.
differing_rules() {
  two_rule_sets "$1" "$2" | awk "$RULES"'
    text ~ /^flags .*(dynamic|timeout)|^timeout / { filled[part, chain] }
    owner != "" || text ~ /^:[^ ]* ACCEPT$/ || (part, chain) in filled { next }
    { key = (text ~ /^:/ ? 0 : ++count[part, chain]) FS $0; if (key in only) delete only[key]; else only[key] = $0 }
    END { for (key in only) print only[key] }' | sort
}
in_tables() { # 1|0 TABLES RULES: prints the rules that are, or are not, in those tables
  two_rule_sets "$2" "$3" | awk -v wanted="$1" "$RULES"' part == "old" { listed[table]; next } (table in listed) == wanted'
}
# Prints the host's own rules of $1 with the rules that others have in $2. An owner that has lost an anchor gets its missing rules back from
# $1, unless $3 says that those are stale.
merged_rules() {
  two_rule_sets "$1" "$2" | awk -v stale="${3:-}" "$RULES"'
    {
      line[++n] = $0; side[n] = part; tables[n] = table; chains[n] = chain; owners[n] = owner; anchors[n] = anchor
      has[part, $0]; has[part, anchor]; has[part, chain]; has[part, table, owner]
      if (text ~ /^-A/) has_rules[part, chain]
      if ($1 ~ /^nft/) kind[n] = owner == $2 ? "their table" : "own"
      else kind[n] = owner == "" ? "own" : owner_of($3) == "" ? "hook" : text ~ /^:/ ? "their chain" : "their rule"
      if (part == "new" && text ~ /^-A/ && ("old", $0) in has) follows[chain]
      is_first[n] = !(chain in follows); is_built_in[n] = $3 ~ /^(INPUT|OUTPUT|FORWARD|PREROUTING|POSTROUTING)$/
    }
    function is_hurt(i) { return (tables[i], owners[i]) in hurt || tables[i] in hurt && !(("new", tables[i], owners[i]) in has) }
    function is_new_hook(i) { return kind[i] == "hook" && !(("old", line[i]) in has) && (is_built_in[i] || ("old", chains[i]) in has) }
    function is_wanted(i) {
      if (kind[i] == "own") return side[i] == "old"
      if (kind[i] == "their table") return (side[i] == "old") == is_hurt(i)
      if (kind[i] == "hook") return side[i] == "old" ? ("new", line[i]) in has || is_hurt(i) : is_new_hook(i) && !is_first[i]
      return side[i] == "new" || is_hurt(i) && !(kind[i] == "their chain" ? ("new", chains[i]) in has : ("new", chains[i]) in has_rules)
    }
    END {
      for (i = 1; i <= n; i++) if (!stale && anchors[i] != "" && !(("new", anchors[i]) in has)) { hurt[tables[i]]; hurt[tables[i], owners[i]] }
      for (i = 1; i <= n; i++) if (is_new_hook(i) && is_first[i]) print line[i]
      for (i = 1; i <= n; i++) if (is_wanted(i)) print line[i]
    }'
}
# Prints the input for `$1-restore --noflush` that leads from rules $2 to $3. It names only chains that differ, so others may keep working.
iptables_script() {
  two_rule_sets "$2" "$3" | awk -v tool="$1" "$RULES"'
    $1 != tool { next }
    { tables[chain] = $2; names[chain] = $3; if (text ~ /^:/) head[part, chain] = text; else body[part, chain] = body[part, chain] text "\n" }
    END {
      for (chain in names) {
        name = names[chain]; table = tables[chain]; old = head["old", chain]; new = head["new", chain]
        if (new == "" && old !~ / -$/) new = ":" name " ACCEPT"
        if (old == new && body["old", chain] == body["new", chain]) continue
        heads[table] = heads[table] (new == "" ? old : new) " [0:0]\n"
        bodies[table] = bodies[table] "-F " name "\n" body["new", chain]
        if (new == "") ends[table] = ends[table] "-X " name "\n"
      }
      for (table in heads) printf "*%s\n%s%s%sCOMMIT\n", table, heads[table], bodies[table], ends[table]
    }'
}
nft_table_back() { # TOOL TABLE; in one transaction
  content=$(in_tables 1 "$1$TAB$2" "$wanted" | cut -f 4-)
  case $1:$2 in
    nft:*' firewalld') firewall-cmd --reload >/dev/null ;; # it would lose track of rules that nft writes
    nft:*) say "table $2${NL}delete table $2$NL$content" | nft -f /dev/stdin ;;
    nft-part:*) # chains first, because they use the sets
      objects=$(in_tables 1 "$1$TAB$2" "$rules" | cut -f 4- | sed -n "s/^\([a-z]*\) \([^ ]*\) {\$/delete \1 $2 \2/p" | sort)
      say "$objects${NL}table $2 {$NL$content$NL}" | nft -f /dev/stdin ;;
  esac
}
firewall_back() {
  trouble='the firewall cannot be read'
  rules=$(firewall) || return
  # After a boot, the host's own rules are those that its old files and the undo have left.
  [ "$goal" != booted ] || old_rules=$(two_rule_sets "$old_rules" "$rules" | awk "$RULES"' (part == "old") == (owner != "")')
  for pass in 1 2 3; do
    differing=$(differing_rules "$old_rules" "$rules") flushed=$(lost_rules "$old_rules" "$rules")
    [ -n "$differing$flushed" ] || return 0
    [ "$pass" != 3 ] || break
    wanted=$(merged_rules "$old_rules" "$rules")
    said=$({
      each_fact "$({ say "$differing" | cut -f 1,2 && say "$flushed" | sed -e "s/ /$TAB/" -e 's/:.*//'; } | sort -u)" nft_table_back
      for saver in $(iptables_tools); do iptables_script "$saver" "$rules" "$wanted" | "$saver-restore" -w 5 --noflush; done
    } 2>&1)
    rules=$(firewall) || return
  done
  trouble="firewall not restored: $(first "${flushed:-$differing}")${said:+ ($(first "$said"))}"
  return 1
}
