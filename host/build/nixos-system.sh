#!/bin/sh
# Builds a NixOS system on its host, and prints the store path. Changes nothing but the Nix store. Its files lie beside it.
#
#   derivation PATH        builds a derivation that is in the store
#   flake HOST DIRECTORY   builds HOST of the flake in source/DIRECTORY
#   etc FILE...            builds /etc/nixos as if each FILE had the text of text-1, text-2 and so on, or were gone where that is missing
set -eu
work=${0%/*}

build_flake() { # FLAKE HOST
  nix --extra-experimental-features 'nix-command flakes' build --no-update-lock-file --no-link --json \
    "$1#nixosConfigurations.\"$2\".config.system.build.toplevel"
}

# Chooses as nixos-rebuild does: the flake behind /etc/nixos/flake.nix and the host's name, or else root's channels.
build_etc() {
  if [ -e /etc/nixos/flake.nix ]; then
    flake=$(dirname "$(readlink -f /etc/nixos/flake.nix)")
    # git refuses another user's repository, and says how to trust it. nix would hide that behind another error.
    if [ -e "$flake/.git" ] && command -v git >/dev/null; then git -C "$flake" rev-parse || return; fi
    build_flake "$flake" "$(uname -n)"
  else
    sh -c '[ ! -r /etc/set-environment ] || . /etc/set-environment; exec nix-build "<nixpkgs/nixos>" -A system --no-out-link'
  fi
}

# Mounts a copy of each file's directory, with the new text, over that directory. So Nix finds the same repository and the same
# absolute paths as in a deployment, and takes only what git tracks.
cover_files() {
  count=0
  for file; do
    count=$((count + 1))
    folder=${file%/*}
    while [ ! -d "$folder" ]; do folder=${folder%/*}; done
    copy=$work/copies/$count
    cp -a "$folder/." "$copy"
    new=$copy${file#"$folder"}
    if [ -h "$new" ] || [ ! -e "$work/text-$count" ]; then rm -f "$new"; fi
    if [ -e "$work/text-$count" ]; then
      mkdir -p "${new%/*}"
      cat "$work/text-$count" >"$new"
    fi
    mount --bind "$copy" "$folder"
  done
}

verb=$1
shift
case $verb in
  derivation) nix-store --realise "$1" ;;
  flake) build_flake "path:$work/source${2:+?dir=$2}" "$1" ;;
  etc)
    mkdir "$work/copies"
    # The mounts are private to the namespace, and end with it.
    if [ "$(id -u)" = 0 ]; then
      unshare --mount sh "$0" covered "$@"
    else
      sudo -n env "PATH=$PATH" unshare --mount sh "$0" covered "$@"
    fi
    ;;
  covered)
    mount -t tmpfs -o mode=700 tmpfs "$work/copies"
    cover_files "$@"
    build_etc
    ;;
esac
