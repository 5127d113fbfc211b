# shellcheck shell=sh
# Prints what a host depends on being told, and what it tells others. Needs only busybox, sends nothing and changes nothing.
# The arguments are pairs: patterns of files, and an expression for the lines of those that may hold the name of a server.

exec 2>/dev/null
{
  echo @address && ip -o addr show
  echo @route4 && ip -4 route show
  echo @route6 && ip -6 route show
} | awk '/^@/ { kind = substr($0, 2); next } { print kind, $0 }'
# The addresses of these clients may look static. Any user can fake a command line, which only leads to one more question.
grep -lsxE 'dhclient|udhcpc|busybox' /proc/[0-9]*/comm | while read -r file; do
  # Unlike its namespace's link, this file of another user's process can be read.
  # shellcheck disable=SC3013 # dash and busybox have it
  if [ "${file%comm}net/dev" -ef /proc/self/net/dev ]; then echo "client $(tr '\0' ' ' <"${file%comm}cmdline")"; fi
done | grep -E '^client ([^ ]*busybox )?[^ ]*(dhclient|udhcpc) '
# UDP 53 and 67, other than on 127.0.0.0/8 and ::1.
cat /proc/net/udp /proc/net/udp6 | awk '$2 ~ /:00(35|43)$/ && $2 !~ /^(......7F|7F......|0*10*):/ { print "serves", substr($2, length($2) - 3) }'
grep -q 1 /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding && echo forwards
# The user and password of a URL go first, because they may have characters that end a match.
while [ $# -ge 2 ]; do
  for file in $1; do
    if [ -f "$file" ]; then sed 's|://[^[:blank:]/]*@|://|; s/#.*//' "$file" | grep -oE -e "$2" | sed "s|^|held $file |; 200q"; fi
  done
  shift 2
done
exit 0
