# shellcheck shell=dash
# shellcheck disable=SC2154,SC2034 # the other parts of the program set and read these variables

# --- a rollback waits for nothing that may be behind the broken network

# Whether a type of file system needs the network.
is_remote() {
  case $1 in nfs | nfs4 | cifs | smb3 | ceph | afs | lustre | fuse.ceph* | fuse.glusterfs | fuse.sshfs) ;; *) return 1 ;; esac
}
# The shell looks for each command in all directories of PATH, and the login may have put one of a file server first. This uses no command.
use_local_programs() {
  local point type entry rest
  while read -r _ point type _; do
    if ! is_remote "$type" && [ "$type" != autofs ]; then continue; fi
    rest='' IFS=:
    for entry in $PATH; do
      case $entry/ in "$point"/*) ;; *) rest=$rest$entry: ;; esac
    done
    IFS=$SPACES
    PATH=${rest%"$SYSTEM_PATH:"}$SYSTEM_PATH
  done </proc/mounts
}

# Writes files and directories to disk, and nothing else: flushing every file system lasts as long as a file server is cut off.
# The Rust coreutils do that without `-d`, and the busybox of OpenWrt always, but it has `fsync`. The last command is for a `sync` without options.
write_out() { # PATH...
  if command -v fsync >/dev/null; then fsync "$@"; else sync -d "$@"; fi 2>/dev/null || sync -d / 2>/dev/null || sync
}

# Calls $2 until it succeeds, for at most $1 seconds.
patiently() {
  now
  limit=$((up + $1))
  until "$2"; do
    now
    [ "$up" -lt "$limit" ] || return 1
    pause && pause
  done
}
# The pause after one of $1 seconds. A cause such as a full disk may go away at any time, so it does not grow beyond ten minutes.
next_pause() { say $(($1 < 300 ? $1 * 2 : 600)); }
