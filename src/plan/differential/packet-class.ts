import type { HostId, Invariant, ServicePort } from "#model/index.js";
import type { Ip, Prefix } from "#model/ip/index.js";
import type { FlowUse, ListenerUse } from "#plan/uses/index.js";
import type { Exchange } from "#simulate/dataplane/index.js";

/** One value for the start of a change, and one for its target. */
export type BothSides<T> = Readonly<Record<"before" | "after", T>>;

/** Addresses that every host treats alike. */
export interface AddressClass {
  /** `others`: guests and machines that the fleet file does not list. */
  readonly kind: "host" | "pods" | "others";
  readonly sample: Ip;
  /** Each without the smaller networks in it that belong to other classes. */
  readonly networks: readonly Prefix[];
  /** Those smaller networks, for one of `networks`. Missing if there are none. */
  readonly listInner?: (network: Prefix) => readonly Prefix[];
}

/** Ports that every rule on a path treats alike. */
export interface PortClass {
  /** Missing for a ping. */
  readonly sample?: ServicePort | undefined;
  readonly ranges: readonly { readonly from: number; readonly to: number }[];
}

/** The packets from one kind of sender to one class of addresses. */
export interface PacketClass {
  /** The sender, the node of the pods, or the host that the packets of others enter first. */
  readonly host: HostId;
  readonly from: AddressClass | null;
  readonly to: AddressClass;
  /** They differ if the change renumbers the destination, or moves the place where others enter. */
  readonly exchanges: BothSides<Exchange>;
  readonly use?: FlowUse;
  /** More uses that files name, which fare like this one and are not tried. */
  readonly unlisted?: readonly FlowUse[];
}

/** A port at any address of a host. */
export interface HostPort {
  readonly host: HostId;
  readonly port: ServicePort;
}

/** What becomes of packets that work now. */
export type Harm =
  /** `why` names the host and its reason. `blocked`: where the packet that a rule drops was going, after NAT or as that of a tunnel. */
  | { readonly kind: "dropped"; readonly why: () => string; readonly blocked?: () => HostPort | null }
  /** They end at another host, which takes their address or stops forwarding their port. */
  | { readonly kind: "taken"; readonly host: HostId }
  /** They are routed now, and this host will ask for their destination on its own segment. */
  | { readonly kind: "on-link"; readonly host: HostId; readonly gateway: Ip | null }
  /** The host's interface to them loses its last NIC, moves to another segment, or moves to a NIC whose segment is not known. */
  | { readonly kind: "no-nic" | "other-segment" | "other-nic"; readonly host: HostId }
  /** The host's interface to them joins several segments now, and fewer afterwards. */
  | { readonly kind: "fewer-segments"; readonly host: HostId }
  /** They go to a router that their host leaves for another one. */
  | { readonly kind: "retired-router"; readonly router: HostId }
  /** They go to a router that is not known to forward them. */
  | { readonly kind: "other-router"; readonly router: string }
  /** They go to a device of which only its own gateway is known, on the wire that they come from. */
  | { readonly kind: "guessed-router"; readonly router: HostId }
  /** The router through which they enter the fleet gives up its address on their wire. */
  | { readonly kind: "no-gateway"; readonly gateway: Ip }
  /** `no-way-back`: a machine outside the fleet needs another route to answer the new source. */
  | { readonly kind: "new-source" | "no-way-back"; readonly was: Ip; readonly is: Ip }
  | { readonly kind: "unmodelled"; readonly why: () => string }
  /** They are lost in a state between, or until the new firewall rules are loaded. */
  | { readonly kind: "interrupted" | "old-rules" };

/** A class of packets that a change affects. */
export interface PacketLoss extends PacketClass {
  readonly harm: Harm;
  /** null: all that work now. */
  readonly ports: readonly PortClass[] | null;
  /** `host`, and those that it stands for. */
  readonly hosts: readonly HostId[];
  /** The host that has the destination address. */
  readonly owner: HostId | undefined;
  readonly allowedBy: Invariant | null;
  /** The name of the objection that stands for it, if that is not the name of its flow. */
  readonly objection?: string;
  /** The listeners at the destination that no other machine reaches afterwards. */
  readonly closes?: readonly ListenerUse[];
  /** The ports that the destination no longer forwards for the internet. */
  readonly forwards?: readonly Forward[];
}

/** A port of a router, and where destination NAT takes its packets. */
export interface Forward {
  readonly router: HostId;
  readonly port: ServicePort;
  readonly target: Ip;
  readonly targetPort: number;
}
