import type { ManualSteps, RunPhase, RunProgram, SwitchTest } from "#apply/engine/index.js";
import { askSwitchPorts, inParallel, nameNeighbour, type SessionOf } from "#hosts/probe/index.js";
import { DEFAULT_MTU, groupBy, hostId, type Snapshot } from "#model/index.js";
import { formatIp, parseIPv4 } from "#model/ip/index.js";
import { type Cell, nameTarget, readCellTarget } from "#model/probes/index.js";
import { capitalize } from "#model/text/index.js";
import { describeSwitchStep, type SwitchStep, wordSwitchStep } from "#plan/steps/index.js";
import { withSwitchTurn } from "../program/manual-steps.js";

const HOSTS_AT_ONCE = 32;

/** Adds the names from LLDP to the switch ports that have none. */
export async function nameSwitchPorts(
  steps: readonly SwitchStep[],
  logins: readonly string[],
  sessionOf: SessionOf,
): Promise<readonly SwitchStep[]> {
  const unnamed = steps.flatMap(({ ports }) =>
    ports.filter(({ host, name }) => !name && logins.includes(host)),
  );
  const heard = await inParallel(
    [...groupBy(unnamed, ({ host }) => host)],
    HOSTS_AT_ONCE,
    async ([host, ports]) => {
      const nics = [...new Set(ports.map(({ link }) => link))];
      const names = await askSwitchPorts(sessionOf, hostId(host), nics);
      return ports.map((port) => [port, names[nics.indexOf(port.link)]] as const);
    },
  );
  const named = new Map(heard.flat().map(([port, name]) => [port, name ? { ...port, name } : port]));
  return steps.map((step) => ({ ...step, ports: step.ports.map((port) => named.get(port) ?? port) }));
}

/**
 * Makes the steps at the switch part of a run. Tags and jumbo frames can be set up at any time before it, so gates only test them. A
 * channel must change in its host's turn, so the run waits for it.
 */
export function withSwitchSteps(
  program: RunProgram,
  steps: readonly SwitchStep[],
  target: Snapshot,
): RunProgram {
  if (steps.length === 0) return program;
  const owners = new Map(
    [...target.hosts.values()].flatMap(({ id, addresses }) => addresses.map(({ ip }) => [formatIp(ip), id])),
  );
  const phases = program.phases.map((phase, index) => {
    const switchTests = steps
      .flatMap((step) => (phase.isTrial ? testTrial(step) : testJumbo(step, phase, owners)))
      .filter(({ probes }) => probes.length > 0);
    const channels = steps.filter(
      ({ bond, beforePhase }) => bond !== undefined && beforePhase === phase.number,
    );
    const earlier = program.phases[index - 1]?.expected ?? program.baseline;
    const probes = phase.isTrial ? switchTests.flatMap((test) => test.probes) : [];
    return {
      ...phase,
      steps: phase.steps.map((step) => withSwitchTurn(step, phase.number, steps)),
      expected: [
        ...probes.map(({ from, to }): Cell => ({ from, to, expected: "delivered" })),
        ...phase.expected,
      ],
      ...(switchTests.length > 0 && { switchTests }),
      ...(channels.length > 0 && { handwork: askForChannels(channels, phase, earlier) }),
    };
  });
  return { ...program, phases };
}

function testTrial(step: SwitchStep): readonly SwitchTest[] {
  const pairs = step.probes.map((probe) => {
    const to = nameNeighbour(probe.to, probe.link);
    const small = { from: hostId(probe.host), to, peer: probe.peer ?? probe.to };
    return {
      small,
      large: { ...small, to: nameNeighbour(probe.to, probe.link, probe.bytes), unless: to },
      mtu: probe.bytes,
    };
  });
  const sized = [...groupBy(pairs, ({ mtu }) => mtu)].flatMap(([mtu, same]) =>
    mtu === null
      ? []
      : testOf(
          { ...step, need: "jumbo", mtu },
          same.map(({ large }) => large),
        ),
  );
  return [
    testOf(
      step,
      pairs.map(({ small }) => small),
    ),
    ...sized,
  ];
}

/** The gate has these cells already; the test says which ports they pass. */
function testJumbo(
  step: SwitchStep,
  { expected }: RunPhase,
  owners: ReadonlyMap<string, string>,
): readonly SwitchTest[] {
  if (step.need !== "jumbo") return [];
  const hosts = new Set(step.ports.map(({ host }) => host));
  const probes = expected.flatMap(({ from, to, expected: result }) => {
    const { address, probe } = readCellTarget(to);
    const isJumbo = probe.kind === "full-size" && probe.bytes > DEFAULT_MTU && result === "delivered";
    return isJumbo && hosts.has(from)
      ? { from, to, peer: owners.get(address) ?? address, unless: address }
      : [];
  });
  return [testOf(step, probes)];
}

function testOf(step: SwitchStep, probes: SwitchTest["probes"]): SwitchTest {
  return { fix: wordSwitchStep(step).do, segment: step.segment, ports: step.ports, probes };
}

/** A static channel sends nothing by which a host could recognise it. */
function askForChannels(
  steps: readonly SwitchStep[],
  { handwork }: RunPhase,
  earlier: readonly Cell[],
): ManualSteps {
  const signs = steps.flatMap(({ need, bond = "", ports: [port] }): readonly Cell[] =>
    port === undefined || (need !== "lacp" && need !== "no-lacp")
      ? []
      : [
          {
            from: hostId(port.host),
            to: nameTarget("lacp", bond),
            expected: need === "lacp" ? "delivered" : "lost",
          },
        ],
  );
  const word = (direction: "do" | "undo"): readonly string[] =>
    steps.map((step) => `${capitalize(describeSwitchStep(step, direction))}.`);
  const ports = steps.flatMap((step) => step.ports.map(({ host, link }) => hostId(`port:${host}/${link}`)));
  return {
    hosts: [...ports, ...(handwork?.hosts ?? [])],
    steps: [...word("do"), ...(handwork?.steps ?? [])],
    undo: [...(handwork?.undo ?? []), ...word("undo")],
    expected: handwork?.expected ?? earlier.filter(({ to }) => parseIPv4(to) !== null),
    ...(handwork === undefined && signs.length === steps.length && { signs }),
  };
}
