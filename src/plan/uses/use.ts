import type { PinKind } from "#formats/pins/index.js";
import type { DnsEndpoint } from "#model/dns/index.js";
import type {
  Address,
  HostId,
  LinkName,
  Listener,
  ServedAnswer,
  ServicePort,
  UsedConnection,
} from "#model/index.js";
import type { Ip, Mac, Prefix } from "#model/ip/index.js";
import type { AddressRange } from "#model/pools/index.js";
import type { Offer } from "./offers.js";

/** Something that is needed now, and how that is known. */
export type Use =
  | FlowUse
  | MutualUse
  | AddressUse
  | RangeUse
  | LeaseUse
  | NetworkUse
  | VlanUse
  | MtuUse
  | NameUse
  | ListenerUse
  | ResolverUse
  | AnswerUse
  | OfferUse
  | LookupUse
  | AdvertisementUse
  | InternetUse;

/** Packets must get from one end to the other. */
export interface FlowUse {
  readonly kind: "flow";
  /** The host that has the need, or has seen it. null: any host may have it. */
  readonly host: HostId | null;
  readonly from: FlowEnd;
  readonly to: FlowEnd;
  /** Missing if a file names only an address. */
  readonly port?: ServicePort;
  readonly evidence: UseEvidence;
  /** Set for an SSH connection that may be the operator's way in. */
  readonly wayIn?: WayIn;
  /** Set if `from` stands for the clients of a DHCP range, which are told to ask `to` for names. */
  readonly isTold?: true;
}

/** Other hosts of the fleet must reach this one. A login needs only one of the clients, at one of the addresses. */
export interface MutualUse {
  readonly kind: "mutual";
  readonly host: HostId;
  readonly clients: readonly HostId[];
  readonly addresses: readonly Ip[];
  /** Missing for a ping. */
  readonly port?: ServicePort;
  readonly evidence: { readonly kind: "ping" | "login" | "quorum" };
}

/**
 * `login`: Pointsman logs in this way, so a new login tests it. `session`: the session in which Pointsman runs on a host of the fleet.
 * `recorded`: any other SSH connection to a host; under sudo, that session is one of them. No login of Pointsman tests the last two.
 */
export type WayIn = NonNullable<UsedConnection["wayIn"]> | "recorded";

/** `self`: the use's host, from or at whichever address it uses. `node` and `pods` have an address in each family. */
export type FlowEnd =
  | { readonly kind: "self" }
  | { readonly kind: "address"; readonly ip: Ip; readonly among?: Clients }
  | { readonly kind: "node" | "pods"; readonly host: HostId };

/** A network of clients, for which one address stands. */
interface Clients {
  readonly network: Prefix;
  /** It is a part of a far wider network that a file admits, which does not show that anyone is in this part. */
  readonly mayBeEmpty?: true;
}

/** A machine has an address, so no other may take it. */
interface AddressUse {
  readonly kind: "address";
  /** The host that knows of it; null if that is not known. */
  readonly host: HostId | null;
  readonly ip: Ip;
  /** The names that the file gives the machine, if they are known. */
  readonly names?: readonly string[];
  /** Those for which a DHCP server reserves it. */
  readonly macs?: readonly Mac[];
  readonly evidence: FileEvidence;
}

/** A DHCP server leases these addresses, so a client may have any of them, even one that is switched off. */
interface RangeUse extends AddressRange {
  readonly kind: "range";
  readonly host: HostId | null;
  readonly evidence: FileEvidence;
}

/** A DHCP server or client must exchange its messages, or a lease ends long after the run. */
export interface LeaseUse {
  readonly kind: "lease";
  readonly host: HostId;
  readonly role: "server" | "client";
  /** The host's address on the link, before and after the change. */
  readonly own: Readonly<Record<"before" | "after", Address>>;
  /** A client of the server, or the server of the client. */
  readonly peer: Ip;
  readonly port: ServicePort;
  readonly evidence: FileEvidence | { readonly kind: "lease" };
}

/** The clients of a DHCP server need it to go on serving their subnet, with a router and a DNS server. */
export interface OfferUse {
  readonly kind: "offer";
  readonly host: HostId;
  readonly before: Offer;
  /** null: it no longer serves that link. */
  readonly after: Offer | null;
  /** The hosts of the fleet that ask there at both ends. */
  readonly clients: readonly HostId[];
  readonly evidence: FileEvidence;
}

/** A host has IPv6 addresses or routes from router advertisements, and keeps them only while those arrive. */
export interface AdvertisementUse {
  readonly kind: "advertisement";
  readonly host: HostId;
  readonly link: LinkName;
  /** The next hops of the routes that it has learnt, and the addresses that it has made. */
  readonly gateways: readonly Ip[];
  readonly addresses: readonly Ip[];
  /** Those that advertisements have made it ask for by DHCPv6. */
  readonly leased: readonly Ip[];
  /** The senders that have a login or files. */
  readonly routers: readonly { readonly host: HostId; readonly link: LinkName }[];
  /** false if the host only listens, and no router is known to send. */
  readonly isSeen: boolean;
  readonly evidence: { readonly kind: "lease" };
}

/** Hosts look up a name that their files hold, or else the names of the site at large. */
export interface LookupUse extends Readonly<Record<"before" | "after", Resolver>> {
  readonly kind: "lookup";
  /** The first of `hosts`, which all fare alike. */
  readonly host: HostId;
  readonly hosts: readonly HostId[];
  /** Set if the use is that of the DHCP clients which `host` has on this link. */
  readonly link?: LinkName;
  readonly name?: string;
  /** The file with the new settings. */
  readonly place: string;
  readonly evidence: FileEvidence | { readonly kind: "dns" };
}

/** Where a machine asks for names. */
export interface Resolver {
  readonly servers: readonly Ip[];
  readonly search: readonly string[];
  /** A lease from a server without files may add to the servers, or to the search domains. */
  readonly isOpen: boolean;
  readonly isSearchOpen: boolean;
  /** Of the first server. `names` is null unless it is a dnsmasq with files. `isWhole`: it has no others, except for its DHCP clients'. */
  readonly isOfFleet: boolean;
  readonly names: { readonly served: readonly string[]; readonly isWhole: boolean } | null;
}

/** A host needs the internet, and so does a client of its DHCP server. */
export interface InternetUse {
  readonly kind: "internet";
  readonly host: HostId;
  readonly client?: Ip;
  readonly evidence: { readonly kind: "lease" | "route" };
}

/** A host routes a network of its own: that of its containers or guests, or one behind its tunnel. */
export interface NetworkUse {
  readonly kind: "network";
  readonly host: HostId;
  readonly network: Prefix;
  /** The addresses in it that are in use; missing if any may be. */
  readonly members?: readonly Ip[];
  /** The interfaces that its file names, one of which may be the parent of a macvlan. */
  readonly parents?: readonly string[];
  readonly evidence: FileEvidence | { readonly kind: "bridge"; readonly link: LinkName };
}

/** A guest reaches the network through a bridge. */
interface VlanUse {
  readonly kind: "vlan";
  readonly host: HostId;
  readonly bridge: LinkName;
  /** null: its frames have no tag. */
  readonly vlan: number | null;
  readonly evidence: FileEvidence;
}

/** A guest sends and receives packets of a stated size through a bridge. */
interface MtuUse extends Omit<VlanUse, "kind"> {
  readonly kind: "mtu";
  readonly guest: string;
  readonly mtu: number;
}

/** A host starts to ask a host of the fleet for names. */
interface ResolverUse {
  readonly kind: "resolver";
  readonly host: HostId;
  readonly server: DnsEndpoint;
  /** The host that has the server's address afterwards. */
  readonly owner: HostId;
  /** `host` has no other server then. */
  readonly isOnly: boolean;
  /** The change may start or move a server on `owner`, so its present sockets say nothing. */
  readonly mayStart: boolean;
  readonly evidence: { readonly kind: "dns" };
}

/** A DHCP or DNS server, or `/etc/hosts`, sends its clients to new addresses. A record that is deleted has none. */
export interface AnswerUse extends Pick<ServedAnswer, "name" | "addresses"> {
  readonly kind: "answer";
  readonly host: HostId;
  readonly told: ServedAnswer["kind"];
  /** What it hands out now for the same purpose. */
  readonly old: readonly Ip[];
  /** For a record: a host that mounts from its name, or else one that is connected to an old address that is left without a name. */
  readonly need?: { readonly host: HostId; readonly by: "mount" | "connection" };
  /** Whether the change may start a server on a host, so that its present state says nothing. */
  readonly getsPrograms: (host: HostId) => boolean;
  readonly evidence: FileEvidence;
}

/** Others find a host by a DNS name, whose record no scan may see. */
interface NameUse {
  readonly kind: "name";
  readonly host: HostId;
  readonly name: string;
  readonly evidence: FileEvidence;
}

/** A program waits for clients, although none may be connected now. */
export interface ListenerUse extends Listener {
  readonly kind: "listener";
  readonly host: HostId;
  readonly evidence: { readonly kind: "listener" };
}

/** How it is known that a flow is needed. */
export type UseEvidence =
  | ({ readonly kind: "connection" } & Pick<UsedConnection, "direction" | "count" | "dialled">)
  | { readonly kind: "dns" | "tunnel" | "cluster" | "probe" }
  | MutualUse["evidence"]
  | FileEvidence;

/** A file, mount or Kubernetes object names it. */
export interface FileEvidence {
  readonly kind: "file";
  readonly purpose: PinKind;
  /** The host on which `place` is a path; null for a Kubernetes object, or a file in the config directory. */
  readonly on: HostId | null;
  readonly place: string;
  readonly line?: number | undefined;
  readonly key?: string | undefined;
}
