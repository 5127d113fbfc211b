import type { HostStep, RunProgram } from "#apply/engine/index.js";
import { type CommandWords, groupBy, type LinkName, type Snapshot } from "#model/index.js";
import { contains, formatIp, prefix } from "#model/ip/index.js";
import { guardedStepsOf, listAccepted } from "#plan/file/index.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { NEW_ADDRESS, nameOfConflict, nameOfUnprobed, pickUnused } from "./ask-owners.js";
import { listNewAddresses, readAdded, type TakenAddress } from "./list-new-addresses.js";

/** The addresses that a run takes, and its program with the probes that must wait for an interface. */
export function fitToAddresses(
  { program, ready: { plan, states } }: { readonly program: RunProgram; readonly ready: ReadyPlan },
  live: Snapshot,
  { skipped, accepted }: Readonly<Record<"skipped" | "accepted", readonly string[]>>,
): { readonly program: RunProgram; readonly newAddresses: readonly TakenAddress[] } {
  if (skipped.includes(NEW_ADDRESS)) return { program, newAddresses: [] };
  const newAddresses = listNewAddresses({ program, guardedSteps: guardedStepsOf(plan), live, states });
  const probed = probeInSteps(program, newAddresses, [...accepted, ...listAccepted(plan)]);
  return { program: { ...program, ...probed }, newAddresses };
}

/** Adds a probe for each address that pre-flight cannot ask for, to the step that connects its interface. An owner then fails that step. */
export function probeInSteps(
  program: Pick<RunProgram, "phases">,
  addresses: readonly TakenAddress[],
  accepted: readonly string[],
): Pick<RunProgram, "phases"> {
  const late = addresses.filter(
    ({ askOn, ip }) =>
      askOn.length === 0 && ![nameOfConflict(ip), nameOfUnprobed(ip)].some((name) => accepted.includes(name)),
  );
  if (late.length === 0) return program;
  const byHost = groupBy(late, ({ host }) => host);
  const waiting = new Set(late);
  const phases = program.phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) => {
      const own = (byHost.get(step.host) ?? []).filter(
        (address) => waiting.has(address) && findAddition(step.forward, address) >= 0,
      );
      // A temporary address of a trial comes back in a later phase.
      for (const address of phase.isTrial ? [] : own) waiting.delete(address);
      return own.length === 0 ? step : withProbes(step, own);
    }),
  }));
  return { phases };
}

/** A virtual address has no command, so it goes with the host's own address in its subnet. */
function findAddition(forward: readonly CommandWords[], { ip, link }: TakenAddress): number {
  return forward.findIndex((words) =>
    readAdded(words).some((added) => added.link === link && contains(prefix(added.ip, added.length), ip)),
  );
}

/**
 * Inserts the probes into a step. Each must come after its interface is ready, and if possible before its address is
 * added. One `address-probe` takes a second however many addresses it asks for, so addresses share one where they can.
 */
function withProbes(step: HostStep, addresses: readonly TakenAddress[]): HostStep {
  const { forward } = step;
  const spans = addresses
    .map((address) => {
      const from = findReady(forward, address.link);
      return { address, from, to: Math.max(from, outsideCutover(forward, findAddition(forward, address))) };
    })
    .toSorted((a, b) => a.to - b.to);
  const places = new Map<number, TakenAddress[]>();
  for (const { address, from, to } of spans) {
    const place = [...places.keys()].find((each) => each >= from) ?? to;
    places.set(place, [...(places.get(place) ?? []), address]);
  }
  const probesAt = (place: number): readonly CommandWords[] => {
    const words = places.get(place)?.map(wordOf);
    return words === undefined ? [] : [["address-probe", ...words]];
  };
  const commands = forward.flatMap((words, place) => [...probesAt(place), words]);
  return { ...step, forward: [...commands, ...probesAt(forward.length)] };
}

/** The place after the last command that sets the interface up, or gives it a port or a VLAN. */
function findReady(forward: readonly CommandWords[], link: LinkName | null): number {
  const last = forward.findLastIndex(
    (words) => words[0] === "bridge" || (words[1] === "link" && words.some((word) => word === link)),
  );
  return outsideCutover(forward, last + 1);
}

/** A probe inside a cutover would keep the host cut off for another second. */
function outsideCutover(forward: readonly CommandWords[], place: number): number {
  const last = forward.slice(0, place).findLast(([name]) => name.startsWith("cutover-"));
  if (last?.[0] !== "cutover-begin") return place;
  return forward.findIndex(([name], index) => index >= place && name === "cutover-end") + 1;
}

/** An argument of `address-probe`. */
export function wordOf(address: TakenAddress): string {
  const { link, ip, expected } = address;
  return [link, ...[ip, ...pickUnused(address)].map(formatIp), ...expected].join(",");
}
