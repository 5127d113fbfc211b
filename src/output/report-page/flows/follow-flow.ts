import { hostId, parseProbe, type Snapshot } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { capitalize } from "#model/text/index.js";
import { buildSnapshotWorld, HOP_RULE, type Hop, judgeFlow } from "#simulate/dataplane/index.js";
import type { WayStep } from "../document/page.js";
import { value } from "../document/words.js";
import { fails, fateOf, type ShownFlow } from "./flow-set.js";
import { packetsOf } from "./network-flows.js";

/** The way of a flow that fails. */
export interface FlowWay {
  readonly flow: ShownFlow;
  /** What becomes of it, in one sentence. */
  readonly text: string;
  readonly steps: readonly Step[];
  /** Where the model has it fail; empty where it does not. */
  readonly failsAt: readonly string[];
}

/** What one host does; `to` is the next host, or null. */
interface Step extends Omit<WayStep, "from" | "to"> {
  readonly from: string;
  readonly to: string | null;
}

const MAX_STEPS = 10;

/** Walks a flow that fails through a state. Where the state does not explain the failure, the way says so and blames no hop. */
export function followFlow(flow: ShownFlow, snapshot: Snapshot | null): FlowWay {
  const name = `${flow.probe === "ping" ? "A ping" : capitalize(flow.probe)} from ${value(flow.from)} to ${value(flow.address)}${flow.to === flow.address ? "" : ` (${value(flow.to)})`}`;
  const world = snapshot === null ? null : buildSnapshotWorld(snapshot);
  const [host, to] = [world?.indexOf.get(hostId(flow.from)), parseIPv4(flow.address)];
  if (world === null || host === undefined || to === null) {
    const steps = [
      {
        from: flow.from,
        to: flow.to,
        tone: "open",
        text: `${value(flow.from)} asks, and gets no answer.`,
        why: "",
      } as const,
    ];
    return { flow, text: `${name} gets no answer. Its way is not known.`, steps, failsAt: [] };
  }
  const packets = packetsOf(parseProbe(flow.probe));
  const { verdict, verdicts, hops } = judgeFlow(world, { host, to, ...packets }, true);
  const { steps, circle } = listSteps(hops);
  if (!fails(fateOf(verdicts))) {
    const text = `${name} gets no answer. The model expects one, so the fault is not in what it knows.`;
    return { flow, text, steps: steps.map((step) => ({ ...step, tone: "open" })), failsAt: [] };
  }
  const last = hops.at(-1)?.host ?? flow.from;
  if (verdict !== "loop") {
    const what = verdict === "lost-reply" ? "arrives, and its reply is lost" : "is lost";
    return { flow, text: `${name} ${what} at ${value(last)}.`, steps, failsAt: [last] };
  }
  const failsAt = circle.length === 0 ? [last] : circle;
  const text = `${name} goes in a circle between ${failsAt.map(value).join(" and ")} until its TTL ends.`;
  return { flow, text, steps, failsAt };
}

/** One step for each visit of a host, until one comes again as it was. */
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
    last === "accept" ? "takes the packet" : last === "drop" ? "drops the packet" : "has the packet";
  const onward = has("accept")
    ? "takes the packet, and sends one to"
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
  const end = rule === HOP_RULE.neighbourCache && to !== null ? `, which leads to ${value(to)}` : "";
  return [`${capitalize(rule)}: ${why}${end}.`];
}
