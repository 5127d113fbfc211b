import type { Command } from "commander";
import type { Topic } from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import { renderMatrixJson, renderMatrixText } from "#output/results/index.js";
import {
  addFormatOptions,
  addSourceOptions,
  type CommandContext,
  type FormatOptions,
  type Formats,
  gather,
  orFail,
  readPrinter,
  readSource,
  type SourceOptions,
  seeEntries,
  topicsOfFlow,
} from "#output/terminal/index.js";
import { familiesWithFlows } from "#simulate/dataplane/index.js";
import type { AskedPackets } from "../trace/asked-packets.js";
import { addPacketOptions } from "../trace/packet-options.js";
import { type Matrix, matrix } from "./matrix.js";

const FORMATS: Formats<Parameters<typeof renderMatrixText>[0]> = {
  text: renderMatrixText,
  json: renderMatrixJson,
};

interface MatrixOptions extends SourceOptions, FormatOptions, AskedPackets {
  readonly to: readonly string[];
}

/** Adds the `matrix` command. */
export function registerMatrix(program: Command, context: CommandContext): void {
  const command = program
    .command("matrix")
    .summary("simulate which host can reach which address")
    .description("Simulates a request and its reply from every host to every host address.");
  addSourceOptions(command).option("--to <address>", "add this destination; may be repeated", gather, []);
  addFormatOptions(addPacketOptions(command), FORMATS)
    .addHelpText("after", EXAMPLES)
    .action((options: MatrixOptions) => runMatrix(options, context));
}

async function runMatrix(options: MatrixOptions, context: CommandContext): Promise<void> {
  const print = readPrinter(options, FORMATS, context);
  const { to, size = null, tcp, udp, ipv6 } = options;
  const isBrief = options.json !== true && options.format !== "json";
  const request = { source: readSource(options, context), to, size, tcp, udp, ipv6, isBrief };
  const asked = orFail(matrix(request));
  const hasIpv6 = familiesWithFlows(asked.network.snapshot).includes(IPV6);
  // Programs expect IPv4 in the JSON unless they ask for IPv6.
  const result =
    isBrief && hasIpv6 && asked.targets.length === 0 ? orFail(matrix({ ...request, ipv6: true })) : asked;
  const omitsIpv6 = hasIpv6 && !result.targets.some(({ address }) => address.includes(":"));
  const topics = new Set<Topic>();
  await print({ ...result, omitsIpv6, flows: noteTopics(result, topics) });
  seeEntries(topics, options, context);
}

/** Flows are evaluated as they are printed, and only once. */
function* noteTopics({ flows }: Matrix, topics: Set<Topic>): Matrix["flows"] {
  for (const flow of flows) {
    for (const topic of topicsOfFlow(flow)) topics.add(topic);
    yield flow;
  }
}

const EXAMPLES = `
Examples:
  pointsman matrix --snapshot state/
  pointsman matrix --fleet pointsman.yaml --tree before --to 192.0.2.1
  pointsman matrix --snapshot state/ --ipv6
  pointsman matrix --snapshot state/ --size full
  pointsman matrix --snapshot state/ --tcp 6443
  pointsman matrix --snapshot state/ --json -o matrix.json`;
