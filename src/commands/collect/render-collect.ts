import type { CollectedHost } from "#hosts/collect/index.js";
import { formatSource } from "#model/index.js";
import { displayWidth, few, padRight, plural } from "#model/text/index.js";
import { PLAIN, renderJson, type TextStyle, wrap } from "#output/results/index.js";
import { renderFailure } from "#output/terminal/index.js";
import type { CollectResult } from "./collect.js";

/** The result, what is still unknown, and one line for each host. */
export function renderCollectText(view: CollectResult, folder: string, style: TextStyle = PLAIN): string {
  const { devices } = view;
  const names = [...view.hosts.map(({ host }) => host), ...devices];
  const width = Math.max(0, ...names.map(displayWidth));
  const lines = [
    ...view.hosts.map((host) => hostLine(host, width, style)),
    ...devices.map((name) => `${style.bold(padRight(name, width))}  skipped: a device without a login`),
  ];
  const unknown = view.issues.filter(({ severity }) => severity === "unmodelled").length;
  const isEmpty = view.hosts.length > 0 && view.hosts.every(({ outcome }) => outcome === "not-reached");
  const notes = [
    ...(isEmpty ? ["No host was reached, so other commands use this snapshot only if you name it."] : []),
    ...(unknown === 0
      ? []
      : [`${plural(unknown, "setting")} not understood. See \`pointsman check --snapshot ${folder}\`.`]),
    ...trafficLines(view),
    ...searchLines(view),
    ...unreadableLines(view, style),
  ];
  const complete = view.hosts.filter(({ outcome }) => outcome === "whole").length;
  const result = `Collected ${complete} of ${plural(view.hosts.length, "host")} into ${folder}.`;
  return `${wrap([result, ...notes, "", ...lines].join("\n"), style)}\n`;
}

function hostLine(
  { host, outcome, missing, why, unreadFilters }: CollectedHost,
  width: number,
  style: TextStyle,
): string {
  const name = style.bold(padRight(host, width));
  switch (outcome) {
    case "whole":
      return `${name}  collected${missing.length === 0 ? "" : ` (without ${missing.join(", ")})`}${unreadFilters === undefined ? "" : `; ${style.yellow(unreadFilters)}`}`;
    case "partly":
      return `${name}  ${style.red("partly collected")}: ${why}`;
    case "not-reached":
      return `${name}  ${style.red("not reached")}: ${why}`;
  }
}

function trafficLines({ hosts }: CollectResult): readonly string[] {
  const unread = hosts.flatMap(({ host, unreadConnections }) =>
    unreadConnections === undefined ? [] : host,
  );
  if (unread.length === 0) return [];
  return [
    `The tracked connections of ${few(unread)} could not be read, so plans do not know their UDP traffic, or that of their pods and guests. Install \`conntrack\` there, and collect as root.`,
  ];
}

function searchLines({ partlySearched = [] }: CollectResult): readonly string[] {
  if (partlySearched.length === 0) return [];
  return [
    `The scan for hard-coded addresses is incomplete on ${plural(partlySearched.length, "host")}. Some files or objects could not be read. A plan that removes an address names them.`,
  ];
}

function unreadableLines({ unreadable }: CollectResult, style: TextStyle): readonly string[] {
  if (unreadable === null) return [];
  return [renderFailure(unreadable, style.red("The snapshot cannot be used")).trimEnd()];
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
