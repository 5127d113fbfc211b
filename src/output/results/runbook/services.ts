import { hostId } from "#model/index.js";
import { stopsFor } from "#plan/file/index.js";
import type { HostView, PhaseView, PlanView } from "../plan-view.js";
import type { RunbookPage } from "./logins.js";
import { firstServerOf, kubectlOf, membersOf, unitOf } from "./members.js";
import { block } from "./words.js";

/** The members whose services are stopped while a phase is applied or rolled back. */
export function stoppedIn(plan: PlanView, phase: PhaseView | undefined): readonly HostView[] {
  const isStopped = stopsFor(plan.strategy, phase?.isTrial ? [] : (phase?.steps ?? []));
  return membersOf(plan).filter(({ name }) => isStopped(hostId(name)));
}

/** The block that stops the services for a phase, if it stops any. */
export function renderStop(page: RunbookPage, phase: PhaseView | undefined): readonly string[] {
  const { plan, logins } = page;
  const hosts = stoppedIn(plan, phase);
  if (hosts.length === 0) return [];
  const verify = hosts.map((host) =>
    logins.run(host, `systemctl is-active ${unitOf(plan, host)} || echo stopped`),
  );
  return [block([...systemctl(page, "stop", hosts), "", "# Each command must print: stopped", ...verify])];
}

/** The block that starts them again, and the check of the cluster after it. */
export function renderStart(page: RunbookPage, phase: PhaseView | undefined): readonly string[] {
  const hosts = stoppedIn(page.plan, phase);
  if (hosts.length === 0) return [];
  return [
    block([...systemctl(page, "start", hosts), "sleep 30", ...clusterHealth(page)]),
    "Wait until the nodes that were Ready in Step 1 are Ready again.",
  ];
}

/** Several hosts run in parallel: a server finishes starting only when etcd has its quorum. */
function systemctl(
  { plan, logins }: RunbookPage,
  verb: string,
  hosts: readonly HostView[],
): readonly string[] {
  const commands = hosts.map((host) => logins.runAsRoot(host, `systemctl ${verb} ${unitOf(plan, host)}`));
  return commands.length === 1 ? commands : [...commands.map((command) => `${command} &`), "wait"];
}

/** The command that lists the nodes, if there is a cluster. */
export function clusterHealth({ plan, logins }: Pick<RunbookPage, "plan" | "logins">): readonly string[] {
  const first = firstServerOf(plan);
  return first === undefined ? [] : [logins.runAsRoot(first, `${kubectlOf(first)} get nodes`)];
}
