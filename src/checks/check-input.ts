import { type FlowResult, judgeMatrix } from "#dataplane/index.js";
import { type Host, type Snapshot, writeOut } from "#model/index.js";
import { classesOf, representativeFlows } from "./facts/representative-flows.js";
import type { CheckInput } from "./findings/rule.js";

/** Fleets up to this many hosts are judged pair by pair, so that findings count every flow. */
const ALL_PAIRS_UP_TO = 64;

/** Joins what the rules look at; the flows are judged once, when a rule first asks for them. */
export function buildCheckInput(given: Omit<CheckInput, "flows">): CheckInput {
  const { snapshot, booted } = given;
  const isLarge = snapshot.hosts.size > ALL_PAIRS_UP_TO;
  const isShown = (host: Host): boolean => !isLarge || classesOf(snapshot).some(([first]) => first === host);
  let flows: readonly FlowResult[] | null = null;
  return {
    ...given,
    snapshot: withGatewayRoutes(snapshot, isShown),
    booted: booted && withGatewayRoutes(booted, () => true),
    flows: () => {
      flows ??= isLarge ? representativeFlows(snapshot) : judgeMatrix(snapshot);
      return flows;
    },
  };
}

/** The routes of `host-gw` go over the hosts' own links, so that rules judge them like any other; in a large fleet one host speaks for its class. */
function withGatewayRoutes(snapshot: Snapshot, isShown: (host: Host) => boolean): Snapshot {
  const shown = [...snapshot.hosts.values()].filter(
    (host) => host.overlay?.table.backend === "host-gw" && isShown(host),
  );
  if (shown.length === 0) return snapshot;
  const written = shown.map((host) => [host.id, writeOut(host)] as const);
  return { ...snapshot, hosts: new Map([...snapshot.hosts, ...written]) };
}
