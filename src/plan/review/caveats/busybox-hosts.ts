import type { HostId } from "#model/index.js";
import type { HostChange } from "#plan/search/index.js";
import { findBeyondBusybox } from "#plan/steps/index.js";

/** The hosts that were read with the `ip` of busybox and get a command that it cannot run, each with the first such command. */
export function findBusyboxHosts(
  changes: readonly HostChange[],
): readonly { readonly host: HostId; readonly command: string }[] {
  return changes.flatMap(({ host, operations, stages: [start] }) => {
    const command = start?.hasGuessedProtocols ? findBeyondBusybox(start, operations) : null;
    return command === null ? [] : [{ host, command }];
  });
}
