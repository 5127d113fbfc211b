import type { CellReading } from "#model/probes/index.js";
import { describeSwitchPorts } from "#plan/steps/index.js";
import type { SwitchTest } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";

const MOST_PORTS = 8;

/**
 * Names the switch ports that a failed gate points to. A port through which any probe has passed is in order. If that clears all of them,
 * the fault lies between switches.
 */
export function blameSwitch(
  tests: readonly SwitchTest[],
  readings: readonly CellReading[],
): readonly string[] {
  const seen = new Map(readings.map(({ cell, observed }) => [`${cell.from} ${cell.to}`, observed]));
  return tests.flatMap(({ probes, ports, segment, fix }) => {
    const endsOf = (result: "lost" | undefined): ReadonlySet<string> =>
      new Set(
        probes.flatMap(({ from, to, peer, unless }) =>
          seen.get(`${from} ${to}`) === result && !seen.has(`${from} ${unless}`) ? [from, peer] : [],
        ),
      );
    const [failed, passed] = [endsOf("lost"), endsOf(undefined)];
    if (failed.size === 0) return [];
    const suspects = new Set([...failed].filter((end) => !passed.has(end)));
    if (suspects.size === 0) return messages.switchesApart(fix, [...failed]);
    const own = ports.filter(({ host }) => suspects.has(host));
    for (const { host } of own) suspects.delete(host);
    const named = own.length === 0 ? [] : [describeSwitchPorts({ ports: own, segment }, MOST_PORTS)];
    return messages.switchNotReady(fix, named, [...suspects]);
  });
}
