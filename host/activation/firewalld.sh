# shellcheck shell=dash
# firewalld.sh save|reload|undo: reloads firewalld, and keeps its runtime settings, such as the bans of fail2ban.
#
# A setting is a row of SCOPE, KIND and VALUE. $SAVED/files lists those that firewalld last read from its files, so
# whatever differs from that list was set at run time.
set -u
export LC_ALL=C
TAB=$(printf '\t')

# Takes --permanent, or nothing. A reload itself keeps the interfaces in their zones.
settings() {
  local name
  {
    firewall-cmd "$@" --list-all-zones | rows zone
    firewall-cmd "$@" --list-all-policies 2>/dev/null | rows policy
    firewall-cmd "$@" --direct --get-all-chains | sed "/./!d; s/^/--direct${TAB}chain$TAB/"
    firewall-cmd "$@" --direct --get-all-rules | sed "/./!d; s/^/--direct${TAB}rule$TAB/"
    for name in $(firewall-cmd "$@" --get-ipsets); do
      firewall-cmd "$@" --ipset="$name" --get-entries 2>/dev/null | sed "/./!d; s/^/--ipset=$name${TAB}entry$TAB/"
    done
  } | awk '!seen[$0]++'
}

rows() {
  awk -v type="$1" -v OFS='\t' '
    /^[^ \t]/ { scope = "--" type "=" $1 }
    /^  [a-z]/ { kind = $1; sub(/s?:$/, "", kind) }
    /^  (services|ports|protocols|sources|source-ports|icmp-blocks):/ {
      for (i = 2; i <= NF; i++) print scope, kind, $i
    }
    /^  (masquerade|forward|icmp-block-inversion): yes/ { print scope, kind, "" }
    /^\tport=/ { sub(/:toaddr=$/, ""); sub(/:toport=:/, ":") } # it lists empty fields, but rejects them
    /^\t[a-z]/ { print scope, (kind == "rich" ? "rich-rule" : kind), substr($0, 2) }'
}

# change add|remove FILE: one call for each scope and kind, because there may be thousands of bans.
change() {
  local scope kind
  cut -f 1,2 "$2" | awk '!seen[$0]++' | while IFS=$TAB read -r scope kind; do
    if [ "$scope" = --direct ]; then
      grep -F -e "$scope$TAB$kind$TAB" "$2" | cut -f 3- | xargs -L 1 firewall-cmd -q --direct "--$1-$kind"
    else
      grep -F -e "$scope$TAB$kind$TAB" "$2" | cut -f 3- | sed "s/^/--$1-$kind=/; s/=\$//" | tr '\n' '\0' |
        xargs -0 firewall-cmd -q "$scope"
    fi
  done
}

# firewalld 1.3 empties iptables, including the rules of kube-proxy, even if its own are in nftables.
reload_keeping_iptables() {
  local tool
  for tool in iptables ip6tables; do "$tool-save" >"$tool" 2>/dev/null; done
  systemctl start firewalld && firewall-cmd --reload || return
  for tool in iptables ip6tables; do
    if [ -s "$tool" ] && ! "$tool-save" | grep -q '^-A'; then "$tool-restore" <"$tool"; fi
  done
  return 0
}

# The list `pending` outlives a reload that is killed before the settings are back.
reload() {
  if [ ! -e pending ]; then
    : >added
    : >removed
    if [ -e files ] && systemctl -q is-active firewalld; then
      settings >present
      grep -vxFf files present >added
      grep -vxFf present files >removed
      if [ -e made-permanent ]; then
        grep -xFf present made-permanent >>added
        grep -vxFf present made-absent >>removed
      fi
    fi
    : >pending
  fi
  reload_keeping_iptables || return
  settings >files
  # What the new files have taken over from the runtime settings must outlast their undo.
  if [ ! -e made-permanent ]; then
    grep -vxFf files removed >made-absent
    grep -xFf files added >made-permanent
  fi
  grep -xFf files removed >to-remove
  grep -vxFf files added >to-add
  change remove to-remove
  change add to-add
  return 0
}

all_are_back() {
  if [ ! -s to-add ]; then return 0; fi
  settings >present
  ! grep -vxFf present to-add | sed 's/^/firewalld has lost a runtime setting: /' | grep .
}

cd "$SAVED" || exit
case $1 in
  save) if systemctl -q is-active firewalld; then settings --permanent >files; fi ;;
  reload) reload && all_are_back && rm pending ;;
  undo) reload && rm pending ;; # a later setting may need a zone that only the new files have
esac
