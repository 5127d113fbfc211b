import { expect } from "vitest";
import type { Site } from "./site.js";

/** What the host's own tool does to load its files. Other hosts do nothing. */
const DEPLOY = `if [ -e /etc/NIXOS ]; then nixos-rebuild switch
elif ls /etc/netplan/*.yaml >/dev/null 2>&1; then netplan apply
elif command -v ifreload >/dev/null && ifquery --list -a | grep -qvx lo; then ifreload -a
fi`;

/** Interfaces with their indexes, and what is configured on them. Leases, advertisements and the pod network come back by themselves. */
const STATE = `{
  ip -o link | grep -oE '^[0-9]+: [^:]+:|mtu [0-9]+|master [^ ]+' | paste -s
  ip -o address show scope global permanent | cut -d ' ' -f 1-7
  for family in -4 -6; do ip $family route show table all; ip $family rule; done |
    grep -vE 'table local|proto (ra|dhcp)|^(10\\.42\\.|fe80)' | sed -E 's/ (proto [a-z]+|onlink|metric [0-9]+)//g'
} | sed 's/ *$//' | sort -u`;

/** Deploys as the platform does without Pointsman: that must succeed, and change nothing. */
export async function redeploy(site: Site, hosts: readonly string[]): Promise<void> {
  for (const host of hosts) {
    const before = await site.on(host, STATE);
    await site.on(host, DEPLOY);
    await expect
      .poll(() => site.on(host, STATE), { timeout: 60_000, interval: 500, message: host })
      .toBe(before);
  }
}
