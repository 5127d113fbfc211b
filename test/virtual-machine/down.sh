#!/usr/bin/env bash
# down.sh FOLDER: removes a lab, also a half-made one.
set -u
folder=$1

for namespace in "$(basename "$folder")"-{operator,gw,switch}; do
  if [ -e "/run/netns/$namespace" ]; then
    ip netns pids "$namespace" | xargs -r kill -9
    ip netns delete "$namespace"
  fi
done
rm -rf --one-file-system "$folder"
