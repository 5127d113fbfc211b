# The machine around the host program in a transcript. Its variables start with `_`, because those of the program are global too.
set -f

# --- other programs. A call is shown as `+ CALL`, unless a rule matches it. The last rule wins.

does() { # PATTERN SCRIPT
  _rules=$((${_rules:-0} + 1))
  export _rules "_pattern$_rules=$1" "_cases=\$_pattern$_rules) $2 ;; ${_cases:-}"
}
prints() { # PATTERN LINE...
  _for=$1 _text='' && shift
  for _line; do _text="$_text$_line$NL"; done
  export "_text$_rules=$_text"
  does "$_for" "printf %s \"\$_text$_rules\""
}
denies() { does "$1" 'return 1'; }
fails() { does "$1" "shown \"\$@\"; echo '${2:-failed}' >&2; return 1"; }
reads() { does "$1" 'shown "$@"; while IFS= read -r _row; do echo "+  $_row" >>"$KIT/output"; done'; }
shown() { (IFS=' ' && printf '+ %s\n' "$*" >>"$KIT/output"); }
called() { eval "case \"\$*\" in $_cases *) shown \"\$@\" ;; esac"; }
has() { for _name; do case $_name in *-*) executable "bin/$_name" ;; *) eval "$_name() { called $_name \"\$@\"; }" ;; esac; done; }
executable() { file "$1" '#!/bin/sh' ". \"\$KIT/machine.sh\"; called ${1#bin/} \"\$@\"" && chmod +x "$1"; }

# --- files and processes

file() { # PATH LINE...
  _path=$1 && shift
  case $_path in */*) [ -d "${_path%/*}" ] || mkdir -p "${_path%/*}" ;; esac
  for _line; do printf '%s\n' "$_line"; done >"$_path"
}
record() { for _entry; do case $_entry in *=*) file "$R/${_entry%%=*}" "${_entry#*=}" ;; *) file "$R/$_entry" ;; esac; done; }
# in_state STATE [NAME[=TEXT]...]: makes record $R, with a deadline at 100 s.
in_state() {
  [ ! -d "$R" ] || rm -r "$R"
  state=$1 _serial=$((${_serial:-0} + 1)) && shift
  record "state.$state" "serial=$_serial" "boot=$boot" deadline=100 "timer=pointsman-$ID" services=no persisted.no \
    forward revert persist keep touched words neighbours before "$@"
}
another() { _serial=$((${_serial:-0} + 1)) && (ID=$1 R=$S/records/$1 _serial=$((_serial - 1)) && shift && in_state "$@"); }
process() { file "/proc/$1/stat" "$1 (a) b) ${3:-S} ${2:-1} 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 7"; } # PID [PARENT [STATE]]; started at 7
uptime() { echo "$1.00 0" >/proc/uptime; }
reboot() { boot=$1 && echo "$1" >/proc/sys/kernel/random/boot_id; }
sum() { sum_of "$1" && echo "$s"; }

# --- results

host() (. "$0")
# In place of the shell that runs a script, which would not have the programs above.
shell() (if [ "$1" = -c ]; then _text=$2 && shift 3; else _text=$(cat "$1") && shift; fi; eval "$_text")
values() { for _name; do eval "printf '%s=%s\n' $_name \"\${$_name-(unset)}\""; done; }
present() { for _name; do [ ! -e "$R/$_name" ] && [ ! -h "$R/$_name" ] || echo "$_name"; done; }
tree() { find "$@" \( -type l -printf '%p -> %l\n' \) -o \( -type f -printf '%p %m\n' \) | sort; }
elapsed() { read -r _up _ </proc/uptime && echo "${_up%.*} s"; }
ended() { set -- $? && [ "$1" = 0 ] || printf '[%s] %s\n' "$1" "$trouble"; }

# `ip` prints the files links, addresses, routes, rules and neighbours, and the same with a 6. Only IPv4 routes follow its commands.
kernel() {
  case " $* " in
    *' link '*) _table=links ;;
    *' addr '*) _table=addresses ;;
    *' route '*) _table=routes ;;
    *' rule '*) _table=rules ;;
    *) _table=neighbours ;;
  esac
  case $* in *' -6 '*) _table=${_table}6 ;; esac
  [ ! -e "$_table" ] || while IFS= read -r _row; do printf '%s\n' "$_row"; done <"$_table"
}
power_on() {
  exec >>"$KIT/output" 2>&1
  reboot first && uptime 0
  set -- check r-p1 1 && . "$KIT/functions"
  process $$
  file /proc/mounts
  POINTSMAN_APART=1 state=switching rebooted=no keep='' touched='' before='' n=1
  has ip bridge systemctl sync kill sleep date timeout
  does 'ip *show*' 'kernel "$@"'
  does 'ip *-batch -' 'while read -r _query; do called ip $_query; done'
  does 'ip -o -? -batch -' 'while read -r _query; do [ -z "$_query" ] || kernel ip "$3" $_query; done'
  does 'ip route a[dp]*' 'shown "$@"; shift 3; echo "$*" >>routes'
  does 'ip route del*' 'shown "$@"; shift 3; sed -i "\,^$*\$,d" routes'
  does 'sleep *' 'read -r _up _ </proc/uptime; uptime $((${_up%.*} + 1)); [ "${_up%.*}" -lt 2000 ] || exit 99; eval "${meanwhile:-}"'
  does 'sync -d *' 'shift 2; shown sync "$@"'
  does "sync -d $S/*/state.*" 'shown sync the record'
  does 'kill -9 [0-9]*' 'shown "$@"; rm -rf "/proc/$3"'
  does 'timeout *' 'shift 2; "$@"'
  prints 'ip -batch /dev/null'
  prints 'systemctl is-*'
  prints 'systemctl show *'
  prints 'date +%s' 1000
}
busybox() { denies 'ip *-batch*'; }
