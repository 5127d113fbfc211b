# shellcheck shell=dash
# Lists the parts of the NixOS system $1, one on each line: KIND, NAME and what tells it from another of that name, with TABs between.
# Prints nothing if the system is not on this machine. Changes nothing, and needs no privilege.

# What stands for a file: the target of a link, which in a system is a store path, or else a checksum.
print_part() { # KIND NAME FILE
  if [ -h "$3" ]; then
    printf '%s\t%s\t%s\n' "$1" "$2" "$(readlink "$3")"
  elif [ -f "$3" ]; then
    printf '%s\t%s\t%s\n' "$1" "$2" "$(cksum <"$3" | cut -d ' ' -f 1)"
  fi
}

print_files() { # KIND DIRECTORY
  local name
  [ -d "$2" ] || return 0
  (cd "$2/" && find . -path ./systemd/system -prune -o ! -type d -print) | while read -r name; do
    print_part "$1" "${name#./}" "$2/$name"
  done
}

# Until the next activation, a run may have given the node the unit of another system. So systemd is asked for that of the running one.
read_unit() { # UNIT
  if [ "$system" = /run/current-system ] && systemctl cat "$1" 2>/dev/null; then return 0; fi
  cat "$system/etc/systemd/system/$1" "$system/etc/systemd/system/$1.d"/*.conf 2>/dev/null
}

# The program that a unit starts. That of a unit with a `script` is named in the script, whose own path changes with each flag.
print_program() { # NAME UNIT
  local program named=''
  program=$(read_unit "$2" | sed -n 's/^ExecStart=["@+!:-]*\([^ "][^ "]*\).*/\1/p' | tail -n 1)
  case $program in
    '') return 0 ;;
    */nix/store/*-unit-script-*) named=$(grep -soE "/nix/store/[0-9a-z]{32}-$1[-_][^/]*/bin/$1" "$program" | tail -n 1) ;;
  esac
  printf 'core\t%s\t%s\n' "$1" "${named:-$program}"
}

system=$1
[ -d "$system" ] || exit 0
print_part core kernel "$system/kernel"
print_part core systemd "$system/systemd"
print_program k3s k3s.service
print_program rke2 rke2-server.service
print_program rke2 rke2-agent.service
print_files unit "$system/etc/systemd/system"
print_files file "$system/etc"
nix-store --query --requisites "$system" 2>/dev/null | while read -r path; do
  printf 'package\t%s\t%s\n' "${path#*-}" "$path"
done
printf 'profile\t\t%s\n' "$(readlink -f /nix/var/nix/profiles/system)"
printf 'end\t\t%s\n' "$(cd "$system" && pwd -P)"
