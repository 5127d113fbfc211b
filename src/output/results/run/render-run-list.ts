import { OUTCOME_WORDS, type RunListing } from "#apply/engine/index.js";
import { plural } from "#model/text/index.js";
import { renderJson } from "../render-json.js";

const STATES = {
  ...OUTCOME_WORDS,
  running: "Running",
  "not-finished": "Not finished",
  unreadable: "Unreadable",
};

/** More hosts than this are counted instead of named. */
const MOST_NAMED = 3;

/** One line for each run. Its ID tells when it began. The fleet is shown only if there are several, and the commit if any is known. */
export function renderRunList(runs: readonly RunListing[]): string {
  if (runs.length === 0) return "No runs found.\n";
  const hasFleets = new Set(runs.map(({ fleet }) => fleet)).size > 1;
  const hasCommits = runs.some(({ commit }) => commit);
  const rows = [
    [
      "RUN",
      ...(hasFleets ? ["FLEET"] : []),
      "STATE",
      "BY",
      ...(hasCommits ? ["COMMIT"] : []),
      "HOSTS",
      "CHANGE",
    ],
    ...runs.map(({ runId, fleet, state, by, hosts, change, summary, commit }) => [
      runId,
      ...(hasFleets ? [fleet] : []),
      STATES[state],
      by || "-",
      ...(hasCommits ? [commit?.replace(/^(\w{8})\w*/, "$1") ?? "-"] : []),
      hosts.length > MOST_NAMED ? plural(hosts.length, "host") : hosts.join(",") || "-",
      summary || change || "-",
    ]),
  ];
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  "));
  return lines.map((line) => `${line.trimEnd()}\n`).join("");
}

/** The same as schemas/runs.schema.json describes it. */
export function renderRunListJson(runs: readonly RunListing[]): string {
  return renderJson({ runs: runs.map(({ runId, ...rest }) => ({ run: runId, ...rest })) });
}
