import { existsSync } from "node:fs";
import { join } from "node:path";
import { findFormerNodes } from "#edit/change-file/index.js";
import { shellQuote } from "#model/text/index.js";
import type { CommandContext } from "#output/terminal/index.js";
import { loadFleet, loadSnapshot, openNetwork, readListedNodes } from "#workspace/index.js";
import { type ChangeOptions, nixOf } from "./change-option.js";

/** Leaves the nodes that have left their cluster out of a change file, and says so. Input that cannot be read is left to the plan. */
export function withoutFormerNodes<Options extends ChangeOptions>(
  options: Options,
  context: CommandContext,
): Options {
  const { fleet: file, snapshot, change, from = null, leaveOut = [] } = options;
  if (file === undefined || snapshot === undefined || change === undefined) return options;
  const loaded = loadFleet(file);
  if (!loaded.ok) return options;
  const { fleet } = loaded.value;
  if (!fleet.hosts.some(({ id }) => existsSync(join(snapshot, "hosts", id, "not-reached.txt"))))
    return options;
  const nodes = readListedNodes(snapshot, fleet);
  if (nodes.size === 0) return options;
  const [files, live] = [
    openNetwork({ kind: "fleet", file, tree: from, nix: nixOf(options) }),
    loadSnapshot(snapshot),
  ];
  if (!files.ok || !live.ok) return options;
  const former = findFormerNodes({ files: files.value, live: live.value.snapshot, nodes }).filter(
    (host) => !leaveOut.includes(host) && host !== fleet.operator,
  );
  for (const host of former)
    context.note(
      `\`${host}\` is left out: it does not answer, and its cluster no longer lists it. If it is gone for good, run \`pointsman init --remove ${shellQuote(host)}\`.\n`,
    );
  return former.length === 0 ? options : { ...options, leaveOut: [...leaveOut, ...former] };
}
