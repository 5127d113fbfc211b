# --- kernel state as facts, one per line: saved in `before`, compared, and restored one by one

# For awk: the bits of the network of ADDRESS/LENGTH, after a letter for its family. A network covers those that start with its text.
NETWORK_BITS='
function network_bits(text,  cidr, group, count, width, i, j, value, bits, gap) {
  split(text, cidr, "/")
  width = text ~ /:/ ? 16 : 8
  count = split(cidr[1], group, /[.:]/)
  for (i = 1; i <= count; i++) {
    if (group[i] == "" && !gap++) for (j = count; j < 8; j++) bits = bits "0000000000000000"
    value = 0
    for (j = 1; j <= length(group[i]); j++) value = value * (width == 8 ? 10 : 16) + index("123456789abcdef", substr(group[i], j, 1))
    for (j = width == 8 ? 128 : 32768; j >= 1; j /= 2) bits = bits "" int(value / j) % 2
  }
  return (width == 8 ? "a" : "b") substr(bits, 1, cidr[2])
}'
# Converts the output of `ip` to facts in the syntax that `ip` accepts. It makes one pass, because a host may have thousands of routes. Each
# input section starts with a line of \001 and its name: first the filters, then the output of `ip`. A fact is one of:
#   1 LINK up|down MTU MASTER MAC   2 LINK ADDRESS...   3 LINK ADDRESS that is the first of its network   4 [-6] RULE...   5 [-6] ROUTE...
#   6 SYSCTL VALUE   7 LINK NEIGHBOUR MAC|proxy|- permanent|proxy   8 LINK OPTION VALUE   9 LINK ENTRY of a bridge
FACTS=$NETWORK_BITS'
function joined(line, word) { return line "\t" word }
function plain(address) { sub(/\/(32|128)$/, "", address); return address }
function is_unrecorded(link) { return link ~ /'"$UNRECORDED_LINKS"'/ }
function address_of(text) { sub(/\/.*/, "", text); return text }
function is_of_pods(to,  network) {
  if (to ~ /\//) for (network in pods) if (index(network_bits(to), network) == 1) return 1
  return 0
}
# The kernel joins a static IPv6 gateway and the routers that a daemon has learnt into one route, and prints the attributes of the first.
function without_routers(  i, own, count, rest) {
  rest = substr($0, 8, index($0, " nexthop") - 8)
  for (i = 2; i < NF; i++) {
    if ($i == "metric" && $3 == "ra") rest = " proto static metric " $(i + 1) " pref medium"
    if ($i != "via") continue
    if ($(i + 1) !~ /^fe80:/) { own = $(i + 1) " dev " $(i + 3); count++ }
    else if (!count && $3 == "static") return
  }
  if ($0 ~ / onlink/) sub(/metric [0-9]+/, "& onlink", rest)
  if (count == 1) $0 = "default via " own rest
}
# A route of the network daemon without an interface. netifd keeps one for each delegated IPv6 prefix, which does not count.
function print_dead_end(  words) {
  if (daemon == "netifd" ? of : $0 !~ / proto static/) return
  words = (of ? "5 " of " " : "5 ") $0
  sub(/ error -?[0-9]+/, "", words)
  sub(/ +$/, "", words)
  gsub(/ +/, "\t", words)
  print words
}
/^\001/ { part = substr($1, 2); of = $2; mixed = part == "mixed"; next }
mixed { part = $1 !~ /^[0-9]+:$/ ? "routes" : $3 ~ /^inet6?$/ ? "addresses" : $3 ~ /^</ ? "" : "rules" }
part == "keep" && /\// { pods[network_bits($0)]; next }
part == "touched" || part == "keep" || part == "named" { set[part, part == "named" ? plain($0) : $0]; next }
part == "asked" { asked[$0]; next }
part == "facts" { print; next }
{ gsub(/\\\t/, " ") }
part == "links" {
  link = $2
  sub(/:$/, "", link)
  if (signed_routes) { '"$NOTE_SIGNERS"' }
  if (!(("touched", link) in set)) sub(/@[^@]*$/, "", link)
  if (!(("touched", link) in set)) next
  mtu = ""; master = mac = "-"
  for (i = 4; i < NF; i++) {
    if ($i == "mtu") mtu = $(i + 1)
    if ($i == "master") master = $(i + 1)
    if ($i ~ /^link\// && macs) mac = $(i + 1)
  }
  print "1\t" link "\t" ($3 ~ /[<,]UP[,>]/ ? "up" : "down") "\t" mtu "\t" master "\t" mac
  there[link]
}
part == "addresses" {
  link = $2; words = $4; rank = "primary"; v6 = $3 == "inet6"
  if (!(("touched", link) in set)) next
  sub(/\\.*/, "")
  if (v6 && $0 ~ / (dynamic|temporary|mngtmpaddr|scope (link|host))( |$)/) next # managed by routers, DHCP or the kernel
  # If restored, a lease would never expire, and a keepalived or kube-vip address would be on two hosts.
  if (own_only && (v6 ? guarded && $4 ~ /\/128$/ : $0 ~ / dynamic( |$)/ || $4 ~ /\/32$/) && !(("named", plain($4)) in set)) { passing[address_of($4)]; next }
  for (i = 5; i <= NF; i++) {
    if ($i == "secondary") rank = $i
    else if ($i == "noprefixroute") words = joined(words, $i)
    else if ($i == "peer" || $i == "metric" || !v6 && ($i == "brd" || $i == "scope")) { words = joined(joined(words, $i), $(i + 1)); i++ }
    else if (v6) { if ($i == "deprecated") words = joined(words, "preferred_lft\t0") }
    else if ($i == "proto") i++
    else if ($i !~ /^(dynamic|deprecated|permanent|tentative)$/ && $i != link) words = joined(words, "label\t" $i)
  }
  if (ranked) { print rank "\t" words; next }
  if (("keep", address_of($4)) in set) next
  print "2\t" link "\t" words
  if (rank == "primary" && !v6) print "3\t" link "\t" $4
}
part == "routes" {
  is_dead_end = $1 ~ /^(blackhole|unreachable|prohibit|throw)$/
  if (is_dead_end && daemon) print_dead_end()
  if (/^default proto (ra|static) .*nexthop via fe80:/) without_routers()
  if ((" " $0 " ") ~ / (table local|cache) /) next
  if (is_of_pods($1) && !(pod_routes && ($0 ~ / proto static / || ("named", plain($1)) in set))) next # flannel moves its own when nodes restart
  # The pod network has signed it, and moves it with the other node.
  if (/ via / && $1 != "default" && match($0, / proto [^ ]+/) && substr($0, RSTART + 7, RLENGTH - 7) in signs && !(("named", plain($1)) in set)) next
  if (of && (" " $0 " ") ~ / (expires|proto ra|proto dhcp|fe80::\/64|ff00::\/8) /) next # managed by routers, DHCP or the kernel
  ours = is_dead_end && (guarded || ("named", plain($2)) in set)
  if (guarded && (/ proto / && !/ proto (kernel|static) / || $1 in passing || ("keep", $1) in set)) next # of routing daemons and virtual addresses
  words = of ? "5\t" of : "5"; by_object = 0
  for (i = 1; i <= NF; i++) {
    if ($i == "dev" && ("touched", $(i + 1)) in set) ours = 1
    if ($i == "src" && ("keep", $(i + 1)) in set) next
    if (own_only && ($i == "src" && $(i + 1) in passing || $i == "proto" && $(i + 1) == "dhcp") && !(("named", plain($1)) in set)) next
    if ($i == "error") { i++; continue }
    if ($i ~ /^(linkdown|dead|pervasive|offload|trap|rt_offload|rt_trap|notify|\\)$/) continue
    if ($i == "nhid") by_object = 1
    # These come from the nexthop object, and the kernel rejects them together with its ID.
    if (by_object && $i == "nexthop") continue
    if (by_object && $i ~ /^(via|dev|weight)$/) { i += $(i + 1) == "inet6" ? 2 : 1; continue }
    words = joined(words, $i)
  }
  if (ours) print words
}
part == "rules" {
  sub(/:$/, "", $1)
  words = (of ? "4\t" of : "4") "\tpref\t" $1
  for (i = 2; i <= NF; i++) {
    if (($(i - 1) == "iif" || $(i - 1) == "oif") && is_unrecorded($i)) next
    if ($i == "[detached]") continue # marks a missing link; `ip` rejects it as input
    if ($i == "lookup" && $(i + 1) == "unspec") { i++; continue } # busybox prints this for a rule without a table
    words = joined(words, $i)
  }
  print words
}
part == "permanent" || part == "proxy" {
  if (part == "permanent" && !/PERMANENT/) next
  if (part == "proxy" && !/ proxy( |$)/) next # busybox does not support proxy entries, and lists all other entries instead
  link = mac = ""
  for (i = 2; i < NF; i++) { if ($i == "dev") link = $(i + 1); if ($i == "lladdr") mac = $(i + 1) }
  entry[link "\t" $1 "\t" part] = part == "proxy" ? part : mac
}
part == "entries" { sub(/^[ \t]+/, ""); sub(/[ \t]+$/, ""); print "9\t" of "\t" $0 }
END {
  if (part != "end") exit 1 # the input is incomplete
  for (key in set) { split(key, pair, SUBSEP); if (pair[1] == "touched" && pair[2] != "" && !ranked && !(pair[2] in there)) print "1\t" pair[2] "\t-" }
  for (key in asked) {
    split(key, ask, "\t")
    if (!is_unrecorded(ask[1])) print "7\t" ask[1] "\t" ask[2] "\t" (key in entry ? entry[key] : "-") "\t" ask[3]
  }
  if (last_line) print last_line
}'
show() { while IFS= read -r row; do say "$row"; done <"$1"; }
addresses() { # of link $1, in their order: primary|secondary ADDRESS and the words that add it again
  { part touched && say "$1" && part addresses && ip -o -4 addr show dev "$1"; part end; } 2>/dev/null | awk -v ranked=1 "$FACTS"
}
# Prints forwarding entries that are not learnt. Multicast groups are skipped, because they come and go. On a tunnel, `permanent` and
# `static` are equivalent, and plans use only `static`. The kernel lists the host's own MAC addresses under the bridge or a port,
# depending on which had them first; only records of older versions include those.
entries() {
  own_macs=''
  [ ! -s "$R/bridges" ] || own_macs=$(ip -o link show | sed -n 's,.* link/ether \([^ ]*\).*,\1,p')
  bridge fdb show dev "$1" | OWN=$own_macs awk '/static/ || /permanent/ && !index(ENVIRON["OWN"], $1)' |
    sed -e '/^33:33:[0-9a-f:]* self/d' -e '/^01:00:5e:[0-9a-f:]* self/d' -e 's/ self permanent/ self static/'
  bridge vlan show dev "$1"
}
# Prints the facts and the daemon's routes without an interface, which facts include only if a command names them.
daemon_view() { view '' "$daemon"; }
view() { read_view "$@" && { [ -z "$facts" ] || say "$facts"; }; }
# Sets facts. The line `~` sorts last, and shows that every process of the pipeline has done its work.
read_view() { # [with_virtual [DAEMON]]
  local macs='' families='' own_only='' pod_routes='' signed_routes='' guarded='' asks=''
  ! is_guarded || guarded=1
  [ ! -e "$R/own-only" ] || [ -n "${1:-}" ] || own_only=1 # records of older versions include leases and virtual addresses
  [ ! -e "$R/pod-routes" ] || pod_routes=1 # and they lack static routes to pods
  [ ! -e "$R/signed-routes" ] || signed_routes=1 # but have those that Cilium has added outside the fleet's pod network
  [ ! -e "$R/macs" ] || macs=1
  [ ! -e "$R/ipv6" ] || families=-6 # records of versions without IPv6 support have no IPv6 facts
  facts=$({
    part touched && say "$touched" && part keep && say "$keep" && part named && show "$R/words"
    part asked && show "$R/neighbours" && each_line "$R/forward" asked_neighbour && each_line "$R/revert" asked_neighbour
    if [ -n "$asks" ] || [ -s "$R/neighbours" ]; then
      part permanent && ip neigh show
      part proxy && ip neigh show proxy
    fi
    rules=rule
    ! { get "$R/services" && [ "$got" = yes ]; } || rules=''
    part links && ip -o link show
    part mixed && show_all -4 addr $rules route
    [ -z "$families" ] || { part mixed -6 && show_all -6 addr $rules route; }
    [ ! -e "$R/bridges" ] || say "$touched" | while IFS= read -r link; do part entries "$link" && entries "$link"; done
    part facts
    each_line "$R/forward" view_sysctl
    each_line "$R/revert" view_sysctl
    [ ! -e "$R/options" ] || each_line "$R/options" view_option
    part end
  } 2>/dev/null | awk -v last_line='~' -v macs="$macs" -v own_only="$own_only" -v pod_routes="$pod_routes" -v signed_routes="$signed_routes" \
    -v guarded="$guarded" -v daemon="${2:-}" "$FACTS" | sort -u)
  case $facts in '~') facts='' ;; *"$NL~") facts=${facts%"$NL~"} ;; *) facts='' && return 1 ;; esac
}
save_view() { { view >"$R/$1.new" && { [ -s "$R/$1.new" ] || [ ! -s "$R/before" ]; } && mv -f "$R/$1.new" "$R/$1"; } 2>/dev/null; }
# show_all FAMILY OBJECT...: in one process, if `ip` has batches. After a batch that fails halfway, some lines come twice.
# In iproute2 before 4.13, `route` ends a batch, and before 4.2, `link` changes its family.
show_all() {
  family=$1 queries=''
  shift
  for object; do
    case $object in route) queries="${queries}route show table all$NL" ;; *) queries="$queries$object show$NL" ;; esac
  done
  ip -o "$family" -batch - <<END || printf %s "$queries" | while read -r query; do ip -o "$family" $query; done
$queries
END
}
# Prints the permanent and proxy entries of the links in $touched: LINK ADDRESS permanent|proxy.
fixed_neighbours() {
  { part touched && say "$touched" && part permanent && ip neigh show; part proxy && ip neigh show proxy; } 2>/dev/null | awk -v OFS="$TAB" '
    /^\001/ { part = substr($1, 2); next }
    part == "touched" { touched[$0]; next }
    $2 == "dev" && $3 in touched && (part == "proxy" ? / proxy( |$)/ : /PERMANENT/) { print $3, $1, part }'
}
asked_neighbour() { # the neighbour entry that a command will change
  [ "${2:-}" != -6 ] || { shift 2 && set -- ip "$@"; }
  case $1:${2:-}:${3:-} in
    ip:neigh*:flush) ;;
    ip:neigh*:*)
      asks=1
      dev_of "$@"
      case $4 in proxy) say "$dev$TAB$5${TAB}proxy" ;; *) say "$dev$TAB$4${TAB}permanent" ;; esac ;;
  esac
}
# A link whose MTU falls below 1280 loses all IPv6, its settings too, and comes back with the default ones.
has_ipv6() { [ -d "/proc/sys/net/ipv6/conf/$1" ]; }
ipv6_settings() { # of link $1: LINK NAME VALUE
  (cd "/proc/sys/net/ipv6/conf/$1" 2>/dev/null && set +f && grep -s '' -- *) | while IFS=: read -r name value; do say "$1$TAB$name$TAB$value"; done
}
view_option() { # option $2 of link $1; `ip -d` prints options in the syntax that sets them
  ip -d -o link show dev "$1" 2>/dev/null | awk -v link="$1" -v word="$2" '
    / stp_state [12] / && word ~ /^(forward_delay|hello_time|max_age|ageing_time)$/ { exit } # under STP they are those of the root bridge
    { for (i = 1; i < NF; i++) if ($i == word) print "8\t" link "\t" word "\t" $(i + 1) }'
}
view_sysctl() {
  [ "$1" != sysctl ] || ! sysctl_path "${3%%=*}" || say "6$TAB${3%%=*}$TAB$(tr '\t' ' ' <"$path")"
}
