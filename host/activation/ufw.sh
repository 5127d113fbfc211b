# shellcheck shell=dash
# ufw.sh read|compare: finds out whether a restart of ufw with its present files would fail, or change its rules.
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
# reach the host.
declared() {
  mkdir -p copy/etc/ufw copy/etc/default &&
    cp /etc/ufw/*.rules /etc/ufw/ufw.conf copy/etc/ufw && cp /etc/default/ufw copy/etc/default &&
    printf '\nIPT_MODULES=\nIPT_SYSCTL=\n' >>copy/etc/ufw/ufw.conf &&
    unshare -n sh -c "$INIT --datadir copy start >&2 && { $LIST; }"
}

is_running() { iptables -S ufw-user-input >/dev/null 2>&1; }

# Stores the rules of the files as `files`, unless they need something that only the host's own namespace has, such as
# an IP set, a name server or a chain of Docker. Fails if a file is invalid.
read_files() {
  rm -f files
  is_running || return 0
  if declared >listing 2>errors; then
    deciding <listing >files
  elif ! grep -qE "(n't|not) (exist|found|load)|No (chain|such)" errors; then
    ! sed -n "s,^Problem running 'copy/*\(.*\)',/\1 has an error,p" errors | grep .
  fi
}

refuse() {
  echo "$1"
  echo "make the files on the host match what is loaded, run \`pointsman init\`, and plan the difference as a change"
  exit 1
}

# The rules of listing $1 that a restart replaces, each chain in its order.
own_rules() { grep -E '^[^ ]* -A ufw6?-(before|user|after)-(input|output|forward) ' "$1" | sort -s -k 3,3; }

compare() {
  local rule
  if ! is_running && grep -qiE "^ENABLED=[\"']?yes" /etc/ufw/ufw.conf; then
    refuse 'ufw is stopped, but /etc/ufw/ufw.conf has ENABLED=yes, so a reload would start it'
  fi
  # Hooks may add or remove any rule at each start.
  if [ ! -e files ] || [ -x /etc/ufw/before.init ] || [ -x /etc/ufw/after.init ]; then return 0; fi
  sh -c "$LIST" 2>/dev/null | deciding >live
  rule=$(grep -vxFf live files | head -n 1)
  if [ -n "$rule" ]; then refuse "the files of ufw have a rule that is not loaded: \`$rule\`"; fi
  rule=$(own_rules live | grep -vxFf files | head -n 1)
  if [ -n "$rule" ]; then refuse "the files of ufw would remove a rule that is loaded: \`$rule\`"; fi
  if [ "$(own_rules live)" != "$(own_rules files)" ]; then refuse 'the files of ufw have its rules in another order'; fi
}

cd "$SAVED" || exit
case $1 in
  read) read_files ;;
  compare) compare ;;
esac
