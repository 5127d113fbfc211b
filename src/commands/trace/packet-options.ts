import type { Command } from "commander";
import type { AskedPackets } from "./asked-packets.js";

/** Which packets `trace` and `matrix` follow. */
export interface PacketOptions {
  readonly size?: string;
  readonly tcp?: string;
  readonly udp?: string;
}

/** Adds them to a verb. */
export function addPacketOptions(command: Command): Command {
  return command
    .option("--tcp <port>", "a connection to this port instead of an echo")
    .option("--udp <port>", "a datagram to this port and its answer")
    .option("--size <bytes|full>", "unfragmented packets of this length, or the largest that both ends send");
}

/** Reads those options. */
export function readPackets({ size, tcp, udp }: PacketOptions): AskedPackets {
  return { size: size ?? null, tcp, udp };
}
