import type { RandomSource } from "../lab/random-source.js";
import { isIPv6 } from "./case.js";
import { type Flow, isCutOff, isExcused } from "./flows.js";
import type { Plan } from "./plan-file.js";
import { interleave } from "./turns.js";

/** What the worker does; flows are named by their place in the script's list. `when` is for messages. */
export type Action = { readonly when: string } & (
  | { readonly kind: "command" | "restart"; readonly host: string; readonly text: string }
  /** These flows must work now. */
  | { readonly kind: "probe"; readonly flows: readonly number[] }
  /** These must work once old neighbour entries have ended, and the silent ones must not. */
  | { readonly kind: "gate"; readonly flows: readonly number[]; readonly silent: readonly number[] }
  /** `age`: only neighbour entries end, as they do within a minute. */
  | { readonly kind: "flush" | "age" }
  /** The switch starts or stops carrying a VLAN on these ports. */
  | {
      readonly kind: "tag" | "untag";
      readonly vlan: number;
      readonly ports: Plan["switchSteps"][number]["ports"];
    }
  | { readonly kind: "state"; readonly hosts: readonly string[] }
);

/** A plan and its rollback, as the worker plays them. */
export interface Script {
  readonly flows: readonly Flow[];
  readonly actions: readonly Action[];
  /** The place of the first action of the rollback. */
  readonly rollbackAt: number;
}

interface Step {
  readonly host: string;
  readonly forward: readonly string[];
  readonly revert: readonly string[];
}

const RESTART = /^# (k3s[\w-]*: .*restart|by hand: .*systemctl restart)/;

/** The flows of `expected` have no endpoint at their end. */
export const EXPECTED = "what the gate expects";

/**
 * The hosts of each phase run in random order, one command at a time, with probes after every command.
 *
 * @param flows.kept must work throughout; `flows.working` at the start and after the rollback; `flows.added` at the end.
 */
export function buildScript(
  plan: Plan,
  {
    kept,
    working,
    added,
    hosts,
  }: Record<"kept" | "working" | "added", readonly Flow[]> & { hosts: readonly string[] },
  random: RandomSource,
): Script {
  const flows: Flow[] = [];
  const except = plan.switchSteps.flatMap(({ probes }) =>
    probes.flatMap(({ to, isTemporary }) => (isTemporary ? to : [])),
  );
  const places = new Map<string, number>();
  // A flow is reported once per index, so the forward steps, the gates and the rollback each get their own.
  const number = (list: readonly Flow[], part: string): readonly number[] =>
    list.map((flow) => {
      const key = part + JSON.stringify(flow);
      if (!places.has(key))
        places.set(key, flows.push(flow.address === null ? { ...flow, except } : flow) - 1);
      return places.get(key) ?? 0;
    });
  const phases = stepsOf(plan);
  const demanded = (phase: number): readonly Flow[] => kept.filter((flow) => !isExcused(flow, plan, phase));
  // If a plan says that IPv6 is not proved, only the gates measure it.
  const isUnproved = plan.caveats.some(({ kind }) => kind === "ipv6") && !plan.phases[0]?.expectedIpv6;
  const proved = (list: readonly Flow[]): readonly Flow[] =>
    list.filter(({ version }) => version === 4 || !isUnproved);
  const fresh = (list: readonly Flow[]): readonly Flow[] => list.filter(({ probe }) => probe !== "open");
  const turns = (phase: number, part: "forward" | "rollback", probes: readonly Flow[], when: string) => {
    const lists = (phases[phase - 1] ?? []).map(
      ({ host, forward, revert }) => [host, part === "forward" ? forward : revert] as const,
    );
    const steady = part === "forward" ? expectedOf(plan, phase - 1, working).steady : [];
    return interleave(lists, random).flatMap(({ host, text, inBatch }, place, all): readonly Action[] => {
      const asked = probes.filter((flow) => !isCutOff(flow, plan, phase, inBatch));
      const probe = {
        kind: "probe",
        flows: number(inBatch.length === 0 ? asked : [...asked, ...steady], part),
        when: `${when}, after \`${text}\` on ${host}`,
      } as const;
      const actions = actionsOf(text).map((action) => ({ ...action, host, when }));
      return actions.length > 0 || all[place - 1]?.inBatch.includes(host) ? [...actions, probe] : [];
    });
  };

  const afterwards = kept.filter(
    (flow) => !isExcused(flow, { ...plan, strategy: "live" }, phases.length + 1),
  );
  const lasting = number(fresh([...afterwards, ...added]), "forward");
  const forward: readonly Action[] = [
    { kind: "flush", when: "at the start" },
    { kind: "probe", flows: number(kept, "forward"), when: "at the start" },
    ...phases.flatMap((_, index): readonly Action[] => {
      const [when, now] = [`in phase ${index + 1}`, demanded(index + 1)];
      const { delivered, lost } = expectedOf(plan, index, working);
      const ipv6 = now.filter(({ version }) => version === 6 && isUnproved);
      return [
        ...atSwitch("tag", plan, index + 1),
        ...turns(index + 1, "forward", proved(now), when),
        {
          kind: "gate",
          flows: number([...delivered, ...ipv6, ...(index === 0 ? trialOf(plan) : [])], "gate"),
          silent: number(lost, "gate"),
          when: `at the gate of phase ${index + 1}`,
        },
        // A plan must hold with old neighbour entries, and without them.
        ...(random.chance(0.5)
          ? ([
              { kind: "age", when },
              {
                kind: "probe",
                flows: number(proved(now), "forward"),
                when: `a minute after phase ${index + 1}`,
              },
            ] as const)
          : []),
      ];
    }),
    { kind: "gate", flows: lasting, silent: [], when: "at the end" },
    // An old neighbour entry may also keep alive a flow that will break later.
    { kind: "flush", when: "at the end" },
    { kind: "probe", flows: lasting, when: "at the end, with empty caches" },
    { kind: "state", hosts, when: "at the end" },
  ];
  const mayInterrupt = plan.caveats.some(({ kind }) => kind === "way-back");
  const rollback = phases.map((_, index): readonly Action[] => {
    const when = `in the rollback of phase ${index + 1}`;
    const probes = mayInterrupt ? [] : proved(fresh(demanded(index + 1)));
    return [
      {
        kind: "gate",
        flows: number(probes, "rollback"),
        silent: [],
        when: `before the rollback of phase ${index + 1}`,
      },
      ...turns(index + 1, "rollback", probes, when),
      ...atSwitch("untag", plan, index + 1),
      { kind: "flush", when },
    ];
  });
  const end: readonly Action[] = [
    { kind: "gate", flows: number(fresh(working), "rollback"), silent: [], when: "after the rollback" },
    { kind: "state", hosts, when: "after the rollback" },
  ];
  return { flows, actions: [...forward, ...rollback.reverse().flat(), ...end], rollbackAt: forward.length };
}

/** The steps of each phase. An older planner's commands for IPv6 end a step: the host's last one, unless the plan names their phases. */
function stepsOf(plan: Plan): readonly (readonly Step[])[] {
  const phases = plan.phases.map(({ steps }) =>
    steps.map(({ host, operations, revert }) => ({
      host,
      forward: operations.map(({ command }) => command),
      revert: [...revert],
    })),
  );
  for (const { host, steps, ...all } of plan.ipv6.filter(
    (each) => !each.isSummary && (each.steps ?? each.commands).length > 0,
  )) {
    if (phases.length === 0) phases.push([]);
    const last = phases.findLastIndex((each) => each.some((step) => step.host === host)) + 1 || phases.length;
    for (const { phase, commands, revert } of steps ?? [{ ...all, phase: last }]) {
      const step = phases[phase - 1]?.find((each) => each.host === host);
      if (step === undefined) phases[phase - 1]?.push({ host, forward: [...commands], revert: [...revert] });
      step?.forward.push(...commands);
      step?.revert.push(...revert);
    }
  }
  return phases.map((steps, index) => steps.map((step) => withStart(step, plan, index)));
}

/** Lines that begin with `#` say what other software does. Of those, only a restart and a new MTU for pods change the kernel. */
function actionsOf(text: string): readonly { readonly kind: "command" | "restart"; readonly text: string }[] {
  if (!text.startsWith("#")) return [{ kind: "command", text }];
  const mtu = /set the MTU of running pods to (\d+)/.exec(text)?.[1];
  // flannel resizes none of these when it starts.
  const resize = `ip -n standin-pod link set dev eth0 mtu ${mtu}; for link in veth-standin cni0 flannel.1; do
    ! ip link show dev $link >/dev/null 2>&1 || ip link set dev $link mtu ${mtu} || exit; done`;
  return [
    ...(RESTART.test(text) ? [{ kind: "restart", text } as const] : []),
    ...(mtu === undefined ? [] : [{ kind: "command", text: resize } as const]),
  ];
}

/** A node that the strategy has stopped starts again when its step is over, or when the whole cluster does. */
function withStart(step: Step, { strategy, clusters, phases }: Plan, index: number): Step {
  const isMember = clusters.some(({ servers, agents }) => [...servers, ...agents].includes(step.host));
  if (strategy === "live" || !isMember) return step;
  const hasStepIn = (others: Plan["phases"]): boolean =>
    strategy === "full-stop" && others.some(({ steps }) => steps.some(({ host }) => host === step.host));
  const start = (others: Plan["phases"]): readonly string[] =>
    hasStepIn(others) ? [] : ["# k3s: restarts after its stop"];
  return {
    host: step.host,
    forward: [...step.forward, ...start(phases.slice(index + 1))],
    revert: [...step.revert, ...start(phases.slice(0, index))],
  };
}

/** The lines of a phase's matrix that have one right answer. The planner's placeholder pods have no namespace. */
function expectedOf(
  plan: Plan,
  index: number,
  working: readonly Flow[],
): Record<"delivered" | "lost" | "steady", readonly Flow[]> {
  const isPlaceholder = (to: string): boolean =>
    /^10\.42\.\d+\.(?![01]$)/.test(to) && !working.some(({ address }) => address === to);
  const { expected = [], expectedIpv6 = [] } = plan.phases[index] ?? {};
  const lines = [...expected, ...expectedIpv6].filter(({ to }) => !isPlaceholder(to));
  const where = (test: (verdict: string) => boolean, time: "during" | "after" = "after"): readonly Flow[] =>
    lines
      .filter((line) => line[time].length > 0 && line[time].every(test))
      .map(({ from, to }) => ({
        from,
        to: EXPECTED,
        address: to,
        version: isIPv6(to) ? 6 : 4,
        probe: "small",
      }));
  return {
    delivered: where((verdict) => verdict === "delivered"),
    steady: where((verdict) => verdict === "delivered", "during"),
    lost: where((verdict) => verdict !== "delivered" && verdict !== "unknown"),
  };
}

/** The switch has the largest MTU from the start, and needs nothing for bonds without LACP. */
function atSwitch(kind: "tag" | "untag", { switchSteps }: Plan, phase: number): readonly Action[] {
  return switchSteps.flatMap(({ need, beforePhase, vlan, ports }) =>
    need === "vlan" && vlan !== undefined && beforePhase === phase
      ? [{ kind, vlan, ports, when: "at the switch" }]
      : [],
  );
}

/** What the first gate asks of the new uplinks. */
function trialOf({ switchSteps }: Plan): readonly Flow[] {
  return switchSteps
    .flatMap(({ probes }) => probes)
    .map(({ host, link, to }) => ({ from: host, to: EXPECTED, address: to, version: 4, probe: "arp", link }));
}
