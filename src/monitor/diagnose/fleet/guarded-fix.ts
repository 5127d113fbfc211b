import {
  type Activation,
  grouped,
  type Host,
  type HostId,
  type Operation,
  tryOperation,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { shellQuote } from "#model/text/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { revertOperations } from "#plan/planner/index.js";
import { actionsOf, forBusybox, renderAction } from "#plan/steps/index.js";
import type { UnitStop } from "../hypotheses/hypothesis.js";
import type { RepairStep } from "./repair.js";

type Work = Pick<GuardedStep, "host"> & { readonly activation: Activation; readonly check?: string };

/** The steps of a fix that is not proved, one for each host. */
export function buildGuardedFix(
  steps: readonly RepairStep[],
  stops: readonly UnitStop[],
  operator: HostId | null,
): GuardedStep[] {
  const work = [...stops.flatMap(stopUnit), ...steps.filter((step) => !isFlush(step)).flatMap(runCommands)];
  // `apply` flushes every cache after a fix, so learnt entries need steps only if they are the whole fault.
  const flushes = steps.filter(({ host }) => host !== operator || steps.length === 1);
  return grouped(work.length > 0 ? work : flushes.flatMap(runCommands), ({ host }) => host).map((own) => ({
    host: own[0].host,
    files: [],
    activations: own.map(({ activation }) => activation),
    checks: own.flatMap(({ check }) => check ?? []),
  }));
}

/** The command that stops a unit. */
export function stopCommand({ unit }: UnitStop): string {
  return `systemctl stop ${shellQuote(unit)}`;
}

const BOOT_ID = "/proc/sys/kernel/random/boot_id";

/** systemd forgets a transient unit when it stops, so its file is saved. After a reboot, the unit is left as the boot has it. */
function stopUnit(stop: UnitStop): readonly Work[] {
  const unit = shellQuote(stop.unit);
  const recreate = `cp "$SAVED/unit" /run/systemd/system/${unit} && systemctl daemon-reload`;
  const activation = {
    tool: "command",
    save: `! systemctl is-active -q ${unit} || cat ${BOOT_ID} >"$SAVED/boot"; cp /run/systemd/transient/${unit} "$SAVED/unit" || true`,
    activate: stopCommand(stop),
    undo: `! grep -qsf ${BOOT_ID} "$SAVED/boot" || systemctl start ${unit} || { ${recreate} && systemctl start ${unit}; }`,
  } as const;
  return [{ host: stop.host, activation, check: `! systemctl is-active ${unit}` }, askAgain(stop)];
}

/** Pings may pass although the wrong replies go on, so a host that received one checks that they have ended. */
function askAgain({ mac, observer: { host, link, ip, hasArping } }: UnitStop): Work {
  const [address, device] = [formatIp(ip), shellQuote(link)];
  const entry = `to ${address} dev ${device}`;
  const replies = hasArping ? `arping -c 2 -I ${device} ${address}` : `ip neigh show ${entry}`;
  return {
    host,
    activation: { tool: "command", activate: `ip neigh flush ${entry}`, undo: "true" },
    check: `! ${replies} | grep -i ${mac}`,
  };
}

function isFlush({ start, operations }: RepairStep): boolean {
  const fixedEntries = [...start.neighbours, ...(start.ipv6?.neighbours ?? [])].filter(
    ({ state, isProxy }) => isProxy || state === "permanent" || state === "noarp",
  );
  return operations
    .map((each) => (each.kind === "ipv6" ? each.operation : each))
    .every((each) => each.kind === "neighbour-delete" && !fixedEntries.some(({ ip }) => ip === each.ip));
}

/** An undo may follow a partial activation, so its commands may fail. The host then compares its state with what it saved. */
function runCommands(step: RepairStep): readonly Work[] {
  const { host, start, operations } = step;
  const stages = [start];
  for (const operation of operations) stages.push(tryOperation(stages.at(-1) ?? start, operation));
  const back = isFlush(step) ? [] : linesOf(stages.at(-1) ?? start, revertOperations(stages));
  const activate = linesOf(start, operations).join(" && ");
  const undo = [...back, "true"].join("; ");
  return activate === "" ? [] : [{ host, activation: { tool: "command", activate, undo } }];
}

/** The forms for busybox run everywhere, and do not fail if an ARP entry has expired meanwhile. */
function linesOf(start: Host, operations: readonly Operation[]): readonly string[] {
  return actionsOf(start, operations).flatMap((action) =>
    action.kind === "shell" ? renderAction(forBusybox(action)) : [],
  );
}
