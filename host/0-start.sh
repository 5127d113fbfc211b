#!/bin/sh
# pointsman-host: applies one change to this host's network, and rolls it back automatically unless it is confirmed in time.
# On a host it is one POSIX sh file (dash, busybox ash, bash): the files of this directory, joined in name order.
# The scripts that the host has needed so far follow them; see 2-scripts.sh.
# Input is data: nothing is eval'ed, and words are split only at tabs. Only a guarded change, which needs its own permission, runs scripts.
# host/README.md has the commands and files; docs/apply.md shows how to confirm or roll back at the console.
#
# A record is a directory. Its state is the NAME of one file in it, such as `state.switched`. Each transition is one rename(2), so exactly
# one side wins a race between `confirm` and the rollback timer, and a kill leaves either the old or the new state.
#
# The parts share these variables. A function declares any other `local`, unless its comment says that it sets it.
#   S, R, ID      the state directory, the directory of the open record, and its name
#   verb, by      the subcommand, and the controller that sent it
#   boot, up      this boot's ID, and the uptime after `now`
#   state, persisted, rebooted, deadline, unwritable   what is known about the open record
#   touched, keep the links whose facts count, and the virtual addresses, which do not
#   before, present, stay, gone, extra   facts: saved, current, of other software, missing and unexpected
#   primaries     the addresses that Calico's BIRD has seen last
#   trouble       why the last function failed; problem and complaints collect that for a rollback
#   retry_note    when a rollback that has failed is tried again
#   kind, target, item, was, text, new, old   the current file of `each_item` or `each_file`
#   line, n, out  the current line of `each_line`, its number, and the output of its command
#   daemon, tried the network daemon after `find_daemon`, and whether it has read the new files
#
# What it knows of other software and of config formats, such as is_cni and NETWORK_TOOLS, is inserted here by src/model/shell-definitions.ts.
set -uf
umask 077
# A shell exits if it cannot fork. The rollback timer's loop then re-executes itself, in the same process, until it can.
anew() {
  case $? in 0 | 3 | 4 | 64) return ;; esac
  [ -e "$program" ] || program=${program%/arming.*}/records/$run/program
  [ ! -e "$program" ] || exec /bin/sh "$program" watch "$run" 1
}
[ "${1:-}" != watch ] || { program=$0 run=$2 && trap anew EXIT; }
trap '' HUP PIPE # a lost session must not stop a change half-way
SYSTEM_PATH=/run/current-system/sw/bin:/usr/sbin:/usr/bin:/sbin:/bin
PATH=${PATH:-/bin}:$SYSTEM_PATH
LC_ALL=C
export PATH LC_ALL
TAB='	'
NL='
'
SPACES=" $TAB$NL"
IFS=$SPACES
case $0 in
  /etc/pointsman/*) S=/etc/pointsman ;; # where /var is in memory, as on OpenWrt
  *) S=/var/lib/pointsman ;;
esac
S=${POINTSMAN_STATE:-$S}
# How a unit starts this program. Under SELinux, a unit that starts with a shell is an init script, whose `ip`, `iptables` and `nft` are
# confined: they can use no file of the state directory, not even through a redirection. After any other program, they work as in a login
# (Fedora's selinux-policy, init.te: `initrc_t` and `unconfined_service_t`).
UNIT_SHELL='/usr/bin/env /bin/sh'
PROFILE=/nix/var/nix/profiles/system
verb=${1:-} unwritable='' unchecked='' tried='' retry_note=''

say() { printf '%s\n' "$*"; }
plain() { case $* in *[!\ -~]*) printf %s "$*" | tr '\n\t' '  ' | tr -d '\000-\037\177' ;; *) printf %s "$*" ;; esac; }
# Sets got to the text of a short file. Starting processes takes most of this program's time, so the shell does small jobs itself.
get() {
  got='' row=''
  while IFS= read -r row; do got=$got$row$NL; done <"$1" || return
  got=$got$row && got=${got%"$NL"}
}
refuse() { say "why $(plain "$*")"; exit 3; }
# `reason CODE [WORD]` precedes a refusal that the controller acts on. The text of `why` is for people only.
reason() { say "reason $(plain "$*")"; }
fail() { say "why $(plain "$*")"; exit 4; }
usage() { say "why $(plain "$*")"; exit 64; }
pause() { sleep 0.1 2>/dev/null || sleep 1; } # not every busybox sleeps for less than a second
part() { printf '\001%s\n' "$*"; } # a heading for awk, or for the controller
empty() { printf '' >"$1"; }
remove() { # like `rm -f`, but starts no process if there is nothing to remove
  local path
  for path; do
    if [ -e "$path" ] || [ -h "$path" ]; then rm -f "$@"; return; fi
  done
}
note() { { plain "$*" >"$R/note"; } 2>/dev/null || :; }
add_note() { noted=$(cat "$R/note" 2>/dev/null); note "${noted:+$noted; }$*"; }
within() { case "$NL$2$NL" in *"$NL$1$NL"*) ;; *) return 1 ;; esac; } # is $1 one of the lines of $2
# Prints the lines of $1 that are not in $2. There may be thousands.
missing() {
  if [ $((${#1} + ${#2})) -lt 4000 ]; then
    IFS=$NL
    for row in $1; do within "$row" "$2" || say "$row" || { IFS=$SPACES && return 1; }; done
    IFS=$SPACES
  else
    { say "$2" && printf '\001\n' && say "$1"; } | awk '/^\001$/ { all = 1; next } !all { there[$0]; next } $0 != "" && !($0 in there)'
  fi
}
sum_of() { s=-; [ ! -e "$1" ] || { s=$(sha256sum <"$1") && s=${s%% *}; }; } # sets s; `-` if the file is missing
now() { read -r up _ </proc/uptime; up=${up%%.*}; } # sets up, which is monotonic: no decision depends on the wall clock
# Sets paths to those that match pattern $1, which is in the state directory and so has no spaces.
list() { set +f && set -- $1 && set -f && paths=$* && { [ "$#" != 1 ] || [ -h "$1" ] || [ -e "$1" ] || paths=''; }; }
# Prints the names in directory $1 that start with $2, without that prefix.
names() {
  local start="$1/$2" path
  set +f && set -- "$start"* && set -f
  for path; do [ ! -h "$path" ] && [ ! -e "$path" ] || say "${path#"$start"}"; done
}
# Calls $2 with the words of each line of file $1, and stops at the first failure. n is the line number, and out is its output.
each_line() {
  n=0
  while IFS= read -r line <&3 || [ -n "$line" ]; do
    n=$((n + 1))
    [ -z "$line" ] || with_words "$2" || return
  done 3<"$1"
}
with_words() { # calls $1 with the words of $line
  step=$1
  IFS=$TAB
  set -- $line
  IFS=$SPACES
  "$step" "$@"
}
has_iproute2() { ip -batch /dev/null 2>/dev/null; } # and not the `ip` of busybox
has_systemd() { [ "${POINTSMAN_TIMER:-systemd}" = systemd ] && [ -d /run/systemd/system ]; }
# Whether service $1 is running. systemd keeps this link from its start to its end (unit.c, unit_export_state_files), and asking costs more.
is_running() { [ -h "/run/systemd/units/invocation:$1.service" ] || systemctl is-active -q "$1"; }
is_openwrt() { command -v ubus >/dev/null; }
is_own_network() { [ /proc/self/ns/net -ef /proc/1/ns/net ] || [ "$(readlink /proc/self/ns/net)" = "$(readlink /proc/1/ns/net)" ]; }

