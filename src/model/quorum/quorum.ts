import type { HostId, ServicePort } from "#model/index.js";
import type { Ip, Prefix } from "#model/ip/index.js";

/** A corosync or Ceph cluster with members in the fleet. */
export interface Quorum {
  readonly kind: "corosync" | "ceph";
  /** Its `cluster_name` or `fsid`; may be empty. */
  readonly name: string;
  /** Its config file on the hosts. */
  readonly file: string;
  /** `host` is null for one outside the fleet. In Ceph, only monitors vote. */
  readonly members: readonly {
    readonly name: string;
    readonly host: HostId | null;
    readonly votes: number;
  }[];
  /** How many votes may be missing. */
  readonly spareVotes: number;
  readonly links: readonly QuorumLink[];
  /** The links after a change; missing if their addresses stay. */
  readonly target?: readonly QuorumLink[];
  /** Corosync without knet has one link, which only a restart changes. */
  readonly hasFixedLink?: true;
  /** Whether Proxmox HA reboots a member that loses quorum; null if that was not read. */
  readonly hasHa: boolean | null;
  /** In a plan: the phase, from 1, that starts with the move to the target. Missing if the move can follow the run. */
  readonly movesIn?: number;
  /** In a plan: HA is stopped for the run, if it is active then. */
  readonly stopsHa?: true;
}

/** The addresses at which all members must reach these ports. */
export interface QuorumLink {
  /** For corosync a number or `qdevice`; for Ceph `mon_host`, `public_network` or `cluster_network`. */
  readonly id: string;
  readonly ports: readonly ServicePort[];
  readonly ends: readonly QuorumEnd[];
  /** Ceph's daemons choose their addresses from these. */
  readonly networks?: readonly Prefix[];
}

/** One address of a link. `ip` is null for IPv6, for a name that was not resolved, and in a target that has no address for it. */
export interface QuorumEnd {
  readonly name: string;
  readonly host: HostId | null;
  readonly ip: Ip | null;
  /** Its IPv6 address, which no plan moves. */
  readonly ipv6?: string;
}

/** An address that a link gives up. `to` is null if nothing replaces it. */
export interface QuorumMove extends QuorumEnd {
  readonly link: string;
  readonly ip: Ip;
  readonly to: Ip | null;
}

/**
 * The services of Proxmox HA. Each must stop on all nodes before the next does: a local manager closes its watchdog only once the
 * cluster's manager has frozen its guests (ha-manager(1), "Package Updates").
 */
export const HA_UNITS = ["pve-ha-lrm.service", "pve-ha-crm.service"] as const;

/** As written in a sentence. */
export const QUORUM_NAMES = { corosync: "corosync", ceph: "Ceph" } as const;

/** The quorum for this many votes. */
export function majorityOf(votes: number): number {
  return Math.floor(votes / 2) + 1;
}

/** The members that are in the fleet. */
export function hostsOfQuorum({ members }: Pick<Quorum, "members">): readonly HostId[] {
  return [...new Set(members.flatMap(({ host }) => host ?? []))];
}

/** The links between corosync's members. One working link is enough. */
export function ringsOf(links: readonly QuorumLink[]): readonly QuorumLink[] {
  return links.filter(({ id }) => /^\d$/.test(id));
}

/** The addresses that the target's links no longer use. */
export function movesOfQuorum({ links, target = links }: Quorum): readonly QuorumMove[] {
  return links.flatMap(({ id, ends }) => {
    const next = new Map(target.find((link) => link.id === id)?.ends.map(({ name, ip }) => [name, ip]));
    return ends.flatMap(({ ip, ...end }) => {
      const to = next.get(end.name) ?? null;
      return ip === null || ip === to ? [] : { ...end, link: id, ip, to };
    });
  });
}
