# --- files

# Stores the old and new content next to the file in advance. Only a rename remains, which needs no space.
beside_up() { # [MODE|private]
  case $kind in file*) ;; *) return 0 ;; esac
  is_replaceable || return
  sum_of "$target"
  [ "$s" = "$was" ] || { trouble="\`$target\` has changed since the plan was made: expected SHA-256 \`$was\`, found \`$s\`"; return 1; }
  remove "$new" "$old"
  trouble=$({
    case $target in */config.yaml.d/*) make_directory "${target%/*}" ;; esac # the installer of k3s creates none
    if [ "$was" != - ]; then link_old && cp -p "$target" "$R/old-$item"; fi &&
      if [ "$kind" = file ]; then
        if [ "$was" != - ]; then cp -p "$target" "$new"; else create_file "${1:-}"; fi &&
        case ${1:-} in '' | private) ;; *) chmod -- "$1" "$new" ;; esac && cat "$text" >"$new" && write_out "$new" "${target%/*}"
      fi
  } 2>&1) && { [ "$kind" = file-delete ] || same_text "$text" "$new"; } || { trouble="\`$target\` cannot be prepared: $trouble"; return 1; }
}
is_replaceable() {
  if [ -h "$target" ]; then
    trouble="\`$target\` is a symbolic link to \`$(readlink "$target")\`, and Pointsman writes only regular files: replace the link with a copy of its target"
  elif [ -e "$target" ] && [ ! -f "$target" ]; then
    trouble="\`$target\` is not a regular file"
  else
    return 0
  fi
  return 1
}
# Root may not link an immutable or append-only file, nor one on a filesystem without hard links; link(2).
link_old() {
  local error
  error=$(ln "$target" "$old" 2>&1) && return
  case $(lsattr "$target" 2>/dev/null | cut -d' ' -f1) in
    *i*) say "it is immutable: run \`chattr -i $target\` on the host" ;;
    *a*) say "it is append-only: run \`chattr -a $target\` on the host" ;;
    *) say "its backup cannot be created next to it (${error##*: })" ;;
  esac
  return 1
}
# Many daemons do not read their files as root. networkd is one, and skips what it cannot read.
create_file() { # [private]
  empty "$new" || return
  case $1:$target in
    private:/etc/systemd/network/*) chown -- :systemd-network "$new" && chmod 640 "$new" ;;
    private:*) chmod 600 "$new" ;;
    *) if is_private_file "$target"; then chmod 600 "$new"; else chmod 644 "$new"; fi ;;
  esac
}
# Secrets are not sent: `secret-not-copied:OFFSET:LENGTH:` in a new text stands for those bytes of the file that it replaces.
with_secrets() {
  [ "$kind" = file ] && [ -f "$target" ] && grep -q 'secret-not-copied:[0-9]' "$text" || return 0
  { cat "$text" && echo; } | OWN=$target awk '
    BEGIN { while ((getline line <ENVIRON["OWN"]) > 0) own = own line "\n" }
    NR > 1 { printf "\n" }
    { for (rest = $0; match(rest, /secret-not-copied:[0-9]+:[0-9]+:/); rest = substr(rest, RSTART + RLENGTH)) {
        split(substr(rest, RSTART, RLENGTH), at, ":")
        printf "%s%s", substr(rest, 1, RSTART - 1), substr(own, at[2] + 1, at[3] + 0)
      }
      printf "%s", rest }' >"$text.own" && mv -f "$text.own" "$text"
}
same_text() {
  cmp -s "$1" "$2" 2>/dev/null && return # not every host has it
  sum_of "$1" && want=$s && sum_of "$2" && [ "$s" = "$want" ]
}
unchanged() { # before anything of it is written
  case $kind in
    file*) [ -n "$early" ] || { sum_of "$target" && { [ "$s" = "$was" ] || trouble="\`$target\` was changed by another process"; }; } ;;
    nixos-system) [ "$(readlink -f "$PROFILE")" = "$(cat "$R/old-system")" ] || trouble="\`$PROFILE\` was changed by another process" ;;
    check) [ "$target" != uci ] || ! command -v uci >/dev/null || [ -z "$(uci changes)" ] || trouble='`uci changes` is not empty: commit or revert those changes first' ;;
  esac
  [ -z "$trouble" ]
}
put() {
  case $kind in
    file)
      sum_of "$text" && want=$s && sum_of "$target"
      [ "$s" != "$want" ] || return 0
      [ "$s" = "$was" ] || { trouble="\`$target\` was changed by another process"; return 1; }
      [ -e "$new" ] || beside_up || return
      trouble=$(mv -f "$new" "$target" 2>&1) || return ;;
    file-delete)
      [ -e "$target" ] || return 0
      [ -e "$old" ] && sum_of "$target" && [ "$s" = "$was" ] || beside_up || return
      trouble=$(rm -f "$target" 2>&1) || return ;;
    nixos-system)
      has_room || return
      whole boot_new || return
      return 0 ;;
    guarded) each_command confirm run_command; return ;;
    check) check_files "$target"; return ;;
  esac
  write_out "${target%/*}"
}
boot_new() {
  [ "$(readlink -f "$PROFILE")" = "$target" ] || nix-env -p "$PROFILE" --set "$target" || return
  empty "$R/boots" && "$target/bin/switch-to-configuration" boot
}
boot_old() {
  case $(readlink -f "$PROFILE") in
    "$target") nix-env -p "$PROFILE" --switch-generation "$(cat "$R/generation")" || return ;;
    "$(cat "$R/old-system")") [ -e "$R/boots" ] || return 0 ;; # the boot entry may still need restoring
    *) return 0 ;;
  esac
  "$(cat "$R/old-system")/bin/switch-to-configuration" boot && rm -f "$R/boots"
}
# NixOS writes the profile and boot entry after confirmation, so test for space before anything changes.
has_room() {
  for place in "${PROFILE%/*}" /boot /boot/efi /efi; do
    [ -d "$place/." ] || continue
    probe=$place/.pointsman-$ID
    trouble=$({ cp "$R/program" "$probe" && sync -d "$probe"; } 2>&1) && same_text "$R/program" "$probe" && rm -f "$probe" && continue
    rm -f "$probe" 2>/dev/null
    trouble="\`$place\` holds the boot configuration, but cannot be written: no space, or read-only"
    return 1
  done
}
# `bridge-ports` fails as soon as a guest has a port. An `iface` line repeats the failures below it, so it counts only if there are none.
# An address also fails if the link has it without an `address` line, as from an `up` line or keepalived (addons/address.py).
failing() {
  { ip -o address show; ifquery -c -a; } 2>/dev/null | awk '
    /^[0-9]+: / { held[$2, $4]; next }
    /^iface / { if (stanza) print stanza; stanza = /\[fail\]/ ? $0 : ""; link = $2; next }
    /\[fail\]/ { stanza = ""; if ($1 != "bridge-ports" && !($1 == "address" && (link, $2) in held)) print }
    END { if (stanza) print stanza }' | sort -u
}
check_files() {
  case $1 in
    ifupdown2)
      command -v ifquery >/dev/null && [ -e "$R/failing" ] || { unchecked="$unchecked $1"; return 0; }
      # Only new failures count.
      trouble=$(missing "$(failing)" "$(cat "$R/failing")")
      [ -z "$trouble" ] || { trouble="ifquery: $trouble"; return 1; } ;;
    netplan)
      [ -z "$tried" ] || return 0
      command -v netplan >/dev/null || { unchecked="$unchecked $1"; return 0; }
      rm -rf "$R/root" && mkdir -p "$R/root/etc" && cp -pR /etc/netplan "$R/root/etc/" &&
        trouble=$(netplan generate --root-dir "$R/root" 2>&1) && rm -rf "$R/root" && return
      trouble=${trouble%%"$NL"*} # keep the location and error; the quoted line after them may contain a password
      return 1 ;;
    uci)
      command -v uci >/dev/null || { unchecked="$unchecked $1"; return 0; }
      trouble=$(uci -q show network 2>&1 >/dev/null) || { trouble="uci cannot parse the new config: $trouble"; return 1; } ;;
    # These have no validation tool. If the daemon is running, it has already accepted the file.
    networkmanager) { find_daemon && has_profiles; } || unchecked="$unchecked $1" ;;
    *) { find_daemon && [ "$daemon" = "$1" ]; } || unchecked="$unchecked $1" ;;
  esac
}
unpersist() { # restores as many files as possible, and reports each failure
  stuck=''
  each_item try_put_back
  tell_ifupdown2
  trouble=$stuck
  [ -z "$stuck" ]
}
try_put_back() {
  trouble=''
  put_back || stuck=${stuck:+$stuck; }${trouble:-"\`$target\` was not restored"}
}
put_back() {
  case $kind in
    file | file-delete)
      unedited || return
      [ "$s" != "$was" ] || return 0
      old_back || return ;;
    nixos-system) whole boot_old || return ;;
  esac
  return 0
}
old_back() {
  if [ "$was" = - ]; then
    trouble=$(rm -f "$target" 2>&1) || return
  else
    if [ -n "$commented" ]; then
      trouble=$({ rm -f "$old" && cp -p "$R/old-$item" "$old" && old_with_comments >"$old" && write_out "$old"; } 2>&1) ||
        { rm -f "$old"; return 1; }
    fi
    [ -e "$old" ] || trouble=$({ cp -p "$R/old-$item" "$old" && write_out "$old"; } 2>&1) || return
    trouble=$(mv -f "$old" "$target" 2>&1) || return
  fi
  write_out "${target%/*}"
}
# Whether a file has its old text or the one that was written, but for comments. Sets s, and commented if the old text must get some.
unedited() {
  want=- commented=''
  case $kind in file) sum_of "$text" && want=$s ;; file-delete) ;; *) return 0 ;; esac
  [ ! -s "$R/written-$item" ] || read -r want <"$R/written-$item"
  sum_of "$target"
  [ "$s" != "$was" ] && [ "$s" != "$want" ] || return 0
  if [ "$was" != - ] && [ "$kind" = file ]; then
    if [ "$(sum_of "$text" && say "$s")" = "$want" ] && has_settings_of "$text"; then commented=yes && return 0; fi
    if has_settings_of "$R/old-$item"; then s=$was && return 0; fi
  fi
  mend="restore the old file with \`cp -p $R/old-$item $target\`"
  [ "$was" != - ] || mend='remove it, because it did not exist before'
  trouble="\`$target\` was edited after Pointsman wrote it, so it was not restored: save a copy elsewhere, then $mend"
  return 1
}
note_edit() { unedited || edits="${edits:+$edits; }$trouble"; }
# Writes the files, all or nothing. Each step is idempotent.
persist() {
  [ -s "$R/persist" ] || return 0
  uncover_netplan # a killed `confirm` may have left it
  persisted_is failed && to_disk # first, so that a rollback after a power cut knows that files may have been written
  ! is_as_tried || tried=yes
  if each_item put && end_trial; then tell_ifupdown2; persisted_is yes && to_disk; return; fi
  because=$trouble
  unpersist || because="$because; restoring the files failed: $trouble"
  trouble=$because
  note "not written to disk: $trouble"
  return 1
}

