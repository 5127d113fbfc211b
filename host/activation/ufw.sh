# shellcheck shell=dash
# ufw.sh save: fails if a restart of ufw with its present files would change its rules, because no plan states that.
set -u
export LC_ALL=C
INIT=/lib/ufw/ufw-init
LIST='iptables-save | sed "s/^/iptables /"; ip6tables-save | sed "s/^/ip6tables /"'

# Keeps what decides a packet's fate. The `ufw` command and ufw-init differ in their rules for logging, and Docker
# changes a policy from ACCEPT to DROP.
deciding() {
  sed -n -e '/ -j LOG/d' -e '/ -A ufw[^ ]*logging/d' -e '/^[^ ]* -A /p' -e 's/ :\([A-Z]* DROP\) .*/ -P \1/p'
}

# Lists what the files load into an empty network namespace. Their copy has no hooks, modules or sysctls, which would
# reach the host. Fails if they need something that only the host's own namespace has, such as an IP set.
declared() {
  mkdir -p copy/etc/ufw copy/etc/default &&
    cp /etc/ufw/*.rules /etc/ufw/ufw.conf copy/etc/ufw && cp /etc/default/ufw copy/etc/default &&
    printf '\nIPT_MODULES=\nIPT_SYSCTL=\n' >>copy/etc/ufw/ufw.conf &&
    unshare -n sh -c "$INIT --datadir copy start >/dev/null && { $LIST; }"
}

refuse() {
  echo "$1"
  echo "correct the files, or load them as a change of their own, with \`activate: $INIT force-reload\`"
  exit 1
}

save() {
  local rule
  if ! iptables -S ufw-user-input >/dev/null 2>&1; then
    if grep -qiE "^ENABLED=[\"']?yes" /etc/ufw/ufw.conf; then
      refuse 'ufw is stopped, but /etc/ufw/ufw.conf has ENABLED=yes, so the change would start it'
    fi
    return 0
  fi
  declared >listing 2>/dev/null || return 0
  deciding <listing >files
  sh -c "$LIST" 2>/dev/null | deciding >live
  rule=$(grep -vxFf live files | head -n 1)
  if [ -n "$rule" ]; then refuse "the files of ufw have a rule that is not loaded: \`$rule\`"; fi
  rule=$(grep -E '^[^ ]* -A ufw6?-(before|user|after)-(input|output|forward) ' live | grep -vxFf files | head -n 1)
  if [ -n "$rule" ]; then refuse "the files of ufw would remove a rule that is loaded: \`$rule\`"; fi
}

cd "$SAVED" || exit
case $1 in
  save) save ;;
esac
