# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- interfaces that a guarded change has renamed

# No tool gives a NIC its old name when the file that renamed it goes, and the old files then match nothing. Until the next boot, the index
# of an interface tells which one it is.

# Prints the index and the name of each interface.
numbered_links() { ip -o link show | sed -e "s/: /$TAB/" -e 's/[@:].*//'; }
# Two NICs may have swapped their names, so all get a temporary one first.
names_back() {
  local renamed
  [ "$rebooted" = no ] && [ -e "$R/names-before" ] || return 0
  renamed=$(list_renamed)
  each_fact "$renamed" put_name_aside
  each_fact "$renamed" give_name_back
}
# Prints INDEX OLD-NAME NAME. A name that someone has given after the confirmation stays.
list_renamed() {
  {
    part own && say "$touched"
    part before && cat "$R/names-before"
    part after && { cat "$R/names-after" || numbered_links; } 2>/dev/null
    part present && numbered_links
  } | awk -F "$TAB" -v OFS="$TAB" '
    /^\001/ { part = substr($0, 2); next }
    part == "own" { own[$0] }
    part == "before" && $2 in own { old[$1] = $2 }
    part == "after" { given[$1] = $2 }
    part == "present" && $1 in old && $2 != old[$1] && ($2 == given[$1] || $2 == "renamed" $1) { print $1, old[$1], $2 }'
}
# udev may have kept the old name as an alternative one. Linux before 6.2 renames only an interface that is down.
put_name_aside() { # INDEX OLD-NAME NAME
  ip link property del dev "$3" altname "$2"
  ip link set dev "$3" down
  ip link set dev "$3" name "renamed$1"
} >/dev/null 2>&1
give_name_back() { # INDEX OLD-NAME NAME
  local name="$2"
  ip link set dev "renamed$1" name "$2" || name=renamed$1
  ip link set dev "$name" up
} >/dev/null 2>&1
