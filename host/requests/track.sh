# shellcheck shell=dash
# track load|loaded: enters the TCP connections on standard input into connection tracking, unless it has them. Each line is
# `CLIENT PORT SERVER PORT`. With `loaded`, a kernel that has not loaded that module is left alone. Prints `tracked` if they are entered.
# Otherwise it prints `seen-only` if the host tracks the connections that it sees, and `untracked` if it tracks nothing.
#
# The kernel takes the first packet that it sees of a connection for the start of a new one. A stateful firewall that is loaded over an idle
# connection therefore drops what the server sends next, until the client happens to speak.
. 0-start.sh

track() {
  local settings=/proc/sys/net/netfilter connections
  connections=$(grep -xE '[0-9a-f.:]+ [0-9]+ [0-9a-f.:]+ [0-9]+')
  if [ "${1:-}" != load ] && [ ! -e "$settings/nf_conntrack_count" ]; then
    say untracked
  elif say "$connections" | perl -e "$TRACK_CONNECTIONS" 2>/dev/null || say "$connections" | track_by_tool 2>/dev/null; then
    say tracked
  elif grep -qs '^[1-9]' "$settings/nf_conntrack_count"; then
    say seen-only
  else
    say untracked
  fi
}
track_by_tool() {
  local client client_port server server_port
  PATH=$PATH:$K3S_BIN
  conntrack -C >/dev/null || return
  while read -r client client_port server server_port; do
    conntrack -I -p tcp -s "$client" --sport "$client_port" -d "$server" --dport "$server_port" --state ESTABLISHED \
      -u SEEN_REPLY,ASSURED -t 432000 >/dev/null
  done
  return 0
}
# `conntrack -I` by ctnetlink (linux/netfilter/nfnetlink_conntrack.h), with the default timeout of five days. The sequence numbers are not
# known, so both directions get IP_CT_TCP_FLAG_BE_LIBERAL, as when the kernel picks a connection up. 17 is EEXIST.
# shellcheck disable=SC2016 # these are perl's variables
TRACK_CONNECTIONS='
use Socket qw(:all);
sub field { pack "S S a* x!4", 4 + length $_[1], @_ }
sub nest { field(0x8000 | shift, join "", @_) }
sub tuple {
  my ($kind, $from, $from_port, $to, $to_port) = @_;
  my $first = length $from == 4 ? 1 : 3;
  nest($kind, nest(1, field($first, $from), field($first + 1, $to)),
    nest(2, field(1, "\6"), field(2, pack "n", $from_port), field(3, pack "n", $to_port)));
}
socket(my $socket, 16, SOCK_RAW, 12) or exit 1;
while (<STDIN>) {
  my ($client, $client_port, $server, $server_port) = split or next;
  my $family = $client =~ /:/ ? AF_INET6 : AF_INET;
  $_ = inet_pton($family, $_) for $client, $server;
  my $entry = pack("C x3", $family) . tuple(1, $client, $client_port, $server, $server_port) .
    tuple(2, $server, $server_port, $client, $client_port) . field(3, pack "N", 14) . field(7, pack "N", 432000) .
    nest(4, nest(1, field(1, "\3"), field(4, "\10\10"), field(5, "\10\10")));
  send($socket, pack("L S S x8", 16 + length $entry, 0x100, 0x605) . $entry, 0, pack "S x10", 16) or exit 1;
  recv($socket, my $reply, 1024, 0);
  my $error = -unpack "x16 l", $reply;
  exit 1 if $error && $error != 17;
}'

shift && track "$@"
