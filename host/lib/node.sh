# shellcheck shell=dash
# shellcheck disable=SC2034 # the scripts that use this file read these variables
# The settings and the log of the unit that runs this node, as they are now.
. 0-start.sh
. lib/distribution.sh

# Sets unit and its paths.
open_node() {
  open_unit "$1" || return
  started=$(unit_words)
  if [ -z "$env_prefix" ]; then # the kubelet has no config.yaml, and no setting that moves etcd's certificates
    config=/nonexistent authority=$etcd_tls/$etcd_authority.crt client=$etcd_tls/$etcd_client
    return 0
  fi
  # The variable overrides the flag, and the first flag the others (k3s, pkg/configfilearg/parser.go, findConfigFileFlag).
  named=$({ variable "${env_prefix}_CONFIG_FILE" && flag config c; } | grep . | head -n 1)
  config=${named:-$config_dir/config.yaml}
  # Runs of earlier versions wrote the second name.
  settings=$config.d/zz-pointsman.yaml older=$config.d/90-pointsman.yaml
  tls=$({ variable "${env_prefix}_DATA_DIR" && stated data-dir d; } | grep . | tail -n 1)
  tls=${tls:-$data_dir}${etcd_tls#"$data_dir"}
  authority=$tls/$etcd_authority.crt client=$tls/$etcd_client
}
# Prints the unit's command line as `word WORD`, with variables expanded, and `variable NAME=VALUE` (systemd.service(5), systemd.exec(5)).
unit_words() {
  {
    systemctl show -p Environment --value "$unit" | sed 's/^/unit /'
    systemctl show -p EnvironmentFiles --value "$unit" | sed -n 's/ (ignore_errors=[a-z]*)$//p' |
      while IFS= read -r pattern; do (IFS=$NL && set +f && for file in $pattern; do sed 's/^/file /' "$file" && say ''; done); done
    systemctl show -p ExecStart --value "$unit" | sed -n 's/.*argv\[\]=\(.*\) ; ignore_errors=.*/command \1/p'
  } 2>/dev/null | awk '
    function assign(text, at) { gsub(/^[ \t]+|["\047\r]/, "", text); if ((at = index(text, "="))) set[substr(text, 1, at - 1)] = substr(text, at + 1) }
    sub(/^unit /, "") { while (match($0, /"([^"\\]|\\.)*"|[^ ]+/)) { next_at = RSTART + RLENGTH; assign(substr($0, RSTART, RLENGTH)); $0 = substr($0, next_at) }; next }
    sub(/^file /, "") {
      line = line $0
      if (sub(/\\$/, "", line)) next
      if (line ~ /^[ \t]*[A-Za-z0-9_]+=("[^"]*|\047[^\047]*)$/) { line = line " "; next }
      assign(line); line = ""; next
    }
    sub(/^command /, "") {
      for (at = 1; at <= NF; at++) {
        rest = $at; text = ""
        if (rest ~ /^[$][A-Za-z0-9_]+$/) rest = "${" substr(rest, 2) "}"
        while (match(rest, /[$][{][A-Za-z0-9_]+[}]/)) { text = text substr(rest, 1, RSTART - 1) set[substr(rest, RSTART + 2, RLENGTH - 3)]; rest = substr(rest, RSTART + RLENGTH) }
        count = split(text rest, parts, " ")
        for (part = 1; part <= count; part++) print "word " parts[part]
      }
    }
    END { for (name in set) print "variable " name "=" set[name] }'
}
variable() { case $started in *"variable $1="*) say "$started" | sed -n "s/^variable $1=//p" ;; esac; }
flag() { # the values of --$1 and -$2 on the command line
  say "$started" | awk -v name="^--?($1|$2)" '!sub(/^word /, "") { next } is_next { print } { is_next = $0 ~ name "$" } sub(name "=", "") { print }'
}
# k3s also reads hidden files, in the order of their bytes (pkg/configfilearg/parser.go, dotDFiles).
# shellcheck disable=SC2010 # a glob would leave out the hidden files
drop_ins() { ls -A "$config.d/" 2>/dev/null | grep -i -E '\.ya?ml$'; }
# Prints the values of setting $1 (flag -$2), one per line, ignoring our drop-in. A later file replaces the setting; `key+:` and flags
# append (k3s, pkg/configfilearg). Rancher writes its file as JSON, which is YAML too.
stated() {
  {
    { say "$config" && drop_ins | while IFS= read -r file; do say "$config.d/$file"; done; } | while IFS= read -r file; do
      [ "$file" = "${settings:-}" ] || [ "$file" = "${older:-}" ] || [ ! -f "$file" ] || { cat "$file" && say ''; }
    done | awk '{ sub(/(^|[ \t])#.*/, ""); gsub(/[{},]/, "\n"); print }' | awk -v key="$1" '
      /^[ \t]*["\047]?[a-z][a-z0-9+-]*["\047]?[ \t]*:([ \t\r"[]|$)/ { inside = 0 }
      $0 ~ "^[ \t]*[\"\047]?" key "[+]?[\"\047]?[ \t]*:" { if ($0 !~ /^[^:]*[+]/) all = ""; sub(/^[^:]*:/, ""); inside = 1 }
      inside { all = all " " $0 }
      END { print all }'
    flag "$1" "$2"
  } | tr "][,\"'\t\r" '       ' | tr -s ' ' '\n' | grep -v -x -e '' -e '--*'
}
node_ips() { stated node-ip i; }
# Prints the unit's membership errors of the last $1 seconds. Only these phrases are printed: other log lines may contain a token.
complaints() {
  journalctl -q --no-pager -o cat -u "$unit" --since "-$1s" 2>/dev/null |
    grep -o -E 'not a member of the etcd cluster|does not match any of DNSNames' | sort -u
}
