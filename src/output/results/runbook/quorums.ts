import { HA_UNITS, hostsOfQuorum, type Quorum } from "#model/quorum/index.js";
import { renderQuorumPhase } from "#plan/steps/index.js";
import type { RunbookPage } from "./logins.js";
import { hostOf } from "./members.js";
import { block, checkbox } from "./words.js";

const STATUS = { corosync: "corosync-quorumtool -s; corosync-cfgtool -s", ceph: "ceph status" };

/** The section before the first step, if the fleet has corosync or Ceph. */
export function prepareQuorums(page: RunbookPage): readonly string[] {
  const { quorums = [] } = page.plan;
  if (quorums.length === 0) return [];
  const stop = HA_UNITS.flatMap((unit) => onHaNodes(page, `systemctl stop ${unit}`));
  return [
    "## Before you begin: corosync and Ceph",
    "Run this now and after each phase. Continue only if all members and links are up.",
    block(quorums.flatMap((quorum) => onMembers(page, quorum, STATUS[quorum.kind]))),
    ...(stop.length === 0
      ? []
      : ["Stop Proxmox HA in this order, also before a later rollback:", block(stop)]),
  ];
}

/** The section after the last step, if anything is left to do. */
export function concludeQuorums(page: RunbookPage): readonly string[] {
  const steps = renderQuorumPhase(page.plan, null, "forward");
  const start = HA_UNITS.toReversed().flatMap((unit) => onHaNodes(page, `systemctl start ${unit}`));
  const parts = [
    ...steps.map(checkbox),
    ...(start.length === 0 ? [] : ["Start Proxmox HA again, also after a rollback:", block(start)]),
  ];
  return parts.length === 0 ? [] : ["## Afterwards: corosync and Ceph", ...parts];
}

function onHaNodes(page: RunbookPage, command: string): readonly string[] {
  return (page.plan.quorums ?? []).flatMap((quorum) =>
    quorum.stopsHa ? onMembers(page, quorum, command) : [],
  );
}

function onMembers({ plan, logins }: RunbookPage, quorum: Quorum, command: string): readonly string[] {
  return hostsOfQuorum(quorum).map((host) => logins.runAsRoot(hostOf(plan, host), command));
}
