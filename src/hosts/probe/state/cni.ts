/** Prints the config that containerd and CRI-O use: the first by name. That of another plugin may hold a token, and stays on the host. */
export const CNI_SCRIPT = `
cni=$([ -d /etc/cni/net.d ] && LC_ALL=C ls -d /etc/cni/net.d/* 2>/dev/null | grep -E '[.](conf|conflist|json)$' | head -n 1)
if [ -n "$cni" ] && grep -qs '"type"[[:space:]]*:[[:space:]]*"bridge"' "$cni"; then show "$(cat "$cni")" 'raw cni'; fi`;
