import type { HostId } from "#model/index.js";
import { displayWidth, fewQuoted, padRight, plural, table } from "#model/text/index.js";
import type { FlowResult, Verdict } from "#simulate/dataplane/index.js";
import { wrap } from "./layout.js";
import { addFailure, describeFailures, type MatrixFailures } from "./matrix-failures.js";
import type { FlowDestination, MatrixFlows } from "./render-flow-json.js";
import { PLAIN, type TextStyle } from "./style-text.js";
import { describeUnread, type VerdictBasis } from "./unread-text.js";
import { paintVerdict, VERDICT_TEXT } from "./verdict-text.js";

/** The most columns that are still readable. Beyond that, each host gets a line of text. */
const MAX_COLUMNS = 60;
const MAX_NAMED = 5;
const VERDICTS: readonly Verdict[] = ["delivered", "lost-reply", "lost", "loop", "unknown"];

/** The totals, the failures by cause, then a grid with its legend. A large matrix has a line for each host instead of a grid. */
export function* renderMatrixText(
  result: MatrixFlows & { readonly network?: VerdictBasis },
  style: TextStyle = PLAIN,
): Generator<string, void> {
  const isGrid = result.targets.length <= MAX_COLUMNS;
  const tally = newTally();
  const rows: string[] = [];
  let hasUnknown = false;
  for (const row of rowsOf(result)) {
    for (const flow of row.flows) count(tally, flow);
    hasUnknown ||= row.flows.some(({ verdict }) => verdict === "unknown");
    rows.push(isGrid ? renderGridRow(row, result, style) : wrap(renderSummaryRow(row), style));
  }
  const blocks = [
    renderTotals(tally),
    result.omitsIpv6 ? "This is IPv4 only. Pass `--ipv6` for the IPv6 flows." : "",
    renderWithoutAddress(result),
    describeFailures(tally.failures).join("\n"),
    renderFiltered(tally),
  ];
  for (const block of blocks) if (block !== "") yield `${wrap(block, style)}\n\n`;
  for (const block of describeUnread(result.network, hasUnknown, style)) yield `${block}\n\n`;
  if (isGrid) yield renderHeader(result);
  yield* rows;
  if (isGrid) yield `\n${renderLegend(style)}`;
}

interface Row {
  readonly host: HostId;
  readonly flows: readonly FlowResult[];
}

function* rowsOf({ hosts, targets, flows }: MatrixFlows): Generator<Row, void> {
  const iterator = flows[Symbol.iterator]();
  for (const host of hosts) {
    const row: FlowResult[] = [];
    while (row.length < targets.length) {
      const next = iterator.next();
      if (next.done === true) break;
      row.push(next.value);
    }
    yield { host, flows: row };
  }
}

function renderHeader({ hosts, targets }: MatrixFlows): string {
  const width = columnWidth(targets);
  const columns = table(
    targets.map(({ address, owners }, index) => [
      String(index + 1).padStart(width),
      address,
      owners.join(", "),
    ]),
  );
  const numbers = targets.map((_, index) => String(index + 1).padStart(width)).join("");
  return `${columns.join("\n")}\n\n${" ".repeat(marginOf(hosts))}${numbers}\n`;
}

function renderGridRow({ host, flows }: Row, { hosts, targets }: MatrixFlows, style: TextStyle): string {
  const width = columnWidth(targets);
  const cells = flows.map((flow) => {
    const routing =
      flow.routing === undefined || flow.routing === "unknown" ? "" : VERDICT_TEXT[flow.routing].symbol;
    const symbol = `${VERDICT_TEXT[flow.verdict].symbol}${routing}${flow.verdicts.length > 1 ? "*" : ""}`;
    return paintVerdict(flow.verdict, style)(symbol.padStart(width));
  });
  return `${padRight(host, marginOf(hosts))}${cells.join("")}\n`;
}

function renderSummaryRow({ host, flows }: Row): string {
  const failed = flows.filter((flow) => flow.verdict !== "delivered");
  const named = failed.slice(0, MAX_NAMED).map((flow) => `${flow.to} ${flow.verdict}`);
  const left = failed.length - named.length;
  const rest = left > 0 ? [...named, `and ${left} more`] : named;
  return `${host}: ${flows.length - failed.length} of ${flows.length} delivered${rest.length > 0 ? `; ${rest.join(", ")}` : ""}\n`;
}

function renderLegend(style: TextStyle): string {
  const lines = VERDICTS.map(
    (verdict) =>
      `  ${paintVerdict(verdict, style)(VERDICT_TEXT[verdict].symbol)}  ${verdict}: ${VERDICT_TEXT[verdict].words}\n`,
  );
  return `${lines.join("")}  ?. unknown firewall rules: the second symbol is the result of routing alone\n  *  several results are possible: the worst is shown\n`;
}

interface Tally {
  readonly totals: Map<Verdict, number>;
  /** Flows that cross unknown firewalls, by their routing-only verdict, and the hosts with those firewalls. */
  readonly filtered: Map<Verdict, number>;
  readonly filters: Set<HostId>;
  readonly reasons: Set<string>;
  readonly failures: MatrixFailures;
}

function newTally(): Tally {
  return {
    totals: new Map(),
    filtered: new Map(),
    filters: new Set(),
    reasons: new Set(),
    failures: new Map(),
  };
}

function count(tally: Tally, flow: FlowResult): void {
  tally.totals.set(flow.verdict, (tally.totals.get(flow.verdict) ?? 0) + 1);
  if (flow.verdict === "delivered") return;
  if (flow.routing !== undefined) {
    tally.filtered.set(flow.routing, (tally.filtered.get(flow.routing) ?? 0) + 1);
    for (const host of flow.filters ?? []) tally.filters.add(host);
    for (const reason of flow.reasons ?? []) if (tally.reasons.size < MAX_NAMED) tally.reasons.add(reason);
    return;
  }
  addFailure(tally.failures, flow);
}

/** One paragraph for all of them: if the rules were not read, nearly every flow is affected. */
function renderFiltered({ filtered, filters, reasons }: Tally): string {
  if (filtered.size === 0) return "";
  const hosts = fewQuoted([...filters]);
  const { all, parts } = sumUp(filtered);
  return [
    `Unknown firewall rules on ${hosts} affect ${plural(all, "flow")}. With routing alone: ${parts}.`,
    ...reasons,
  ].join("\n  ");
}

function renderWithoutAddress({ withoutAddress }: MatrixFlows): string {
  if (withoutAddress.length === 0) return "";
  return `Not checked: flows to ${fewQuoted(withoutAddress)} (no known address).`;
}

function renderTotals({ totals }: Tally): string {
  const { all, parts } = sumUp(totals);
  return `${plural(all, "flow")}: ${parts || "nothing to simulate"}.`;
}

function sumUp(counts: ReadonlyMap<Verdict, number>): { readonly all: number; readonly parts: string } {
  const parts = VERDICTS.filter((each) => counts.has(each)).map((each) => `${counts.get(each)} ${each}`);
  return { all: [...counts.values()].reduce((sum, one) => sum + one, 0), parts: parts.join(", ") };
}

function columnWidth(targets: readonly FlowDestination[]): number {
  return String(targets.length).length + 2;
}

function marginOf(hosts: readonly HostId[]): number {
  return Math.max(0, ...hosts.map(displayWidth));
}
