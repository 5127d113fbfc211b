import type { HostStep, RunPhase, RunProgram } from "#apply/engine/index.js";
import type { Activation, HostId } from "#model/index.js";

/** What hosts are told. */
export type RenewalTopic = "names" | "lease" | "advertisements";

/** What each host with a step serves to others, or carries for them. */
export type Providers = ReadonlyMap<HostId, readonly RenewalTopic[]>;

/** Every topic. */
export const TOPICS: readonly RenewalTopic[] = ["names", "lease", "advertisements"];

/** The tools that only load rules. */
export const FIREWALLS: readonly Activation["tool"][] = ["nftables", "fw4", "ufw", "firewalld"];

/** Any other tool can affect all topics. */
const TOPICS_OF_TOOLS: Partial<Record<Activation["tool"], readonly RenewalTopic[]>> = {
  resolved: ["names"],
  unbound: ["names"],
  keepalived: ["names"],
  haproxy: [],
  chrony: [],
  exportfs: [],
  k3s: [],
  kubectl: [],
  flannel: [],
};

/** What a step can affect, for its host and for those that depend on it. Routes alone change nothing on the link. */
export function listTopics(
  { isOfRoutes }: RunProgram,
  { forward, persist, guarded }: HostStep,
): readonly RenewalTopic[] {
  if (guarded === undefined) {
    if (forward.length + persist.length === 0) return [];
    return isOfRoutes ? ["names"] : TOPICS;
  }
  const ofTools = guarded.activations.flatMap(({ tool }) => TOPICS_OF_TOOLS[tool] ?? TOPICS);
  // A file such as /etc/hosts needs no activation.
  const isOfNames = guarded.files.some(({ path }) => /hosts|resolv|nsswitch/.test(path));
  return TOPICS.filter((topic) => ofTools.includes(topic) || (topic === "names" && isOfNames));
}

/** The steps of a phase that can affect what a host is told. */
export function listAffecting(
  { program, providers }: { readonly program: RunProgram; readonly providers: Providers },
  { steps }: RunPhase,
  host: HostId,
  topic: RenewalTopic,
): readonly HostStep[] {
  return steps.filter(
    (step) =>
      (step.host === host || providers.get(step.host)?.includes(topic)) &&
      listTopics(program, step).includes(topic),
  );
}

/**
 * Whether the gate of a phase asks a host about a topic. Halfway through a change, a server may hand out something that
 * only a later step makes true, and asking then would fail a good run. So the question waits for the last phase that
 * can affect the answer.
 *
 * Later steps that only load firewall rules do not put it off, because a lease could end in the meantime. Their own
 * gates ask again.
 */
export function isDue(
  run: Parameters<typeof listAffecting>[0],
  phase: RunPhase,
  host: HostId,
  topic: RenewalTopic,
): boolean {
  const mayMend = (later: RunPhase): boolean =>
    (later.handwork !== undefined && later.steps.length > 0) ||
    listAffecting(run, later, host, topic).some((step) => !isOfFirewall(step));
  const { phases } = run.program;
  const last = phases.findLast(mayMend)?.number ?? 0;
  if (phase.number < last) return false;
  const since = phase.number === last ? phases.filter(({ number }) => number <= last) : [phase];
  return since.some((each) => listAffecting(run, each, host, topic).length > 0);
}

function isOfFirewall({ guarded }: HostStep): boolean {
  const tools = guarded?.activations.map(({ tool }) => tool) ?? [];
  return tools.length > 0 && tools.every((tool) => FIREWALLS.includes(tool));
}
