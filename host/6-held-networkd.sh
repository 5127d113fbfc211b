# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- what networkd holds

NETWORKD_STATE=/run/systemd/netif

# Sets got to what `networkctl list` prints: INDEX LINK TYPE OPERATIONAL SETUP. That reads the same files, at many times the cost.
list_networkd_links() {
  local folder index operational setup
  if ! read_link_state 1; then # every networkd describes the loopback
    got=$(networkctl --no-legend --no-pager list)
    return
  fi
  got=''
  set +f && set -- /sys/class/net/* && set -f
  for folder; do
    read -r index <"$folder/ifindex" || continue
    read_link_state "$index"
    got=$got${got:+$NL}"$index ${folder##*/} - ${operational:--} ${setup:-unmanaged}"
  done
} 2>/dev/null
read_link_state() { # sets operational and setup of index $1
  local key value
  operational='' setup=''
  while IFS='=' read -r key value; do
    case $key in ADMIN_STATE) setup=$value ;; OPER_STATE) operational=$value ;; esac
    if [ -n "$setup" ] && [ -n "$operational" ]; then return 0; fi
  done <"$NETWORKD_STATE/links/$1"
  return 1
}

# A state file mixes the servers and domains of the link's files with those of leases and routers (networkd-state-file.c), which come and
# go. So a word counts if those files have it, if a program has set its key, or if it is an IPv4 address that the lease lacks. Only resolved
# acts on the DNS settings. Versions before 250 do not say what a program has set, and none says it of DNSSEC: there it is what no file has.
held_by_networkd() { # of links $1; $2 is the output of `runtime_keys`, if that is known
  local link index file keys=NTP told
  told=${2-$(runtime_keys)}
  if [ -e /run/systemd/resolve/io.systemd.Resolve ]; then
    keys='NTP|DNS|DOMAINS|ROUTE_DOMAINS|LLMNR|MDNS|DNS_DEFAULT_ROUTE|DNS_OVER_TLS|DNSSEC|DNSSEC_NTA'
  fi
  for link in $1; do
    file=$(network_file_of "$link") || continue
    read -r index <"/sys/class/net/$link/ifindex"
    {
      part told && say "$told"
      part files && network_texts "$file"
      part lease && show "$NETWORKD_STATE/leases/$index"
      part state && show "$NETWORKD_STATE/links/$index"
      part lease && show "$NETWORKD_STATE/leases/$index" # a lease may have come in between, as after a reload
    } | awk -v link="$link" -v keys="^($keys)\$" -v OFS="$TAB" '
      /^\001/ { part = substr($1, 2); next }
      part == "told" { if ($1 == link && NF > 1) told[$2]; if (NF) is_said = 1; next }
      /^[ \t]*[#;]/ { next }
      { key = $0; sub(/=.*/, "", key); value = substr($0, length(key) + 2); gsub(/["~]/, "", value); count = split(value, word, " ") }
      part == "files" { stated[key] }
      part != "state" { for (i = 1; i <= count; i++) known[part, word[i]]; if (part == "lease" && key == "DNS") leased = word[1]; next }
      key ~ keys { state[key] = value }
      END {
        if (state["DNSSEC"] != "" && !("DNSSEC" in stated)) told["DNSSEC"]
        if (state["DNSSEC"] == "") delete state["DNSSEC"]
        for (key in state) if (!is_said && key ~ /DOMAINS$/ && state[key] != "" && !("Domains" in stated || "UseDomains" in stated)) told[key]
        for (key in told) { print link, "networkd", "runtime", "yes"; break }
        if ("DNS" in state) {
          if (!("DNS_DEFAULT_ROUTE" in state)) {
            state["DNS_DEFAULT_ROUTE"] = "yes" # its default depends on domains that may be leased
            raw["DNS_DEFAULT_ROUTE"] = state["ROUTE_DOMAINS"] ~ /^[.]?$/ ? "yes" : "no"
          }
          if (!("DNS_OVER_TLS" in state)) state["DNS_OVER_TLS"] = "no"
          if (!("DNSSEC" in state)) state["DNSSEC"] = "no"
          if (leased != "") print link, "networkd", "lease-DNS", index(" " state["DNS"] " ", " " leased " ") ? "used" : "unused", state["DNS"]
          domains = state["ROUTE_DOMAINS"]; gsub(/[^ ]+/, "~&", domains); raw["DOMAINS"] = raw["ROUTE_DOMAINS"] = state["DOMAINS"] " " domains
        }
        for (key in state) {
          count = split(state[key], word, " "); own = ""
          for (i = 1; i <= count; i++) {
            is_own = key !~ /^(DNS|NTP|.*DOMAINS)$/ || key in told || ("files", word[i]) in known
            if (word[i] ~ /^[0-9.]+$/ && !(("lease", word[i]) in known)) is_own = 1
            if (is_own && !seen[key, word[i]]++) own = own (own == "" ? "" : " ") word[i]
          }
          print link, "networkd", key, own, (key in raw) ? raw[key] : state[key]
        }
      }'
  done
}
# Prints each link, and LINK KEY for the settings that a program has given it, such as a VPN through `resolvectl`. networkd forgets them
# when it restarts.
runtime_keys() {
  networkctl --no-pager --json=short list 2>/dev/null | awk -F '"' -v RS=, '
    BEGIN { key["DNS"] = "DNS"; key["NTP"] = "NTP"; key["SearchDomains"] = "DOMAINS"; key["RouteDomains"] = "ROUTE_DOMAINS" }
    $2 == "Name" && previous ~ /"Index"/ { link = $4; print link }
    $3 ~ /^:\[[{]/ { list = $2 }
    $2 == "ConfigSource" && $4 == "runtime" && !seen[link, list]++ { print link, list in key ? key[list] : list }
    { previous = $0 }'
}
network_file_of() { # link $1; fails if networkd does not manage it
  local index row
  read -r index <"/sys/class/net/$1/ifindex" || return
  while IFS= read -r row; do
    case $row in NETWORK_FILE=?*) say "${row#*=}" && return ;; esac
  done <"$NETWORKD_STATE/links/$index"
  return 1
} 2>/dev/null
# Prints file $1 with its drop-ins. After a confirmation, networkd still names the trial copy.
network_texts() {
  local name="${1##*/}" real folder
  real=$(real_name_of "$name")
  set +f && set --
  for folder in /usr/lib/systemd/network "$N" /etc/systemd/network; do
    set -- "$@" "$folder/$name" "$folder/$name.d"/*.conf "$folder/$real" "$folder/$real.d"/*.conf
  done
  set -f
  grep -hs '' "$@"
  return 0
}
real_name_of() { case $1 in *.0pointsman.network) say "${1%.0pointsman.network}.network" ;; *) say "$1" ;; esac; }
# networkd prefers these settings to those of its files, until it restarts or `resolvectl revert` is run.
restore_resolved() { # LINK KEY TEXT
  local link="$1" key="$2"
  # shellcheck disable=SC2086 # a list of words
  set -- $3
  [ $# != 0 ] || set -- ''
  case $key in
    NTP) timedatectl ntp-servers "$link" "$@" ;;
    DNS | lease-DNS | SERVERS) resolvectl dns "$link" "$@" ;;
    *DOMAINS) resolvectl domain "$link" "$@" ;;
    LLMNR) resolvectl llmnr "$link" "$@" ;;
    MDNS) resolvectl mdns "$link" "$@" ;;
    *DEFAULT_ROUTE) resolvectl default-route "$link" "$@" ;;
    DNS_OVER_TLS | DNSOVERTLS) resolvectl dnsovertls "$link" "$@" ;;
    DNSSEC) resolvectl dnssec "$link" "$@" ;;
    DNSSEC_NTA | NTAS) resolvectl nta "$link" "$@" ;;
  esac
}
# A guarded step of the run, or its undo, may have given a link DNS servers in that way. They would hide each later edit of its files, so
# networkd goes by the files again once those name them. That also drops what others have set on the link, which `undo_held` puts back.
release_servers() {
  local link file server
  [ "$daemon" = networkd ] && has_swapped_servers || return 0
  for link in $(runtime_keys | sed -n 's/ DNS$//p'); do
    file=$(network_file_of "$link") || continue
    for server in $(resolvectl dns "$link" | sed 's/^[^)]*)://'); do
      network_texts "$file" | grep '^[[:space:]]*DNS[[:space:]]*=' | grep -qwF "$server" || continue 2
    done
    resolvectl revert "$link"
  done
} >/dev/null 2>&1 </dev/null

# networkd calls a link `configuring` until a router advertises itself, which may be never (networkd-link.c, link_check_ready). Its static
# settings are in the kernel if networkd is asleep, and no carrier, lease or duplicate address detection is to come. $1 is its list of links.
waits_only_for_routers() {
  local link carrier setup file
  [ "$daemon" != networkmanager ] || return
  while read -r _ link _ carrier setup; do
    [ "$setup" = configuring ] || continue
    case $carrier in carrier | degraded | routable | enslaved) ;; *) return 1 ;; esac
    file=$(network_file_of "$link") || return
    if network_texts "$file" | grep -qiE '^[[:space:]]*DHCP[[:space:]]*=[[:space:]]*(y|t|on|1|ip|v|both)'; then return 1; fi
  done <<END
$1
END
  is_asleep "$(systemctl show -p MainPID --value systemd-networkd)" && [ -z "$(ip -o -6 addr show tentative)" ]
} 2>/dev/null
are_configured() { # links $1
  local link index
  for link in $1; do
    read -r index <"/sys/class/net/$link/ifindex" && get "$NETWORKD_STATE/links/$index" && within ADMIN_STATE=configured "$got" || return
  done
} 2>/dev/null
is_asleep() { get "/proc/$1/stat" 2>/dev/null && case $got in *') S '*) ;; *) return 1 ;; esac; } # process $1
