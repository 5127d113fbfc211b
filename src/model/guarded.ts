import { NETWORK_TOOLS } from "./format-facts.js";

/** The tools that Pointsman knows how to activate files with. `command` is the operator's own `activate:`. */
export const ACTIVATION_TOOLS = [
  "sysctl",
  ...NETWORK_TOOLS,
  "wg-quick",
  "resolved",
  "nftables",
  "fw4",
  "ufw",
  "firewalld",
  "keepalived",
  "k3s",
  "kubectl",
  "flannel",
  "dnsmasq",
  "exportfs",
  "chrony",
  "haproxy",
  "unbound",
  "command",
] as const;

/** The different things that some tools do. */
export const ACTIVATION_VARIANTS = [
  "netplan-reload",
  "netplan-restart",
  "netplan-apply",
  "networkd-reload",
  "networkd-restart",
  "nm-settings",
  "nm-profiles",
  "uci-network",
  "uci-dhcp",
  "resolver-files",
  "hosts-file",
  "resolver-swap",
  "resolver-release",
  "resolved-restart",
  "wg-reload",
  "wg-restart",
  "keepalived-reload",
  "keepalived-stop",
  "vrrp-copy",
  "vrrp-remove",
  "node-restart",
  "node-restart-on-rollback",
  "expect-wireguard",
  "send-by-wireguard",
  "remove-vxlan",
  "change-objects",
  "coredns-restart",
  "coredns-restart-on-rollback",
  "kube-vip-copy",
  "kube-vip-retire",
] as const;

/**
 * How a host puts changed files into effect, and how it undoes that. Each command is a line for `sh` that runs as root, with
 * `$SAVED` naming a directory of this activation that lasts as long as the change can be rolled back.
 */
export interface Activation {
  readonly tool: (typeof ACTIVATION_TOOLS)[number];
  /** Decides what a plan says of the commands, and which restart it counts. Missing if the tool has none, and in older plans. */
  readonly variant?: (typeof ACTIVATION_VARIANTS)[number];
  /** It first deletes the interfaces that go, or that must be recreated. */
  readonly deletesLinks?: true;
  /** Runs before anything is written, to store what `undo` needs. If it fails, the host refuses the change. */
  readonly save?: string;
  /** Runs once the new files are in place. */
  readonly activate: string;
  /** Runs once the old files are back, even if `activate` failed or was killed. It may run more than once. */
  readonly undo: string;
  /** Runs when the change is confirmed, for what must not reach the next boot earlier, such as enabling a unit. */
  readonly confirm?: string;
}

/** What a host runs for a change that is not proved. */
export interface GuardedCommands {
  /** Activated in this order, and undone in that of {@link inUndoOrder}. */
  readonly activations: readonly Activation[];
  /** Lines for `sh` that must exit 0 on the host before it is confirmed. */
  readonly checks: readonly string[];
}

/** The reverse order, except that a node restarts last: it must find the old network. */
export function inUndoOrder(activations: readonly Activation[]): readonly Activation[] {
  return activations.toReversed().sort((a, b) => Number(a.tool === "k3s") - Number(b.tool === "k3s"));
}
