# shellcheck shell=dash
# What must be the same after a trial boot.
. 0-start.sh
. 6-guarded-state.sh

# Prints each NIC's place on its bus, which stays when its name changes, and its name.
list_cards() {
  local link
  for link in $(link_names); do
    if [ -e "/sys/class/net/$link/device" ]; then
      say "$(readlink -f "/sys/class/net/$link/device")/$(cat "/sys/class/net/$link/dev_port") $link"
    fi
  done
}
# Prints the host's own interfaces, addresses, routes and rules as phrases. NICs and their VLANs have the names of before the boot.
# The kernel lists a provider's old IPv6 prefix until it expires, and no boot brings it back. So any such prefix is as good as another.
boot_facts() {
  {
    part old && cat "$R/cards"
    part new && list_cards
    part keep && cat "$R/keep"
    part links && ip -o link show
    part addresses && ip -o addr show
    part routes && ip -o -4 route show table all && ip -o -6 route show table all
    part rules && ip -4 rule show && ip -6 rule show
  } 2>/dev/null | OTHERS="$OTHERS_LINKS|^vmbr[0-9]+v[0-9]+\$" awk "$BOOT_FACTS" | sort -u
}
# shellcheck disable=SC2016 # a program for awk
BOOT_FACTS='
function after(word,  i) { for (i = 1; i < NF; i++) if ($i == word) return $(i + 1); return "" }
function named(link,  parent) {
  sub(/[@:].*/, "", link)
  if (link in old_name) return old_name[link]
  parent = link
  return sub(/[.][0-9]+$/, "", parent) && parent in old_name ? old_name[parent] substr(link, length(parent) + 1) : link
}
function bare(address) { sub(/\/.*/, "", address); return address }
function is_of_provider(address) { return address ~ /^[23][0-9a-f][0-9a-f][0-9a-f]:/ }
/^\001/ { part = substr($1, 2); next }
part == "old" { name_at[$1] = $2 }
part == "new" && $1 in name_at { old_name[$2] = name_at[$1] }
part == "keep" { moves[$0] }
part == "links" && named($2) !~ ENVIRON["OTHERS"] && after("master") !~ /^vmbr[0-9]+v/ {
  link = named($2)
  own[link]
  if ($3 ~ /[<,]UP[,>]/) print "interface " link " up with MTU " after("mtu")
  if ($3 ~ /LOWER_UP/) print "carrier on " link
  if (after("master") != "") print "port " link " of " after("master")
}
part == "addresses" && named($2) in own && after("scope") == "global" && !(bare($4) in moves) && !/ (temporary|mngtmpaddr)/ {
  if ($3 == "inet6" && / dynamic / && / deprecated /) next
  print (/ dynamic / && is_of_provider($4) ? "a leased IPv6 address" : "address " $4) " on " named($2)
}
part == "routes" && after("table") != "local" && after("proto") ~ /^(|boot|kernel|static|dhcp)$/ && $1 !~ /^(fe80:|multicast$)/ {
  if (bare($1) in moves || after("dev") != "" && after("dev") != "lo" && !(named(after("dev")) in own)) next
  if (/ expires / && is_of_provider($1)) { print "an advertised IPv6 prefix on " named(after("dev")); next }
  route = "route " $1 ($1 ~ /^(blackhole|unreachable|prohibit|throw)$/ ? " " $2 : "")
  for (i = 2; i < NF; i++) if ($i ~ /^(via|dev|table)$/) route = route " " $i " " ($i == "dev" ? named($(i + 1)) : $(i + 1))
  print route
}
part == "rules" && after("iif") after("oif") !~ ENVIRON["OTHERS"] {
  for (i = 2; i < NF; i++) if ($i ~ /^[io]if$/) $(i + 1) = named($(i + 1))
  $1 = "rule"
  print
}'
# An interface that was down and comes up does no harm by itself.
print_boot_differences() {
  local saved now
  saved=$(cat "$R/facts")
  now=$(boot_facts)
  missing "$saved" "$now" | sed 's/^/lost /'
  missing "$now" "$saved" | sed -nE 's/^(address|route|rule) /new &/p'
}
