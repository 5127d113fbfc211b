# shellcheck shell=dash
# Copies a flake, for `init`. Changes nothing. The survey defines `fact` and `copy`.

# Prints the flake in directory $1, with its lock and the files that its modules name, below /etc/nixos.
# If flake.nix is a link, nixos-rebuild takes the flake that it leads to. One in the store is not copied: no run can write it.
copy_flake() {
  local top
  (
    cd -P "$1" || exit
    top=$(dirname "$(readlink -f flake.nix)")
    if [ "$top" != "$PWD" ]; then
      case $top in /nix/store/*) exit ;; esac
      cd "$top" || exit
      fact flake "$top/flake.nix"
    fi
    find . -name '.?*' -prune -o -name '*.nix' -print | head -n 2000 | while read -r module; do
      copy "$module"
    done
    fact named ./flake.lock
    copy ./flake.lock
    find . -name '.?*' -prune -o -name '*.nix' -print | head -n 2000 | named_paths | sort -u | while read -r path; do
      fact named "$path"
      find "$path" -name .git -prune -o ! -type d ! -name '*.nix' -print | copy_plain
    done
  ) 2>/dev/null | sed 's|^\([a-z]*\) \./|\1 /etc/nixos/|'
}

# Reads the names of modules, and prints the paths inside the flake that they use as data.
# A directory with a default.nix is a module, except to that module itself, as in `src = ./.`.
named_paths() {
  local module name path top
  top=$(pwd -P)
  while read -r module; do
    grep -v '^[[:space:]]*#' "$module" | grep -oE '(\.\.?|self\}|self \+ ")/[A-Za-z0-9._+/-]*' | while read -r name; do
      case $name in
        self*) path=./${name#*/} ;;
        *) path=${module%/*}/$name ;;
      esac
      if [ ! -e "$path" ]; then continue; fi
      if [ -f "$path/default.nix" ] && [ "$name" != ./. ]; then continue; fi
      path=$(realpath -s "$path")
      case $path in
        *.nix) ;;
        "$top"/?*) fact ".${path#"$top"}" ;;
      esac
    done
  done
}

# Reads the names of files. A copy is plain text, so it cannot stand for a link, a program or a binary file.
copy_plain() {
  local count=0 path
  while read -r path; do
    count=$((count + 1))
    if [ "$count" -gt 200 ]; then
      fact unreadable "$path"
      break
    elif [ -L "$path" ] || [ -x "$path" ]; then
      fact unreadable "$path"
    elif [ -s "$path" ] && ! grep -Iq '' "$path"; then
      fact unreadable "$path"
    else
      copy "$path"
    fi
  done
}
