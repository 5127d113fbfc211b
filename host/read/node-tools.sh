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
