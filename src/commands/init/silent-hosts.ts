import { type FoundFleet, type OpenFleetFile, parseDestination } from "#hosts/discover/index.js";
import type { LoginFailure } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { SearchResult } from "./find-fleet.js";
import { say } from "./messages.js";

/** The findings without the hosts whose login failed this time, and advice for each of those. */
export interface WithoutSilentHosts {
  readonly fleet: FoundFleet;
  readonly hints: readonly string[];
  /** The SSH destinations of the hosts that show no sign of life, not even to their neighbours. */
  readonly down: readonly string[];
}

/** A host of the fleet file does not become a device because only its neighbours see it. */
export function setSilentHostsAside(
  { fleet: found, silent: reasons, elsewhere }: SearchResult,
  known: OpenFleetFile["known"],
): WithoutSilentHosts {
  const silent = known.hosts.filter(
    ({ name, isDevice }) => !isDevice && !found.hosts.some(({ id }) => id === name),
  );
  const devices = found.devices.filter(({ id }) => !silent.some(({ name }) => name === id));
  const told = silent
    .filter(({ name }) => name !== elsewhere)
    .map(({ name, ssh }) => {
      const seen = found.devices.find(({ id }) => id === name)?.addresses ?? [];
      const login = reasons.find((one) => one.name === (ssh ?? name))?.login;
      return explain({ name, ssh: ssh ?? name, login, seenAt: seen.map(({ ip }) => formatIp(ip)) });
    });
  const hints = [...told.map(({ line }) => line), ...new Set(told.flatMap(({ next }) => next))];
  const down = silent
    .filter(({ name }) => !found.devices.some(({ id, answers }) => id === name && answers))
    .map(({ name, ssh }) => ssh ?? name)
    .filter((ssh) => reasons.every(({ name, login }) => name !== ssh || login === undefined));
  return { fleet: { ...found, devices }, hints, down };
}

interface AbsentHost {
  readonly name: string;
  readonly ssh: string;
  readonly login: LoginFailure | undefined;
  /** The addresses at which its neighbours see it. */
  readonly seenAt: readonly string[];
}

/** A stale address is not the cause if the connection went to the host's own address, or if only its key is missing. */
function explain({ name, ssh, login, seenAt }: AbsentHost): {
  readonly line: string;
  readonly next: readonly string[];
} {
  if (login === "unknown-key") return { line: say.staysForKey(name, ssh), next: [say.carryKeys] };
  if (seenAt.includes(parseDestination(ssh)?.host ?? "")) return { line: say.staysFor(name), next: [] };
  const ifDown = seenAt.length === 0 ? [say.isDown(name)] : [];
  return { line: say.stays(name, ssh, seenAt), next: [say.updateNames, say.carryKeys, ...ifDown] };
}
