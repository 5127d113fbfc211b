import {
  type Fleet,
  type Host,
  type HostConfiguration,
  type HostId,
  type Issue,
  isUnread,
  type Snapshot,
} from "#model/index.js";
import { matchesFiles } from "#simulate/live/index.js";
import { say } from "./messages.js";

type Configurations = ReadonlyMap<HostId, HostConfiguration>;

/** Modules for containers, images, hypervisors and hardware detection often set up DHCP or bridges. */
const OFTEN_OF_NETWORK =
  /nixpkgs\/.*\/(?:virtualisation|installer|profiles)\/|srvos|microvm|proxmox|network|bridge|vlan|firewall|nftables|wireguard|vpn|facter/;

/** Gives all unread inputs of a fleet the one line that declares them. Each that needs a closer look gets its own, as do modules of the repository. */
export function withDeclarationHint(fleet: Fleet, configurations: Configurations): Configurations {
  const unread = [...configurations.values()].flatMap(({ issues }) => issues.filter((issue) => issue.unread));
  if (unread.length === 0) return configurations;
  const declared = fleet.noNetworkSettings ?? [];
  const isSuspect = (issue: Issue): boolean =>
    issue.unread === issue.source?.file || OFTEN_OF_NETWORK.test(issue.unread ?? "");
  const inputs = new Set(unread.flatMap((issue) => (isSuspect(issue) ? [] : (issue.unread ?? []))).sort());
  const ofInputs = say.declare("these have", [...declared, ...inputs]);
  const advise = (issue: Issue): Issue => {
    if (issue.unread === undefined || issue.setsNetwork) return issue;
    return {
      ...issue,
      hint: isSuspect(issue)
        ? say.declare("you have checked that what was not read here has", [...declared, issue.unread])
        : ofInputs,
    };
  };
  return new Map([...configurations].map(([id, own]) => [id, { ...own, issues: own.issues.map(advise) }]));
}

/** The hosts with unread modules whose live state shows nothing but what was read. */
export function findSettledHosts(
  live: Snapshot,
  booted: Snapshot,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
): readonly Host[] {
  return [...booted.hosts.values()].filter((files) => {
    const host = files.unmodelled.some(({ unread }) => unread) ? live.hosts.get(files.id) : undefined;
    const configuration = configurations.get(files.id);
    if (host === undefined || configuration === undefined || isUnread(host)) return false;
    return matchesFiles(host, { configuration, booted: files });
  });
}
