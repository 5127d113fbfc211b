import { type Command, Option } from "commander";
import { type LabChannel, labChannel, labCutVlan } from "#hosts/lab/index.js";
import { orFail, usageFailure } from "#output/terminal/index.js";
import { doToHost, loseFrames, slowHost } from "./faults.js";
import { asResult, cutCable, healCable } from "./lab.js";

const DIRECTIONS = ["both", "in", "out"] as const;

/** Adds the `lab` subcommands that act on a host or a cable. They print nothing on success. */
export function registerLabFaults(lab: Command): void {
  for (const { deed, summary, description } of DEEDS)
    onHost(lab, deed)
      .summary(summary)
      .description(description)
      .action(async (name: string, host: string) => orFail(await doToHost(deed, { lab: name, host })));
  onHost(lab, "slow")
    .argument("<percent>", "percent of one CPU (1 to 100), or `off`")
    .summary("limit the CPU time of a host")
    .description("Limits a host to a share of one CPU.")
    .action(async (name: string, host: string, share: string) =>
      orFail(await slowHost({ lab: name, host }, share === "off" ? null : readPercent(share, " or `off`"))),
    );
  onCable(lab, "cut")
    .option("--direction <which>", `${DIRECTIONS.join(", ")}: \`in\` is traffic to the host`, "both")
    .addOption(new Option("--vlan <id>", "drop only the frames with this tag").conflicts("direction"))
    .summary("unplug a cable")
    .description("Unplugs a cable, or silently drops the frames of one direction or VLAN.")
    .action(runCut);
  onCable(lab, "loss")
    .argument("<percent>", "percent of frames (1 to 100)")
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
  onHost(lab, "channel")
    .argument("<links...>", "physical interfaces of the host")
    .addOption(
      new Option("--mode <mode>", "the kind of channel").choices(["lacp", "static", "off"]).default("lacp"),
    )
    .summary("bundle switch ports for a bond")
    .description("Makes the switch ports of these cables one channel, or separates them again.")
    .action(
      async (name: string, host: string, links: string[], { mode }: { readonly mode: LabChannel | "off" }) =>
        orFail(await asResult(() => labChannel({ lab: name, host, links }, mode === "off" ? null : mode))),
    );
}

async function runCut(
  lab: string,
  host: string,
  link: string,
  { direction, vlan }: { readonly direction: string; readonly vlan?: string },
): Promise<void> {
  const cable = { lab, host, link };
  if (vlan === undefined) return orFail(await cutCable(cable, readDirection(direction)));
  if (!/^[1-9]\d*$/.test(vlan) || Number(vlan) > 4094)
    throw usageFailure(
      `Expected a VLAN ID from 1 to 4094, found \`${vlan}\`.`,
      "Write one number, such as `20`.",
    );
  orFail(await asResult(() => labCutVlan(cable, Number(vlan))));
}

const DEEDS = [
  {
    deed: "kill",
    summary: "power a host off",
    description:
      "Kills the host's processes and takes its interfaces down until `lab start`. Its files are kept.",
  },
  {
    deed: "start",
    summary: "power a host on",
    description: "Boots a powered-off host from its files, and waits until it answers.",
  },
  {
    deed: "reboot",
    summary: "reboot a host",
    description: "Reboots a host and waits until it answers. With systemd, services are stopped cleanly.",
  },
  {
    deed: "freeze",
    summary: "make a host hang",
    description: "Suspends the host's processes until `lab thaw`. Its kernel still answers pings.",
  },
  { deed: "thaw", summary: "resume a frozen host", description: "Resumes the host's processes." },
] as const;

function onHost(lab: Command, command: string): Command {
  return lab.command(command).argument("<name>", "a lab").argument("<host>", "one of its hosts");
}

function onCable(lab: Command, command: string): Command {
  return onHost(lab, command).argument("<link>", "a physical interface of the host");
}

function readPercent(text: string, otherwise: string): number {
  const percent = /^\d{1,3}$/.test(text) ? Number(text) : Number.NaN;
  if (percent >= 1 && percent <= 100) return percent;
  throw usageFailure(
    `Expected a percentage from 1 to 100${otherwise}, found \`${text}\`.`,
    "Write an integer without `%`, such as `30`.",
  );
}

function readDirection(text: string): (typeof DIRECTIONS)[number] {
  const found = DIRECTIONS.find((direction) => direction === text);
  if (found !== undefined) return found;
  throw usageFailure(
    `Expected \`both\`, \`in\` or \`out\` for \`--direction\`, found \`${text}\`.`,
    "`in` is traffic to the host, `out` is traffic from it.",
  );
}
