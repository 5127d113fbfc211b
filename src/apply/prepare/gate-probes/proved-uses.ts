import type { RunProgram } from "#apply/engine/index.js";
import { addressOfDnsServer } from "#model/dns/index.js";
import { type HostId, holdsIp, isDefaultRoute, type Snapshot } from "#model/index.js";
import { formatIp, type Ip, parseIp } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
import { isUnforgivingPort, nameTarget, readCellTarget } from "#model/probes/index.js";
import { guardedStepsOf, isOfNames, listGivenUp } from "#plan/file/index.js";
import { isLost } from "#plan/planner/index.js";
import { evaluateFlow, type World } from "#simulate/dataplane/index.js";
import { buildWorlds } from "../program/expected-cells.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import type { UseTest } from "./list-tests.js";
import { isInOutage } from "./peer-cells.js";
import { type FleetSurvey, findReloads } from "./survey.js";

type Planned = Pick<ReadyPlan, "plan" | "states">;

/** For each proved phase, those of a fleet's tests that it can fail although its proof holds. */
export function selectForProved(
  ready: Planned,
  program: RunProgram,
  { tests, survey }: { readonly tests: readonly UseTest[]; readonly survey: FleetSurvey },
): readonly (readonly UseTest[])[] {
  const { plan, states } = ready;
  const [start, ...later] = states;
  const steady = listSteadyAddresses(states);
  const worldAtStart = buildWorlds(start);
  const reloads = findReloads(plan, program);
  const keepsDns = buildKeepsDns(ready, survey);
  const followsNames = buildFollowsNames(plan);
  return later.map((state, index) => {
    const phase = index + 1;
    const worldOf = buildWorlds(state);
    const isAffected = (test: UseTest): boolean => {
      const { from, to } = test;
      switch (test.use) {
        // The model predicts these, and `expectCells` has its results.
        case "path":
          return false;
        // Stopped services do not listen, and a renumbered node listens elsewhere: the cluster health check covers those.
        case "cluster":
          return (
            program.strategy === "live" &&
            steady.has(readCellTarget(to).address) &&
            !upsetsServer(test) &&
            !isLostIn(worldOf, test)
          );
        // The model never reaches a member outside the fleet, so there only the measurement counts.
        case "quorum":
          return !isLostIn(worldOf, test) || isLostIn(worldAtStart, test);
        // `probeIpv6` has the other family.
        case "gateway":
          return to === nameTarget("gateway", "IPv4") && hasNewOutsideGateway(from, start, state);
        // The last gate is also the run's final test, and tells a late rollback what worked.
        case "dns":
          if (followsNames(test, phase)) return !isInOutage(plan, phase);
          return (
            (reloads.get(from) === phase || (reloads.has(from) && phase === later.length)) &&
            !isInOutage(plan, phase) &&
            keepsDns(from)
          );
      }
    };
    return tests.filter(isAffected);
  });
}

/** The addresses by which nodes know each other throughout the proved phases. */
function listSteadyAddresses(states: Planned["states"]): ReadonlySet<string> {
  return new Set(
    [...states[0].hosts.keys()].flatMap((id) => {
      const [first, ...later] = states.map(({ hosts }) => nodeAddressesOf(hosts.get(id))[0]);
      return first !== undefined && later.every((ip) => ip === first) ? formatIp(first) : [];
    }),
  );
}

/** Only a guarded phase, which can close a port unforeseen, is worth a restart of the nodes' BGP sessions. */
function upsetsServer({ to }: UseTest): boolean {
  const { probe } = readCellTarget(to);
  return probe.kind === "tcp" && isUnforgivingPort(probe.port);
}

function isLostIn(worldOf: (to: Ip) => World, { from, to: target }: UseTest): boolean {
  const { address, probe } = readCellTarget(target);
  const to = parseIp(address);
  if (to === null || probe.kind !== "tcp") return false;
  const world = worldOf(to);
  const port = { protocol: "tcp", number: probe.port } as const;
  const { verdicts, routing } = evaluateFlow(world, { host: world.indexOf.get(from) ?? 0, to, port }, false);
  return [...verdicts, routing ?? "unknown"].some((verdict) => isLost([verdict]));
}

/** The proof cannot tell whether such a gateway exists, and pre-flight cannot ping one in a subnet that the host joins later. */
function hasNewOutsideGateway(id: HostId, start: Snapshot, state: Snapshot): boolean {
  const [old, next] = [start, state].map(
    ({ hosts }) => hosts.get(id)?.routes.find(isDefaultRoute)?.gateway ?? null,
  );
  return next != null && next !== old && !isHeld(state, next);
}

/**
 * A step on a DNS server may affect any host. One that has got other servers must keep its answers when the old ones go, although one of
 * its list may stay dead until its later guarded step.
 */
function buildFollowsNames(plan: Planned["plan"]): (test: UseTest, phase: number) => boolean {
  const steps = plan.guarded?.between?.filter(isOfNames) ?? [];
  const ofServers = new Set(steps.flatMap(({ pass, inPhase }) => (pass === "dns-clients" ? [] : [inPhase])));
  const clients = new Map(steps.flatMap((step) => (step.pass === "dns-clients" ? [[step.host, step]] : [])));
  const unfinished = new Set(guardedStepsOf(plan).map(({ host }) => host));
  return ({ from, to }, phase) => {
    const { inPhase = Number.POSITIVE_INFINITY, newDnsServers } = clients.get(from) ?? {};
    if (ofServers.has(phase) || phase === inPhase) return true;
    return (
      phase > inPhase &&
      newDnsServers !== undefined &&
      !(unfinished.has(from) && to === nameTarget("own-dns", "all"))
    );
  };
}

/** If a guarded step is to give a host other DNS servers, or the plan ends the address of one, a proved gate cannot expect answers. */
function buildKeepsDns({ plan, states }: Planned, survey: FleetSurvey): (host: HostId) => boolean {
  const guarded = new Set(guardedStepsOf(plan).map(({ host }) => host));
  const givenUp = listGivenUp(plan);
  const ends = (address: string): boolean => {
    const ip = parseIp(address);
    const isRemoved = ip !== null && isHeld(states[0], ip) && states.some((state) => !isHeld(state, ip));
    return isRemoved || givenUp.has(address);
  };
  return (host) =>
    !guarded.has(host) && !survey.get(host)?.resolver?.servers.map(addressOfDnsServer).some(ends);
}

function isHeld({ hosts }: Snapshot, ip: Ip): boolean {
  return [...hosts.values()].some((host) => holdsIp(host, ip));
}
