import type { Cidr, Ip, Mac, Prefix } from "#model/ip/index.js";
import type { ServedAnswer } from "./answers.js";
import type { DnsConfiguration } from "./dns-settings.js";
import type { Address } from "./host.js";
import type { LinkName } from "./identifiers.js";
import type { Issue, Source } from "./issue.js";
import { type K3sConfiguration, mergeK3s } from "./k3s-configuration.js";
import type { Operation } from "./operation.js";
import type { RouterosNames } from "./routeros-names.js";
import type { RuleCommand } from "./rule-command.js";
import type { StatedDnsmasq } from "./stated-dnsmasq.js";

/**
 * The meaning of one host's configuration, in any config format: the kernel operations of a boot, in order, and the facts that are not
 * kernel operations.
 */
export interface HostConfiguration {
  readonly steps: readonly BootStep[];
  /** Links that get addresses at run time: what they will be is not known from the files. */
  readonly dynamicLinks: readonly DynamicLink[];
  /** Missing or empty if the files use only the defaults. */
  readonly ipv6Switches?: readonly Ipv6Switch[];
  /** Missing or empty if no program sends or takes router advertisements. */
  readonly ipv6Daemons?: readonly Ipv6Daemon[];
  /** Missing or empty if no file says how a link makes its addresses from advertised prefixes. */
  readonly identities?: readonly Ipv6Identity[];
  readonly dhcpRanges: readonly DhcpRange[];
  /** Missing or empty where there are none. */
  readonly dhcpReservations?: readonly DhcpReservation[];
  /** What its DHCP and DNS servers tell their clients. Missing or empty if there is nothing. */
  readonly answers?: readonly ServedAnswer[];
  /** One for each entry of dnsmasq that it can start with. */
  readonly dnsmasq?: readonly StatedDnsmasq[];
  /** Missing or empty if the files say nothing about DNS. */
  readonly dns?: readonly DnsConfiguration[];
  /** Every sysctl that a sysctl file or NixOS sets, in boot order. Only those that are also in `steps` can be proved. */
  readonly statedSysctls?: readonly StatedSysctl[];
  /** Links that the boot leaves with IFF_NOARP. */
  readonly noArpLinks?: readonly LinkName[];
  /** The tunnels of wg-quick, which no step creates. Missing or empty if there are none. */
  readonly tunnels?: readonly StatedTunnel[];
  /** Missing unless the files are an export of RouterOS. */
  readonly routeros?: RouterosNames;
  /** null if the files do not mention k3s. */
  readonly k3s: K3sConfiguration | null;
  /** What the boot does to firewalls; missing or empty if no file mentions one. */
  readonly rules?: readonly RuleCommand[];
  /** Rule files that a command loads: maps the path in the file tree to the path on the host. Only a reader of one entry returns them. */
  readonly loadedFiles?: ReadonlyMap<string, string>;
  readonly issues: readonly Issue[];
}

/** One kernel operation of the boot. */
export interface BootStep {
  readonly operation: Operation;
  readonly source: Source;
  /** What the boot runs as one script (a stanza, a systemd unit): see `onRefusal`. */
  readonly unit: string;
  /** What the platform does when the kernel refuses: go on, or leave out the rest of this unit. */
  readonly onRefusal: "continue" | "stop-unit";
  /** The tool that does this implicitly; missing if a configuration line requests it. */
  readonly habitOf?: ImplicitDefaultOwner;
  /** What the platform makes of the operation because of other lines; the boot carries this out, and editors see what is written. */
  readonly becomes?: Operation;
  /** The platform adds such routes or rules in no defined order. With `priority`, that order also gives each rule its priority. */
  readonly byChance?: "order" | "priority";
}

/** An interface that a VPN creates after the boot, with the addresses that its file gives it. */
export interface StatedTunnel {
  readonly link: LinkName;
  readonly addresses: readonly Cidr[];
  /** What it routes: its own subnets, and those of its peers. Not a default route, which goes into a table of its own. */
  readonly networks: readonly Prefix[];
  /** All that it can carry, whoever adds the routes: its own subnets, and every network of `AllowedIPs`. */
  readonly mayRoute: readonly Prefix[];
  /** The `AllowedIPs` of all peers. null if a hook or an unread line may add more. */
  readonly allowed: readonly Prefix[] | null;
  /** `ListenPort`. Without one, the kernel picks any. */
  readonly port: number | "any" | "unknown";
  /** The `Endpoint` of each peer that has one. `ip` is null for a name. */
  readonly endpoints: readonly { readonly name: string; readonly ip: Ip | null; readonly port: number }[];
  /** Some peer has no `Endpoint`, and so must dial this host. */
  readonly isDialled: boolean;
  /** It may carry other networks too: by such a default route, by routes that others add, or by lines that were not read. */
  readonly mayCarryMore: boolean;
  /** It may get other addresses, from a command or a part of its file that was not read. */
  readonly isOpen: boolean;
}

/** A sysctl by its full, dotted name. `value` is null if it cannot be evaluated. */
interface StatedSysctl {
  readonly key: string;
  readonly value: string | null;
  readonly source: Source;
}

/** The tools that set sysctls or routes on links which their files name, without a line that says so. */
export type ImplicitDefaultOwner =
  "device" | "router" | "netifd" | "ifupdown" | "ifupdown2" | "systemd-networkd" | "NetworkManager";

/** A link configured by DHCP, RA, PPP or the like. */
export interface DynamicLink {
  readonly link: LinkName;
  /** `dhcp`, `bootp`, `ipv4ll`, `pppoe`, ...; those of IPv6 alone are `dhcpv6`, `slaac` and `ra`. */
  readonly protocol: string;
  /** The metric that the files set for the routes it learns; missing where they set none. */
  readonly metric?: number;
  /** The files refuse its default route. */
  readonly hasNoDefault?: true;
  /** The client ignores the MTU that a lease offers. Missing: it may use it. */
  readonly ignoresMtu?: true;
  /** The boot adds the link's static routes without waiting for the lease, so their gateways must be on-link. */
  readonly comesAfterRoutes?: true;
  /** The table for its routes; missing: `main`. */
  readonly table?: number;
  /** Its network is in `table` too, and rules of these priorities lead there: from its address, and to that network. */
  readonly rulePriorities?: { readonly from: number; readonly to: number };
  readonly source: Source;
}

/**
 * A program's part in IPv6 autoconfiguration on a link. `advertises`: it sends router advertisements. `listens`: it takes them itself,
 * whatever the sysctls say. `assigns`: it gives the link addresses from elsewhere, such as a delegated prefix.
 */
export interface Ipv6Daemon extends DynamicLink {
  readonly role: "advertises" | "listens" | "assigns";
}

/** From what a link makes the lower half of its IPv6 addresses. */
interface Ipv6Identity {
  readonly link: LinkName;
  /** `mac`: EUI-64. `seed`: a hash, by RFC 7217. null: the host's default, which may be either. */
  readonly mode: "mac" | "seed" | null;
  /** What goes into that hash, and the setting that has it. */
  readonly seed: string;
  readonly key: string;
}

/** Whether systemd-networkd listens to router advertisements on a link, or gives it a link-local IPv6 address. */
export interface Ipv6Switch {
  readonly link: LinkName;
  readonly feature: "accept-ra" | "link-local";
  readonly isOn: boolean;
  readonly source: Source;
}

/** Addresses that a DHCP server on this host hands out, first to last inclusive. */
export interface DhcpRange {
  readonly link: LinkName | null;
  readonly network: Prefix | null;
  readonly first: Ip;
  readonly last: Ip;
  /** It is in a file that the fleet file does not list, so no check sees it. */
  readonly isOfCopy?: boolean;
  readonly source: Source;
}

/** An address that a DHCP server on this host reserves for one client, identified by MAC address or else by name. */
export interface DhcpReservation {
  readonly macs: readonly Mac[];
  readonly name: string | null;
  readonly ip: Ip;
  /** The mask that comes with it; missing: that of the server's own address in this network. */
  readonly length?: number;
  /** The router that comes with it; missing: the server's own address in this network; null: none. */
  readonly gateway?: Ip | null;
  /** Classless static routes (RFC 3442), with which a client takes no router; `unread` where the server sends some that were not read. */
  readonly routes?: readonly { readonly destination: Prefix; readonly gateway: Ip | null }[] | "unread";
  readonly source: Source;
}

/** An empty configuration. */
export function emptyConfiguration(): HostConfiguration {
  return { steps: [], dynamicLinks: [], dhcpRanges: [], k3s: null, issues: [] };
}

/** Whether the files give a static IPv6 address or route. Sysctls, clients and stock prefixes are also in fleets that use only IPv4. */
export function statesIpv6({ steps }: HostConfiguration): boolean {
  return steps.some(
    ({ operation, habitOf }) =>
      operation.kind === "ipv6" &&
      habitOf === undefined &&
      /^(?:address|route)-/.test(operation.operation.kind),
  );
}

/** The IPv6 addresses that a host's files give its links. */
export function statedIpv6(configuration: HostConfiguration | undefined): readonly Address[] {
  return (configuration?.steps ?? [])
    .flatMap(({ operation }) =>
      operation.kind === "ipv6" && operation.operation.kind === "address-add"
        ? operation.operation.address
        : [],
    )
    .filter(({ origin }) => origin === undefined);
}

/** Merges the configurations of one host's files in order; each k3s key comes from the first file that sets it. */
export function mergeConfigurations(parts: readonly HostConfiguration[]): HostConfiguration {
  const rules = parts.flatMap((part) => part.rules ?? []);
  const dhcpReservations = parts.flatMap((part) => part.dhcpReservations ?? []);
  const dnsmasq = parts.flatMap((part) => part.dnsmasq ?? []);
  const answers = parts.flatMap((part) => part.answers ?? []);
  const noArpLinks = parts.flatMap((part) => part.noArpLinks ?? []);
  const ipv6Switches = parts.flatMap((part) => part.ipv6Switches ?? []);
  const ipv6Daemons = parts.flatMap((part) => part.ipv6Daemons ?? []);
  const identities = parts.flatMap((part) => part.identities ?? []);
  const dns = parts.flatMap((part) => part.dns ?? []);
  const statedSysctls = parts.flatMap((part) => part.statedSysctls ?? []);
  const tunnels = parts.flatMap((part) => part.tunnels ?? []);
  const routeros = parts.find((part) => part.routeros !== undefined)?.routeros;
  return {
    ...(noArpLinks.length === 0 ? {} : { noArpLinks }),
    ...(ipv6Switches.length === 0 ? {} : { ipv6Switches }),
    ...(ipv6Daemons.length === 0 ? {} : { ipv6Daemons }),
    ...(identities.length === 0 ? {} : { identities }),
    ...(dns.length === 0 ? {} : { dns }),
    ...(statedSysctls.length === 0 ? {} : { statedSysctls }),
    ...(tunnels.length === 0 ? {} : { tunnels }),
    ...(routeros && { routeros }),
    ...(rules.length === 0 ? {} : { rules }),
    ...(dhcpReservations.length === 0 ? {} : { dhcpReservations }),
    ...(dnsmasq.length === 0 ? {} : { dnsmasq }),
    ...(answers.length === 0 ? {} : { answers }),
    steps: parts.flatMap((part) => part.steps),
    dynamicLinks: parts.flatMap((part) => part.dynamicLinks),
    dhcpRanges: parts.flatMap((part) => part.dhcpRanges),
    k3s: parts.map((part) => part.k3s).reduce(mergeK3s, null),
    issues: parts.flatMap((part) => part.issues),
  };
}
