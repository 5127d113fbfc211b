import { distinctBy, type HostId } from "#model/index.js";
import { formatIp, formatPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { few, fewHosts } from "#model/text/index.js";
import type { FoundGap, GapCause } from "#plan/file/index.js";

/** An address of a host. */
export interface HostAddress {
  readonly host: HostId;
  readonly ip: Ip;
}

/** Messages for the gaps of open connections and running pods; each returns one gap. */
export const gap = {
  mtuShrinks: (hosts: readonly HostId[], phase: number): FoundGap => ({
    ...ofHosts("mtu-shrinks", hosts, phase),
    message: `Open connections to ${fewHosts(hosts)} hang on large packets once the MTU shrinks, because their peers keep the old size. New connections work. Restart services with long-lived connections (storage, databases).`,
  }),
  mtuShrinksInTurn: (hosts: readonly HostId[], phase: number): FoundGap => ({
    ...ofHosts("mtu-shrinks-in-turn", hosts, phase),
    message: `Open connections to ${fewHosts(hosts)} stall on large packets until the plan has lowered their peers' MTU too. Connections from outside the fleet may hang permanently.`,
  }),
  mtuRolledBack: (hosts: readonly HostId[]): FoundGap => ({
    ...ofHosts("mtu-rolled-back", hosts, null),
    message: `Only in a rollback: connections to ${fewHosts(hosts)} that were opened with the larger MTU stall until both ends have the old one again.`,
  }),
  podsKeepMtu: (hosts: readonly HostId[], phase: number): FoundGap => ({
    ...ofHosts("pods-keep-mtu", hosts, phase),
    kind: "interruption",
    message: `Running pods on ${fewHosts(hosts)} keep a larger MTU than their node. Until they get a smaller one, they miss large packets from hosts with a larger MTU.`,
  }),
  switchChannel: (hosts: readonly HostId[], phase: number): FoundGap => ({
    ...ofHosts("switch-channel", hosts, phase),
    kind: "interruption",
    message: `Traffic of ${fewHosts(hosts)} may stop while you change the channel at the switch, and again in a rollback.`,
  }),
  addressRemoved: (addresses: readonly HostAddress[], phase: number): FoundGap => ({
    ...ofAddresses("address-removed", addresses, phase),
    message: `Open connections to and from ${place(addresses)} hang once the address is removed, and must reconnect.`,
  }),
  masqueradeReset: (losses: readonly MasqueradeLoss[], phase: number): FoundGap => ({
    ...ofAddresses("masquerade-reset", losses, phase),
    ...destinationsOf(losses),
    message: `Open ${describeMasqueraded(losses)} are reset, also in a rollback. New ones work.`,
  }),
  masqueradeRolledBack: (losses: readonly MasqueradeLoss[]): FoundGap => ({
    ...ofAddresses("masquerade-rolled-back", losses, null),
    ...destinationsOf(losses),
    message: `Only in a rollback: ${describeMasqueraded(losses)} are reset.`,
  }),
} as const;

/** An address whose masqueraded connections are reset: those to one network, or with null all of them. */
export interface MasqueradeLoss extends HostAddress {
  readonly to: Prefix | null;
}

function destinationsOf(losses: readonly MasqueradeLoss[]): Pick<FoundGap, "destinations"> {
  const networks = losses.flatMap(({ to }) => (to === null ? [] : formatPrefix(to)));
  return networks.length < losses.length ? {} : { destinations: [...new Set(networks)] };
}

function describeMasqueraded(losses: readonly MasqueradeLoss[]): string {
  const { destinations } = destinationsOf(losses);
  const to = destinations === undefined ? "" : ` to ${few(destinations)}`;
  return `connections of pods, guests or clients${to} that are masqueraded as ${place(losses)}`;
}

type Fields = Omit<FoundGap, "message">;

function ofHosts(cause: GapCause, hosts: readonly HostId[], phase: number | null): Fields {
  return { kind: "open-connections", cause, hosts: [...new Set(hosts)], addresses: [], phase, seconds: null };
}

function ofAddresses(cause: GapCause, addresses: readonly HostAddress[], phase: number | null): Fields {
  const hosts = addresses.map(({ host }) => host);
  return {
    ...ofHosts(cause, hosts, phase),
    addresses: [...new Set(addresses.map(({ ip }) => formatIp(ip)))],
  };
}

const MOST_NAMED = 3;

function place(addresses: readonly HostAddress[]): string {
  const own = distinctBy(addresses, ({ host, ip }) => `${host} ${formatIp(ip)}`);
  const named = own.map(({ host, ip }) => `${formatIp(ip)} (\`${host}\`)`);
  const others = [...new Set(own.slice(1).map(({ host }) => host))];
  if (others.length < MOST_NAMED) return few(named);
  return `${named[0]} and ${own.length - 1} more addresses (${fewHosts(others)})`;
}
