import { type Host, hostId, roleOfLink } from "#model/index.js";
import { nodeMovesOf } from "#model/nodes/index.js";
import type { PlanView } from "#output/results/index.js";
import { allGuardedStepsOf } from "#plan/file/index.js";

/** A line of a diff that adds a setting of a bond, bridge or VLAN, in any config format. */
const ADDS_STACKED = /^\+[^#]*\b(?:bond|bridge|vlan)/i;

/** A boot sets up bonds, bridges and VLANs by other commands than a run does. Returns the advice, or null if it is followed or no host could. */
export function recommendReboot(plan: PlanView): string | null {
  const steps = allGuardedStepsOf(plan);
  if (plan.hasBoots === true || steps.some(({ renames }) => renames !== undefined)) return null;
  const isWorthIt = plan.hosts.some(({ name, os }) => {
    const [before, after] = [plan.ends?.before, plan.ends?.after].map((end) => end?.hosts.get(hostId(name)));
    const isWritten = plan.files.some(({ host, at }) => host === name && at !== null);
    if (!isWritten || os === "nixos" || os === "openwrt" || nodeMovesOf(before, after).length > 0)
      return false;
    const old = listStacked(before);
    const diffs = steps.flatMap(({ host, files }) =>
      host === name ? files.flatMap(({ diff }) => diff) : [],
    );
    return (
      listStacked(after).some((each) => !old.includes(each)) || diffs.some((line) => ADDS_STACKED.test(line))
    );
  });
  return isWorthIt
    ? "To test that the bonds, bridges and VLANs also come up at boot, use `apply --reboot first`."
    : null;
}

/** The host's own bonds, bridges and VLANs, each with its ports. */
function listStacked(host: Host | undefined): readonly string[] {
  const links = (host?.links ?? []).filter(({ name }) => roleOfLink(name) === null);
  const portsOf = (master: string) => links.flatMap((link) => (link.master === master ? link.name : []));
  return links
    .filter(({ type }) => type.kind === "bond" || type.kind === "bridge" || type.kind === "vlan")
    .map(({ name }) => [name, ...portsOf(name).toSorted()].join(" "));
}
