# shellcheck shell=dash
# nftables.sh save [FILE...] | load STATEMENTS [FILE...]: replaces the rules of nftables' files in one transaction.
#
# `nft -f` adds to a chain that exists, so what the files declare is cleared first. Loading them into an empty network
# namespace shows what that is. STATEMENTS, separated by `;`, clear what the plan has seen in the changed files.
# The unit must load each FILE.
set -u
export LC_ALL=C
FLUSH='^[[:space:]]*flush[[:space:]]+ruleset[[:space:]]*;?[[:space:]]*(#.*)?$'

main_file() {
  local file
  file=$(systemctl show -p ExecStart nftables 2>/dev/null | grep -oE '/[^ ";]+[.](conf|nft)' | head -n 1)
  if [ -z "$file" ] && [ -e /etc/sysconfig/nftables.conf ]; then file=/etc/sysconfig/nftables.conf; fi
  echo "${file:-/etc/nftables.conf}"
}

# Prints file or pattern $1, and those that it includes. $2 is the depth.
included() {
  local file pattern
  echo "$1"
  if [ "$2" -gt 8 ]; then return; fi
  for file in $1; do
    sed -nE 's/^[^#]*include[[:space:]]+"([^"]+)".*/\1/p' "$file" 2>/dev/null | while IFS= read -r pattern; do
      case $pattern in
        /*) included "$pattern" $(($2 + 1)) ;;
        *) included "/etc/$pattern" $(($2 + 1)); included "${file%/*}/${pattern#./}" $(($2 + 1)) ;;
      esac
    done
  done
}

is_included() {
  local pattern
  included "$MAIN" 0 | while IFS= read -r pattern; do
    # shellcheck disable=SC2254 # nft expands these patterns too
    case $1 in $pattern) echo yes ;; esac
  done | grep -q yes
}

need_included() {
  local file
  for file; do
    if ! is_included "$file"; then
      echo "nftables.service loads $MAIN, which does not include $file"
      return 1
    fi
  done
}

# A file that does not parse would fail the new rules too, unless it is one of the changed files $@.
need_others_valid() {
  local errors file
  errors=$(cd / && nft -I "${MAIN%/*}" -c -f "$MAIN" 2>&1 | grep -E '^/.*: Error: (syntax error|File not found)')
  for file; do
    case $errors in *"$file:"*) return 0 ;; esac
  done
  if [ -z "$errors" ]; then return 0; fi
  echo "the present files are invalid: $(printf '%s\n' "$errors" | head -n 1)"
  return 1
}

# Converts a listing to rows of TABLE, KIND, NAME, TEXT and HANDLE. Tables and their objects have a row without text.
rows() {
  awk -v OFS='\t' '
    { handle = ""; if (match($0, / # handle [0-9]+$/)) { handle = $NF; $0 = substr($0, 1, RSTART - 1) } }
    /^table / { table = $2 " " $3; print table, "table", "-", "" }
    /^\t[a-z].*[{]$/ { kind = $1; name = $2; print table, kind, name, "" }
    /^\t\t/ { sub(/^[\t ]+/, ""); print table, kind, name, $0, handle }'
}

loaded() { nft -s -a list ruleset 2>/dev/null | rows; }

# Stores the rows of what the files declare as $1. Fails if they need something that only this host's own namespace has.
# `iif` and flowtables need their interfaces, and unlike `dummy`, the bridge module creates none on the host.
declared() {
  local listing=''
  rm -f "$1"
  if [ -e "$MAIN" ]; then
    # shellcheck disable=SC2016 # the inner shell expands it
    listing=$(ip -o link show | sed 's/^[0-9]*: //; s/[@:].*//' | grep -vE -e '^lo$' -e "$NUMEROUS_LINKS" |
      sed 's/.*/link add name & type bridge/' |
      unshare -n sh -c 'ip -force -batch -; cd / && nft -I "${1%/*}" -f "$1" && nft -s list ruleset' \
        sh "$MAIN" 2>/dev/null) || return
  fi
  printf '%s\n' "$listing" | rows >"$1"
}

# For awk, which reads the rows `old`, `new` and `live`. Others have chains and rules in shared tables.
# shellcheck disable=SC2016 # these are awk's fields
READ='
  function is_shared(table) { return table ~ /^ip6? (filter|nat|mangle|raw|security)$| firewalld$/ }
  function is_shared_chain() { return is_shared($1) && $3 ~ /^(INPUT|OUTPUT|FORWARD|(PRE|POST)ROUTING|'"$OPERATOR_CHAINS"')$/ }
  BEGIN { FS = "\t" }
  { side = FILENAME; object = $2 " " $1 ($2 == "table" ? "" : " " $3); has[side, object] }
  { is_head = $4 ~ /^type .* hook / }
  side != "live" { tables[object] = $1; kinds[object] = $2; stated[object, $4]; if (is_shared_chain()) shared[object] }
  is_head { head[side, object] = $4 }
'

# Prints the statements that remove what the old or the new files declare.
clearing() {
  awk "$READ"'
    $4 ~ /^(flags .*(dynamic|timeout)|timeout )/ { filled[object] }
    side == "live" && (object in shared) && $5 != "" && ((object, $4) in stated) {
      print "delete rule", $1, $3, "handle", $5
    }
    END {
      for (object in tables) {
        if (!is_shared(tables[object])) { if (kinds[object] == "table") print "delete", object; continue }
        if (object in shared || kinds[object] !~ /^(chain|set|map)$/) continue
        if (!(object in filled)) print "flush", object
        if (!(("new", object) in has) || head["new", object] != head["live", object]) print "delete", object
      }
    }' old new live
}

# Keeps the statements whose object is loaded. Rules go before the chains that they jump to, and chains before sets.
applicable() {
  awk '
    BEGIN {
      while ((getline <"live") > 0) {
        split($0, row, "\t")
        there[row[2] " " row[1] (row[2] == "table" ? "" : " " row[3])]
      }
    }
    { $1 = $1; object = substr($0, length($1) + 2) }
    $2 == "rule" || object in there { print ($1 == "flush" || $2 == "rule" ? 1 : $2 == "chain" ? 2 : 3), $0 }' |
    sort -u | cut -c 3-
}

# Fails unless each chain of the files holds exactly their rules, apart from the rules of others in a shared chain.
compare() {
  awk "$READ"'
    $2 == "chain" && $4 != "" && side != "old" && (!(object in shared) || (object, $4) in stated) {
      if (!is_head || head["new", object] != "") rules[side, object] = rules[side, object] "\n" $4
    }
    END {
      for (object in kinds) {
        if (kinds[object] != "chain" || rules["new", object] == rules["live", object]) continue
        if (object in shared && !(("new", object) in has)) continue
        print "the loaded " object " differs from what the files declare"
        differs = 1
      }
      exit differs
    }' old new live
}

# Fails if the old files have a rule that is not loaded, because the change would load it too. Files of which no rule is
# loaded are those of a firewall that is off, which the change switches on.
need_loaded() {
  loaded >live
  awk -F '\t' '
    $2 != "chain" || $4 == "" { next }
    { rule = "`" $4 "` in chain " $1 " " $3; is_head = $4 ~ /^type .* hook / }
    FILENAME == "live" { live[rule]; next }
    rule in live { if (!is_head) is_on = 1; next }
    unloaded == "" && !(is_head && $4 ~ /policy accept/) { unloaded = rule }
    END {
      if (!is_on || unloaded == "") exit
      print "the files of nftables have " unloaded ", which is not loaded: remove or load it on the host first"
      exit 1
    }' live old
}

save() {
  need_included "$@" || return
  if [ $# != 0 ]; then need_others_valid "$@" || return; fi
  if grep -qsE "$FLUSH" "$MAIN"; then : >flushed; fi
  if declared old; then need_loaded; fi
}

load() {
  local statements="$1" file="$MAIN"
  shift
  need_included "$@" || return
  if ! declared new; then echo 'the files do not load in an empty network namespace, so no rules are compared'; fi
  # At boot, `flush ruleset` only clears the way. Now it would remove the rules of Kubernetes, Docker and fail2ban.
  if [ -e flushed ] && [ -e old ] && [ -e new ] && grep -qsE "$FLUSH" "$MAIN"; then
    file=$SAVED/main.nft
    sed -E "s/$FLUSH//" "$MAIN" >"$file"
  fi
  touch old
  loaded >live
  {
    { printf '%s\n' "$statements" | tr ';' '\n'; if [ -e new ]; then clearing; fi; } | applicable
    if [ -e "$MAIN" ]; then echo "include \"$file\""; fi
  } >transaction
  (cd / && nft -I "${MAIN%/*}" -f "$SAVED/transaction") || return
  if [ -e new ]; then loaded >live && compare; fi
}

MAIN=$(main_file)
cd "$SAVED" || exit
case $1 in
  save) shift && save "$@" ;;
  load) shift && load "$@" ;;
esac
