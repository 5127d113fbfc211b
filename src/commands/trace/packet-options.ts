import type { Command } from "commander";

/** Adds the options that say which packets `trace` and `matrix` follow. */
export function addPacketOptions(command: Command): Command {
  return command
    .option("--ipv6", "simulate IPv6 instead of IPv4")
    .option("--tcp <port>", "simulate a TCP connection to this port instead of a ping")
    .option("--udp <port>", "simulate a UDP request to this port, and its reply")
    .option(
      "--size <bytes|full>",
      "the packet size, with fragmentation off; `full` is the largest that both ends send",
    );
}
