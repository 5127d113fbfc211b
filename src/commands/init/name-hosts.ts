import {
  chooseNames,
  type FoundDevice,
  type FoundFleet,
  type FoundHost,
  inBothFamilies,
  matchHosts,
  type NoLogin,
  type OpenFleetFile,
  realMacs,
  type Stranger,
} from "#hosts/discover/index.js";
import type { HostId } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { InitLogins } from "./logins.js";
import type { Machine } from "./machine.js";
import type { OwnHosts } from "./search-files.js";

/** What naming takes from a search. */
export interface NamingRequest {
  readonly logins: Pick<InitLogins, "sshOf">;
  /** The preferred names of hosts, by SSH destination. */
  readonly names?: ReadonlyMap<string, string> | undefined;
  readonly known: OpenFleetFile["known"];
  /** Looks for the operator's own config files. Called once, when the hosts are known. */
  readonly findOwnHosts: (hasNixos: boolean) => OwnHosts;
}

/** The hosts and devices under their names in the fleet. */
export interface NamedFleet {
  readonly fleet: FoundFleet;
  /** The files that `collect` stores for each host, by its name in the fleet. */
  readonly states: ReadonlyMap<HostId, ReadonlyMap<string, string>>;
  readonly own?: OwnHosts;
  /** The new names of former devices, by the names that the fleet file still has. */
  readonly renamed?: ReadonlyMap<string, string>;
}

/** Gives the machines and their neighbours the names that they have, or get, in the fleet file. */
export function nameAll(
  { known, logins, names, findOwnHosts }: NamingRequest,
  machines: readonly Machine[],
  strangers: readonly (Stranger & NoLogin)[],
): NamedFleet {
  const leases = new Map(
    machines.flatMap(({ survey }) => survey.leases.map(({ mac, name }) => [mac, name] as const)),
  );
  const hosts = machines.map((machine) => ({ ...machine, macs: realMacs(machine.state, machine.survey) }));
  const nodes = machines.flatMap(({ survey }) => survey.kubernetes.nodes);
  const nodeNameOf = (ips: readonly Ip[]): readonly string[] =>
    nodes.flatMap(({ name, addresses }) => (addresses.some((ip) => ips.includes(ip)) ? [name] : []));
  const own = findOwnHosts(machines.some(({ survey }) => survey.os === "nixos"));
  const described = findDescribed(machines, strangers, own);
  const { ids, renamed } = chooseNames(
    [
      ...hosts.map(({ state, survey, destination, macs }, index) => ({
        names: [
          described[index] ?? "",
          // nixos-rebuild selects the system of a flake by this name.
          survey.files.has("/etc/nixos/flake.nix") ? survey.hostname : "",
          names?.get(destination.ssh) ?? "",
          ...nodeNameOf(inBothFamilies(state).addresses.map(({ ip }) => ip)),
          destination.host,
          survey.hostname,
        ],
        macs: [...macs.values()],
        ip: inBothFamilies(state).addresses.find(({ scope }) => scope === "global")?.ip ?? null,
        isDevice: false,
      })),
      ...strangers.map(({ mac, addresses, isGateway }, index) => ({
        names: [
          described[hosts.length + index] ?? "",
          ...nodeNameOf(addresses.map(({ ip }) => ip)),
          ...(mac === null ? [] : [leases.get(mac) ?? ""]),
          ...(isGateway ? ["gateway"] : []),
        ],
        macs: addresses.flatMap((one) => one.mac ?? mac ?? []),
        ip: addresses[0]?.ip ?? null,
        isDevice: true,
      })),
    ],
    known,
  );
  const idAt = (index: number): HostId => ids[index] as HostId;
  const found = hosts.map(
    ({ destination, survey, state, macs }, index): FoundHost => ({
      id: idAt(index),
      ssh: logins.sshOf(destination),
      survey,
      state: { ...state, id: idAt(index) },
      macs,
    }),
  );
  const devices = strangers.map((one, index): FoundDevice => ({ ...one, id: idAt(hosts.length + index) }));
  return {
    fleet: { hosts: found, devices },
    states: new Map(hosts.map(({ files }, index) => [idAt(index), files])),
    own,
    renamed,
  };
}

/** The names that the operator's own files have for the machines, and then for the neighbours. */
function findDescribed(
  machines: readonly Machine[],
  strangers: readonly Stranger[],
  own: OwnHosts,
): readonly (string | undefined)[] {
  const seen = [
    ...machines.map(({ survey, destination, state }) => ({
      hostname: survey.hostname,
      name: destination.host,
      addresses: inBothFamilies(state).addresses.map(({ ip }) => ip),
    })),
    ...strangers.map(({ addresses }) => ({
      hostname: null,
      name: null,
      addresses: addresses.map(({ ip }) => ip),
    })),
  ];
  return matchHosts(seen, own.hosts).map((host) => host?.name);
}
