# shellcheck shell=dash
# pod-routes ADDRESS...: prints, for each address of a pod, the address of the node to which this one sends its packets.
. lib/addresses.sh

pod_routes() {
  are_addresses "$@" || usage "expected addresses, found \`$*\`"
  for pod; do
    way=$(ip -o route get "$pod" 2>/dev/null | sed -n 's/.* via \([^ ]*\) dev \([^ ]*\).*/\1 \2/p')
    [ -n "$way" ] || continue
    hop=${way% *} link=${way#* }
    mac=$(ip neigh show to "$hop" dev "$link" nud permanent | awk '$2 == "lladdr" { print $3 }')
    far=$([ -z "$mac" ] || bridge fdb show dev "$link" | awk -v mac="$mac" '$1 == mac && $2 == "dst" { print $3; exit }')
    say "pod-route $pod ${far:-$hop}"
  done
}

shift && pod_routes "$@"
