import type { HostId } from "#model/index.js";
import { few } from "#model/text/index.js";
import {
  describePackets,
  type FlowResult,
  HOP_RULE,
  type Hop,
  type Verdict,
} from "#simulate/dataplane/index.js";
import { bulletList, wrap } from "./layout.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { describeUnread, type VerdictBasis } from "./unread-text.js";
import { describeFilters, describeLoop, findFailingHop, paintVerdict, VERDICT_TEXT } from "./verdict-text.js";

/** One flow for display. */
export interface TraceResult {
  readonly flow: FlowResult;
  /** The host that the operator named, and its addresses that were not used; null if an address was given. */
  readonly target: { readonly host: HostId; readonly others: readonly string[] } | null;
  /** Where the packet leaves for an address that no host has; null if a host has it or the packet does not get that far. */
  readonly exit: { readonly host: HostId; readonly link: string } | null;
  /** The hosts that have the destination address. */
  readonly owners?: readonly HostId[];
  /** The address by which the user named the sending host. */
  readonly senderAddress?: string;
  readonly network?: VerdictBasis;
}

/** One flow, hop by hop: the request, the reply, and what else the kernel may do. */
export function renderTraceText(result: TraceResult, style: TextStyle = PLAIN): string {
  const { flow, target, exit, senderAddress } = result;
  const [request = [], reply = [], third = []] = splitHops(flow.hops);
  const blocks = [
    wrap(
      [
        headline(result, style),
        ...(exit === null ? describeCause(flow) : []),
        ...(senderAddress === undefined
          ? []
          : [`\`${senderAddress}\` belongs to \`${flow.from}\`. Its routes choose the source address.`]),
        ...chosenAddress(target, flow.to),
        ...sentTo(flow),
      ].join("\n"),
      style,
    ),
    ...describeUnread(result.network, flow.verdict === "unknown", style),
    renderLeg("Request", flow.path, request, style),
    ...(reply.length > 0 ? [renderLeg("Reply", flow.back, reply, style)] : []),
    ...(third.length > 0 ? [renderLeg("Then", null, third, style)] : []),
    ...bulletList("Unknown because:", flow.reasons ?? [], style),
    ...choices(flow).map((text) => wrap(text, style)),
    ...bulletList("Also on this path:", flow.findings, style),
  ];
  return `${blocks.join("\n\n")}\n`;
}

function describeCause(flow: FlowResult): readonly string[] {
  if (flow.verdict === "loop") return [`Traffic ${describeLoop(flow)}.`];
  const hop = findFailingHop(flow);
  return hop?.decision === "drop" ? [`Dropped on \`${hop.host}\`: ${hop.why}.`] : [];
}

function sentTo({ endpoints = [] }: FlowResult): readonly string[] {
  return endpoints.length === 0
    ? []
    : [`The destination is translated to ${endpoints.length > 1 ? "one of " : ""}${endpoints.join(", ")}.`];
}

function headline(
  { flow, target, exit, owners = target === null ? [] : [target.host] }: TraceResult,
  style: TextStyle,
): string {
  const from = style.bold(flow.pod === undefined ? flow.from : `Pod ${flow.pod} on ${flow.from}`);
  if (exit !== null)
    return `${from} to ${style.bold(flow.to)}${describeSize(flow)}: no known host has this address. The packet leaves through \`${exit.link}\` on \`${exit.host}\`. The rest of the path is not simulated.`;
  const name = owners.length === 0 ? "" : ` (${few(owners)})`;
  const verdict = paintVerdict(flow.verdict, style)(flow.verdict);
  const why = describeFilters(flow) ?? VERDICT_TEXT[flow.verdict].words;
  return `${from} to ${style.bold(flow.to)}${name}${describeSize(flow)}: ${verdict}, ${why}.`;
}

function describeSize({ size, bytes, port }: FlowResult): string {
  if (port !== undefined) return describePackets({ port });
  if (size === undefined) return "";
  return bytes === undefined ? ` with ${size}-size packets` : ` with packets of ${bytes} bytes`;
}

function chosenAddress(target: TraceResult["target"], taken: string): readonly string[] {
  if (target === null || target.others.length === 0) return [];
  return [
    `Using \`${taken}\`, the first address of \`${target.host}\`. It also has ${target.others.join(", ")}.`,
  ];
}

function renderLeg(
  title: string,
  path: readonly HostId[] | null,
  hops: readonly DepthHop[],
  style: TextStyle,
): string {
  const reached = path?.length ? `reaches ${path.join(" -> ")}` : "reaches no other host";
  const way = path === null ? "the connection is not established" : reached;
  const lines = hops.flatMap(({ hop, depth }, index) => {
    const indent = "  ".repeat(depth);
    const link = hop.link === null ? "" : ` ${hop.link}`;
    return [
      `  ${String(index + 1).padStart(2)}. ${indent}${style.bold(hop.host)}${link}: ${paintDecision(hop, style)} (${hop.rule === HOP_RULE.unreadFilter ? "firewall" : hop.rule})`,
      `      ${indent}${style.faint(hop.why)}`,
    ].map((line, at) => wrap(line, style, at === 0 ? 4 : 0));
  });
  return [wrap(`${style.bold(title)} ${way}`, style), ...lines].join("\n");
}

function paintDecision({ decision }: Hop, style: TextStyle): string {
  if (decision === "drop") return style.red(decision);
  if (decision === "unknown") return style.yellow(decision);
  return decision === "accept" ? style.green(decision) : decision;
}

interface DepthHop {
  readonly hop: Hop;
  /** 1 for the packet that carries this one through a tunnel. */
  readonly depth: number;
}

const INTO_TUNNEL = new Set([HOP_RULE.vxlan, HOP_RULE.wireguard, "ipip"]);

/** A packet ends when a host accepts it. Accepting a tunnel's outer packet does not count. */
function splitHops(hops: readonly Hop[]): readonly (readonly DepthHop[])[] {
  const legs: DepthHop[][] = [[]];
  let depth = 0;
  for (const hop of hops) {
    legs.at(-1)?.push({ hop, depth });
    if (hop.decision === "send" && INTO_TUNNEL.has(hop.rule)) depth += 1;
    else if (hop.decision === "accept" && depth > 0) depth -= 1;
    else if (hop.decision === "accept" && legs.length < 3) legs.push([]);
  }
  return legs;
}

function choices(flow: FlowResult): readonly string[] {
  if (flow.verdicts.length < 2 && flow.paths.length < 2 && flow.backs.length < 2) return [];
  const verdicts = flow.verdicts.map((verdict: Verdict) => `${verdict} (${VERDICT_TEXT[verdict].words})`);
  return [
    [
      `Several paths are possible. Results: ${verdicts.join("; ")}. The worst is shown.`,
      ...flow.paths.map((path) => `  - request path: ${path.join(", ") || "none"}`),
      ...flow.backs.map((path) => `  - reply path: ${path.join(", ") || "none"}`),
    ].join("\n"),
  ];
}
