import { groupBy } from "#model/index.js";
import { hostList, plural } from "#model/text/index.js";
import { type TextStyle, wrap } from "#output/results/index.js";
import type { UninstalledHost, UninstallLoss } from "./uninstall.js";

const OUTCOMES: Readonly<Record<UninstalledHost["outcome"], string>> = {
  clean: "removed",
  refused: "not removed",
  unknown: "result unknown",
};

/** The result of `uninstall`. Hosts with the same result share a line. */
export function renderUninstall(hosts: readonly UninstalledHost[], style: TextStyle): string {
  const removed = hosts.filter(({ outcome }) => outcome === "clean").length;
  const results = groupBy(hosts, ({ outcome, detail }) => `${OUTCOMES[outcome]}${detail && ` (${detail})`}`);
  const lines = [
    `Removed Pointsman from ${removed} of ${plural(hosts.length, "host")}.`,
    ...[...results].map(([result, same]) => `  ${hostList(same.map(({ host }) => host))}: ${result}`),
    ...(removed === hosts.length
      ? []
      : ["Next: Fix the errors above, then run `pointsman uninstall` again."]),
  ];
  return `${wrap(lines.join("\n"), style)}\n`;
}

const LOSSES: Readonly<Record<UninstallLoss["kind"], string>> = {
  rollback: "the rollback of run",
  snapshot: "the snapshot of etcd",
  edit: "the saved edit",
};

/** What `uninstall` would destroy. Hosts that lose the same share a line. */
export function renderLosses(losses: readonly UninstallLoss[], style: TextStyle): string {
  const same = groupBy(losses, ({ kind, name }) => `${LOSSES[kind]} ${name}`);
  const lines = [...same].map(([what, each]) => `  ${what} on ${hostList(each.map(({ host }) => host))}`);
  return `${wrap(["Uninstalling destroys:", ...lines].join("\n"), style)}\n`;
}
