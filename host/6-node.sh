
# --- the unit that runs this node of a cluster

# Sets unit and its paths.
open_node() {
  unit=$1
  find_distribution "$unit" || return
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
  } | tr -s "][,\"' \t\r" '\n\n\n\n\n\n\n\n' | grep -v -x -e '' -e '--*'
}
# The drop-ins that k3s reads after ours, and whose `tls-san` replaces ours.
late_names() {
  drop_ins | awk -v ours="${settings##*/}" '$0 > ours' | while IFS= read -r file; do
    ! grep -q -E "^([^#]*[{,])?[[:space:]]*[\"']?tls-san[\"']?[[:space:]]*:" "$config.d/$file" || say "$config.d/$file"
  done
}
node_ips() { stated node-ip i; }
# Prints how long a start may take. A rollback waits longer: the change may have failed only because that was too short.
start_seconds() {
  set -- "$(cat "$R/start-timeout" 2>/dev/null || say 180)"
  if [ "$state" = reverting ]; then say $(($1 < 90 ? 180 : 2 * $1)); else say "$1"; fi
}
# From here on the unit may run with part of the change, if only because it crashes and restarts.
unsettle() { [ "$state" = reverting ] || { empty "$R/unsettled" && write_out "$R"; }; }

# node-settings UNIT [[vxlan|host-gw] NODE-IP[,NODE-IP] [TLS-SAN...]]: writes our only drop-in, or removes it if there are no values. `node-ip` is omitted if it is
# set elsewhere, because it would be appended to a flag. It is also omitted if it could hide an IPv6 address that k3s detected; then only
# the address order decides.
node_settings() {
  local backend=''
  case ${1:-} in vxlan | host-gw) backend=$1 && shift ;; esac
  unsettle || return
  # The rollback timer of a record runs the program that armed it, and an earlier one knows only its own name for the file.
  [ ! -f "$R/program" ] || grep -q -F "${settings##*/}" "$R/program" || { named=$settings && settings=$older && older=$named; }
  if [ $# = 0 ]; then
    rm -f "$settings" "$older" && { [ ! -d "$config.d" ] || write_out "$config.d"; }
    return
  fi
  own=$(node_ips)
  [ -z "$own" ] || ! say "$1" | tr , '\n' | address_bytes | grep -q -v -x -F "$(say "$own" | address_bytes)" &&
    [ "$(say "$own" | grep -c :)" -le 1 ] && [ "$(say "$own" | grep -c -v :)" -le 1 ] ||
    { say "the configuration of $unit has \`node-ip\` $own, expected $1"; return 1; }
  mkdir -p "$config.d" && {
    say '# Written by Pointsman while this node changes, and removed at the end.'
    [ -z "$backend" ] || say "flannel-backend: $backend"
    case $1 in *:*) ;; *) [ -n "$own$(ip -6 route show default 2>/dev/null)" ] || say "node-ip: $1" ;; esac
    shift
    [ $# = 0 ] || { say 'tls-san+:' && printf '  - %s\n' "$@" | sed 's/[^ ]*:.*/"&"/'; }
  } >"$settings.new" && write_out "$settings.new" && mv -f "$settings.new" "$settings" && rm -f "$older" &&
    write_out "$config.d"
}
# node-files new|old: the files of the record that the unit reads at its start.
node_files() {
  way=$1
  unsettle && each_item early_item || { say "$trouble"; return 1; }
  # Always reload: a restored unit file has its old mtime, and systemd only notices newer files.
  systemctl daemon-reload
}
early_item() { [ -z "$early" ] || case $way in new) put ;; *) put_back ;; esac; }
# node-restart UNIT: returns when the unit is ready, which for a server means that it has joined a cluster with quorum. A rollback skips the
# restart if the change never reached the unit.
# With LINK MTU LINK MTU...: the first link has that MTU until flannel has read it. The others are set afterwards, even on failure.
node_restart() {
  restarted=0
  [ "$state" = reverting ] && [ ! -e "$R/unsettled" ] || restart_unit "$@" || restarted=1
  while [ $# -gt 2 ]; do shift 2 && ip link set dev "$1" mtu "$2" || return; done
  return "$restarted"
}
restart_unit() {
  unsettle || return
  stale=''
  [ $# = 0 ] || { ip link set dev "$1" mtu "$2" && stale=$(subnet_file); } || return
  first=$(systemctl show -p InvocationID --value "$unit") main=$(systemctl show -p MainPID --value "$unit") starts=''
  systemctl reset-failed "$unit" 2>/dev/null
  systemctl restart --no-block "$unit" || return
  # etcd may hang after a leadership transfer, and loses no data if it is killed.
  patiently 40 has_begun || [ "$main" = 0 ] || kill -9 "$main"
  patiently "$(start_seconds)" has_come_up && [ "$active" = active ] || {
    complaint=$(complaints 60 | tail -n 1)
    say "$unit is not ready after its restart, but $active${complaint:+: $complaint}; see \`journalctl -u $unit\`, or raise \`--restart-timeout\`"
    return 1
  }
  [ "$state" != reverting ] || rm -f "$R/unsettled"
}
# k3s may be ready before flannel has read the link. flannel then rewrites its subnet file (k3s, pkg/agent/flannel/flannel.go).
has_come_up() {
  has_ended_start || return
  [ "$active" != active ] || [ -z "$stale" ] || [ "$(subnet_file)" != "$stale" ] || { active='without flannel' && return 1; }
}
subnet_file() { stat -c '%i %y' /run/flannel/subnet.env 2>/dev/null || say none; }
has_begun() { start=$(systemctl show -p InvocationID --value "$unit") && [ "$start" != "$first" ]; }
has_ended_start() { # successfully, or with the fourth failure
  active=$(systemctl is-active "$unit")
  has_begun || { active=deactivating && return 1; }
  within "$start" "$starts" || starts=$starts$start$NL
  case $active:$starts in active:* | failed:*) ;; *"$NL"*"$NL"*"$NL"*"$NL"*"$NL") ! awaits_node ;; *) return 1 ;; esac
}
# k3s exits while its Node has an address that the host lacks, until a cloud controller updates it (k3s-io/k3s#12844).
awaits_node() { journalctl -q --no-pager -o cat -u "$unit" --since -90s 2>/dev/null | grep -q 'failed to find interface with specified node ip'; }
# Prints the unit's membership errors of the last $1 seconds. Only these phrases are printed: other log lines may contain a token.
complaints() {
  journalctl -q --no-pager -o cat -u "$unit" --since "-$1s" 2>/dev/null |
    grep -o -E 'not a member of the etcd cluster|does not match any of DNSNames' | sort -u
}
# Runs a line of a record that is about the node.
node_line() {
  deed=$1
  [ "$deed" != node-files ] || { node_files "$2"; return; }
  open_node "$2"
  shift 2
  case $deed in
    node-settings) node_settings "$@" ;;
    node-restart) node_restart "$@" ;;
    node-pods) node_pods "$@" ;;
    node-flannel) node_flannel "$@" ;;
    node-backend) node_backend "$@" ;;
    node-system) node_system "$@" ;;
    node-unit) node_unit "$@" ;;
    etcd-urls) etcd_urls "$@" ;;
    etcd-hand-over) etcd_hand_over "$@" ;;
    etcd-certified) etcd_certified "$@" ;;
  esac
}
checked_node_line() {
  services=no
  empty "$R/node"
  case $1:$#:${2:-} in
    node-files:2:new | node-files:2:old) return 0 ;;
    node-pods:[456]:* | node-flannel:[23]:* | node-backend:5:* | node-system:3:* | node-unit:3:*) ;;
    node-restart:[268]:* | node-restart:?[02468]:* | node-settings:*:?* | etcd-urls:[34]:* | etcd-hand-over:*:?* | etcd-certified:*:?*) ;;
    *) trouble="line $n: \`$*\` is not a node command"; return 1 ;;
  esac
  case $1 in node-pods | node-flannel | node-backend) ;; *) [ "${1%%-*}:$2" != node:kubelet ] ;; esac && open_node "$2" ||
    { trouble="line $n: expected a unit of k3s or RKE2, found \`$2\`"; return 1; }
  [ "$(systemctl show -p LoadState --value "$2" 2>/dev/null)" = loaded ] || { trouble="line $n: systemd has no unit \`$2\`"; return 1; }
  if [ "$1" = node-settings ] && [ $# -gt 3 ] && late=$(late_names | grep -m 1 .); then
    trouble="line $n: \`tls-san\` in $late would replace the names of $settings; rename that file, or write \`tls-san+\` there"
    return 1
  fi
  deed=$1 && shift 2
  case $deed:${1:-} in
    node-system:* | node-unit:*) checked_system "$deed" "$1"; return ;;
    node-flannel:*) [ -e "$R/subnet-file" ] || subnet_file >"$R/subnet-file" ;;
    node-pods:*[!0-9]*) trouble="line $n: \`$1\` is not an MTU"; return 1 ;;
    node-pods:*) command -v nsenter >/dev/null || { trouble="line $n: \`nsenter\` is needed to set the MTU of pods"; return 1; } ;;
  esac
  for word; do
    case $deed:$word in node-restart:[!-]*) ;; *:*[!A-Za-z0-9.:,-]* | *:-*) trouble="line $n: \`$word\` is neither an address nor a name"; return 1 ;; esac
  done
}

# --- read-only commands

# node UNIT: prints the state that the gates check.
node() {
  open_node "$1" || usage "expected a unit of k3s, RKE2 or kubeadm, found \`$1\`"
  say "unit $(systemctl is-active "$unit" 2>/dev/null)"
  node_ips | sed 's/^/node-ip /'
  case $unit in *-agent) return 0 ;; esac
  command -v curl >/dev/null || { say trouble 'curl is not installed' && return; }
  member_state | sed 's/^/etcd /'
  members 2>&1 | sed -e 's/^curl: /trouble &/' -e 's/^[0-9.]* /member /' | grep -e '^trouble ' -e '^member '
  complaints 6 | sed 's/^/said /'
}
# connections ADDRESS: TCP connections that would hang without it, as LOCAL REMOTE PROGRAM. Omits logins to this host, and
# those of a controller that runs on it, which has POINTSMAN_LOGIN in the environment of each `ssh` and its proxy command.
connections() {
  local near far users name pid
  case $1 in *[!0-9a-f.:]*) usage "expected an address, found \`$1\`" ;; esac
  command -v ss >/dev/null || refuse 'ss is not installed'
  # The former holder of a virtual address lists its dead connections until they time out.
  [ -n "$(holds "$1")" ] || return 0
  ss -Htnp state established src "$(with_port "$1" '*')" | while read -r _ _ near far users; do
    name=${users#*\"} pid=${users#*pid=}
    name=${name%%\"*}
    case $name in sshd* | dropbear*) continue ;; esac
    grep -qs POINTSMAN_LOGIN= "/proc/${pid%%,*}/environ" || say "connection $near $far ${name:--}"
  done | head -n 20
}
# holds ADDRESS: prints `held` if a link has the address.
holds() {
  case $1 in '' | *[!0-9a-f.:]*) usage "expected an address, found \`$1\`" ;; esac
  out=$(ip "$(family_of "$1")" -o addr show to "$1" 2>&1) || refuse "$out"
  [ -z "$out" ] || say held
}
