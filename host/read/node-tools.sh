# shellcheck shell=dash
# Finds the tools that a node's k3s or kubelet runs with, such as nft, ipset and conntrack. NixOS has them nowhere else:
# its k3s is a wrapper that puts them on the PATH (nixpkgs, k3s/builder.nix). Needs root, and changes nothing.

# k3s erases its own environment with its arguments (pkg/cli/server/server.go), but its containerd has a copy.
# systemd names the process, because any user can give one the name k3s.
list_node_processes() {
  local main
  # shellcheck disable=SC2086 # one word for each unit
  for main in $(systemctl show -p MainPID $NODE_UNIT_FILES | sed -n 's/^MainPID=\([1-9]\)/\1/p'); do
    echo "$main"
    grep -ls "^PPid:[[:space:]]*$main\$" /proc/[0-9]*/status | cut -d / -f 3
  done
}

# Appends their directories to the PATH, so that the host's own tools come first.
add_node_tools() {
  local process found
  for process in $(list_node_processes); do
    found=$(tr '\0' '\n' <"/proc/$process/environ" | sed -n 's/^PATH=//p' | tr : '\n' | grep '^/' | tr '\n' :)
    if [ -n "$found" ]; then
      PATH=$PATH:${found%:}
      return
    fi
  done
} 2>/dev/null

# Defines `ipset` as that in the image of a pod network's running agent. Calico brings its own, so its hosts may have none.
borrow_ipset() {
  local file
  # shellcheck disable=SC2013 # these paths have no spaces
  for file in $(grep -lsxE "$IPSET_BRINGERS" /proc/[0-9]*/comm); do
    ipset_lender=${file%/comm}
    if run_lent_ipset -v >/dev/null; then
      # shellcheck disable=SC2317,SC2329 # the script that follows calls it
      ipset() { run_lent_ipset "$@"; }
      return
    fi
  done
} 2>/dev/null

# Any process can take an agent's name, so it must already have root's power over this host: CAP_SYS_ADMIN, which is bit 21, in
# our namespaces. The working directory keeps meaning that process, even if its number is used again.
run_lent_ipset() (
  cd "$ipset_lender" || exit
  for kind in user net; do
    [ "$(readlink "ns/$kind")" = "$(readlink "/proc/self/ns/$kind")" ] || exit
  done
  powers=$(sed -n 's/^CapEff:[[:space:]]*//p' status)
  [ $((0x${powers:-0} >> 21 & 1)) = 1 ] || exit
  PATH=$PATH:/usr/sbin:/sbin chroot root ipset "$@"
)
