import { describeReadings } from "#apply/engine/index.js";
import { compareCells } from "#hosts/probe/index.js";
import { type Fleet, type FleetHost, groupBy } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type CellReading, readCellTarget } from "#model/probes/index.js";
import type { PreflightRule } from "./check.js";
import { failed, fine, nameOf, warning } from "./finding.js";
import { say } from "./messages.js";

/**
 * @preflight `baseline`: Connectivity is as the plan assumes (`baseline:HOST-OR-ADDRESS`), and all probes can be sent
 * (`unmeasured:HOST-OR-ADDRESS`). If you waive a difference, the gates ignore those flows.
 */
export const baseline: PreflightRule = {
  name: "baseline",
  isSkippable: true,
  // A rollback must work in a broken network, so its review has its own baseline.
  appliesTo: ["proved", "guarded"],
  needsWorkingNetwork: true,
  sendsProbes: true,
  look: async ({ program, measure, fleet }) => {
    // The run measures the same cells again once it has claimed the hosts.
    const measured = await measure(program.baseline, { isRepeated: true });
    const off = program.phases.some(({ handwork }) => handwork) ? [] : findDevicesOff(fleet, measured);
    const ofOthers = measured.filter((reading) => !off.some((device) => isTo(device, reading)));
    const { disagreements, notMeasured } = compareCells(ofOthers);
    const cells = program.baseline.length;
    const describe = (readings: readonly CellReading[]): string => describeReadings(readings, 1).join(" ");
    const findings = [
      ...(off.length === 0 ? [] : [warning(say.devicesOff(off.map(({ id }) => id)), "")]),
      ...bySubject(disagreements).map(([subject, own]) =>
        failed(
          say.disagrees(own.length, cells, describe(own)),
          say.disagreesHint,
          nameOf("baseline", subject),
        ),
      ),
      ...bySubject(notMeasured).map(([subject, own]) =>
        failed(
          say.unmeasured(own.length, cells, describe(own)),
          say.unmeasuredHint,
          nameOf("unmeasured", subject),
        ),
      ),
    ];
    return findings.length === 0 ? [fine(say.agrees(cells))] : findings;
  },
};

/** The devices that answer no host, and through which no traffic goes. A laptop or printer may be off at any time. */
function findDevicesOff(fleet: Fleet | null, readings: readonly CellReading[]): readonly FleetHost[] {
  return (fleet?.hosts ?? []).filter((host) => {
    if (host.role !== "other" || host.device?.forwards !== false) return false;
    const own = readings.filter((reading) => isTo(host, reading));
    return (
      own.some(({ cell }) => cell.expected === "delivered") &&
      own.every(({ observed }) => observed === "lost")
    );
  });
}

function isTo({ device }: FleetHost, reading: CellReading): boolean {
  const target = targetOf(reading);
  return device?.links.some(({ addresses }) => addresses.some(({ ip }) => formatIp(ip) === target)) === true;
}

function targetOf({ cell }: CellReading): string {
  return readCellTarget(cell.to).address;
}

/** One host or one address that is off spoils many probes, so each probe goes under the end that has more of them. */
function bySubject(readings: readonly CellReading[]): readonly (readonly [string, readonly CellReading[]])[] {
  const [senders, targets] = [groupBy(readings, ({ cell }) => cell.from), groupBy(readings, targetOf)];
  const isOfSender = (reading: CellReading): boolean =>
    (senders.get(reading.cell.from)?.length ?? 0) > (targets.get(targetOf(reading))?.length ?? 0);
  return [
    ...groupBy(readings, (reading): string => (isOfSender(reading) ? reading.cell.from : targetOf(reading))),
  ];
}
