import type { Activation } from "#model/index.js";
import { guessVariant } from "./released-variants.js";

/** What one of Pointsman's own activations does, for people. */
interface Explanation {
  /** A clause in the imperative. */
  readonly does: string;
  /** The program that it restarts, or may restart. */
  readonly restarts?: string;
  /** It has no effect that a reader needs to know. */
  readonly isIdle?: true;
}

type Tool = Activation["tool"];

/** Explains an activation of a step. null if its commands must be shown: they are the operator's own, or its variant is not its tool's. */
export function explainActivation(
  activation: Activation,
  { pass }: { readonly pass?: string },
): Explanation | null {
  const { tool } = activation;
  const { variant, deletesLinks } = activation.variant ? activation : guessVariant(activation, pass);
  if (variant === undefined) return OF_TOOLS[tool] ?? null;
  const [owner, explanation] = OF_VARIANTS[variant];
  if (owner !== tool) return null;
  const first = deletesLinks ? "delete the interfaces that go or must be recreated, then " : "";
  return { ...explanation, does: first + explanation.does };
}

/** The tools that always do the same. */
const OF_TOOLS: Readonly<Partial<Record<Tool, Explanation>>> = {
  ifupdown2: { does: "run `ifreload -a`, or under classic ifupdown load only the changed stanzas" },
  nixos: {
    does: "activate the new system with `switch-to-configuration test`, and make it the boot default once confirmed",
    restarts: "changed units",
  },
  dnsmasq: { does: "restart dnsmasq", restarts: "dnsmasq" },
  exportfs: { does: "run `exportfs -ra`" },
  chrony: { does: "restart chrony", restarts: "chrony" },
  haproxy: { does: "reload HAProxy" },
  unbound: { does: "check unbound's config, and restart it", restarts: "unbound" },
  sysctl: { does: "set the changed keys with `sysctl -w`" },
  nftables: {
    does: "replace the nftables rules of the old files with those of the new ones, in one transaction",
  },
  fw4: { does: "check the firewall's config, and run `fw4 reload`" },
  ufw: { does: "stop ufw, and start it with the new rules if its files enable it", restarts: "ufw" },
  firewalld: { does: "check firewalld's config, reload or start it, and set its runtime settings again" },
};

function generateAnd(verb: string): string {
  return `run \`netplan generate\` and ${verb} systemd-networkd (under NetworkManager: \`netplan apply\`)`;
}

const OF_VARIANTS: Readonly<Record<NonNullable<Activation["variant"]>, readonly [Tool, Explanation]>> = {
  "netplan-reload": ["netplan", { does: generateAnd("reload") }],
  "netplan-restart": ["netplan", { does: generateAnd("restart"), restarts: "networkd" }],
  "netplan-apply": ["netplan", { does: "run `netplan apply`", restarts: "networkd" }],
  "networkd-reload": ["networkd", { does: "reload systemd-networkd" }],
  "networkd-restart": ["networkd", { does: "restart systemd-networkd", restarts: "networkd" }],
  "nm-settings": ["networkmanager", { does: "reload NetworkManager's settings" }],
  "nm-profiles": [
    "networkmanager",
    {
      does: "reload NetworkManager's profiles and reapply each changed one, or take it down and up if that fails",
    },
  ],
  "uci-network": ["uci", { does: "reload netifd, which sets the changed interfaces up again" }],
  "uci-dhcp": ["uci", { does: "restart dnsmasq, and reload odhcpd", restarts: "dnsmasq" }],
  "resolver-files": [
    "resolved",
    { does: "reload nothing, because each lookup reads the file", isIdle: true },
  ],
  "hosts-file": ["resolved", { does: "have dnsmasq read /etc/hosts again, if it runs" }],
  "resolver-swap": [
    "resolved",
    { does: "give the running resolver the new DNS servers, without a reload of the network" },
  ],
  "resolver-release": [
    "resolved",
    { does: "let the resolver take its DNS servers from the network files again" },
  ],
  "resolved-restart": ["resolved", { does: "restart systemd-resolved", restarts: "resolved" }],
  "wg-reload": ["wg-quick", { does: "reload the WireGuard interface" }],
  "wg-restart": [
    "wg-quick",
    { does: "take the WireGuard interface down, and up again if it still has a file", restarts: "wg-quick" },
  ],
  "keepalived-reload": ["keepalived", { does: "test keepalived's new config, then reload or start it" }],
  "keepalived-stop": ["keepalived", { does: "stop keepalived" }],
  "vrrp-copy": [
    "keepalived",
    { does: "copy the instance for the new virtual IP in keepalived.conf, and reload keepalived" },
  ],
  "vrrp-remove": [
    "keepalived",
    { does: "remove the old virtual IP's instance in keepalived.conf, and reload keepalived" },
  ],
  "node-restart": ["k3s", { does: "restart k3s or RKE2, whichever runs", restarts: "k3s" }],
  "node-restart-on-rollback": [
    "k3s",
    { does: "note that a rollback must restart k3s here, after the servers" },
  ],
  "expect-wireguard": ["k3s", { does: "check that the kernel has WireGuard" }],
  "send-by-wireguard": [
    "flannel",
    { does: "ping other nodes through flannel-wg, then remove the routes through flannel.1" },
  ],
  "remove-vxlan": ["flannel", { does: "delete flannel.1" }],
  "change-objects": ["kubectl", { does: "change the load balancer's objects with kubectl" }],
  "coredns-restart": [
    "kubectl",
    {
      does: "restart CoreDNS, if kubectl is installed, so that it forwards to the nodes' new DNS servers",
      restarts: "CoreDNS",
    },
  ],
  "coredns-restart-on-rollback": [
    "kubectl",
    { does: "note that a rollback must restart CoreDNS, after the nodes" },
  ],
  "kube-vip-copy": ["kubectl", { does: "start a copy of kube-vip for the new virtual IP" }],
  "kube-vip-retire": [
    "kubectl",
    {
      does: "delete the old kube-vip, or restart it without the virtual IP if it also announces Services",
      restarts: "kube-vip",
    },
  ],
};
