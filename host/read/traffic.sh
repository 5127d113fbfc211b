# shellcheck shell=sh
# shellcheck disable=SC2016 # the dollars in single quotes are those of awk
# Prints a host's sockets and tracked connections, for `collect`. Needs only busybox, and changes nothing.
# Each table gives at most $1 rows. Ten times as many are counted, in a row `more COUNT`.
# A row `unread COUNT` counts the tracked connections that cannot be listed. A row `login` has this login's SSH_CONNECTION.

most=$1
count_file=/proc/sys/net/netfilter/nf_conntrack_count

# The kernel needs seconds to print a table with a million entries. Old versions of busybox have another `timeout`, or none.
briefly=''
if timeout 5 true 2>/dev/null; then briefly='timeout 5'; fi

# Prints the rows that the awk program $1 passes to `row`, up to the limit. It replaces the subshell at the end of a pipe.
rows() {
  exec awk -v most="$most" -v protocol="${2:-}" '
    function row(text) { if (++count <= most) print text; if (count >= 10 * most) exit }
    END { if (count > most) print "more", count - most }
    '"$1"
}

# Ubuntu's kernels lack the file. k3s bundles the tool, which would load the module on a host that tracks nothing.
tracked() {
  if [ -r /proc/net/nf_conntrack ]; then
    $briefly cat /proc/net/nf_conntrack
  elif [ -e "$count_file" ]; then
    PATH=$PATH:$K3S_BIN
    command -v conntrack >/dev/null || add_node_tools
    if conntrack -C >/dev/null; then
      $briefly conntrack -L -f ipv4
      $briefly conntrack -L -f ipv6
    else
      echo "unread $(cat "$count_file")"
    fi
  fi
}

exec 2>/dev/null
[ -r /proc/net/tcp ] && command -v awk >/dev/null || exit 1

# Sockets have their addresses in the CPU's byte order, which is the sixth byte of any program: EI_DATA in elf(5).
header=$(head -c 6 /bin/sh | tr '\001\002' lb)
echo "order ${header#?????}"
awk '{ print "ephemeral", $1, $2 }' /proc/sys/net/ipv4/ip_local_port_range
for table in tcp tcp6 udp udp6; do
  $briefly cat "/proc/net/$table" | rows 'NR > 1 { row("socket " protocol " " $2 " " $3 " " $4 " " $7) }' "${table%6}"
done
tracked | rows '$1 == "unread" { row($0) }
  /(^| )(tcp|udp) / && !/UNREPLIED/ { sub(/^ipv. +[0-9]+ /, ""); row("tracked " $0) }'
echo "login ${SSH_CONNECTION:-}"
echo end
