import type { Command } from "commander";
import { renderTraceJson, renderTraceText } from "#report/index.js";
import {
  addFormatOptions,
  addSourceOptions,
  type CommandContext,
  type FormatOptions,
  orFail,
  readFormat,
  readSource,
  type SourceOptions,
} from "#terminal/index.js";
import { addPacketOptions, type PacketOptions } from "./packet-options.js";
import { trace } from "./trace.js";

const FORMATS = ["text", "json"] as const;

interface TraceOptions extends SourceOptions, FormatOptions, PacketOptions {}

/** Adds the verb `trace`. */
export function registerTrace(program: Command, context: CommandContext): void {
  const command = program
    .command("trace")
    .summary("one packet there and back, with the kernel rule that decided each hop")
    .description("Follows one request and its reply through routes, firewalls and NAT, hop by hop.")
    .argument("<from>", "a host, pod@HOST for a pod of it, or the address of a pod")
    .argument("<to>", "a host, pod@HOST, or an IPv4 address: of a host, a pod, a Service");
  addFormatOptions(addPacketOptions(addSourceOptions(command)), FORMATS)
    .addHelpText("after", EXAMPLES)
    .action((from: string, to: string, options: TraceOptions) => runTrace({ from, to, options }, context));
}

interface TraceArguments {
  readonly from: string;
  readonly to: string;
  readonly options: TraceOptions;
}

async function runTrace({ from, to, options }: TraceArguments, context: CommandContext): Promise<void> {
  const format = readFormat(options, FORMATS);
  const file = options.output ?? null;
  const result = orFail(
    trace({
      source: readSource(options, context),
      from,
      to,
      size: options.size ?? null,
      tcp: options.tcp,
      udp: options.udp,
    }),
  );
  switch (format) {
    case "json":
      return context.print([renderTraceJson(result.flow)], file);
    case "text":
      return context.print([renderTraceText(result, context.styleFor(file))], file);
  }
}

const EXAMPLES = `
Examples:
  pointsman trace nl-k8s-01 nl-k8s-04 --snapshot state/
  pointsman trace nl-k8s-01 10.0.0.1 --fleet pointsman.yaml --tree before
  pointsman trace nl-k8s-01 nl-k8s-04 --snapshot state/ --size full
  pointsman trace pod@nl-k8s-01 10.43.0.1 --snapshot state/ --tcp 443
  pointsman trace nl-k8s-01 10.0.0.1 --fleet pointsman.yaml --tree git:HEAD --json`;
