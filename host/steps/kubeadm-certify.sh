# shellcheck shell=dash
# kubeadm-certify [ADDRESS [VIRTUAL]]: adds the addresses to the certificates of the API server and etcd, or restores them. Both read them again
# without a restart. kubeadm would replace key and certificate, which is not atomic, and drop names that its configuration lacks.
. lib/kubeadm-step.sh
. lib/files.sh

check_step() {
  [ $# -le 2 ] || reject_line
  check_addresses "$@"
}
run_step() { open_kubeadm "$@"; kubeadm_certify "$@"; }
kubeadm_certify() {
  for leaf in $(leaves); do
    file=$KUBE/pki/$leaf.crt kept=$R/${leaf#*/}
    if [ $# != 0 ]; then
      ! cmp -s "$file" "$kept.new" || continue # a repeat must keep the first copy
      if ! { cp "$file" "$kept.old" && sign_again "$KUBE/pki/$leaf" "$*" >"$kept.new" && to_disk && filter_file "$file" cat "$kept.new"; }; then
        say "cannot add $1 to $file"
        return 1
      fi
    elif cmp -s "$file" "$kept.new"; then # one that was renewed since has another key
      filter_file "$file" cat "$kept.old" || return
    fi
  done
  [ $# = 0 ] || { served=$1 && patiently $(($(start_seconds) / 2)) is_serving; } || { say "the API server does not use its new certificate: ${said##*"$NL"}"; return 1; }
}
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

start_step "$@"
