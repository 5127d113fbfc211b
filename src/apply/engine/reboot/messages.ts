import type { HostId } from "#model/index.js";
import { list } from "#model/text/index.js";
import type { BootReport } from "../protocol/parse-answers.js";

const MAX_NAMED = 6;

/** The messages about trial boots. */
export const say = {
  notSaved: (host: HostId, why: string): string => `\`${host}\` cannot prepare for its reboot: ${why}`,
  notBegun: (host: HostId, why: string): string => `\`${host}\` was not rebooted: ${why}`,
  stopped: (host: HostId): string => `The run was stopped before the reboot of \`${host}\``,
  begun: (host: HostId, seconds: number): string =>
    `Rebooting \`${host}\`. Unless it is confirmed within ${seconds} s of its start, it boots from its old files`,
  awaited: (host: HostId): string => `\`${host}\` has not returned from its reboot`,
  awaitedOld: (host: HostId): string => `\`${host}\` has not booted from its old files yet`,
  expired: (host: HostId): string =>
    `\`${host}\` could not be confirmed after it booted from the new files, and its timer has expired`,
  differs: (host: HostId, { lost, gained }: BootReport): string => {
    const parts = [
      ...(lost.length === 0 ? [] : [`it lacks ${list(lost, MAX_NAMED)}`]),
      ...(gained.length === 0 ? [] : [`it also has ${list(gained, MAX_NAMED)}`]),
    ];
    return `\`${host}\` is not as before its reboot: ${parts.join("; ")}`;
  },
  testsFail: (host: HostId, what: readonly string[]): string =>
    `The tests failed after the reboot of \`${host}\`: ${what.join("; ")}`,
  passed: (host: HostId): string =>
    `\`${host}\` has booted from the new files, with the same interfaces, addresses and routes.`,
  /** `report` is missing if the host does not answer. */
  givenUp: (host: HostId, report: BootReport | undefined): string => {
    if (report === undefined)
      return `\`${host}\` has not answered since its reboot. Its timer needs a boot that reaches systemd, so look at its console.`;
    if (report.state === "failed") return `\`${host}\` could not restore its old files: ${report.note}.`;
    if (report.state === "reverted")
      return `\`${host}\` has restored its old files, and has booted from them.`;
    return `The trial boot of \`${host}\` was ended without another reboot.`;
  },
};
