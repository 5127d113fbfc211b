# shellcheck shell=dash
# Edits the files of other programs.

# Replaces file $1 by the output of the rest, which reads it. The kubelet runs each file among the manifests, unless it starts with a dot.
filter_file() {
  whole=$(readlink -f "$1") && draft=${whole%/*}/.${whole##*/}.pointsman && shift || return
  if ! { cp -p "$whole" "$draft" && "$@" <"$whole" >"$draft" && sync -d "$draft" && mv -f "$draft" "$whole" && sync -d "${whole%/*}"; }; then
    rm -f "$draft"
    return 1
  fi
}
