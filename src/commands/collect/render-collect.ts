import type { CollectedHost } from "#hosts/collect/index.js";
import { formatSource } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { PLAIN, renderJson, type TextStyle } from "#output/results/index.js";
import { renderFailure } from "#output/terminal/index.js";
import type { CollectResult } from "./collect.js";

/** One line for each host, what stays unknown, and where it all was written. */
export function renderCollectText(view: CollectResult, folder: string, style: TextStyle = PLAIN): string {
  const { devices } = view;
  const names = [...view.hosts.map(({ host }) => host), ...devices];
  const width = Math.max(0, ...names.map((name) => name.length));
  const lines = [
    ...view.hosts.map((host) => hostLine(host, width, style)),
    ...devices.map((name) => `${style.bold(name.padEnd(width))}  device, not asked`),
  ];
  const unknown = view.issues.filter(({ severity }) => severity === "unmodelled").length;
  const notes = [
    ...(unknown === 0
      ? []
      : [`${plural(unknown, "fact")} unknown: \`pointsman check --snapshot\` names them.`]),
    ...searchLines(view),
    ...unreadableLines(view, style),
    `Written to ${folder}.`,
  ];
  return `${[...lines, "", ...notes].join("\n")}\n`;
}

function hostLine(
  { host, outcome, missing, why, unreadFilters }: CollectedHost,
  width: number,
  style: TextStyle,
): string {
  const name = style.bold(host.padEnd(width));
  switch (outcome) {
    case "whole":
      return `${name}  collected${missing.length === 0 ? "" : ` (without ${missing.join(", ")})`}${unreadFilters === undefined ? "" : `; ${style.yellow(unreadFilters)}`}`;
    case "partly":
      return `${name}  ${style.red("collected in part")}: ${why}`;
    case "not-reached":
      return `${name}  ${style.red("not reached")}: ${why}`;
  }
}

function searchLines({ partlySearched = [] }: CollectResult): readonly string[] {
  if (partlySearched.length === 0) return [];
  return [
    `On ${plural(partlySearched.length, "host")}, not all that may name an address could be read: see \`unread\` in \`hosts/${partlySearched[0]}/pins.json\`.`,
  ];
}

function unreadableLines({ unreadable }: CollectResult, style: TextStyle): readonly string[] {
  if (unreadable === null) return [];
  return [renderFailure(unreadable, style.red("Not readable as it is")).trimEnd()];
}

/** The same as one JSON document; see schemas/collect.schema.json. */
export function renderCollectJson(view: CollectResult, folder: string): string {
  const { hosts, unreadable, issues, devices } = view;
  return renderJson({
    folder,
    hosts: hosts.map(({ host, outcome, missing, why }) => ({ host, outcome, missing, why })),
    ...(devices.length === 0 ? {} : { devices }),
    isReadable: unreadable === null,
    problem: unreadable === null ? null : { message: unreadable.message, hint: unreadable.hint },
    issues: issues.map(({ code, severity, message, source }) => ({
      code,
      severity,
      message,
      place: source === null ? null : formatSource(source),
    })),
  });
}
