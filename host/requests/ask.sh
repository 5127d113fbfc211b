# shellcheck shell=dash
# ask WORD...: what this host would be told: names, leases and router advertisements. It asks all at once, and configures nothing.
# Prints a line `WORD ANSWER` for each answer, and `WORD unsent` if there is no tool for the question. The words are `name,NAME`,
# `offer,LINK,ADDRESS`, `inform,LINK,ADDRESS[,SERVER]` and `routers,LINK[,ROUTER...]`, and the answers are addresses, or packets in hex.
. 0-start.sh
. 1-waits.sh
. 6-boot.sh
. 6-leases.sh

ask() {
  local word
  for word; do
    case $word in
      *,-* | *[!A-Za-z0-9_.:,@+-]*) ;;
      name,?* | offer,?*,?* | inform,?*,?* | routers,?*) continue ;;
    esac
    usage "expected a question, found \`$word\`"
  done
  case " $*" in *' name,'*) forget_names >/dev/null 2>&1 </dev/null ;; esac
  # shellcheck disable=SC2086 # the word is split at its commas
  for word; do (IFS=, && set -- ask_$word && IFS=$SPACES && "$@" 2>/dev/null </dev/null | sed "s/^/$word /") & done
  wait
}
briefly() { if timeout 1 true 2>/dev/null; then timeout 8 "$@"; else "$@"; fi; }
forget_names() {
  if is_own_systemd && systemctl is-active -q systemd-resolved; then briefly resolvectl flush-caches; fi
  if [ -S /run/nscd/socket ]; then briefly nscd -i hosts; fi
}
# As programs do it, by nsswitch.conf(5). busybox has no getent, and its nslookup ignores /etc/hosts.
ask_name() { # NAME
  if command -v getent >/dev/null; then
    briefly getent ahosts "$1" | awk '!seen[$1]++ { print $1 }'
  else
    briefly ping -c 1 -W 1 -t 1 "$1" | sed -n '1s/^PING [^ (]* *(\([0-9a-f.:]*\)).*/\1/p'
  fi
}
# What a server offers at the next boot. No request follows, so no lease changes.
ask_offer() { # LINK ADDRESS
  local link="$1"
  if by_perl "$DHCP_PROBE" "$1" 1 "$2" '' "$(uname -n)"; then return; fi
  if ! find_script_client; then
    say unsent
  elif ask_second_client; then
    say "$leased" | sed 's/^/lease /'
  fi
}
# What a server says to a client that has its address. Without SERVER, all servers are asked.
ask_inform() { # LINK ADDRESS [SERVER]
  by_perl "$DHCP_PROBE" "$1" 8 "$2" "${3:-}" "$(uname -n)" || say unsent
}
# Solicits advertisements, and waits for those of these routers.
ask_routers() { # LINK [ROUTER...]
  by_perl "$ROUTER_PROBE" "$@" || say unsent
}
by_perl() { # SCRIPT LINK ARGUMENT...
  local script="$1" index
  index=$(ip -o link show dev "$2")
  shift
  perl -e "$PROBE_FUNCTIONS$script" "${index%%:*}" "$@"
}
# `converse` sends once a second, and prints each answer in hex. After the last one that it waits for, others get a moment. Only modules
# of Debian's essential package perl-base are used.
# shellcheck disable=SC2016 # these are perl's variables
PROBE_FUNCTIONS='
use Socket qw(:all);
my ($index, $link) = splice @ARGV, 0, 2;
sub converse {
  my ($socket, $seconds, $send, $read, @awaited) = @_;
  my %missing = map { $_ => 1 } @awaited;
  my $is_done;
  vec(my $watched, fileno $socket, 1) = 1;
  for (1 .. $seconds) {
    $send->();
    for (my $left = 1; $left > 0;) {
      (my $found, $left) = select(my $ready = $watched, undef, undef, $left);
      last if $found < 1;
      my $from = recv($socket, my $packet, 1800, 0);
      my ($sender, $answer) = $read->($from, $packet) or next;
      print "$sender ", unpack("H*", $answer), "\n";
      delete $missing{$sender};
      ($is_done, $left) = (1, 0.2) if !%missing && !$is_done;
    }
    last if $is_done;
  }
}'
# Takes the type of message (RFC 2131), the address, a server and the host's name. As with real clients, a broadcast bypasses the host's
# firewall, and a packet to one server does not. Neither socket takes a packet away from the real client.
# shellcheck disable=SC2016
DHCP_PROBE='
my ($type, $address, $server, $name) = @ARGV;
my ($own, $none, $id) = (inet_aton($address), "\0" x 4, pack "N", rand 2**32);
socket(my $socket, 17, SOCK_DGRAM, 0) or exit 1;
# Only UDP to port 68 is queued, because the link may be busy (SO_ATTACH_FILTER).
my $filter = pack "(S C C L)*", 0x30,0,0,9, 0x15,0,4,17, 0xb1,0,0,0, 0x48,0,0,2, 0x15,0,1,68, 6,0,0,1800, 6,0,0,0;
setsockopt($socket, SOL_SOCKET, 26, pack "S x![P] P56", 7, $filter);
bind($socket, pack "S n i x12", 17, 0x800, $index) or exit 1;
my $mac = substr getsockname($socket), 12, 6;
my $options = pack "C3 (C C/a)*", 53, 1, $type, 55, pack("C*", 1, 3, 6, 15, 119, 121), 57, pack("n", 1400), 12, $name =~ s/\..*//r,
  $type == 1 ? (50, $own) : ();
my $message = pack "C4 a4 x4 a4 x12 a16 x192 N a128", 1, 1, 6, 0, $id, $type == 1 ? $none : $own, $mac, 0x63825363, "$options\xff";
my $packet = pack("n4", 68, 67, 8 + length $message, 0) . $message;
my $to = pack "S n i x3 C a8", 17, 0x800, $index, 6, "\xff" x 6;
if ($server) {
  socket(my $routed, AF_INET, SOCK_RAW, IPPROTO_UDP) or exit 1;
  setsockopt($routed, SOL_SOCKET, 26, pack "S x![P] P56", 7, $filter);
  bind($routed, pack_sockaddr_in(0, $own)) or exit 0;
  ($socket, $to) = ($routed, pack_sockaddr_in(0, inet_aton($server)));
} else {
  my $head = pack "C2 n x4 C2 x2 a4 N", 0x45, 0, 20 + length $packet, 64, 17, $type == 1 ? $none : $own, 0xffffffff;
  my $sum = unpack "%32n*", $head;
  $sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
  substr($head, 10, 2) = pack "n", ~$sum & 0xffff;
  $packet = $head . $packet;
}
# Before an offer, a server may ping the address for 3 s.
converse($socket, $type == 1 ? 5 : 2, sub { send($socket, $packet, 0, $to) }, sub {
  my $reply = substr $_[1], 4 * (ord($_[1]) & 15) + 8;
  ord($reply) == 2 && substr($reply, 4, 4) eq $id ? (inet_ntoa(substr $_[1], 12, 4), $reply) : ();
});'
# Takes the routers to wait for. One may hold its answer back for 3.5 s (RFC 4861, 6.2.6). Like the kernel and the daemons, this socket
# gets only what the firewall lets in.
# shellcheck disable=SC2016
ROUTER_PROBE='
socket(my $socket, AF_INET6, SOCK_RAW, 58) or exit 1;
setsockopt($socket, SOL_SOCKET, 25, "$link\0") && setsockopt($socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 255) or exit 0;
my $to = pack_sockaddr_in6(0, inet_pton(AF_INET6, "ff02::2"), $index);
converse($socket, 5, sub { send($socket, pack("C x7", 133), 0, $to) }, sub {
  ord($_[1]) == 134 ? (inet_ntop(AF_INET6, (unpack_sockaddr_in6($_[0]))[1]), $_[1]) : ();
}, @ARGV);'

shift && ask "$@"
