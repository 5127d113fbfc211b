#!/bin/bash
# Runs in the guest, which has no standard input: starts each NAME.job of the working directory, and leaves NAME.out and NAME.code.
shopt -s nullglob
mkfifo /run/never
until [ -e end ]; do
  for job in *.job; do
    name=${job%.job}
    [ ! -e "$name.out" ] || continue
    : >"$name.out"
    (sh -e "$job" >"$name.out" 2>&1; echo $? >"$name.code") &
  done
  read -rt 0.3 <>/run/never # unlike `sleep`, it starts no process
done
exit 0
