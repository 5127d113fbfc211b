# shellcheck shell=dash
# shellcheck disable=SC2094 # `renumber` and `note_listed` take only the name of their input
# Replaces the addresses of $pairs in the files and ConfigMaps of kubeadm. Its notes are in the directory $R.
. lib/files.sh
. lib/kubeadm.sh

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
# shellcheck disable=SC2086 # one word for each address
note_listed() { [ "${state:-}" = reverting ] || [ -e "$(listed_in "$1")" ] || grep -Fiw "$(printf '%.0s%s\n' $pairs)" >"$(listed_in "$1")" || :; }
listed_in() { say "$R/listed-$(say "$1" | tr / -)"; }
rewrite_files() { # FROM TO FILES
  for file in $3; do ! renumber "$file" <"$file" >/dev/null || filter_file "$file" renumber "$file" || return; done
  [ -e "$R/detects" ] || return 0
  ! grep -qsF -e "--node-ip=$2 " "$KUBELET_FLAGS" || filter_file "$KUBELET_FLAGS" sed "s/--node-ip=$2 //" || return
  would_detect "$1" "$2" || filter_file "$KUBELET_FLAGS" sed "s/^KUBELET_KUBEADM_ARGS=\"/&--node-ip=$2 /"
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
