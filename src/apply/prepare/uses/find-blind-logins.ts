import { type HostId, hostId, ownersOf, type Snapshot, snapshotIn } from "#model/index.js";
import { FAMILIES, formatIp } from "#model/ip/index.js";
import { type ClientInUse, guardedStepsOf } from "#plan/file/index.js";
import { checkClients } from "#plan/safety/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed } from "../preflight/checks/finding.js";
import type { ReadyPlan } from "../program/ready-plan.js";

const HINT =
  "Log in as root, so that the rules can be read. Or end that session; if the plan's snapshot has it too, collect and plan again.";

/**
 * A failure for each SSH login that would fail a guarded gate even if its step did nothing, as on a host whose rules cannot be read. A new
 * login tests Pointsman's own, and the gate leaves out those at an address that the proved phases replace.
 */
export function findBlindLogins(
  { plan, ends }: Pick<ReadyPlan, "plan" | "ends">,
  live: Snapshot,
  clients: readonly ClientInUse[],
): readonly PreflightFinding[] {
  const changed = guardedStepsOf(plan).map(({ host }): HostId => hostId(host));
  const [old, kept] = [listHeld(ends.before), listHeld(ends.after)];
  const isReplaced = (address: string): boolean => old.has(address) && !kept.has(address);
  const logins = clients.filter(
    ({ wayIn, client, server }) => wayIn && wayIn !== "login" && ![client, server].some(isReplaced),
  );
  return checkClients({ plan, before: live, after: live, changed, accepted: [] }, logins).map(
    ({ host, client, why, name }) =>
      failed(
        `No gate can tell whether \`${client}\` can still log in to \`${host}\` by SSH after the guarded step: ${why}.`,
        HINT,
        name,
      ),
  );
}

function listHeld(state: Snapshot): ReadonlySet<string> {
  return new Set(FAMILIES.flatMap((family) => [...ownersOf(snapshotIn(state, family)).keys()].map(formatIp)));
}
