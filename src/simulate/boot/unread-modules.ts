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

/** Gives all unread inputs of a fleet the one line that declares them. A module of the repository gets its own, since it may hide others. */
export function withDeclarationHint(fleet: Fleet, configurations: Configurations): Configurations {
  const unread = [...configurations.values()].flatMap(({ issues }) => issues.filter((issue) => issue.unread));
  if (unread.length === 0) return configurations;
  const declared = fleet.noNetworkSettings ?? [];
  const isOwn = (issue: Issue): boolean => issue.unread === issue.source?.file;
  const inputs = new Set(unread.flatMap((issue) => (isOwn(issue) ? [] : (issue.unread ?? []))).sort());
  const ofInputs = say.declare("these have", [...declared, ...inputs]);
  const advise = (issue: Issue): Issue => {
    if (issue.unread === undefined) return issue;
    return {
      ...issue,
      hint: isOwn(issue)
        ? say.declare("that part of your own module has", [...declared, issue.unread])
        : ofInputs,
    };
  };
  return new Map([...configurations].map(([id, own]) => [id, { ...own, issues: own.issues.map(advise) }]));
}

/** The hosts with unread modules whose live state shows nothing but what was read. */
export function findSettledHosts(live: Snapshot, booted: Snapshot): readonly Host[] {
  return [...booted.hosts.values()].filter((files) => {
    const host = files.unmodelled.some(({ unread }) => unread) ? live.hosts.get(files.id) : undefined;
    return host !== undefined && !isUnread(host) && matchesFiles(host, files);
  });
}
