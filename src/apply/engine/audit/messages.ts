import type { HostId } from "#model/index.js";
import { fewHosts } from "#model/text/index.js";

const MOST_NAMED = 8;

/** The messages of the closing audit. */
export const say = {
  notRead: (host: HostId, why: string): string => `The network of \`${host}\` cannot be read: ${why}`,
  awaited: (): string => "the hosts to match what is expected of them",
  notAudited: (hosts: readonly HostId[]): string =>
    `The network of ${fewHosts(hosts)} was not compared with its earlier state, because that was not read.`,
  differs: (faults: readonly string[]): string =>
    [
      ...faults.slice(0, MOST_NAMED),
      ...(faults.length > MOST_NAMED ? [`There are ${faults.length - MOST_NAMED} more such findings`] : []),
    ].join(". "),
};
