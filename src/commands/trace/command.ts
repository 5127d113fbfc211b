import type { Command } from "commander";
import { renderTraceJson, renderTraceText, type TraceResult } from "#output/results/index.js";
import {
  addFormatOptions,
  addSourceOptions,
  type CommandContext,
  type FormatOptions,
  type Formats,
  orFail,
  readPrinter,
  readSource,
  type SourceOptions,
  seeEntries,
  topicsOfFlow,
} from "#output/terminal/index.js";
import type { AskedPackets } from "./asked-packets.js";
import { ownersFor } from "./find-host.js";
import { addPacketOptions } from "./packet-options.js";
import { trace } from "./trace.js";

const FORMATS: Formats<TraceResult> = { text: renderTraceText, json: ({ flow }) => renderTraceJson(flow) };

interface TraceOptions extends SourceOptions, FormatOptions, AskedPackets {}

/** Adds the `trace` command. */
export function registerTrace(program: Command, context: CommandContext): void {
  const command = program
    .command("trace")
    .summary("simulate a packet and its reply, hop by hop")
    .description("Follows one request and its reply through routes, firewalls and NAT, hop by hop.")
    .argument("<from>", "a host, pod@HOST, or the address of a host or pod")
    .argument("<to>", "a host, pod@HOST, or any IP address, such as a Service's; add :PORT for TCP");
  addFormatOptions(addPacketOptions(addSourceOptions(command)), FORMATS)
    .addHelpText("after", EXAMPLES)
    .action((from: string, to: string, options: TraceOptions) => runTrace(from, to, options, context));
}

async function runTrace(
  from: string,
  to: string,
  options: TraceOptions,
  context: CommandContext,
): Promise<void> {
  const print = readPrinter(options, FORMATS, context);
  const { size = null, tcp, udp, ipv6 } = options;
  const result = orFail(trace({ source: readSource(options, context), from, to, size, tcp, udp, ipv6 }));
  const { network, flow } = result;
  await print({
    ...result,
    owners: ownersFor(flow, network.snapshot),
    ...(flow.pod === undefined && from !== flow.from ? { senderAddress: from } : {}),
  });
  if (result.exit === null) seeEntries(topicsOfFlow(result.flow), options, context);
}

const EXAMPLES = `
Examples:
  pointsman trace nl-k8s-01 nl-k8s-04 --snapshot state/
  pointsman trace nl-k8s-01 10.0.0.1 --fleet pointsman.yaml --tree before
  pointsman trace nl-k8s-01 nl-k8s-04 --snapshot state/ --size full
  pointsman trace pod@nl-k8s-01 10.43.0.1 --snapshot state/ --tcp 443
  pointsman trace nl-k8s-01 10.0.0.1 --fleet pointsman.yaml --tree git:HEAD --json`;
