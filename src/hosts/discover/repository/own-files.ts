import { inBothFamilies } from "../both-families.js";
import type { TreeMap } from "../fleet-file/described.js";
import type { KnownFleet } from "../fleet-file/known-fleet.js";
import type { FoundFleet, FoundHost } from "../found.js";
import type { HostSurvey } from "../survey/host-survey.js";
import { describeEntries, type Repository } from "./candidate.js";
import { findNixosHosts } from "./find-nixos.js";
import { matchHosts } from "./match-hosts.js";
import { type ReadCandidate, readCandidate } from "./read-candidate.js";

/** The NixOS systems of a repository, also those with errors: a host that runs one has no other files. */
export function readNixosHosts(repository: Repository): readonly ReadCandidate[] {
  return findNixosHosts(repository).flatMap((one) =>
    "entries" in one ? readCandidate(repository.tree, one) : [],
  );
}

/**
 * Gives hosts the operator's own files in place of copies: NixOS modules, which are deployed from there, and any others that the fleet
 * file lists already.
 */
export function withOwnFiles(
  fleet: FoundFleet,
  candidates: readonly ReadCandidate[],
  known: KnownFleet,
): FoundFleet {
  const matched = matchHosts(
    fleet.hosts.map(({ id, survey, state }) => ({
      name: id,
      hostname: survey.hostname,
      addresses: inBothFamilies(state).addresses.map(({ ip }) => ip),
    })),
    candidates,
  );
  const hosts = fleet.hosts.map((host, index) => {
    const own = matched[index];
    if (own === undefined || !canDescribe(own, host)) return host;
    const listed = known.hosts.find(({ name }) => name === host.id)?.paths ?? [];
    const isTaken = own.os === "nixos" || own.entries.some(({ path }) => listed.includes(path));
    return isTaken ? withEntries(host, describeEntries(own)) : host;
  });
  return { ...fleet, hosts };
}

/** A flake or hive selects a system by the host's name in the fleet. */
function canDescribe({ os, name, isDeclared }: ReadCandidate, { id, survey }: FoundHost): boolean {
  return (os === "nixos") === (survey.os === "nixos") && (isDeclared !== true || name === id);
}

function withEntries(host: FoundHost, entries: readonly TreeMap[]): FoundHost {
  return { ...host, ownFiles: entries, survey: withoutModules(host.survey) };
}

/** What is copied of a host that is deployed from the operator's modules. Its /etc/nixos is left over from the installation. */
export function withoutModules(survey: HostSurvey): HostSurvey {
  const isKept = (path: string): boolean => !`${path}/`.startsWith("/etc/nixos/");
  const files = new Map([...survey.files].filter(([path]) => isKept(path)));
  return { ...survey, files, unread: survey.unread.filter(isKept) };
}
