import type { Command } from "commander";

/** Adds the options that say which packets `trace` and `matrix` follow. */
export function addPacketOptions(command: Command): Command {
  return command
    .option("--tcp <port>", "a connection to this port instead of an echo")
    .option("--udp <port>", "a datagram to this port and its answer")
    .option("--size <bytes|full>", "unfragmented packets of this length, or the largest that both ends send");
}
