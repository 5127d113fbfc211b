# shellcheck shell=dash
# ARP probes, with whatever tool the host has.
. 0-start.sh

# LINK,ADDRESS...: asks for all at once. Prints each word, and the MAC address that answers, or `none`, or `unsent`.
who_has() {
  local pair
  for pair; do checked_probe "$pair" || usage "expected LINK,ADDRESS, found \`$pair\`"; done
  for pair; do say "$pair $(ask_arp "${pair%%,*}" "${pair#*,}" 2>/dev/null </dev/null)" & done
  wait
}
checked_probe() {
  case $1 in -* | ,* | *,*[!0-9a-f.:,]*) return 1 ;; *,?*.?*.?*.?*) ;; *) return 1 ;; esac
}
# A probe has no source address (RFC 5227), so it works in any subnet and changes no cache. Habets' arping has other options.
ask_arp() { # LINK ADDRESS
  local tool said link
  link=$(ip -o link show dev "$1")
  for tool in arping 'busybox arping' perl; do
    case $($tool --help 2>&1) in *ThomasH* | *Habets*) continue ;; *[Uu]sage*) ;; *) continue ;; esac
    # Nothing answers on a link that is not connected yet. `none` tells pre-flight that the host can ask once it is.
    case $link in *LOWER_UP*) ;; *) say none && return ;; esac
    case $tool in
      perl) said=$(perl -e "$ARP_PROBE" "${link%%:*}" "$2") ;;
      *) said=$($tool -D -c 1 -w 1 -I "$@" & pause; $tool -D -c 1 -w 1 -I "$@"; wait) ;;
    esac
    case $said in
      *'reply from'*) said=${said#*reply from*\[} && say "${said%%\]*}" | tr A-F a-f && return ;;
      *'Sent '[1-9]*) say none && return ;;
    esac
  done
  ask_kernel "$@"
}
# `arping -D` for Debian and Ubuntu, which always have perl, but few of its modules. It takes an interface's index and an address. 17 and 3
# are AF_PACKET and SOCK_RAW, and a packet of type 3 is for another host or VLAN (packet(7)).
# shellcheck disable=SC2016 # these are perl's variables
ARP_PROBE='
my $ip = pack "C4", split /\./, $ARGV[1];
socket(S, 17, 3, 0) && bind(S, pack "S n i x12", 17, 0x806, $ARGV[0]) or exit 1;
my $mac = substr getsockname(S), 12, 6;
vec(my $watched, fileno S, 1) = 1;
for (1, 2) {
  send(S, pack("a6 a6 n3 C2 n a6 x10 a4 x18", "\xff" x 6, $mac, 0x806, 1, 0x800, 6, 4, 1, $mac, $ip), 0) or exit 1;
  for (my $left = 0.5; $left > 0;) {
    (my $found, $left) = select(my $ready = $watched, undef, undef, $left);
    last if $found < 1;
    my $from = recv(S, my $frame, 60, 0);
    next if length $frame < 42 || vec($from, 10, 8) == 3;
    my ($owner, $address) = unpack "x22 a6 a4", $frame;
    next if $address ne $ip || $owner eq $mac;
    print "reply from [", join(":", unpack "(H2)6", $owner), "]";
    exit;
  }
}
print "Sent 2"'
# The last resort. The kernel would ask for an address of its own in that address's name, and so draw its traffic. Outside the link's
# subnets it asks from a foreign address, which an owner's rp_filter may drop, so only an answer counts there.
ask_kernel() { # LINK ADDRESS
  local entry routed=''
  case $(ip neigh show to "$2" dev "$1"; ip -o addr show to "$2") in *PERMANENT* | *inet*) say unsent && return ;; esac
  ip neigh flush to "$2" dev "$1" nud all >/dev/null
  if ! ip neigh replace "$2" dev "$1" use; then
    # busybox and older versions of `ip` need a packet for that, which must not go to a gateway.
    case $(ip route get "$2" oif "$1") in *' via '*) ip route add "$2" dev "$1" && routed=yes ;; esac
    ping -c 1 -W 1 -t 1 -I "$1" "$2" >/dev/null &
  fi
  sleep 1
  entry=$(ip neigh show to "$2" dev "$1")
  [ -z "$routed" ] || ip route del "$2" dev "$1"
  ip neigh flush to "$2" dev "$1" nud all >/dev/null
  case $entry in
    *lladdr*) entry=${entry#*lladdr } && say "${entry%% *}" ;;
    *INCOMPLETE* | *FAILED*) if ip route show dev "$1" to match "$2" | grep -v ' via ' | grep -q ' src '; then say none; else say unsent; fi ;;
    *) say unsent ;;
  esac
}
