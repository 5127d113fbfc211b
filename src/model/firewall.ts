import { type Element, type FilterRule, PROTOCOL } from "#model/filter/index.js";
import { type Family, IPV4, type Ip } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";
import type { Source } from "./issue.js";

/** What was read of a host's firewall and address translation, for the packets of one family. */
export interface Firewall {
  /** Those of nftables in the order in which they were made. */
  readonly tables: readonly FilterTable[];
  /** null where they were not read. */
  readonly ipsets: ReadonlyMap<string, IpSet> | null;
  /** Some rule needs conntrack. Otherwise it does not run, and chains of type `nat` are not evaluated. */
  readonly isTracking: boolean;
  /** `nf_conntrack_tcp_loose`: a connection is picked up without its SYN. */
  readonly isLoose: boolean;
  /** `bridge-nf-call-iptables` or `-ip6tables`: the IP hooks see bridged frames; null if it was not read. */
  readonly seesBridged: boolean | null;
  /** Bridges whose own setting says so. */
  readonly filteredBridges: readonly LinkName[];
  /** `bridge-nf-filter-vlan-tagged`: frames with a VLAN tag too. */
  readonly seesTagged: boolean;
  /** Ports by which a bridge sends back what came in there. */
  readonly hairpinPorts: readonly LinkName[];
  /** The services of IPVS; null where they were not read. */
  readonly virtualServers: readonly VirtualServer[] | null;
  /** Links at which a program of eBPF was seen. */
  readonly programmedLinks: readonly LinkName[];
  /** Those of them that are the host's own, and have only a pod network's `nodePrograms`. */
  readonly podNetworkLinks?: readonly LinkName[];
  /** How full the table of connections is; null where that was not read. */
  readonly connections: { readonly count: number; readonly limit: number; readonly source: Source } | null;
  /** The texts that reproduce this value, by their names in a host's snapshot directory. */
  readonly files: ReadonlyMap<string, string>;
}

export interface FilterTable {
  readonly backEnd: "iptables-legacy" | "iptables-nft" | "nftables";
  /** `ip` stands for nft's `inet` too, and for `ip6` in a firewall for IPv6. */
  readonly family: "ip" | "bridge" | "netdev" | "arp";
  readonly name: string;
  /** In the order in which they were made. */
  readonly bases: readonly BaseChain[];
  /** At least all that have rules or a policy. */
  readonly chainNames: () => readonly string[];
  /** Chains are parsed on first use: a packet traverses only a few out of thousands. */
  readonly chain: (name: string) => FilterChain | null;
}

export type Hook = "ingress" | "prerouting" | "input" | "forward" | "output" | "postrouting" | "egress";

/** A chain at which the kernel begins. */
export interface BaseChain {
  readonly name: string;
  readonly hook: Hook;
  readonly priority: number;
  /** `route`: a changed mark has the route looked up again. */
  readonly type: "filter" | "nat" | "route";
  readonly policy: "accept" | "drop";
  /** For `ingress` and `egress`: the links it is attached to; null if the tool did not print them. */
  readonly links: readonly string[] | null;
  readonly source: Source;
}

export interface FilterChain {
  readonly name: string;
  readonly rules: readonly FilterRule[];
  /** The source of the rule at this index. */
  readonly sourceOf: (index: number) => Source;
}

/** An ipset. A dimension `port` takes two patterns of a key, protocol and port; `bare-port` is a port of TCP or UDP. */
export type IpSet =
  | {
      readonly kind: "elements";
      readonly dimensions: readonly ("address" | "port" | "bare-port" | "link")[];
      /** Some rule adds to it or takes from it. */
      readonly isWritten: boolean;
      readonly elements: () => readonly Element<boolean>[];
    }
  | { readonly kind: "list"; readonly members: readonly string[] }
  | { readonly kind: "unknown"; readonly what: string };

/** A port of TCP or UDP. */
export interface ServicePort {
  readonly protocol: "tcp" | "udp";
  readonly number: number;
}

/** The same, or the protocol of a tunnel that has no ports. Its number is then 0. */
export interface FlowPort {
  readonly protocol: ServicePort["protocol"] | "ipip" | "esp";
  readonly number: number;
}

/** Whether the protocol has ports. */
export function isServicePort(port: FlowPort): port is ServicePort {
  return port.protocol === "tcp" || port.protocol === "udp";
}

/** As in `TCP port 179` and `IPIP (IP protocol 4)`. */
export function describePort({ protocol, number }: FlowPort): string {
  const name = protocol.toUpperCase();
  return isServicePort({ protocol, number })
    ? `${name} port ${number}`
    : `${name} (IP protocol ${PROTOCOL[protocol]})`;
}

/** A service of IPVS with the servers that may get a new connection. */
export interface VirtualServer {
  readonly address: Ip;
  readonly port: ServicePort;
  /** `isTranslated`: reached by NAT, as kube-proxy has it; direct routing and tunnels are not followed. */
  readonly servers: readonly {
    readonly address: Ip;
    readonly port: number;
    readonly isTranslated: boolean;
  }[];
  readonly source: Source;
}

/** An interface that NetworkManager activates, with the firewalld zone of its profile; null stands for the default zone. */
export interface ManagedLink {
  readonly link: LinkName;
  readonly zone: string | null;
  readonly source: Source;
}

/** The program for a family's rules. Files and settings are named after it. */
export function iptablesOf(family: Family): "iptables" | "ip6tables" {
  return family === IPV4 ? "iptables" : "ip6tables";
}
