#!/bin/sh
# Stands in for `ip` under the SELinux policy of Fedora and RHEL. In a unit that starts with a shell, `ip` is confined, and the
# kernel replaces its descriptors of files in /var/lib with /dev/null (security/selinux/hooks.c, flush_unauthorized_files).

is_confined() {
  process=$$
  for _ in $(seq 20); do
    parent=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status")
    if [ "$parent" -le 1 ]; then break; fi
    process=$parent
  done
  unit=$(sed -n 's,.*/\([^/]*[.]service\)$,\1,p' "/proc/$process/cgroup" | head -n 1)
  [ -n "$unit" ] && systemctl show -p ExecStart "$unit" | grep -q 'path=[^ ]*/sh '
}

case $(readlink "/proc/$$/fd/0") in /var/lib/*) if is_confined; then exec </dev/null; fi ;; esac
case $(readlink "/proc/$$/fd/1") in /var/lib/*) if is_confined; then exec >/dev/null; fi ;; esac
exec /usr/bin/ip "$@"
