import { findFirewalldFiles } from "#formats/firewalld/index.js";
import type { HostId } from "#model/index.js";
import { nameNodePort } from "#model/nodes/index.js";
import { isOfFirewalld } from "#plan/guarded/index.js";
import { about, planIntent, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { withoutAccepted } from "#plan/uses/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findNewlyClosed, findNewlySilenced } from "./closed-ports.js";
import { findLostLinks, findLostPings, MAX_COMPARED_HOSTS } from "./lost-flows.js";
import { say } from "./messages.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** Loads the rules of one end of the change into a network; `files` overrides that end's files. */
export type Load = (network: Network, end: Network, files?: Network["configurations"]) => Network;

/** The ways in which new firewall rules break the target. */
export type RuleHarms = Readonly<
  Record<"emptiedFirewalld" | "closedPorts" | "silencedVrrp" | "droppedFlows", RefusedOutcome | null>
>;

/** The checks of a live target see the current rules, so they miss whatever the new files will block. */
export function findRuleHarms(ends: OpenedChange, load: Load): RuleHarms {
  const { before, after } = ends;
  const loaded = ({ configurations }: Network): Network =>
    withRulesOf(after, configurations, findRuledHosts(before, after));
  const [old, young] = [loaded(before), loaded(after)];
  const emptied = findEmptiedFirewalld(ends);
  const closed = findNewlyClosed(old, young);
  const ports = closed.map(({ to, port }) => nameNodePort(to, port));
  const findings = findNewlySilenced(old, young);
  return {
    emptiedFirewalld: emptied.length === 0 ? null : about(emptied, refused(say.keepsRunning(emptied))),
    closedPorts: closed.length === 0 ? null : about(ports, refused(say.closesPorts(closed))),
    silencedVrrp: findings.length === 0 ? null : { ...refused(say.blocksVrrp), findings },
    droppedFlows: findDroppedFlows(ends, load),
  };
}

/** The hosts on which the target has no firewalld, although its activation would only reload that. */
function findEmptiedFirewalld(ends: OpenedChange): readonly HostId[] {
  const { before, after } = ends;
  return (after.fleet?.hosts ?? []).flatMap((host) => {
    const [had, has] = [before, after].map(({ tree }) => tree && findFirewalldFiles(host, tree).size > 0);
    const hasCommand = ends.requested
      .get(host.id)
      ?.files.some((file) => isOfFirewalld(file) && file.hasCommand);
    return had === true && has === false && !hasCommand ? host.id : [];
  });
}

function findDroppedFlows(ends: OpenedChange, load: Load): RefusedOutcome | null {
  const { before, after } = ends;
  const isSmall = before.snapshot.hosts.size <= MAX_COMPARED_HOSTS;
  const reloaded = load(after, after);
  const [current, { invariants }] = [load(after, before), planIntent(ends)];
  const lost = [
    ...findLostLinks(current, reloaded, ends.quorums),
    ...(isSmall ? findLostPings(current, reloaded, withoutAccepted(invariants)) : []),
  ];
  const broken = lost.filter((flow) => !flow.after.includes("unknown"));
  if (broken.length === 0) return null;
  const why = broken[0]?.port === undefined ? say.dropsFlows : say.cutsQuorum;
  const subjects = broken.map(({ to, port }) => (port === undefined ? to : `${to}:${port.number}`));
  return about(subjects, { ...refused(why, broken), reloaded: reloaded.snapshot });
}
