import type { MeasureCells } from "#apply/engine/index.js";
import { grouped, hostId } from "#model/index.js";
import { type CellReading, nameTarget, readNamedTarget } from "#model/probes/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { say } from "./messages.js";

/** The name of the pre-flight check. Skipping it also skips the queries before each phase. */
export const NEW_DNS = "new-dns";

/** Queries each new DNS server from the hosts that are about to use it. */
export async function queryNewServers(
  measure: MeasureCells,
  steps: readonly GuardedStep[],
): Promise<readonly CellReading[]> {
  const cells = steps.flatMap(({ host, newDnsServers = [] }) =>
    newDnsServers.map((server) => ({
      from: hostId(host),
      to: nameTarget("dns-server", server),
      expected: "delivered" as const,
    })),
  );
  return cells.length === 0 ? [] : measure(cells);
}

/** One line for each server that did not answer, with its name for `--accept`. */
export function listSilent(
  readings: readonly CellReading[],
): readonly { readonly line: string; readonly waiver: string }[] {
  const silent = readings.flatMap(({ cell, observed }) => (observed === "lost" ? cell : []));
  return grouped(silent, ({ to }) => to).map((cells) => {
    const server = readNamedTarget(cells[0].to)?.subject ?? "";
    const hosts = cells.map(({ from }) => from);
    return {
      line: say.dnsSilent(server, hosts),
      waiver: `silent-dns:${server.replaceAll(/[^\w.:%-]/g, "")}`,
    };
  });
}

/** Whether the step itself may be what makes its new servers reachable, so that only its gate can tell. */
export function bringsOwnPath({ addresses, activations }: GuardedStep): boolean {
  return (addresses?.added.length ?? 0) > 0 || activations.some(({ tool }) => tool === "wg-quick");
}
