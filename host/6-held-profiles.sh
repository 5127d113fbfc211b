# shellcheck shell=dash
# shellcheck disable=SC2034,SC2154 # the parts of the program share the variables that 0-start.sh lists

# --- what NetworkManager holds

# A device runs on its "applied connection", a copy of its profile as it was at the last activation or `Reapply`.
held_profiles() {
  local link
  for link in $(daemon=networkmanager && daemon_links); do
    applied_settings "$link" | without_modelled "$link"
  done
}
# Marks what a device has and its profile lacks, or the reverse, as after `nmcli device modify`.
marks_of_profiles() {
  local link path
  profiles DEVICE,DBUS-PATH --active | while IFS=: read -r link path _; do
    held_differences "$(applied_settings "$link" | without_modelled "$link")" "$(profile_settings "$path" | without_modelled "$link")" |
      awk -F "$TAB" -v OFS="$TAB" 'NF { print $1, "runtime", $3, "yes" }'
  done
} 2>/dev/null
profile_settings() { busctl call "$NM_BUS" "$1" "$NM_BUS.Settings.Connection" GetSettings | split_settings; } # of D-Bus path $1
# NetworkManager overwrites what `resolvectl` has set on its links $1, which resolved keeps in a file (resolved-link.c, link_save_user).
held_by_resolved() {
  local link index
  [ -d /run/systemd/resolve/netif ] || return 0
  for link in $1; do
    read -r index <"/sys/class/net/$link/ifindex" || continue
    sed -n "s/^\([A-Z_]*\)=/$link${TAB}resolved$TAB\1$TAB/p" "/run/systemd/resolve/netif/$index"
  done
} 2>/dev/null
restore_of_resolved() { restore_resolved "$1" "$3" "${6:-}" </dev/null >/dev/null 2>&1; } # LINK KIND KEY NEW OLD [TEXT]
device_path() { nmcli -g GENERAL.DBUS-PATH device show "$1"; }
applied_settings() { busctl call "$NM_BUS" "$(device_path "$1")" "$NM_BUS.Device" GetAppliedConnection u 0 | split_settings; }
# Turns settings into held state of link $1. Facts show the effect of those that plans change, and some say nothing about the link.
without_modelled() {
  awk -F "$TAB" -v OFS="$TAB" -v link="$1" '
    $1 == "connection.type" || $1 !~ /^connection[.](id|uuid|timestamp|autoconnect.*|master|slave-type|controller|port-type)$/ &&
      $1 !~ /^ipv[46][.](address.*|gateway|route.*|routing-rules|never-default)$|^(bond|bridge|vlan)|[.](mtu|seen-bssids)?$/ {
      print link, "profile", $1, $2
    }'
}
# Turns what `busctl call` prints for a{sa{sv}} into lines of SECTION.KEY, a tab, and the words of its value. Each section also has a line
# without a key. Spaces in strings become \040.
split_settings() {
  awk '
    function take() { text = text (text == "" ? "" : " ") word[++at]; return word[at] }
    function value(type, from, is_read,  kind, count, end) {
      kind = substr(type, from, 1)
      if (kind == "a") {
        if (is_read) for (count = take() + 0; count > 0; count--) value(type, from + 1, 1)
        return value(type, from + 1, 0)
      }
      if (kind == "(" || kind == "{") {
        for (end = from + 1; end <= length(type) && substr(type, end, 1) !~ /[)}]/;) end = value(type, end, is_read)
        return end + 1
      }
      if (is_read && kind == "v") value(take(), 1, 1)
      else if (is_read) take()
      return from + 1
    }
    function name() { return substr(word[++at], 2, length(word[at]) - 2) }
    {
      gsub(/\\\\/, "\\134"); gsub(/\\"/, "\\042"); gsub(/\\\047/, "\\047")
      count = split($0, piece, "\"")
      for (i = 1; i <= count; i++) {
        if (i % 2 == 0) gsub(/ /, "\\040", piece[i])
        all = all (i > 1 ? "\"" : "") piece[i]
      }
      split(all, word, " ")
      at = 2
      for (sections = word[at] + 0; sections > 0; sections--) {
        section = name()
        print section ".\t"
        for (keys = word[++at] + 0; keys > 0; keys--) {
          key = name(); text = ""
          value("v", 1, 1)
          print section "." key "\t" text
        }
      }
    }'
}
# The reverse: one argument of `busctl call` on each line, for `printf %b`.
join_settings() {
  awk -F "$TAB" '
    { section = key = $1; sub(/[.].*/, "", section); sub(/^[^.]*[.]/, "", key) }
    !(section in count) { count[section] = 0; sections++ }
    key != "" { count[section]++; text[section] = text[section] " " key " " $2 }
    END { print sections; for (section in count) print section, count[section] text[section] }' |
    tr ' ' '\n' | sed -e 's/"//g' -e 's/\\\([0-7]\)/\\0\1/g'
}
# Reapplies each connection with the old values of differences $1. Its profile keeps the new ones.
restore_profiles() {
  local link word
  for link in $(say "$1" | cut -f 1 | sort -u); do
    { say "$1" && part applied && applied_settings "$link"; } | awk -F "$TAB" -v link="$link" '
      /^\001/ { all = 1; next }
      !all { if ($1 == link) { old[$3]; if ($5 != "-") print $3 "\t" $5 }; next }
      !($1 in old)' | join_settings | {
      set --
      while IFS= read -r word; do
        case $word in *\\*) word=$(printf %b "$word") ;; esac
        set -- "$@" "$word"
      done
      busctl call -- "$NM_BUS" "$(device_path "$link")" "$NM_BUS.Device" Reapply 'a{sa{sv}}tu' "$@" 0 1
    }
    until_calm
  done
}
# The keys on the lines that the plan changes in a keyfile. They are proved, or the plan would be guarded.
stated_in_profile() {
  local link key
  case $kind:$target in file:*/system-connections/*) ;; *) return 0 ;; esac
  for key in $(changed_lines "$(cat "$R/old-$item")" "$(cat "$text")" | sed -n 's/^\([a-z0-9-]*\) *=.*/\1/p'); do
    for link in $managed; do
      say "$link${TAB}ipv4.$key$NL$link${TAB}ipv6.$key$NL$link${TAB}connection.$key"
      case $key in *dns*) say "$link${TAB}SERVERS$NL$link${TAB}DOMAINS" ;; esac
    done
  done
}
changed_lines() { missing "$1" "$2" && missing "$2" "$1"; }
