import type { DnsSettings } from "#formats/editing/index.js";
import type {
  AddressHolder,
  FlannelBackend,
  GuardedCommands,
  HostRole,
  Issue,
  LinkAttributes,
  LinkName,
  RouteKey,
  Source,
} from "#model/index.js";
import type { Cidr, Family, Ip, Prefix } from "#model/ip/index.js";

/** The changes that an operator requests, in file order. */
export interface RequestedChange {
  readonly entries: readonly ChangeEntry[];
  /** What the operator states about next hops that Pointsman does not log in to. */
  readonly routers: readonly StatedRouter[];
  /** Gives each issue that is located in the change file the manual's entry for its key. */
  readonly withEntries: (issues: readonly Issue[]) => readonly Issue[];
}

/** What a router forwards, as an operator states it. */
export interface StatedRouter {
  readonly ip: Ip;
  /** null: the same as on the neighbouring hosts. */
  readonly length: number | null;
  readonly forwards: readonly ForwardedNetwork[];
  /** Whether it answers pings. */
  readonly answers: boolean;
  readonly source: Source;
}

/** One destination that a router forwards to; `gateway` is null if the packets leave the fleet there. */
export interface ForwardedNetwork {
  readonly destination: Prefix;
  readonly gateway: Ip | null;
  readonly source: Source;
}

/** One item of the list `changes`. */
export type ChangeEntry =
  | {
      readonly kind: "hosts";
      readonly hosts: readonly HostSelector[];
      readonly scope: ChangeScope;
      /** They come before the wishes, which are then about the resulting interface. Missing if there are none. */
      readonly links?: readonly LinkRequest[];
      /** In execution order, which differs from file order. */
      readonly wishes: readonly Wish[];
      readonly source: Source;
    }
  | (WorkRequest & {
      readonly kind: "work";
      readonly hosts: readonly HostSelector[];
      readonly source: Source;
    })
  | { readonly kind: "renumber-hosts"; readonly hosts: readonly NewAddress[]; readonly scope: ChangeScope }
  | {
      readonly kind: "backend";
      readonly cluster: string;
      readonly clusterSource: Source;
      readonly backend: FlannelBackend;
      readonly source: Source;
    }
  | {
      readonly kind: "node-network";
      readonly cluster: string;
      readonly clusterSource: Source;
      readonly network: Prefix;
      readonly source: Source;
    }
  | {
      readonly kind: "rename";
      readonly hosts: readonly HostSelector[];
      /** The new names, by the present ones. */
      readonly names: ReadonlyMap<string, string>;
      readonly source: Source;
    }
  | {
      readonly kind: "vip";
      readonly cluster: string;
      readonly clusterSource: Source;
      readonly ip: Ip;
      readonly holder: AddressHolder["program"];
      readonly source: Source;
    };

/** The `files`, `activate`, `undo` and `check` of an entry. */
export interface WorkRequest extends GuardedCommands {
  readonly files: readonly FileRequest[];
  /** The entry has no `undo`, so a rollback repeats this command. */
  readonly repeated?: string;
}

/** One item of `files`. */
export interface FileRequest {
  /** The path on the host. */
  readonly at: string;
  /** Relative to the change file. null removes the file. */
  readonly from: string | null;
  readonly mode?: string;
  readonly owner?: string;
  readonly source: Source;
}

/** Selects hosts; the names are not yet resolved. */
export type HostSelector =
  | { readonly kind: "all"; readonly source: Source }
  | { readonly kind: "role"; readonly role: HostRole; readonly source: Source }
  | { readonly kind: "cluster" | "segment" | "host"; readonly name: string; readonly source: Source };

/** Which links and addresses of a host are meant; null: all of them. */
export interface ChangeScope {
  readonly links: { readonly names: readonly LinkName[]; readonly source: Source } | null;
  readonly segment: { readonly name: string; readonly source: Source } | null;
  /** Addresses in this network. */
  readonly within: Prefix | null;
}

/** The new address of one host; null keeps the prefix length. */
export interface NewAddress {
  readonly host: string;
  readonly ip: Ip;
  readonly length: number | null;
  readonly source: Source;
}

/** A request that applies to each selected host. */
export type Wish =
  | { readonly kind: "dhcp"; readonly isOn: boolean; readonly source: Source }
  | (DnsSettings & { readonly kind: "dns"; readonly source: Source })
  | { readonly kind: "sysctl"; readonly key: string; readonly value: string; readonly source: Source }
  | { readonly kind: "renumber"; readonly from: Prefix; readonly to: Prefix; readonly source: Source }
  /** `replaces`: the interface leaves its old network. */
  | {
      readonly kind: "network";
      readonly network: Prefix;
      readonly replaces: boolean;
      readonly source: Source;
    }
  | { readonly kind: "prefix"; readonly family: Family; readonly length: number; readonly source: Source }
  | {
      readonly kind: "address-remove";
      readonly ip: Ip;
      readonly length: number | null;
      readonly source: Source;
    }
  | { readonly kind: "address-add"; readonly address: Cidr; readonly source: Source }
  | {
      readonly kind: "gateway";
      /** null for IPv4, or IPv6 on a host that has nothing else. */
      readonly family: Family | null;
      /** null removes the default route. */
      readonly gateway: Ip | null;
      /** null leaves it as it is. */
      readonly isOnlink: boolean | null;
      readonly source: Source;
    }
  | { readonly kind: "route-remove"; readonly route: RouteKey; readonly source: Source }
  | { readonly kind: "route-add"; readonly route: NewRoute; readonly source: Source }
  | { readonly kind: "mtu"; readonly mtu: number; readonly source: Source };

/** A route as the file writes it; a missing link is found from the gateway. */
export interface NewRoute {
  readonly destination: Prefix;
  readonly gateway: Ip | null;
  readonly link: LinkName | null;
  readonly metric: number | null;
  readonly isOnlink: boolean;
}

/** A request for a VLAN, bond or bridge. */
export type LinkRequest =
  | MasterRequest
  | {
      readonly kind: "vlan";
      readonly id: number;
      readonly name: LinkName | null;
      readonly moves: boolean;
      readonly source: Source;
    }
  | {
      readonly kind: "remove";
      readonly name: LinkName;
      readonly moveTo: LinkName | null;
      readonly source: Source;
    };

/** A new or changed bond or bridge. null leaves a value as it is. */
export interface MasterRequest {
  readonly kind: "bond" | "bridge";
  readonly name: LinkName;
  readonly ports: readonly LinkName[] | null;
  readonly options: LinkAttributes;
  readonly isVlanAware: boolean | null;
  readonly vlans: readonly number[] | null;
  readonly source: Source;
}
