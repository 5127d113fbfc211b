# shellcheck shell=sh
# Sets up a tunnel with the interface, routes and rules of Tailscale (wgengine/router/router_linux.go).
# Arguments: this host's address in the tunnel, the peer's, and the peer's address in the LAN.
set -e

# Passes packets between the tun device and UDP port 41641. 0x400454ca is TUNSETIFF, and 0x1001 is IFF_TUN | IFF_NO_PI.
cat >/run/tunnel.pl <<'END'
use IO::Socket::INET;
open(my $tun, "+<", "/dev/net/tun") or die $!;
ioctl($tun, 0x400454ca, my $request = pack("Z16 s x22", "tailscale0", 0x1001)) or die $!;
my $udp = IO::Socket::INET->new(Proto => "udp", LocalPort => 41641, PeerAddr => "$ARGV[0]:41641") or die $!;
my ($from, $to) = fork() ? ($tun, $udp) : ($udp, $tun);
while (1) {
  my $packet;
  syswrite($to, $packet) if sysread($from, $packet, 65535);
  last if $!{EBADFD};
}
END
ip tuntap add tailscale0 mode tun
systemd-run --quiet --unit tunnel perl /run/tunnel.pl "$3"
ip link set tailscale0 up mtu 1280
ip addr add "$1/32" dev tailscale0
ip route add "$2" dev tailscale0 table 52
ip route add 100.100.100.100 dev tailscale0 table 52
ip rule add pref 5210 fwmark 0x80000/0xff0000 lookup main
ip rule add pref 5230 fwmark 0x80000/0xff0000 lookup default
ip rule add pref 5250 fwmark 0x80000/0xff0000 unreachable
ip rule add pref 5270 lookup 52
