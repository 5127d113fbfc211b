import { type Cell, nameTarget } from "#model/probes/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { cell, gate, H1, H2 } from "../../../../test/rollout/scene-parts.js";
import type { RunEvent } from "../ports/run-event.js";
import type { Awaited } from "../terms/awaited.js";
import { watchFailures } from "./lasting-failures.js";
import { passGate } from "./measure.js";

const LINK: Awaited = { kind: "link", hosts: [H1] };
const RESTART: Awaited = { kind: "restart", hosts: [H1], podNetworks: ["10.42.0.0/16"] };
const VPN: Awaited = { kind: "tunnel", hosts: [], networks: ["100.64.0.0/10"] };
const PING = cell("10.0.0.2");
const NAS = { ...cell("10.0.0.50:2049"), controls: [H2] };
const DNS = cell(nameTarget("own-dns", "any"));

/** A phase whose probes are measured every 2.5 s, for up to 120 s. */
const phaseWith = (awaited: readonly Awaited[], ...expected: readonly Cell[]) => ({
  gate: gate(120, 5, 3),
  awaited,
  expected,
});
const failing = (awaited: readonly Awaited[], ...expected: readonly Cell[]): Scene => ({
  phases: [phaseWith(awaited, ...expected)],
});
function restartingAt(address: string) {
  const own = { address, announced: null };
  return { servers: [], members: [], restarts: [{ host: H2, unit: "k3s", before: own, after: own }] };
}

const lostFor = (rounds: number) => [...Array<"lost">(rounds).fill("lost"), "delivered" as const];

/** Loses each probe in all rounds but one of four, and never both in that one. */
function loseInTurn(rounds: number): NonNullable<Scene["ports"]> {
  let round = 0;
  return {
    measure: async (cells) => {
      round += 1;
      const isLost = (index: number): boolean => round <= rounds && (round + index) % 4 !== 0;
      return cells.map((each, index) => ({
        cell: each,
        observed: isLost(index) ? "lost" : "delivered",
        why: "",
      }));
    },
  };
}

const EARLY = { result: false, seconds: 10 };
const LATE = { result: false, seconds: 120 };

scenes(
  "A gate",
  async (run, phase) => {
    const watch = watchFailures(run.program, phase, 0);
    const ask = { phase: phase.number, cells: phase.expected, ...phase.gate, untilMs: 120_000, watch };
    return (await passGate(run, { ...ask, withQuorum: false, endsOnAbort: true })).passed;
  },
  { probes: ["lost"] },
  {
    "gives up on a probe that keeps failing": [failing([], PING), { ...EARLY, countdown: [10, 8, 5, 3, 0] }],
    "gives up on one that keeps passing and must not": [
      { ...failing([], cell("10.0.0.2", "lost")), probes: ["delivered"] },
      EARLY,
    ],
    "passes after a short loss": [{ ...failing([], PING), probes: lostFor(4) }, { result: true }],
    "wants three failures, however slow they are": [
      { ...failing([], PING), takes: { probe: 20 }, probes: lostFor(2) },
      { result: true },
    ],
    "outlasts a link that loses now this probe and now that": [
      { ...failing([], PING, NAS), ports: loseInTurn(20) },
      { result: true },
    ],
    "waits for a host that cannot send its probes": [
      { ...failing([], PING), probes: ["not-measured"] },
      LATE,
    ],
    "waits for a port that STP blocks for 30 s": [
      { ...failing([LINK], PING), probes: lostFor(12) },
      { result: true, seconds: 35 },
    ],
    "waits for a link until its limit": [failing([LINK], PING), LATE],
    "waits a minute for the link of an earlier phase": [
      { phases: [phaseWith([LINK]), phaseWith([], PING)], at: 2 },
      { result: false, seconds: 70 },
    ],
    "does not wait for that of a later one": [{ phases: [phaseWith([], PING), phaseWith([LINK])] }, EARLY],
    "waits after a restart for pods, cluster ports and DNS": [
      failing([RESTART], cell(nameTarget("to-pod", "h2")), cell("10.42.1.1"), cell("10.0.0.2:6443"), DNS),
      LATE,
    ],
    "waits for them after an earlier restart too": [
      { phases: [phaseWith([RESTART]), phaseWith([], DNS)], at: 2 },
      LATE,
    ],
    "does not wait after a restart for a NAS": [failing([RESTART], DNS, NAS), EARLY],
    "waits for a server on the restarted node, which may be a pod": [
      { phases: [{ ...phaseWith([RESTART], NAS), turns: [restartingAt("10.0.0.50")] }] },
      LATE,
    ],
    "does not wait after a restart for a host": [failing([RESTART], PING), EARLY],
    "waits for an election, and for what may be served behind that address": [
      {
        ...failing([], PING, DNS, cell(nameTarget("holder", "10.0.0.2"))),
        program: { movingAddresses: [PING.to] },
      },
      LATE,
    ],
    "waits for a VPN that takes 20 s to find its peer": [
      {
        ...failing([VPN], cell("100.64.0.2"), cell(nameTarget("dns-server", "100.64.0.53"))),
        probes: lostFor(8),
      },
      { result: true },
    ],
    "does not wait for it if a probe outside the tunnel fails": [
      failing([VPN], cell("100.64.0.2"), PING),
      EARLY,
    ],
    "does not wait for DNS without an election": [failing([], DNS), EARLY],
    "waits for as long as the operator has said": [
      { ...failing([], PING), policy: { gateSeconds: 120 } },
      LATE,
    ],
    "waits in a run that an older release has begun": [
      { phases: [{ gate: gate(120, 5, 3), expected: [PING] }] },
      LATE,
    ],
  },
);

scenes(
  "The progress of a gate",
  async (run, phase) => {
    const events: RunEvent[] = [];
    const ports = { ...run.ports, emit: (event: RunEvent) => void events.push(event) };
    const watch = watchFailures(run.program, phase, 0);
    const ask = { phase: 1, cells: phase.expected, consecutive: 1, settleSeconds: 0, untilMs: 9000, watch };
    await passGate({ ...run, ports }, { ...ask, withQuorum: false, endsOnAbort: true });
    return events.map((event) => (event.kind === "gate" && event.awaited) || "");
  },
  { probes: lostFor(1) },
  {
    "names what it waits for": [
      failing([LINK], PING),
      { result: ["the changed link of `h1`, which a switch may block for STP", ""] },
    ],
    "names nothing that cannot help": [failing([RESTART], PING), { result: ["", ""] }],
  },
);
