import type { TrialBoot } from "#apply/engine/index.js";
import { bareOperation, isRestart } from "#model/index.js";
import { hostList, plural } from "#model/text/index.js";
import { allGuardedStepsOf, batchesBetween } from "#plan/file/index.js";
import type { Action } from "#plan/steps/index.js";
import type { PlanView } from "../plan-view.js";

/** One line on what a plan affects in a fleet of this size: hosts, cluster members, gateways, and how much is stopped. */
export function describeBlastRadius(
  plan: PlanView,
  fleetSize: number,
  boots: readonly TrialBoot[] = [],
): string {
  const steps = plan.phases.flatMap((phase) => phase.steps.filter(({ place }) => place === "host"));
  const guarded = allGuardedStepsOf(plan);
  const hosts = new Set<string>([...steps, ...guarded].map(({ host }) => host));
  const gateways = new Set(
    steps.filter(({ forward }) => forward.some(changesGateway)).map(({ host }) => host),
  );
  const restarts =
    plan.strategy === "full-stop" ? 0 : new Set(steps.filter(restartsService).map(({ host }) => host)).size;
  return [
    `${hosts.size} of ${plural(fleetSize, "host")}`,
    ...plan.clusters.map(({ name, servers }) => {
      const changed = servers.filter((server) => hosts.has(server));
      return `${changed.length} of ${servers.length} etcd members${plan.clusters.length > 1 ? ` of ${name}` : ""}`;
    }),
    ...(gateways.size === 0 ? [] : [`gateway changes on ${plural(gateways.size, "host")}`]),
    ...(plan.switchSteps ? [`${plural(plan.switchSteps.length, "step")} at the switch`] : []),
    ...(restarts > 0
      ? [`restarts on ${plural(restarts, "node")}, one server at a time`]
      : describeStops(plan, boots)),
    ...[...(plan.guarded?.first ?? []), ...batchesBetween(plan), ...(plan.guarded?.batches ?? [])]
      .slice(0, 1)
      .map(
        (first) =>
          `guarded commands run as root, on ${hostList(first.map(({ host }) => host))} ${first.length === 1 ? "first" : "at once"}`,
      ),
    ...describeBoots(boots),
  ].join(", ");
}

function describeBoots(boots: readonly TrialBoot[]): readonly string[] {
  const drains = boots.filter(({ turn }) => turn !== undefined).length;
  return [
    ...(boots.length === 0 ? [] : [`reboots ${plural(boots.length, "host")}`]),
    ...(drains === 0 ? [] : [`drains ${plural(drains, "node")}`]),
  ];
}

/** A guarded command may stop anything, and a reboot does. */
function describeStops(
  { strategy, guarded, quorums = [] }: PlanView,
  boots: readonly TrialBoot[],
): readonly string[] {
  const used = strategy ?? "live";
  const ha = quorums.some(({ stopsHa }) => stopsHa) ? ["Proxmox HA is stopped"] : [];
  return used === "live" && (guarded !== undefined || ha.length + boots.length > 0)
    ? ha
    : [STILL[used] ?? "", ...ha];
}

function changesGateway({ operation }: Action): boolean {
  const bare = operation && bareOperation(operation);
  return bare !== null && "route" in bare && bare.route.destination.length === 0;
}

const STILL: Readonly<Record<string, string>> = {
  live: "no services are stopped",
  "rolling-stop": "services stop on one server or a few agents at a time",
  "full-stop": "the entire cluster is stopped",
};

/** The first characters of a digest, enough to identify the plan. */
export function shortDigest(digest: string): string {
  return digest.replace(/^sha256:/, "").slice(0, 8);
}

function restartsService({ forward }: PlanView["phases"][number]["steps"][number]): boolean {
  return forward.some(({ operation }) => operation !== null && isRestart(operation));
}
