#!/bin/sh
# sandbox.sh DIR CHECKOUT COMMAND...: runs a command in a disposable copy of this machine.
# A mutated host program removes files and kills processes as root, so it gets its own files, processes, network and cgroups.
# DIR/changed is copied over the checkout, and DIR is /mnt inside. Only that outlives the command.
set -eu
folder=$1 checkout=$2
if [ "$$" != 1 ]; then
  name=${folder##*/}
  for hierarchy in $(findmnt -n -l -o TARGET -t cgroup,cgroup2 | grep -E '/(cgroup|unified|systemd|cpu)$'); do
    mkdir -p "$hierarchy/$name"
    echo "$$" >"$hierarchy/$name/cgroup.procs"
  done
  exec unshare --cgroup --mount --net --ipc --uts --pid --fork --kill-child --mount-proc sh "$0" "$@"
fi
shift 2
layers=$folder/layers root=$folder/layers/root
mkdir -p "$layers"
mount -t tmpfs tmpfs "$layers"
mkdir "$layers/upper" "$layers/work" "$root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$layers/upper,workdir=$layers/work" "$root"
mount -t proc proc "$root/proc"
mount -t sysfs sysfs "$root/sys"
for place in dev run tmp var/tmp sys/fs/cgroup; do mount -t tmpfs tmpfs "$root/$place"; done
for hierarchy in $(findmnt -n -l -o TARGET -t cgroup,cgroup2 | grep -E '/(cgroup|unified|systemd|cpu)$'); do
  mkdir -p "$root$hierarchy"
  mount --bind "$hierarchy/${folder##*/}" "$root$hierarchy"
done
mkdir "$root/dev/pts" "$root/dev/shm" "$root/run/lock"
for device in null zero full random urandom tty fd stdin stdout stderr; do cp -a "/dev/$device" "$root/dev"; done
mount -t devpts -o newinstance,ptmxmode=666 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
mount --bind "$folder" "$root/mnt"
cp -R "$folder/changed/." "$root$checkout"
cd "$root"
pivot_root . .
umount -l .
cd "$checkout"
ip link set lo up
# No exec: PID 1 of a namespace must reap the other processes.
"$@"
