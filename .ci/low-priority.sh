#!/bin/sh
# setsid --wait low-priority.sh PID_FILE COMMAND...: runs the command mostly on the CPU that others leave, and writes its process group to the file.
echo "$$" >"$1" || exit
shift
# The kernel first shares the CPU among sessions, and `nice` counts only within one; sched(7), autogroup. So without this, the command
# would get as much as a host of a lab. At 7 it gets a fifth of that. With much less, its own timeouts would end it.
if [ -w /proc/self/autogroup ]; then echo 7 >/proc/self/autogroup; fi
exec nice -n 7 "$@"
