#!/bin/sh
# install.sh PACKAGES LAYER: turns the downloaded packages into LAYER/usr, in which the Rust coreutils and sudo-rs have
# the usual names. They come from a newer Debian than this machine's, and so bring their own C library.
set -eu
OWN=/usr/lib/rust-userland
layer=$2

cd "$1"
for package in *.deb; do dpkg-deb -x "$package" files; done
mkdir -p "$layer/usr/bin" "$layer/usr/sbin" "$layer$OWN"
cp -a files/usr/lib/*-linux-gnu/*.so* "$layer$OWN"
loader=$OWN/$(basename "$layer$OWN"/ld-linux*)

put() { # PROGRAM PLACE MODE
  patchelf --set-interpreter "$loader" "$1"
  patchelf --force-rpath --set-rpath "$OWN" "$1"
  install -m "$3" "$1" "$layer$2"
}
put files/usr/bin/coreutils /usr/bin/coreutils 755
put files/usr/lib/cargo/bin/sudo /usr/bin/sudo 4755
put files/usr/lib/cargo/bin/visudo /usr/sbin/visudo 755

# Only what GNU's package has: `kill` or `hostname` stay those of other packages, as on Ubuntu.
dpkg -L coreutils | sed -nE 's,^(/usr)?/(s?bin/),\2,p' | while read -r path; do
  if [ -h "files/usr/lib/cargo/bin/coreutils/${path#*/}" ]; then ln -sf ../bin/coreutils "$layer/usr/$path"; fi
done
