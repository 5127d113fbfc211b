#!/bin/sh
# tools/full-kernel.sh [COMMAND...]: runs COMMAND, or else a shell, as root under Debian's user-mode Linux, which has the VLANs, VLAN-aware
# bridges and bonds that the kernels of many test machines lack. It has neither WireGuard nor nftables of the family `ip`.
#
# `pointsman lab kernel` runs this script. COMMAND has no standard input.
# The guest has no network of its own. It sees this machine's files, but only writes to the shared directory are kept. It
# may not see later changes outside that directory. Output and exit code are those of COMMAND; 125 means that the guest itself failed.
# Starting a process is slow in the guest: use `ip -batch`, and plan outside.
#
#   FULL_KERNEL_SHARE    the directory that the guest may write to; default: the working directory
#   FULL_KERNEL_TIMEOUT  seconds until the guest is ended; default: 3600; 0 for no limit
#   FULL_KERNEL_CPU      which of this process's CPUs it runs on, counted from 0; default: any one
#   FULL_KERNEL_TAP      a tap of this network namespace; the guest's eth0 is its other end
set -eu

kernel=${POINTSMAN_LAB_CACHE:-/var/cache/pointsman-lab}/full-kernel
share=$(realpath "${FULL_KERNEL_SHARE:-$PWD}")

fail() { echo "full-kernel: $*" >&2; exit 125; }
quote() { printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }

[ "$(id -u)" = 0 ] || fail "needs root, to read all files of this machine"
[ "$share" != / ] || fail "will not share / for writing: change to another directory"
command -v apt-get >/dev/null && [ "$(uname -m)" = x86_64 ] || fail "needs Debian on x86-64: use a virtual machine instead"
for tool in cpio depmod; do
  command -v $tool >/dev/null || fail "$tool is missing: run \`apt-get install cpio kmod\`"
done

terminal=
if [ $# = 0 ] && [ -t 0 ]; then
  terminal=$(stty -g)
  set -- sh -c 'exec setsid -wc env PS1="full-kernel:\w# " bash --norc <>/dev/tty1 >&0 2>&0'
elif [ $# = 0 ]; then
  set -- sh -c "$(cat)"
fi

# Both packages are unpacked, not installed: busybox-static would replace this machine's busybox.
unpack_kernel() {
  rm -rf "$kernel.part" && mkdir -p "$kernel.part/early/bin" && cd "$kernel.part"
  download() { apt-get -qq -o APT::Sandbox::User=root download user-mode-linux busybox-static >&2; }
  download || { apt-get -qq update >&2 && download; } || fail "cannot download user-mode-linux and busybox-static"
  dpkg-deb -x user-mode-linux_*.deb . && dpkg-deb -x busybox-static_*.deb static && rm ./*.deb
  ln -s usr/lib/uml lib
  depmod -b . "$(ls lib/modules)"
  find static -type f -path '*bin/busybox' -exec cp {} early/bin/ \;
  find lib/modules/ -name overlay.ko -exec cp {} early/ \;
  mv "$kernel.part" "$kernel"
}
mkdir -p "${kernel%/*}"
(flock 9; [ -d "$kernel" ] || unpack_kernel) 9>"$kernel.lock"

run=$(mktemp -d)
guest=
trap '[ -z "$guest" ] || kill "$guest" 2>/dev/null; [ -z "$terminal" ] || stty "$terminal"; rm -rf "$run"' EXIT
trap 'exit 130' INT TERM HUP
cp -r "$kernel/early" "$run/early"
mkdir "$run/result" "$run/memory"
touch "$run/result/out" "$run/result/err"

{
  for name in $(env | sed -n 's/^\(POINTSMAN_[A-Z_]*\)=.*/\1/p') PATH HOME LANG TERM CI; do
    if value=$(printenv "$name"); then echo "export $name=$(quote "$value")"; fi
  done
  echo "cd $(quote "$PWD") || exit 125"
  printf exec
  for word; do printf ' %s' "$(quote "$word")"; done
  echo
} >"$run/early/command"

cat >"$run/early/init" <<INIT
#!/bin/busybox sh
/bin/busybox --install -s /bin
set -e
insmod /overlay.ko
mkdir -p /lower /upper /new
mount -t hostfs -o ro,/ none /lower
mount -t tmpfs -o size=75% upper /upper
mkdir /upper/files /upper/work
mount -t overlay -o lowerdir=/lower,upperdir=/upper/files,workdir=/upper/work root /new
mount -t proc proc /new/proc
mount -t sysfs sys /new/sys
mount -t cgroup2 cgroup /new/sys/fs/cgroup
mount -t devtmpfs dev /new/dev
mount -t tmpfs -o mode=755 run /new/run
# An overlay cannot be the upper layer of another one, and a lab's hosts are overlays.
labs=/new$(quote "${POINTSMAN_LAB_FOLDER:-/var/lib/pointsman-lab}")
mkdir -p /new/dev/pts /new/dev/shm /new/usr/lib/modules /new/run/full-kernel/result /new/run/lock "\$labs"
mount -t tmpfs -o mode=755 lab "\$labs"
mount -t devpts -o gid=5,mode=620,ptmxmode=666 pts /new/dev/pts
mount -t tmpfs shm /new/dev/shm
ln -s /proc/self/fd /new/dev/fd
ln -s fd/0 /new/dev/stdin; ln -s fd/1 /new/dev/stdout; ln -s fd/2 /new/dev/stderr
mount -o bind /lower$(quote "$kernel")/lib/modules /new/usr/lib/modules
mount -t hostfs -o rw,$(quote "$share") none /new$(quote "$share")
mount -t hostfs -o rw,$(quote "$run")/result none /new/run/full-kernel/result
cp /command /second /bin/busybox /new/run/full-kernel/
exec switch_root /new /bin/sh /run/full-kernel/second
INIT

cat >"$run/early/second" <<'SECOND'
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
here=/run/full-kernel
mount --make-rshared /
# Without these options the modules make a bond0 and a dummy0 of their own.
mkdir -p /etc/modprobe.d
printf 'options bonding max_bonds=0\noptions dummy numdummies=0\n' >/etc/modprobe.d/full-kernel.conf
modprobe -a 8021q bonding bridge veth
ip link set lo up
setsid -w sh $here/command </dev/null >>$here/result/out 2>>$here/result/err
echo $? >$here/result/code
sync
$here/busybox poweroff -f
SECOND
chmod +x "$run/early/init"
(cd "$run/early" && find . | cpio --quiet -o -H newc) >"$run/initrd"

# Each guest system call is a context switch between two host processes, which is far cheaper on one CPU.
cpu=$(taskset -cp $$ | sed 's/.*: //' | tr , '\n' | while IFS=- read -r first last; do seq "$first" "${last:-$first}"; done |
  sed -n "$((${FULL_KERNEL_CPU:-$$} % $(nproc) + 1))p")
[ -z "$terminal" ] || exec 3<&0 4>&1
# The guest's memory is a file in TMPDIR. User-mode Linux ends its whole process group, so it gets its own session.
TMPDIR=$run/memory setsid unshare --mount sh -c 'mount -t tmpfs -o size=2g memory "$TMPDIR" && exec "$@"' sh \
  timeout -k 5 "${FULL_KERNEL_TIMEOUT:-3600}" taskset -c "$cpu" "$kernel/usr/bin/linux.uml" mem=2000M \
  "initrd=$run/initrd" "uml_dir=$run" con=null con0=null,fd:1 quiet panic=-1 mitigations=off audit=0 init_on_alloc=0 \
  ${terminal:+con1=fd:3,fd:4} ${FULL_KERNEL_TAP:+"eth0=tuntap,$FULL_KERNEL_TAP"} </dev/null >"$run/console" 2>&1 &
guest=$!
tail -c +1 -s 0.2 -f --pid "$guest" "$run/result/out" &
tail -c +1 -s 0.2 -f --pid "$guest" "$run/result/err" >&2 &
wait "$guest" || true
guest=
wait

[ -s "$run/result/code" ] || { tail -n 20 "$run/console" >&2; fail "the guest ended without a result"; }
exit "$(cat "$run/result/code")"
