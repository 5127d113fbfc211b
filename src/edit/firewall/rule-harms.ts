import { findFirewalldFiles } from "#formats/firewalld/index.js";
import type { HostId } from "#model/index.js";
import { nameNodePort } from "#model/nodes/index.js";
import { isOfFirewalld } from "#plan/guarded/index.js";
import { about, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findNewlyClosed, findNewlySilenced } from "./closed-ports.js";
import { say } from "./messages.js";
import { findRuledHosts, withRulesOf } from "./with-rules.js";

/** The ways in which new firewall rules break the target. */
export type RuleHarms = Readonly<
  Record<"emptiedFirewalld" | "closedPorts" | "silencedVrrp", RefusedOutcome | null>
>;

/** The checks of a live target see the current rules, so they miss whatever the new files will block. */
export function findRuleHarms(ends: OpenedChange): RuleHarms {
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
