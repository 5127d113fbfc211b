import { formatIp } from "#model/ip/index.js";
import { plural } from "#model/text/index.js";
import { describePackets } from "#simulate/dataplane/index.js";
import { wrap } from "./layout.js";
import type { CounterexampleView } from "./plan-view.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { VERDICT_TEXT } from "./verdict-text.js";
import { nameMover } from "./wiring-text.js";

/** Renders a counterexample so that the operator can check it: the host stages, the flow, and its walk with the kernel's rules. */
export function renderCounterexample(
  counterexample: CounterexampleView,
  style: TextStyle = PLAIN,
  whole: "phase" | "change" = "phase",
  hasPath = true,
): string {
  const size = describePackets(counterexample.flow);
  const flow = `${counterexample.flow.from} to ${formatIp(counterexample.flow.to)}${size}`;
  const lines = [
    `Counterexample: ${style.bold(flow)} (${style.red(counterexample.verdict)}: ${VERDICT_TEXT[counterexample.verdict].words})`,
    ...describeExits(counterexample),
    ...describeStages(counterexample, whole),
    ...(hasPath ? describePath(counterexample) : [describeCause(counterexample)]),
  ];
  return wrap(lines.join("\n"), style, 6);
}

function describeCause({ hops, flow, path, verdict }: CounterexampleView): string {
  const stop = hops.findLast(({ decision }) => decision === (verdict === "unknown" ? "unknown" : "drop"));
  if (stop === undefined || verdict === "loop") return `  Path: ${[flow.from, ...path].join(" -> ")}`;
  return `  Cause: ${stop.link === null ? "" : `${stop.link} on `}${stop.host}: ${stop.why} (${stop.rule})`;
}

function describePath(counterexample: CounterexampleView): readonly string[] {
  return [
    `  Request path: ${[counterexample.flow.from, ...counterexample.path].join(" -> ")}`,
    ...(counterexample.back.length > 0
      ? [`  Reply path:   ${[...counterexample.path.slice(-1), ...counterexample.back].join(" -> ")}`]
      : []),
    ...counterexample.hops.map((hop, index) => {
      const link = hop.link === null ? "" : ` ${hop.link}`;
      return `  ${String(index + 1).padStart(2)}. ${hop.host}${link}: ${hop.decision} (${hop.rule}): ${hop.why}`;
    }),
  ];
}

/** An address that no host owns represents the outside world. What matters is where the packet leaves the fleet. */
function describeExits({ demand, flow, path, hops }: CounterexampleView): readonly string[] {
  if (typeof demand === "string") return [];
  const exits = demand.exits.map((exit) => (exit === "self" ? flow.from : exit));
  return [
    `  This address is an example of those outside the fleet. The packet must leave through ${[...new Set(exits)].join(" or ")}, but ${hops.at(-1)?.filter === undefined ? "ends" : "is dropped"} on ${path.at(-1) ?? flow.from}.`,
  ];
}

function describeStages(
  { stages, memories }: CounterexampleView,
  whole: "phase" | "change",
): readonly string[] {
  const [stale] = memories;
  if (stages.length === 0 && stale !== undefined)
    return [
      `  When: ${nameMover(stale.of)} has changed, and ${nameMover(stale.host)} still has a cache entry from before`,
    ];
  if (stages.length === 0) return [`  When: in every state of the ${whole}`];
  return stages.map(({ host: mover, stage, last }) => {
    const host = nameMover(mover);
    if (stage === 0) return `  When: ${host} has not started`;
    const command = last == null ? "" : `, up to \`${last}\``;
    return `  When: ${host} has run ${plural(stage, "command")} of the ${whole}${command}`;
  });
}
