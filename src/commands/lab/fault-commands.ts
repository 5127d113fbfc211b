import type { Command } from "commander";
import { orFail, usageFailure } from "#output/terminal/index.js";
import { doToHost, loseFrames, slowHost } from "./faults.js";
import { cutCable, healCable } from "./lab.js";

const DIRECTIONS = ["both", "in", "out"] as const;

/** Adds the verbs of `lab` that do something to a host or a cable of a lab. They say nothing where it is done. */
export function registerLabFaults(lab: Command): void {
  for (const { deed, summary, description } of DEEDS)
    onHost(lab, deed)
      .summary(summary)
      .description(description)
      .action(async (name: string, host: string) => orFail(await doToHost(deed, { lab: name, host })));
  onHost(lab, "slow")
    .argument("<percent>", "of one processor, 1 to 100, or `off`")
    .summary("limit the processor time of a host")
    .description("A host gets that share of one processor and no more, until `off`.")
    .action(async (name: string, host: string, share: string) =>
      orFail(await slowHost({ lab: name, host }, share === "off" ? null : readPercent(share, " or `off`"))),
    );
  onCable(lab, "cut")
    .option("--direction <which>", `${DIRECTIONS.join(", ")}: what the host gets, what it sends`, "both")
    .summary("cut a cable of a lab")
    .description("Pulls a cable, or silently drops the frames of one direction.")
    .action(async (name: string, host: string, link: string, { direction }: { readonly direction: string }) =>
      orFail(await cutCable({ lab: name, host, link }, readDirection(direction))),
    );
  onCable(lab, "loss")
    .argument("<percent>", "of the frames, 1 to 100")
    .summary("drop random frames on a cable")
    .description("Drops that percentage of the frames at random, in both directions, until `heal`.")
    .action(async (name: string, host: string, link: string, share: string) =>
      orFail(await loseFrames({ lab: name, host, link }, readPercent(share, ""))),
    );
  onCable(lab, "heal")
    .summary("repair a cable")
    .description("Plugs a cable in, and stops dropping its frames.")
    .action(async (name: string, host: string, link: string) =>
      orFail(await healCable({ lab: name, host, link })),
    );
}

const DEEDS = [
  {
    deed: "kill",
    summary: "power a host off",
    description:
      "Its processes end at once, its links lose their carrier, its files stay. It stays so until `start`.",
  },
  {
    deed: "start",
    summary: "power a host on",
    description: "Boots a host without power from its files, and ends when it answers.",
  },
  {
    deed: "reboot",
    summary: "boot a host again",
    description:
      "A host with systemd ends its services in its own order, a namespace all at once. Ends when it answers.",
  },
  {
    deed: "freeze",
    summary: "let a host hang",
    description: "All its processes stop until `thaw`; its kernel still answers.",
  },
  { deed: "thaw", summary: "let a frozen host continue", description: "Lets its processes go on." },
] as const;

function onHost(lab: Command, verb: string): Command {
  return lab.command(verb).argument("<name>", "a lab").argument("<host>", "one of its hosts");
}

function onCable(lab: Command, verb: string): Command {
  return onHost(lab, verb).argument("<link>", "a link of it that has a cable");
}

function readPercent(text: string, otherwise: string): number {
  const percent = /^\d{1,3}$/.test(text) ? Number(text) : Number.NaN;
  if (percent >= 1 && percent <= 100) return percent;
  throw usageFailure(
    `Expected a percentage from 1 to 100${otherwise}, found \`${text}\`.`,
    "Write a whole number without a sign, such as `30`.",
  );
}

function readDirection(text: string): (typeof DIRECTIONS)[number] {
  const found = DIRECTIONS.find((direction) => direction === text);
  if (found !== undefined) return found;
  throw usageFailure(
    `Expected \`both\`, \`in\` or \`out\` for \`--direction\`, found \`${text}\`.`,
    "`in` is what the host gets, `out` what it sends.",
  );
}
