# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- scripts, which follow the program's last line on the hosts that need them

# Prints script $1. Its line `. FILE` stands for that file, which is another script or a part of the program. 9: this copy lacks it.
script_text() {
  awk -v wanted="$1" '
    function emit(file,  at) {
      if (file in is_emitted) return
      is_emitted[file] = 1
      for (at = from[file]; at <= to[file]; at++) if (lines[at] ~ /^[.] /) emit(substr(lines[at], 3)); else print lines[at]
    }
    /^#file / { name = $2; from[name] = NR + 1; next }
    { lines[NR] = $0; to[name] = NR }
    END { if (!(wanted in from)) exit 9; emit(wanted) }' "$0"
}
list_scripts() { awk '$1 == "#file" && $2 ~ /\// { printf " %s", $2 }' "$0"; }
# Refuses a request before it has done anything. The controller then adds the scripts, and sends the request again.
refuse_lacking() { # SCRIPT...
  reason scripts "$*"
  refuse "the host program lacks \`$*\`: install the output of \`pointsman init --host-program\`"
}
# Sets request to the script of this subcommand, if it has one.
read_request() {
  request=''
  is_script "requests/$verb.sh" || return 0
  request=$(script_text "requests/$verb.sh")
  case $? in 0) ;; 9) refuse_lacking "requests/$verb.sh" ;; *) refuse "awk cannot read \`$0\`" ;; esac
}

# Puts the scripts that the staged lists name beside them. The record keeps them, so that a rollback months later uses the same text.
keep_scripts() {
  local staged="$S/staged/$ID" seen='' lacking='' file
  for file in "$staged/forward" "$staged/revert"; do
    if [ -f "$file" ]; then each_line "$file" keep_step; fi
  done
  if [ -f "$staged/guarded" ]; then each_line "$staged/guarded" keep_activation; fi
  [ -z "$lacking" ] || refuse_lacking "${lacking# }"
}
keep_step() { if is_script "steps/${1:-}.sh"; then keep_script "steps/$1.sh"; fi; }
keep_activation() { if [ "${1:-}" = save ] && find_activation "${4:-}"; then keep_script "activation/$got"; fi; }
# Sets got to the script of Pointsman that the text $1 of a guarded `save` runs.
find_activation() {
  # shellcheck disable=SC2016 # the text names this variable
  got=${1#*'sh "$SAVED/'}
  got=${got%%'"'*}
  is_script "activation/$got"
}
keep_script() {
  ! within "$1" "$seen" || return 0
  seen=$seen$NL$1
  { script_text "$1" >"$staged/script-${1#*/}"; } 2>/dev/null
  case $? in 0) ;; 9) lacking="$lacking $1" ;; *) refuse "the state directory \`$S\` cannot be written: no space, or read-only" ;; esac
}

