# --- commands

dev_of() { dev=''; while [ $# -gt 1 ]; do [ "$1" != dev ] || dev=$2; shift; done; } # sets dev: the word after the last `dev`
sysctl_path() { # sets path; a link name keeps its dots, as in net.ipv4.conf.eth0.100.rp_filter and net.ipv4.conf.eth0/100.rp_filter
  case $1 in *..* | *//* | /* | .*) return 1 ;; esac
  case $1 in
    net/*) path=/proc/sys/$1 ;;
    net.ipv[46].conf.* | net.ipv[46].neigh.*)
      link=${1#net.ipv?.*.} leaf=${1##*.} path=${1#net.ipv?.} family=${1%%".$path"}
      case $link in */*) got=$(say "${link%.*}" | tr / .) ;; *) got=${link%.*} ;; esac
      path=/proc/sys/net/${family#net.}/${path%%.*}/$got/$leaf ;;
    *) path=/proc/sys/$(say "$1" | tr './' '/.') ;;
  esac
  [ -f "$path" ]
}
promote() { { say "${2:-0}" >"/proc/sys/net/ipv4/conf/$1/promote_secondaries"; } 2>/dev/null; }
# Records a fact that is briefly removed or changed. A process that kills this one meanwhile restores it.
lend() { { say "$1" >>"$R/lent.$$"; } 2>/dev/null; }
promote_all() { lend "6${TAB}net.ipv4.conf.$1.promote_secondaries$TAB${2:-0}"; promote "$1" 1; } # $2: the old value
network_of() { # sets network of ADDRESS/LENGTH
  case $1 in */*) ;; *) network=$1 && return ;; esac
  length=${1#*/}
  IFS=./
  set -- $1
  IFS=$SPACES
  network=$((length == 0 ? 0 : ($1 << 24 | $2 << 16 | $3 << 8 | $4) >> (32 - length)))/$length
}
# Takes the arguments of `ip addr del`. busybox sends the prefix length only with a peer. Without it, the kernel deletes the first matching
# address (networking/libiproute/ipaddress.c; net/ipv4/devinet.c, inet_rtm_deladdr): 10.0.0.1/24 instead of 10.0.0.1/23.
addr_del() {
  case $1:${2:-} in
    *:*:* | *:peer) ip addr del "$@" ;;
    */*) ip addr del "${1%/*}" peer "$@" ;;
    *) ip addr del "$@" ;;
  esac
}
# Makes address $2 on link $1 primary again, by removing and at once re-adding those before it. If a host's own address were secondary to a
# virtual one, it would be deleted with it. $3: `keep` moves only virtual addresses, `all` moves every address.
put_first() {
  link=$1 own=$2 whom=$3
  network_of "$2"
  wanted=$network promoted=$(cat "/proc/sys/net/ipv4/conf/$1/promote_secondaries")
  promote_all "$1" "$promoted"
  addresses "$1" | while IFS= read -r line; do
    case $line$TAB in *ary"$TAB$own$TAB"*) break ;; *) with_words put_last || break ;; esac
  done
  promote "$1" "$promoted"
  rm -f "$R/lent.$$"
}
put_last() { # fails at an address that stays: those after it are secondary to it
  network_of "$2"
  [ "$network" = "$wanted" ] || return 0
  [ "$whom" = all ] || in_keep "$2" || return
  shift
  move_last "$@"
}
# Deletes an address on link $dev as the kernel would, but keeps virtual addresses, which would be lost without promote_secondaries.
delete_address() {
  network_of "$1"
  promoted=$(cat "/proc/sys/net/ipv4/conf/$dev/promote_secondaries") mates=$(addresses "$dev" | same_network "$network")
  promote_all "$dev" "$promoted"
  addr_del "$@"
  code=$?
  case $code:$promoted:$(cat /proc/sys/net/ipv4/conf/all/promote_secondaries) in
    0:0:0) for mate in $mates; do within "${mate%/*}" "$keep" || addr_del "$mate" dev "$dev" || code=$?; done ;;
  esac
  promote "$dev" "$promoted"
  rm -f "$R/lent.$$"
  for mate in $mates; do
    if ! in_keep "$mate" && addresses "$dev" | grep -qF "secondary$TAB$mate"; then put_first "$dev" "$mate" keep && break; fi
  done
  return "$code"
}
same_network() { while IFS=$TAB read -r rank mate _; do network_of "$mate" && [ "$rank:$network" != "secondary:$1" ] || say "$mate"; done; }
# Calls $1 with the words of each `;`-terminated command of an `ip-batch`.
each_of_batch() {
  act=$1 line=ip
  shift 2
  for word; do
    [ "$word" != ';' ] || { (with_words "$act") && line=ip && continue; return 1; }
    line=$line$TAB$word
  done
}
# In one process, a re-added address is missing for under a millisecond. busybox has no batch mode, and virtual addresses need more care.
run_batch() {
  dev_of "$@"
  if [ "${2:-} ${3:-}" = 'addr del' ] && replaces_batch "$4"; then return 0; fi
  if holds_keep "$dev" || ! has_iproute2; then each_of_batch run_line "$@"; return; fi
  shift
  printf '%s ' "$@" | tr ';' '\n' | ip -force -batch -
}
# An interface that is created again gets the IPv6 settings that it had at arming, `addr_gen_mode` among them. Its MTU is the command's.
keep_ipv6() { # the words of `ip link add`
  created=''
  while [ $# -gt 1 ]; do [ "$1" != name ] || created=$2; shift; done
  [ -e "$R/ipv6" ] && has_ipv6 "$created" || return 0
  while IFS=$TAB read -r owner setting old; do
    [ "$owner" = "$created" ] && [ "$setting" != mtu ] || continue
    path=/proc/sys/net/ipv6/conf/$created/$setting
    { [ "$(cat "$path")" = "$old" ] || say "$old" >"$path"; } 2>/dev/null
  done <"$R/ipv6"
  return 0
}
# Waits until duplicate address detection has passed for address $2 on link $1; RFC 4862, 5.4.
address_wait() {
  now && wait_until=$((up + 20))
  while :; do
    case $(ip -o -6 addr show dev "$1" | grep -F -e " inet6 $2/" -e " inet6 $2 ") in
      '') say "\`$1\` does not have $2"; return 1 ;;
      *' dadfailed '* | *' tentative '*'flags 08'*) say "duplicate address: another host on \`$1\` has $2"; return 1 ;;
      *' tentative '*) ;;
      *) return 0 ;;
    esac
    now && [ "$up" -lt "$wait_until" ] || { say "$2 is still tentative after 20 s: check that \`$1\` has a carrier"; return 1; }
    pause
  done
}
# busybox lacks `nodad`, so detection is turned off for the link until the address is usable.
without_detection() {
  for word; do shift && [ "$word" = nodad ] || set -- "$@" "$word"; done
  dev_of "$@"
  detection=/proc/sys/net/ipv6/conf/$dev/accept_dad
  detected=$(cat "$detection") || return
  lend "6${TAB}net.ipv6.conf.$dev.accept_dad$TAB$detected"
  say 0 >"$detection"
  "$@" && address_wait "$dev" "${5%/*}"
  code=$?
  say "$detected" >"$detection"
  rm -f "$R/lent.$$"
  return "$code"
}
# Takes the words of `ip neigh flush`, which repeats until it finds no entry. It would thus delete those that are being resolved again, and
# the packets that wait for them (net/core/neighbour.c, neigh_invalidate). On a busy host it gives up, but has flushed each entry by then.
flush_neighbours() {
  said=$("$@" nud reachable nud stale nud delay nud probe nud failed 2>&1) ||
    case $said in *'not complete'*) ;; *) say "$said"; return 1 ;; esac
}
# `ip` cannot delete a cached route that a more specific route hides, and tries for 30 s. The kernel's garbage collection removes such a
# redirect; older kernels act on the value that was written before (net/ipv6/route.c, ipv6_sysctl_rtcache_flush).
flush_ipv6_routes() {
  for _ in 1 2; do say 1 >/proc/sys/net/ipv6/route/flush; done
  timeout 2 ip -6 route flush cache
  [ $? != 127 ] || ip -6 route flush cache
  return 0 # the host may have no IPv6
} >/dev/null 2>&1
# The kernel takes rules that differ only in their protocol for two. A daemon would add its own copy beside one without.
add_rule() {
  case " $* " in *' proto '* | *' protocol '*) "$@"; return ;; esac
  if has_static_rules; then "$@" protocol static; else "$@"; fi
}
# Whether a daemon runs that gives its rules the protocol `static`, as networkd does since version 248.
has_static_rules() {
  is_own_systemd || return
  if [ -e "$NM_CONF" ] || systemctl is-active -q NetworkManager; then
    NetworkManager --version | awk -F . '{ exit $1 == 1 && $2 < 42 }'
  else
    is_running systemd-networkd && networkctl --version | awk '{ exit $2 < 248 }'
  fi
}
run_line() {
  case $1:${2:-}:${3:-} in
    ip-batch:*) run_batch "$@" ;;
    node-files:*) node_files "$2" ;;
    lease-renew:*) shift && lease_renew "$@" ;;
    lease-gateway:*) lease_gateway "$2" "$3" ;;
    cutover-end:*) shift && announce "$@" ;;
    cutover-begin:* | repeat-at-boot:* | own-address-first:* | reboot-if-stuck:* | start-timeout:*) ;;
    sysctl:*)
      case $3 in net.ipv6.conf.*) [ -d /proc/sys/net/ipv6 ] || return 0 ;; esac # under ipv6.disable=1 there is nothing to set
      sysctl_path "${3%%=*}" && say "${3#*=}" >"$path" ;;
    service-stop:*)
      systemctl stop "$2" || return
      out=$(systemctl is-active "$2")
      case $out in inactive | failed | unknown) ;; *) say "$2 is $out"; return 1 ;; esac ;;
    service-start:*)
      within "$2" "$(cat "$R/units")" || return 0 # it was not running before
      systemctl start "$2" && systemctl is-active "$2" >/dev/null ;;
    address-wait:*) address_wait "$2" "$3" ;;
    ip:-6:addr*)
      said=$("$@" 2>&1) && return
      case $said in *nodad*) without_detection "$@" ;; *) say "$said"; return 1 ;; esac ;;
    ip:rule:add) add_rule "$@" ;;
    ip:-6:rule) if [ "${4:-}" = add ]; then add_rule "$@"; else "$@"; fi ;;
    ip:-6:route) if [ "${4:-} ${5:-}" = 'flush cache' ]; then flush_ipv6_routes; else "$@"; fi ;;
    ip:-6:neigh*) case $4 in del*) shift 2 && run_line ip "$@" ;; flush) flush_neighbours "$@" ;; *) "$@" ;; esac ;;
    ip:addr*:del*)
      dev_of "$@"
      shift 3
      case $1:${2:-} in *:*:*) false ;; */*:dev) holds_keep "$dev" ;; *) false ;; esac || { addr_del "$@"; return; } # IPv6 has no secondary addresses
      delete_address "$@" && own_address_first "$dev" ;;
    ip:addr*:add)
      dev_of "$@"
      "$@" || return
      case $4 in *:*) ;; */*) ! holds_keep "$dev" || { put_first "$dev" "$4" keep && own_address_first "$dev"; } ;; esac ;;
    ip:link:add) add_link "$@" && keep_ipv6 "$@" ;;
    ip:neigh*:flush) flush_neighbours "$@" ;;
    ip:neigh*:del*) if has_iproute2; then "$@"; else shift 3 && ip neigh flush to "$@" nud all; fi ;;
    *) if is_step "$1"; then call_step run_step "$@"; else "$@"; fi ;;
  esac
}
add_link() {
  said=$("$@" 2>&1) && return
  module=$* && module=${module##* type } && module=${module%% *}
  case $module in vlan) module=8021q ;; bond) module=bonding ;; esac
  case $said in *'Unknown device type'*) said="${said%.} (the kernel module \`$module\` is missing)" ;; esac
  say "$said"
  return 1
}
holds_keep() { [ -n "$keep" ] && addresses "$1" | while IFS=$TAB read -r _ a _; do ! within "${a%/*}" "$keep" || say yes; done | grep -q yes; }
# After its source address is deleted, keepalived stays in FAULT until the kernel announces an address. It ignores one that was added
# earlier. `change` announces an address without changing it.
wake_keepalived() {
  has_process keepalived || return 0
  say "$touched" | while IFS= read -r link; do each_fact "$(addresses "$link")" tell_again; done >/dev/null 2>&1
  return 0
}
tell_again() {
  case $1:$2 in secondary:* | */32) return ;; esac
  within "${2%/*}" "$keep" || ip -o -4 addr show dev "$link" | grep -F " $2 " | grep -qE ' (dynamic|deprecated) ' || { shift && ip addr change "$@" dev "$link"; }
}
try_line() { out=$(run_line "$@" 2>&1 </dev/null 3<&-) || { out="line $n: $*: $out"; return 1; }; wake_bird; }

