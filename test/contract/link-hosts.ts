import type { LinkEdit } from "#formats/editing/index.js";
import { type HostFiles, step } from "./link-steps.js";

const NETPLAN = `network:
  version: 2
  ethernets:
    eth0:
      # the node
      addresses:
        - 10.0.0.2/24
        - 2001:db8::2/64
      nameservers: {addresses: [10.0.0.53]}
      routes:
        - {to: default, via: 10.0.0.1}
`;

const NETWORKD = {
  "network/10-lan.network": `[Match]
Name=eth0

[Network]
LLDP=yes
# the node
Address=10.0.0.2/24
Address=2001:db8::2/64
DNS=10.0.0.53
IPv6AcceptRA=no
`,
  "network/10-lan.network.d/routes.conf": `[Route]
Gateway=10.0.0.1

[RoutingPolicyRule]
IncomingInterface=eth0
Table=7
Priority=70
`,
};

const KEYFILE = `[connection]
id=Wired connection 1
uuid=5fb06bd0-0bb0-7ffb-45f1-d6edd65f3e03
type=ethernet
interface-name=eth0

[ethernet]

[ipv4]
# the node
address1=10.0.0.2/24,10.0.0.1
dns=10.0.0.53;
method=manual

[ipv6]
addr-gen-mode=default
method=auto

[proxy]
`;

const UCI = `
config interface 'lan'
	option device 'eth0'
	option proto 'static'
	# the node
	list ipaddr '10.0.0.2/24'
	list ip6addr '2001:db8::2/64'
	option gateway '10.0.0.1'
	list dns '10.0.0.53'
`;

const SCRIPTED = `{ ... }:
{
  networking = {
    useDHCP = false;
    nameservers = [ "10.0.0.53" ];
    defaultGateway = { address = "10.0.0.1"; interface = "eth0"; };
    # the node
    interfaces.eth0.ipv4.addresses = [
      { address = "10.0.0.2"; prefixLength = 24; }
    ];
    interfaces.eth0.ipv6.addresses = [ { address = "2001:db8::2"; prefixLength = 64; } ];
  };
}
`;

const UNITS = `{ ... }:
{
  networking.useDHCP = false;
  systemd.network.enable = true;
  systemd.network.networks."10-lan" = {
    matchConfig.Name = "eth0";
    address = [ "10.0.0.2/24" "2001:db8::2/64" ]; # the node
    routes = [ { Gateway = "10.0.0.1"; } ];
    networkConfig = {
      DNS = "10.0.0.53";
      IPv6AcceptRA = false;
    };
  };
}
`;

/** One host in each way to configure it: 10.0.0.2 with the comment `# the node`, a gateway and DNS on `eth0`, and nothing on `eth1`. */
export const LINK_HOSTS = {
  netplan: { format: "netplan", path: "netplan", files: { "netplan/50.yaml": NETPLAN } },
  managed: {
    format: "netplan",
    path: "netplan",
    files: { "netplan/50.yaml": `${NETPLAN}  renderer: NetworkManager\n` },
  },
  networkd: { format: "networkd", path: "network", files: NETWORKD },
  keyfiles: { format: "networkmanager", path: "profiles", files: { "profiles/lan.nmconnection": KEYFILE } },
  uci: { format: "uci", path: "network", files: { network: UCI } },
  scripted: { format: "nixos", path: "a.nix", files: { "a.nix": SCRIPTED } },
  units: { format: "nixos", path: "a.nix", files: { "a.nix": UNITS } },
} as const satisfies Record<string, HostFiles>;

/** What to put between `eth0` and its addresses. */
export interface LinkStack {
  readonly bond: Readonly<Record<string, string>> | null;
  readonly hasBridge: boolean;
  readonly vlan: number | null;
  /** Further VLANs that a bridge below the VLAN lets through; with none, it does not filter. */
  readonly tagged: readonly number[];
}

/** One change, and the one that takes it back. */
interface Layer {
  readonly build: readonly LinkEdit[];
  readonly undo: readonly LinkEdit[];
}

/** The changes that build a stack, from the bottom. The VLAN `side` follows each new bond or bridge. */
export function layersOf({ bond, hasBridge, vlan, tagged }: LinkStack): readonly Layer[] {
  const port = bond === null ? "eth0" : "bond0";
  const top = hasBridge ? "br0" : port;
  const master = (made: LinkEdit, first: string, ...more: string[]): Layer => ({
    build: [
      ...[made, ...more.map(step.nic), step.move(first, made.link)],
      ...[first, ...more].map((each) => step.join(each, made.link)),
      step.parent("side", first, made.link),
    ],
    undo: [
      ...[first, ...more].map((each) => step.leave(each, made.link)),
      ...[step.move(made.link, first), step.parent("side", made.link, first), step.remove(made.link)],
    ],
  });
  const layers: Layer[] = [{ build: [step.vlan("side", "eth0", 5)], undo: [step.remove("side")] }];
  if (bond !== null)
    layers.push(master(step.bond("bond0"), "eth0", "eth1"), {
      build: [step.options("bond0", bond)],
      undo: [],
    });
  if (hasBridge) layers.push(master(step.bridge("br0"), port));
  if (vlan === null) return layers;
  const name = `${top}.${vlan}`;
  layers.push({
    build: [step.vlan(name, top, vlan), step.move(top, name)],
    undo: [step.move(name, top), step.remove(name)],
  });
  const all = [...new Set([5, vlan, ...tagged])].sort((a, b) => a - b);
  if (hasBridge && tagged.length > 0)
    layers.push({ build: [step.vlans(top, [port], all, [5, vlan])], undo: [step.vlans(top, [], [])] });
  return layers;
}
