/**
 * The first input to a session's shell. It runs under dash, busybox ash and bash, and uses only POSIX features, `/proc`, and `setsid`
 * if available.
 *
 * Each command runs in its own background subshell, so that the shell keeps reading. SIGTERM to the subshell kills the command's
 * process group. `pm_w` is that subshell, `pm_p` the group leader, and `pm_k` whether a kill was requested.
 *
 * - LC_ALL is set because program output is parsed. PATH includes `ip` on hosts where only root has it on the path.
 * - `wait` returns early after the trap has run, so the command is waited for again.
 * - `kill -KILL -N` is the only syntax for a group that all three shells accept.
 * - Without `setsid` there is no separate group (job control needs a terminal in dash and ash). The command's process tree is stopped,
 * so that it cannot grow, and then killed.
 * - All commands write to the same two streams, so whatever outlives a kill would write into the next answer. `timeout` moves its
 * program to another group, but not to another session. So a killed command gets its last mark only once its session is empty, and the
 * controller gives up a shell without that mark. Exit code 137 is a kill by the host's own limit.
 * - A user can kill `sudo` but not its program, and may not even see it. So `sudo` is left to the limit that `elevate` gives it.
 * - End of input without a farewell means that the controller is gone. The command may run until its timeout, so that a dead controller
 * does not interrupt a change, and is then killed. An exited subshell remains a zombie (Z in /proc/PID/stat, see proc(5)) until it is
 * waited for.
 */
const FUNCTIONS = `
LC_ALL=C; export LC_ALL
PATH="\${PATH:+$PATH:}/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin"; export PATH
pm_say() { printf '\\n%s\\n' "$1"; printf '\\n%s\\n' "$1" >&2; }
if setsid -- true 2>/dev/null; then
  pm_go() { setsid -- "$@" </dev/null & pm_p=$!; }
  pm_feed() { pm_in 2>/dev/null | setsid -- "$@" & pm_p=$!; }
  pm_end() { kill -KILL "-$pm_p" || kill -KILL "$pm_p"; } 2>/dev/null
else
  pm_go() { (exec "$@") </dev/null & pm_p=$!; }
  pm_feed() { pm_in 2>/dev/null | (exec "$@") & pm_p=$!; }
  pm_end() { pm_tree "$pm_p"; } 2>/dev/null
fi
pm_kids() {
  for pm_f in $(grep -lx "PPid:.$1" /proc/[0-9]*/status); do
    pm_f=\${pm_f%/status}; echo "\${pm_f#/proc/}"
  done
}
pm_tree() {
  kill -STOP "$1"
  for pm_d in $(pm_kids "$1"); do pm_tree "$pm_d"; done
  kill -KILL "$1"
}
pm_gone() {
  pm_n=0
  while grep -qsE "\\) [^Z] [0-9]+ [0-9]+ $pm_p " /proc/[0-9]*/stat; do
    [ $((pm_n += 1)) -le 20 ] || return 1
    sleep 0.1 || sleep 1
  done
} 2>/dev/null
pm_do() {
  pm_m=$1 pm_v=$2 pm_k='' pm_p='' pm_e=pm_end; shift 2
  case $1 in */sudo) pm_e=: ;; esac
  trap 'pm_k=1; $pm_e' TERM
  pm_say "$pm_m<"
  "$pm_v" "$@"
  [ -z "$pm_k" ] || $pm_e
  wait "$pm_p" 2>/dev/null; pm_c=$?
  [ -z "$pm_k" ] || { wait "$pm_p" 2>/dev/null; pm_c=$?; }
  case $pm_k:$pm_c in 1:* | *:137) pm_gone || exit ;; esac
  pm_say "$pm_m>$pm_c"
}
pm_bye() {
  while [ "$pm_l" -gt 0 ] && read -r pm_a pm_b pm_s pm_r <"/proc/$pm_w/stat" && [ "$pm_s" != Z ]; do
    sleep 1; pm_l=$((pm_l - 1))
  done
  kill -TERM "$pm_w"; wait
} 2>/dev/null
trap pm_bye EXIT
pm_l=0; : & pm_w=$!
`;

/** Kills the running command and its process group; the session stays open. */
export const END_COMMAND = 'kill -TERM "$pm_w" 2>/dev/null\n';

/** Kills the running command and exits the shell. */
export const FAREWELL = 'trap - EXIT; kill -TERM "$pm_w" 2>/dev/null; wait; exit 0\n';

/** The greeting. Between a command's marks it prints the UID and the paths of `timeout` and `sudo` (empty if missing), one per line. */
export function renderHello(mark: string): string {
  return `${FUNCTIONS}pm_say ${mark}\\<
id -u; command -v timeout || echo; command -v sudo || echo
pm_say ${mark}\\>0
`;
}
