import type { Activation } from "#model/index.js";

type Stated = Pick<Activation, "variant" | "deletesLinks">;

/** The first row that fits counts. `sign` is a part of the command, or a pass. */
type Row = readonly [variant: NonNullable<Stated["variant"]>, sign?: { text?: string; pass?: string }];

const VARIANTS: Readonly<Partial<Record<Activation["tool"], readonly Row[]>>> = {
  netplan: [
    ["netplan-apply", { text: "&& netplan apply" }],
    ["netplan-restart", { text: "restart systemd-networkd" }],
    ["netplan-reload"],
  ],
  networkd: [["networkd-restart", { text: "restart systemd-networkd" }], ["networkd-reload"]],
  networkmanager: [["nm-settings", { text: "NetworkManager --print-config" }], ["nm-profiles"]],
  uci: [["uci-dhcp", { text: "/etc/init.d/dnsmasq" }], ["uci-network"]],
  resolved: [["resolver-files", { text: ": each lookup reads the new file" }], ["resolved-restart"]],
  "wg-quick": [["wg-restart", { text: "wg-quick down" }], ["wg-reload"]],
  keepalived: [
    ["keepalived-stop", { text: "systemctl stop" }],
    ["vrrp-remove", { text: "keepalived.conf.new", pass: "old-vip" }],
    ["vrrp-copy", { text: "keepalived.conf.new" }],
    ["keepalived-reload"],
  ],
  k3s: [
    ["expect-wireguard", { text: ": flannel will create flannel-wg" }],
    ["node-restart-on-rollback", { pass: "prepare" }],
    ["node-restart"],
  ],
  flannel: [["remove-vxlan", { pass: "old-tunnel" }], ["send-by-wireguard"]],
  kubectl: [
    ["change-objects", { pass: "pools" }],
    ["kube-vip-retire", { pass: "old-vip" }],
    ["kube-vip-copy"],
  ],
};

/** What an activation in a plan of 0.3.0 or earlier would state today. Those have only the tool, its commands and the step's pass. */
export function guessVariant({ tool, activate }: Activation, pass: string | undefined): Stated {
  const [variant] =
    VARIANTS[tool]?.find(
      ([, sign]) => activate.includes(sign?.text ?? "") && (sign?.pass ?? pass) === pass,
    ) ?? [];
  const deletesLinks = (tool === "netplan" || tool === "networkd") && activate.includes("ip link del");
  return { ...(variant && { variant }), ...(deletesLinks && { deletesLinks }) };
}
