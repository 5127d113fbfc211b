
# --- kubeadm: addresses in certificates, manifests, kubeconfigs and ConfigMaps

# The API server listens on all addresses. While a server has both, also in its certificate, its clients can move in any order.
KUBE=/etc/kubernetes
KUBELET_FLAGS=/var/lib/kubelet/kubeadm-flags.env

kubeadm_line() {
  deed=${1#kubeadm-}
  shift
  open_kubeadm "$@"
  "kubeadm_$deed" "$@"
}
open_kubeadm() {
  open_node kubelet
  PATH=$PATH:/usr/local/bin:/opt/bin # sudo may have left them out
  pairs=$* api_port=$(manifest_flag kube-apiserver secure-port)
  node_name=$({ flag hostname-override hostname-override && uname -n; } | head -n 1 | tr '[:upper:]' '[:lower:]')
}
checked_kubeadm_line() {
  services=no trouble="line $n: \`$*\` is not a node command"
  empty "$R/node"
  case $1:$# in kubeadm-snapshot:1 | kubeadm-handover:1 | kubeadm-certify:[123]) ;; *:1) return 1 ;; kubeadm-move:*[13579] | kubeadm-cluster:*[13579]) ;; *) return 1 ;; esac
  shift
  are_addresses "$@" && trouble=''
}
are_addresses() { for word; do case $word in *[!0-9a-f.:]*) return 1 ;; *:*:*) ;; *[!0-9.]*) return 1 ;; ?*.?*.?*.?*) ;; *) return 1 ;; esac; done; }
family_of() { case $1 in *:*) say -6 ;; *) say -4 ;; esac; }
has_manifest() { [ -f "$KUBE/manifests/$1.yaml" ]; }
manifest_flag() { sed -n "s/^ *- [\"']*--$2=\([^\"'[:space:]]*\).*/\1/p" "$KUBE/manifests/$1.yaml" 2>/dev/null | tail -n 1; }
# Asks this server itself, because admin.conf may name one that is down.
own_api() { kubectl --kubeconfig "$KUBE/admin.conf" --server "https://127.0.0.1:${api_port:-6443}" --tls-server-name kubernetes --request-timeout 10s "$@"; }
# Replaces file $1 by the output of the rest, which reads it. The kubelet runs each file among the manifests, unless it starts with a dot.
filter_file() {
  whole=$(readlink -f "$1") && draft=${whole%/*}/.${whole##*/}.pointsman && shift || return
  cp -p "$whole" "$draft" && "$@" <"$whole" >"$draft" && sync -d "$draft" && mv -f "$draft" "$whole" && sync -d "${whole%/*}" || { rm -f "$draft"; return 1; }
}

# kubeadm-snapshot: saves etcd's data. Only etcd's image has etcdctl, and it can write only to the data directory.
kubeadm_snapshot() {
  data=$(manifest_flag etcd data-dir) && mkdir -p "$ETCD_SNAPSHOTS" || return
  has_room_for_snapshot "$data" || { say "too little space for a snapshot of etcd in $data and $ETCD_SNAPSHOTS"; return 1; }
  said=$(own_api --request-timeout "$(start_seconds)s" -n kube-system exec "etcd-$node_name" -- \
    etcdctl --endpoints "https://$(etcd_host):2379" --cacert "$authority" --cert "$client.crt" --key "$client.key" snapshot save "$data/pointsman.db" 2>&1) ||
    { say "cannot save a snapshot of etcd: ${said##*"$NL"}"; return 1; }
  mv -f "$data/pointsman.db" "$ETCD_SNAPSHOTS/.pointsman" && mv -f "$ETCD_SNAPSHOTS/.pointsman" "$ETCD_SNAPSHOTS/$ID.db"
}

# kubeadm-certify [ADDRESS [VIRTUAL]]: adds the addresses to the certificates of the API server and etcd, or restores them. Both read them again
# without a restart. kubeadm would replace key and certificate, which is not atomic, and drop names that its configuration lacks.
kubeadm_certify() {
  for leaf in $(leaves); do
    file=$KUBE/pki/$leaf.crt kept=$R/${leaf#*/}
    if [ $# != 0 ]; then
      cp "$file" "$kept.old" && sign_again "$KUBE/pki/$leaf" "$*" >"$kept.new" && to_disk && filter_file "$file" cat "$kept.new" ||
        { say "cannot add $1 to $file"; return 1; }
    elif cmp -s "$file" "$kept.new"; then # one that was renewed since has another key
      filter_file "$file" cat "$kept.old" || return
    fi
  done
  [ $# = 0 ] || { served=$1 && patiently $(($(start_seconds) / 2)) is_serving; } || { say "the API server does not use its new certificate: ${said##*"$NL"}"; return 1; }
}
leaves() { say apiserver && { ! has_manifest etcd || say etcd/server etcd/peer; }; }
is_serving() { said=$(own_api --tls-server-name "$served" --request-timeout 3s get --raw /readyz 2>&1) || { sleep 1; return 1; }; }
# Prints certificate $1 with the same key, subject and dates, and the addresses in $2. OpenSSL before 3.0 signs only self-signed certificates.
sign_again() {
  openssl x509 -in "$1.crt" -noout -ext subjectAltName,extendedKeyUsage | awk -v new="$2" '
    BEGIN { print "keyUsage=critical,digitalSignature,keyEncipherment\nbasicConstraints=critical,CA:FALSE\nauthorityKeyIdentifier=keyid" }
    /^X509v3/ { are_names = /Alternative/; next }
    !are_names { print "extendedKeyUsage=" $0; next }
    { gsub(/IP Address/, "IP"); for (at = split(new, ip); at; at--) if (!index($0 ",", "IP:" ip[at] ",")) $0 = $0 ",IP:" ip[at] }
    { print "subjectAltName=" $0; found = 1 }
    END { exit !found }' >"$R/extensions" || return
  openssl x509 -in "$1.crt" -signkey "$1.key" -clrext -preserve_dates |
    openssl x509 -CA "${1%/*}/ca.crt" -CAkey "${1%/*}/ca.key" -set_serial "0x$(openssl rand -hex 16)" -clrext -preserve_dates -extfile "$R/extensions"
}

# kubeadm-move FROM TO [FROM TO...]: replaces this node's address (which may stay), those of the servers and its own of the other family
# in its files, and restarts their readers. `rewritten` lists the files until then, so that a rollback finishes whatever was interrupted.
kubeadm_move() {
  [ "$state" != reverting ] || [ -e "$R/unsettled" ] || return 0
  outdated=$(outdated_files "$1" "$2")
  [ "$1" != "$2" ] || [ -n "$outdated" ] || [ -e "$R/rewritten" ] || return 0
  [ "$state" = reverting ] || [ "$1" = "$2" ] || [ -n "$(node_ips)" ] || empty "$R/detects"
  say "$outdated" >>"$R/rewritten" && unsettle && to_disk && systemctl stop kubelet || return
  # The kubelet would stop all at once. But the API server needs etcd to take itself out of the Service `kubernetes`.
  for reader in kube-controller-manager kube-scheduler kube-apiserver etcd; do
    if [ "$1" != "$2" ] || grep -q "${reader#kube-}\." "$R/rewritten"; then stop_container "$reader" "$KUBE/"; fi
  done
  rewrite_files "$1" "$2" || { systemctl start kubelet; return 1; }
  ! grep -qx /etc/hosts "$R/rewritten" || stop_container kube-proxy /var/lib/kube-proxy/ # a container gets a copy at its start
  served=$2
  systemctl daemon-reload && restart_unit && empty "$R/unsettled" || return # until the API server is back too
  ! has_manifest kube-apiserver || patiently "$(start_seconds)" is_serving || { say "the API server is not ready at $2: ${said##*"$NL"}"; return 1; }
  [ "$state" != reverting ] || rm -f "$R/unsettled"
  rm -f "$R/rewritten"
}
outdated_files() {
  {
    for name in kubelet admin super-admin controller-manager scheduler; do say "$KUBE/$name.conf"; done
    for name in apiserver controller-manager scheduler; do say "$KUBE/manifests/kube-$name.yaml"; done
    [ "$1" = "$2" ] || say "$KUBE/manifests/etcd.yaml" # a member ignores the others' addresses there once it has joined
    printf '%s\n' /root/.kube/config /etc/hosts
    flag config config
    systemctl show -p FragmentPath -p DropInPaths -p EnvironmentFiles --value kubelet | tr ' ' '\n'
  } | grep '^/' | sort -u | while IFS= read -r file; do
    [ ! -f "$file" ] || { note_listed "$file" <"$file" && renumber "$file" <"$file" >/dev/null && say "$file"; }
  done
}
# Remembers the lines of $1 that name a new address before the move, such as one of `certSANs`. A rollback leaves them alone.
note_listed() { [ "$state" = reverting ] || [ -e "$(listed_in "$1")" ] || grep -Fiw "$(printf '%.0s%s\n' $pairs)" >"$(listed_in "$1")" || :; }
listed_in() { say "$R/listed-$(say "$1" | tr / -)"; }
rewrite_files() {
  for file in $outdated; do ! renumber "$file" <"$file" >/dev/null || filter_file "$file" renumber "$file" || return; done
  [ -e "$R/detects" ] || return 0
  ! grep -qsF -e "--node-ip=$2 " "$KUBELET_FLAGS" || filter_file "$KUBELET_FLAGS" sed "s/--node-ip=$2 //" || return
  would_detect "$@" || filter_file "$KUBELET_FLAGS" sed "s/^KUBELET_KUBEADM_ARGS=\"/&--node-ip=$2 /"
}
# Whether a kubelet without `--node-ip` would go from $1 to $2. It prefers the address of its name, and then the first of the default
# route's link, which may be a virtual one (pkg/kubelet/nodestatus/setters.go).
would_detect() {
  ! is_on_other_link "$1" "$2" || ip "$(family_of "$2")" route show default | grep -qF " dev $(link_with "$2") " || return 1
  ! within "$1" "$(resolve "$node_name")" && ip -o "$(family_of "$2")" addr show | awk -v own="$2/" 'seen[$2]++ && index($4, own) == 1 { exit 1 }'
}
link_with() { ip -o addr show to "$1" | awk '{ print $2; exit }'; }
is_on_other_link() { set -- "$(link_with "$1")" "$(link_with "$2")" && [ -n "$1" ] && [ -n "$2" ] && [ "$1" != "$2" ]; }
# Copies the text of file $1 with the addresses of $pairs replaced, and fails if it has none. A name such as 10.0.0.1.example stays.
# So does a line that has both addresses. Of /etc/hosts, only the line of the control plane's name is the cluster's.
# Identities stay too, or existing tokens would be rejected. kubeadm-config may have a flag's value on the line after its `name:`.
renumber() {
  awk -v pairs="$pairs" -v only="$([ "${1:-}" != /etc/hosts ] || say " $(api_name) ")" \
    -v listed="$([ "${state:-}" != reverting ] || listed_in "${1:-}")" '
    function key(token, group, count, at, zeros, all) { # the same for each spelling of an IPv6 address
      if ((count = split(tolower(token), group, ":")) < 3) return token
      for (at = 1; at <= count; at++) zeros -= group[at] != ""
      for (at = 1; at <= count; at++) {
        if (group[at] == "") { for (; zeros > -8; zeros--) all = all ":"; continue }
        sub(/^0+/, "", group[at]); all = all ":" group[at]
      }
      return all
    }
    function replace(letters, tokens, has, at, token, text) {
      for (at = split($0, tokens, "[^" letters "]+"); at > 0; at--) has[key(tokens[at])] = 1
      for (text = ""; match($0, "[" letters "]+"); $0 = substr($0, RSTART + RLENGTH)) {
        token = substr($0, RSTART, RLENGTH); at = key(token)
        if ((token ~ /:/) == (letters ~ /:/) && (at in to) && !(key(to[at]) in has)) { token = to[at]; found = 1 }
        text = text substr($0, 1, RSTART - 1) token
      }
      $0 = text $0
    }
    BEGIN { for (at = split(pairs, word, " "); at > 0; at -= 2) if (word[at - 1] != word[at]) to[key(word[at - 1])] = word[at] }
    BEGIN { while (listed != "" && (getline line <listed) > 0) stays[line]++ }
    /account-issuer|oidc-issuer|api-audiences|providerID/ { print; if (/name:/ && (getline) > 0) print; next }
    stays[$0]-- > 0 { print; next }
    { names = $0 " "; gsub(/[^A-Za-z0-9.-]+/, " ", names) }
    only != "" && !index(names, only) { print; next }
    { replace("A-Za-z0-9.-"); replace("A-Za-z0-9:.-"); print }
    END { exit !found }'
}
api_name() { api_hosts | grep -v : | grep -m 1 '[A-Za-z]'; }
api_hosts() { cat "$KUBE/admin.conf" "$KUBE/kubelet.conf" 2>/dev/null | sed -n 's,^ *server: *"*https://,,p' | sed '/^\[/!s/[^A-Za-z0-9.-].*//; s/^\[//; s/].*//'; }
api_addresses() { api_hosts | grep -e : -e '^[0-9.]*$'; resolve "$(api_name)"; }
resolve() { # some DNS servers never answer for IPv6, and the timeout would lose the IPv4 addresses too
  case $pairs in *:*) database=ahosts ;; *) database=ahostsv4 ;; esac
  [ -z "$1" ] || timeout 5 getent "$database" "$1" | awk '!seen[$1]++ { print $1 }'
}
# Ends program $1 on the host's network, if an argument contains $2. The API server closes its port at once, and then waits a minute for
# its watches. None of these programs loses data if it is killed.
stop_container() { end_processes $(find_container "$@"); }
end_processes() { # PID...
  pids=$*
  [ -z "$pids" ] || { kill $pids; patiently 4 have_ended || kill -9 $pids; }
}
find_container() {
  (set +f && grep -lsx "$(printf %.15s "$1")" /proc/[0-9]*/comm) | while IFS=/ read -r _ _ pid _; do
    [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink /proc/self/ns/net)" ] || ! grep -qsF "$2" "/proc/$pid/cmdline" || say "$pid"
  done
}
have_ended() { for pid in $pids; do [ ! -e "/proc/$pid/exe" ] || return; done; }

# kubeadm-cluster FROM TO...: replaces the servers' addresses in the ConfigMaps that kube-proxy and joining nodes read.
kubeadm_cluster() {
  [ "$state" != reverting ] || [ -e "$R/cluster" ] || return 0
  [ "$state" = reverting ] || patiently $(($(start_seconds) / 3)) endpoint_answers ||
    { say "the API does not answer at its new address: ${said##*"$NL"}"; return 1; }
  empty "$R/cluster" && to_disk || return
  patiently $(($(start_seconds) / 3)) update_cluster || { say "cannot update the ConfigMaps: ${said##*"$NL"}"; return 1; }
  # A large cluster takes longer, which is harmless: a node keeps its rules, and an address stays while it has connections.
  own_api --request-timeout 0 -n kube-system rollout status --timeout "$(($(start_seconds) / 2))s" daemonset/kube-proxy >/dev/null 2>&1 || :
}
endpoint_answers() { said=$(kubectl --kubeconfig "$KUBE/admin.conf" --request-timeout 3s get --raw /readyz 2>&1); }
update_cluster() {
  for map in kube-system/kubeadm-config kube-public/cluster-info kube-system/kube-proxy; do
    said=$(own_api -n "${map%/*}" get configmap "${map#*/}" --ignore-not-found -o yaml 2>&1 >"$R/map") || return
    note_listed "$map" <"$R/map" && text=$(renumber "$map" <"$R/map") || continue
    [ "${map#*/}" != kube-proxy ] || { empty "$R/proxies" && to_disk; } || return
    said=$(say "$text" | own_api replace --validate=false -f - 2>&1) || return
  done
  [ ! -e "$R/proxies" ] || said=$(own_api -n kube-system rollout restart daemonset/kube-proxy 2>&1) || case $said in *'(NotFound)'*) ;; *) return 1 ;; esac
  rm -f "$R/proxies" "$R/map"
}

# movable FROM TO [FROM TO...]: refuses if `kubeadm-move` with these addresses could not work. Changes nothing.
movable() {
  [ $# -gt 0 ] && [ $(($# % 2)) = 0 ] && are_addresses "$@" || usage "expected pairs of addresses, found \`$*\`"
  open_kubeadm "$@"
  [ -f "$KUBE/kubelet.conf" ] || refuse "$KUBE/kubelet.conf is missing, and only kubeadm's default paths are supported"
  ! say "$node_name" | renumber >/dev/null || refuse "the node's name is its address, and Kubernetes cannot rename a node"
  ! resolve "$(api_name)" | renumber >/dev/null || renumber /etc/hosts </etc/hosts >/dev/null ||
    refuse "DNS resolves \`$(api_name)\` to a server that moves: list that name in /etc/hosts on all nodes during the change"
  second=$(for word; do [ "$(family_of "$word")" = "$(family_of "$1")" ] || printf '%s ' "$word"; done)
  ! { api_addresses; cat "$KUBE/manifests/etcd.yaml" "$KUBE/manifests/kube-apiserver.yaml" 2>/dev/null; } | (pairs=$second && renumber >/dev/null) ||
    refuse "the API or etcd uses ${second%% *}, but in the cluster's second family only the kubelet's address can move"
  [ -z "$second" ] || return 0 # only the kubelet restarts
  [ $# != 2 ] || has_manifest kube-apiserver || return 0 # where only workers move, `reset-connections` follows
  for server in $(api_addresses); do
    say "$server" | renumber >/dev/null || is_on_other_link "$1" "$2" || ! stays_behind "$server" "$1" "$2" ||
      refuse "its API server at $server stays in the old subnet, so the node would never stop using $1: move both, or use a runbook with --manual-kubeadm"
  done
  has_manifest kube-apiserver || return 0
  command -v kubectl >/dev/null || refuse 'kubectl is not installed'
  case $(manifest_flag kube-apiserver bind-address) in '' | 0.0.0.0 | ::) ;; *) refuse 'the API server must listen on all addresses: remove its `--bind-address`' ;; esac
  command -v openssl >/dev/null || refuse 'openssl is not installed'
  [ "$1" = "$2" ] || has_manifest etcd || [ -z "$(ss -Hltn 'sport = :2380')" ] || refuse 'its etcd member is not a static pod of kubeadm'
  for leaf in $(leaves); do
    leaf=$KUBE/pki/$leaf
    for file in "$leaf.crt" "$leaf.key" "${leaf%/*}/ca.key"; do [ -f "$file" ] || refuse "its certificates cannot be signed without $file"; done
  done
}
stays_behind() { # whether address $1 is in the subnet that the node leaves when it goes from $2 to $3
  bits=$(ip -o "$(family_of "$2")" addr show | awk -v own="$2/" 'index($4, own) == 1 { print substr($4, length(own) + 1); exit }')
  printf '%s\n' "$@" | address_bytes | awk -v bits="${bits:-0}" '
    { network[NR] = $1 ":" }
    { for (bit = 0; bit < bits; bit++) { at = 2 + int(bit / 8); network[NR] = network[NR] ($at >= 128); $at = $at * 2 % 256 } }
    END { exit network[1] != network[2] || network[3] == network[2] }'
}
