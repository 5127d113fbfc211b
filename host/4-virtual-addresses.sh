# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- virtual addresses: those in `keep`, whose holder a program chooses

in_keep() { within "${1%/*}" "$keep"; }
has_process() { set +f && set -- "$1" /proc/[0-9]*/comm && set -f && grep -qsx "$@"; } # named $1, in any network
# Prints the directories in /proc of the processes named $1 that share this network.
processes_named() {
  (set +f && grep -lsx "$1" /proc/[0-9]*/comm) | while IFS= read -r name; do
    [ "$(readlink "${name%/*}/ns/net")" != "$(readlink /proc/self/ns/net)" ] || say "${name%/*}"
  done
}
# Whether a program here adds its address again if it is removed. keepalived holds a new election (keepalived_netlink.c), and kube-vip
# looks before each gratuitous ARP (pkg/arp/arp.go). Adding the address for them could leave it on two hosts.
runs_elector() {
  [ -n "$(processes_named keepalived)" ] || processes_named kube-vip | while IFS= read -r process; do
    tr '\0' '\n' <"$process/environ"
  done 2>/dev/null | grep -qix -e vip_arp=true -e vip_arp=t -e vip_arp=1
}
# Moves an address of link $link behind the others. Takes the words that add it.
move_last() {
  if in_keep "$1" && runs_elector; then
    addr_del "$1" dev "$link" 2>/dev/null || : # keepalived gives up its other addresses with the first
  else
    lend "2$TAB$link$TAB$(IFS=$TAB && say "$*")"
    addr_del "$1" dev "$link" && ip addr add "$@" dev "$link"
  fi
}
# After `own-address-first LINK`, no virtual address stays ahead of the host's own there: the kubelet, flannel and Calico take the first.
own_address_first() { # LINK
  [ -e "$R/own-address-first" ] && get "$R/own-address-first" && [ "$got" = "$1" ] || return 0
  link=$1
  ahead=$(addresses "$1" | grep -F "scope${TAB}global" | while IFS=$TAB read -r _ address words; do
    in_keep "$address" || { say own && break; }
    say "$address$TAB$words"
  done)
  case $ahead in *"${NL}own") ;; *) return 0 ;; esac
  promoted=$(cat "/proc/sys/net/ipv4/conf/$1/promote_secondaries")
  promote_all "$1" "$promoted"
  each_fact "${ahead%"${NL}own"}" move_last
  promote "$1" "$promoted"
  rm -f "$R/lent.$$"
}
# Plans of 0.3.0 delete an address and add it again in one batch, even a virtual one. Succeeds if that batch must not run.
replaces_batch() { # ADDRESS of link $dev
  case $1 in *:*) return 1 ;; esac
  in_keep "$1" || return
  addresses "$dev" | grep -qF "$TAB$1" || return 0
  runs_elector && addr_del "$1" dev "$dev"
}
