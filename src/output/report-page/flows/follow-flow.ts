import { hostId } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { parseProbe } from "#model/probes/index.js";
import { capitalize } from "#model/text/index.js";
import { evaluateFlow, HOP_RULE, type Hop, type World } from "#simulate/dataplane/index.js";
import type { CellOutcome, WayStep } from "../document/page.js";
import { someOf, value } from "../document/words.js";
import { fails, outcomeOf, type ShownFlow } from "./flow-set.js";
import { packetsOf } from "./network-flows.js";

/** The path of a failing flow. */
export interface FlowWay {
  readonly flow: ShownFlow;
  /** Its outcome, in one sentence. */
  readonly text: string;
  readonly steps: readonly Step[];
  /** Where it fails in the model; empty if it does not. */
  readonly failsAt: readonly string[];
  /** False if no state has the sender. */
  readonly isTraced: boolean;
}

/** What one host does; `to` is the next host, or null. */
interface Step extends Omit<WayStep, "from" | "to"> {
  readonly from: string;
  readonly to: string | null;
}

const MAX_STEPS = 10;

/** Traces a failing flow through a state. If the state does not explain the failure, the result says so and blames no hop. */
export function followFlow(flow: ShownFlow, world: World | null, isPlanned = false): FlowWay {
  const name = `${flow.probe === "ping" ? "A ping" : capitalize(flow.probe)} from ${value(flow.from)} to ${value(flow.address)}${flow.to === flow.address ? "" : ` (${value(flow.to)})`}`;
  const [host, to] = [world?.indexOf.get(hostId(flow.from)), parseIp(flow.address)];
  if (world === null || host === undefined || to === null) {
    const step: Step = {
      from: flow.from,
      to: flow.to,
      tone: "open",
      text: `${value(flow.from)} gets no reply.`,
      why: "",
    };
    return {
      flow,
      text: `${name} gets no reply. Its path is unknown.`,
      steps: [step],
      failsAt: [],
      isTraced: false,
    };
  }
  const packets = packetsOf(parseProbe(flow.probe));
  const { verdict, verdicts, hops } = evaluateFlow(world, { host, to, ...packets }, true);
  const { steps, circle } = listSteps(hops);
  const surprise = explainSurprise(flow, outcomeOf(verdicts), isPlanned);
  if (surprise !== null) {
    const unsure = steps.map((step): Step => ({ ...step, tone: "open" }));
    return { flow, text: `${name} ${surprise}`, steps: unsure, failsAt: [], isTraced: true };
  }
  const failsAt = verdict === "loop" && circle.length > 0 ? circle : [hops.at(-1)?.host ?? flow.from];
  const place = someOf(failsAt, MAX_STEPS);
  const lost = verdict === "lost-reply" ? "arrives, but the reply is lost" : "is lost";
  const what =
    verdict === "loop"
      ? `loops between ${place} until its ${world.traits.words.ttl} expires`
      : `${lost} at ${place}`;
  return { flow, text: `${name} ${what}.`, steps, failsAt, isTraced: true };
}

/** The rest of the sentence if the simulated path does not explain the flow's result; else null. */
function explainSurprise({ fates }: ShownFlow, simulated: CellOutcome, isPlanned: boolean): string | null {
  if (!isPlanned && !fails(fates.at(-1)))
    return "gets a reply, but was expected to fail. The path is simulated.";
  if (fails(simulated)) return null;
  if (isPlanned) return "can fail while the hosts change. This is its path after the phase.";
  return simulated === "delivered"
    ? "gets no reply. It works in the simulation, so the fault is outside the model."
    : "gets no reply. Part of its path is not modelled.";
}

/** One step per visit to a host, until a step repeats exactly. */
function listSteps(hops: readonly Hop[]): {
  readonly steps: readonly Step[];
  readonly circle: readonly string[];
} {
  const visits: Hop[][] = [];
  for (const hop of hops) {
    if (visits.at(-1)?.[0]?.host === hop.host) visits.at(-1)?.push(hop);
    else visits.push([hop]);
  }
  const steps: Step[] = [];
  for (const [place, visit] of visits.slice(0, MAX_STEPS).entries()) {
    const step = describeVisit(visit, visits[place + 1]?.[0]?.host ?? null);
    const again = steps.findIndex(({ text, why }) => text === step.text && why === step.why);
    if (again >= 0) {
      const marked = steps.map((each, at): Step => (at < again ? each : { ...each, tone: "bad" }));
      return { steps: marked, circle: [...new Set(steps.slice(again).map(({ from }) => from))] };
    }
    steps.push(step);
  }
  return { steps, circle: [] };
}

function describeVisit(hops: readonly Hop[], to: string | null): Step {
  const from = hops[0]?.host ?? "";
  const has = (wanted: Hop["decision"]): boolean => hops.some(({ decision }) => decision === wanted);
  const last = hops.at(-1)?.decision;
  const ending =
    last === "accept"
      ? "receives the packet"
      : last === "drop"
        ? "drops the packet"
        : "is the last known hop";
  const onward = has("accept")
    ? "receives the packet, and sends one to"
    : has("forward")
      ? "forwards it to"
      : "sends it to";
  const text = `${value(from)} ${to === null ? ending : `${onward} ${value(to)}`}.`;
  return {
    from,
    to,
    tone: has("drop") ? "bad" : "plain",
    text,
    why: hops.flatMap((hop) => explainHop(hop, to)).join(" "),
  };
}

function explainHop({ decision, rule, why }: Hop, to: string | null): readonly string[] {
  if (decision === "accept") return [];
  if (decision === "send" || decision === "forward") return [`Route: ${value(rule)}.`];
  const end = rule === HOP_RULE.neighbourCache && to !== null ? ` (${value(to)})` : "";
  return [`${capitalize(rule)}: ${why}${end}.`];
}
