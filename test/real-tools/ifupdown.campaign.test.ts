import { expect, it } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import { hostId } from "#model/index.js";
import { applyFiles } from "./apply-files.js";
import { randomTrials, runCampaign } from "./campaign.js";
import { ifupdownTool } from "./ifupdown-tool.js";
import { PORTS, randomInterfaces } from "./random-interfaces.js";
import type { RealTool, Trial } from "./trial.js";

/** The state after a reader error is unknown, so only the refusal is compared. */
function isRefused(tool: RealTool, { files }: Trial): boolean {
  const host = { id: hostId("h"), ...tool.host, ports: [] };
  const { issues } = CONFIG_FORMATS.ifupdown.read(
    { read: (path) => files[path] ?? null, list: () => [], host },
    tool.entry,
  );
  return issues.some(({ severity }) => severity === "error");
}

it.each(["ifupdown", "ifupdown2"] as const)("%s leaves the kernel as the reader says.", async (flavour) => {
  const tool = ifupdownTool(flavour);
  const trials = randomTrials((random) => ({
    ports: PORTS,
    files: { [tool.entry]: randomInterfaces(random, flavour), "etc/iproute2/rt_tables": "200 uplink\n" },
  }));
  const refused = trials.filter((trial) => isRefused(tool, trial));
  const taken: string[] = [];
  for (const trial of refused) {
    const { log } = await applyFiles(tool, trial);
    if (!/ended with|warning: .*convert string/.test(log)) taken.push(trial.name);
  }
  process.stdout.write(
    `${flavour}: ${refused.length} files with an error, ${taken.length} that the tool takes\n`,
  );
  const different = await runCampaign(
    tool,
    trials.filter((trial) => !refused.includes(trial)),
  );
  expect({ different, taken }).toEqual({ different: [], taken: [] });
});
