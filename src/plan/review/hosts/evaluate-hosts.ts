import type { Finding } from "#checks/index.js";
import { type FleetHost, formatSource, hostId } from "#model/index.js";
import { type Caveat, findChangedFiles } from "#plan/file/index.js";
import { type AdverseOutcome, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { OtherHosts } from "#simulate/boot/index.js";
import { type CheckedChange, checkChange } from "../advice/checked-change.js";
import { evaluateFlows, rateSides } from "./kept-flows.js";
import { say } from "./messages.js";
import { findNeededHosts } from "./needed-hosts.js";
import { evaluateNewMembers } from "./new-members.js";

/** What speaks against a change that adds or removes hosts, and what its plan says if nothing does. */
export interface EvaluatedHosts {
  readonly checked: CheckedChange;
  readonly needed: readonly AdverseOutcome[];
  readonly errors: RefusedOutcome | null;
  readonly newMembers: readonly AdverseOutcome[];
  readonly flows: readonly AdverseOutcome[];
  readonly caveats: readonly Caveat[];
}

/** Checks only the start and target of a change that adds or removes hosts. */
export function evaluateHosts(change: OtherHosts): EvaluatedHosts {
  const checked = checkHosts(change);
  const sides = rateSides(change);
  return {
    checked,
    needed: findNeededHosts(change),
    errors: refuseFindings(change, checked),
    newMembers: change.after.fleet.clusters.flatMap((cluster) =>
      evaluateNewMembers(cluster, change, sides.is),
    ),
    flows: evaluateFlows(change, sides),
    caveats: findCaveats(change),
  };
}

/** The findings of the checks before and after such a change. */
export function checkHosts({ before, after }: OtherHosts): CheckedChange {
  return checkChange(before, after, identify);
}

/** A finding stays the same when hosts are added or removed, even if its message counts or lists them. */
function identify({ rule, severity, host, message, subject = message }: Finding): string {
  return `${rule} ${severity} ${rule === "next-hop-unowned" ? "" : host} ${subject}`;
}

/** Refuses such a change because the remaining hosts change too. */
export function refuseMix({ after, added, removed, staying }: OtherHosts): RefusedOutcome {
  const coming = [...added, ...removed];
  const changed = new Set(findChangedFiles(staying).map(({ host }) => host));
  const old = new Map(staying.before.fleet?.hosts.map((host) => [host.id, describeEntry(host)]));
  const entry = staying.after.fleet?.hosts.find((host) => old.get(host.id) !== describeEntry(host));
  if (changed.size > 0 || entry === undefined) return refused(say.mixed(coming, [...changed].map(hostId)));
  const files = after.fleet.hosts.flatMap(({ id, configuration }) =>
    added.has(id) ? configuration.map(({ path }) => path) : [],
  );
  return refused(say.otherEntry(coming, entry.id, formatSource(after.placeOf(entry.source)), files));
}

/** What the fleet file says about a host's network, wherever in the file that is. */
function describeEntry({ device, macs, sysctls, ipv6Sysctls = new Map() }: FleetHost): string {
  return JSON.stringify([device, [...macs], [...sysctls], [...ipv6Sysctls]], (key, value) =>
    key === "source" ? undefined : value,
  );
}

/** These are only risks if an existing host works despite them; nothing shows that a new host would. */
const TYPING_ERRORS = ["next-hop-unowned", "prefix-length-differs", "join-address-unowned"];

function refuseFindings({ added }: OtherHosts, { newFindings }: CheckedChange): RefusedOutcome | null {
  const isTyped = ({ rule, severity, host }: Finding): boolean =>
    severity === "warning" && TYPING_ERRORS.includes(rule) && host !== null && added.has(host);
  const findings = newFindings
    .filter((finding) => finding.severity === "error" || isTyped(finding))
    .map(({ advice: _, ...finding }) => finding);
  return findings.length === 0 ? null : { ...refused(say.checked), findings };
}

function findCaveats({ before, added, removed, replaced }: OtherHosts): readonly Caveat[] {
  const installed = [...added].filter((id) => !replaced.has(id));
  const shutDown = [...removed].filter((id) => ![...replaced.values()].includes(id));
  return [
    ...[...replaced].map(([heir, old]) => say.swapped(old, heir)),
    ...(installed.length === 0 ? [] : [say.added(installed)]),
    ...(shutDown.length === 0 ? [] : [say.removed(shutDown)]),
    ...before.fleet.clusters.flatMap(({ name, servers, agents }) => {
      const leaving = [...servers, ...agents].flatMap(({ host }) => (removed.has(host) ? host : []));
      return leaving.length === 0 ? [] : say.leaving(name, leaving);
    }),
  ];
}
