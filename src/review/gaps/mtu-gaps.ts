import { linkOf } from "#model/index.js";
import type { Gap } from "#plan-file/index.js";
import { few } from "../caveats/messages.js";
import type { PlannedSteps } from "./planned-steps.js";

/** TCP agrees on a segment size once, so open connections hang when an interface no longer takes that size. */
export function findMtuGaps({ changes, phases }: PlannedSteps): readonly Gap[] {
  const stagesOf = new Map(changes.map(({ host, stages }) => [host, stages]));
  return phases.flatMap(({ steps }, index): readonly Gap[] => {
    const hosts = steps.flatMap(({ host, fromStage, toStage }) => {
      const [from, to] = [stagesOf.get(host)?.[fromStage], stagesOf.get(host)?.[toStage]];
      const shrinks = from?.links.some(({ name, mtu }) => mtu > ((to && linkOf(to, name)?.mtu) ?? mtu));
      return shrinks ? host : [];
    });
    if (hosts.length === 0) return [];
    const message = `Open connections to ${few(hosts.map((host) => `\`${host}\``))} hang on large packets when the MTU shrinks. New connections work.`;
    const gap = { kind: "open-connections", cause: "mtu-shrinks", hosts, addresses: [] } as const;
    return [{ ...gap, addresses: [], phase: index + 1, seconds: null, message }];
  });
}
