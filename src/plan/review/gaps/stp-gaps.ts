import { attributeOf, fixedAddresses, type Host, type HostId, type Link, linkOf } from "#model/index.js";
import { few } from "#model/text/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { listMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/**
 * Under STP a port listens and learns for twice the forward delay before it forwards (net/bridge/br_stp_timer.c). That is a gap if the
 * port was in use before the change, and also applies to the rollback.
 */
export function findStpGaps(steps: PlannedSteps): readonly FoundGap[] {
  const forward = listMoves(steps).map((moves) =>
    moves.flatMap(({ host, stages }) => findWaits(stages, steps.before.hosts.get(host))),
  );
  const back = steps.changes.flatMap(({ stages }) => findWaits(stages.toReversed(), stages[0]));
  return [...forward.flatMap((waits, index) => gapOf(waits, index + 1)), ...gapOf(back, null)];
}

interface Wait {
  readonly host: HostId;
  readonly port: Link;
  readonly seconds: number;
}

function findWaits(stages: readonly Host[], start: Host | undefined): readonly Wait[] {
  return stages.slice(1).flatMap((stage, place) => {
    const before = stages[place];
    if (before === undefined || start === undefined || before.links === stage.links) return [];
    return stage.links.flatMap((port): readonly Wait[] => {
      const bridge = bridgeOf(stage, port);
      if (bridge === null || attributeOf(bridge, "bridge.stp_state") === "0") return [];
      const isNew = bridgeOf(before, linkOf(before, port.name))?.name !== bridge.name;
      const seconds = Math.ceil(Number(attributeOf(bridge, "bridge.forward_delay")) / 50);
      return isNew && isInUse(start, port, bridge) ? [{ host: stage.id, port, seconds }] : [];
    });
  });
}

/** The bridge that a port is enabled in. */
function bridgeOf(host: Host, port: Link | null): Link | null {
  const master = port?.master && port.isUp && port.hasCarrier ? linkOf(host, port.master) : null;
  return master?.type.kind === "bridge" && master.isUp ? master : null;
}

/** The port carried traffic before the change, or is new in an existing bridge, such as a bond that replaces a NIC. */
function isInUse(start: Host, { name }: Link, bridge: Link): boolean {
  const old = linkOf(start, name);
  if (old === null) return linkOf(start, bridge.name) !== null;
  return old.hasCarrier && (old.master !== null || fixedAddresses(start).some(({ link }) => link === name));
}

function gapOf(waits: readonly Wait[], phase: number | null): readonly FoundGap[] {
  if (waits.length === 0) return [];
  const hosts = [...new Set(waits.map(({ host }) => host))];
  const seconds = waits.reduce((most, wait) => Math.max(most, wait.seconds), 0);
  const ports = few([...new Set(waits.map(({ host, port }) => `\`${port.name}\` on \`${host}\``))]);
  const when = phase === null ? "In a rollback, no" : "No";
  const message = `${when} traffic passes ${ports} for ${seconds} s after it joins its bridge, while STP checks for loops.`;
  return [
    { kind: "interruption", cause: "stp-forward-delay", hosts, addresses: [], phase, seconds, message },
  ];
}
