#!/bin/sh
# An IPv6-only site with OpenSSH servers. Run it in new PID, mount and network namespaces, in an empty directory; it ends with its input.
#
#   a, b --lan-- r --dmz-- c        r --wan-- up, which has no login and only a link-local address
set -eu
mkdir -p etc/network etc/ssh
cp -a /etc/alternatives /etc/protocols /etc/ld.so.cache etc/
[ ! -d /etc/iproute2 ] || cp -a /etc/iproute2 etc/
printf 'root:*:0:0::/nonexistent:/bin/sh\nsshd:*:99:99::/run/sshd:/bin/false\n' >etc/passwd
echo 'hosts: files' >etc/nsswitch.conf
echo ID=debian >etc/os-release
mount --bind etc /etc
mount -t tmpfs tmpfs /run
mkdir /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/key
echo "* $(cat /etc/ssh/key.pub)" >/etc/ssh/ssh_known_hosts
echo 'IdentityFile /etc/ssh/key' >/etc/ssh/ssh_config
printf '%s\n' 'Port 2222' 'HostKey /etc/ssh/key' 'AuthorizedKeysFile /etc/ssh/key.pub' 'StrictModes no' 'PidFile none' \
  'KexAlgorithms curve25519-sha256' >/etc/ssh/sshd_config

for segment in lan dmz wan; do ip link add $segment up type bridge mcast_snooping 0; done
for host in a b c r up; do
  ip netns add $host
  mkdir -p /etc/netns/$host/network
  ip netns exec $host sysctl -qw net.ipv6.conf.default.accept_dad=0 net.ipv4.ip_forward=0
  ip -n $host link set lo up
done

# HOST LINK SEGMENT ADDRESS [GATEWAY]
plug() {
  ip link add "p$1$2" master "$3" up type veth peer name "$2" netns "$1"
  ip -n "$1" link set "$2" up
  ip -n "$1" address add "$4/64" dev "$2"
  [ $# = 4 ] || ip -n "$1" route add default via "$5" dev "$2" onlink
  printf 'auto %s\niface %s inet6 static\n  address %s/64\n%s\n' "$2" "$2" "$4" "${5:+  gateway $5}" >>"/etc/netns/$1/network/interfaces"
}
plug a eth0 lan fd00:1::a fd00:1::1
plug b eth0 lan fd00:1::b fd00:1::1
plug c eth0 dmz fd00:2::c fd00:2::1
plug r eth0 lan fd00:1::1
plug r eth1 dmz fd00:2::1
plug r eth2 wan fd00:3::2 fe80::1
plug up eth0 wan fe80::1
ip netns exec r sysctl -qw net.ipv6.conf.all.forwarding=1

for host in a b c r; do
  ip netns exec $host unshare --uts sh -ec '
    hostname $0
    for folder in /root /home /opt /srv /var /usr/local; do [ ! -d $folder ] || mount -t tmpfs tmpfs $folder; done
    exec /usr/sbin/sshd' $host
done
echo ready
cat >/dev/null
