import { formatIp } from "#model/ip/index.js";
import { compareConnections, listMutualLosses } from "#plan/differential/index.js";
import { planIntent } from "#plan/planner/index.js";
import { listMutualUses } from "#plan/uses/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findNewlyClosed, namePort } from "./closed-ports.js";

/** What speaks against loading other rules before a change: the cluster's ports and these needs of the hosts, unless they are known to pass. */
export function listBlocked(
  change: OpenedChange,
  before: Network,
  after: Network,
  needs: Parameters<typeof listMutualLosses>[1] = ["login", "quorum", "ping"],
): readonly string[] {
  const intent = planIntent(change);
  const uses = listMutualUses({ before, after }, intent).filter(({ evidence }) =>
    needs.includes(evidence.kind),
  );
  const { losses } = compareConnections({ before, after }, intent, uses);
  return [
    ...listMutualLosses(losses, needs).map(
      ({ use, host, to }) =>
        `${use?.evidence.kind === "login" ? "SSH from " : ""}\`${host}\` to \`${formatIp(to.sample)}\``,
    ),
    ...findNewlyClosed(before, after).map(
      ({ from, to, port }) => `\`${from}\` to ${namePort(port)} on \`${to}\``,
    ),
  ];
}
