#!/bin/sh
# enter.sh LAYER [COPY ROOT]... -- COMMAND...: runs a command for which LAYER/usr covers /usr, and each COPY a ROOT.
# It needs a mount namespace of its own.
set -eu
layer=$1
shift
while [ "$1" != -- ]; do
  mount --bind "$1" "$2"
  shift 2
done
shift
# Outside, the names of its network namespaces would be empty files, of which `ip` complains.
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
mount -t overlay overlay -o "lowerdir=$layer/usr:/usr" /usr
exec "$@"
