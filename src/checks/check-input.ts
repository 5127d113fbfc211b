import { type FlowResult, judgeMatrix } from "#dataplane/index.js";
import { type Host, type HostId, roleOf, type Snapshot, writeOut } from "#model/index.js";
import { classesOf, representativeFlows } from "./facts/representative-flows.js";
import type { CheckInput } from "./findings/rule.js";

/** Fleets up to this many hosts are judged pair by pair, so that findings count every flow. */
const ALL_PAIRS_UP_TO = 64;
/** From this many on it pays to ask first whether there is anything to count. */
const SAMPLED_FROM = 12;

type Given = Omit<CheckInput, "flows" | "sample">;

/** Joins what the rules look at; the flows are judged once, when a rule first asks for them. */
export function buildCheckInput(given: Given): CheckInput {
  const { snapshot, booted } = given;
  const { size } = snapshot.hosts;
  const classes = size < SAMPLED_FROM ? [] : classesOf(snapshot, labelHosts(given));
  const firsts = new Set(classes.map(([first]) => first));
  const shown = {
    ...given,
    snapshot: withGatewayRoutes(snapshot, (host) => size <= ALL_PAIRS_UP_TO || firsts.has(host)),
    booted: booted && withGatewayRoutes(booted, () => true),
  };
  const sample = { ...shown, flows: once(() => representativeFlows(snapshot, classes)) };
  if (size > ALL_PAIRS_UP_TO) return sample;
  return { ...shown, flows: once(() => judgeMatrix(snapshot)), ...(size < SAMPLED_FROM ? {} : { sample }) };
}

/** What rules know of a host beside its network. */
function labelHosts({ fleet, configurations }: Given): (host: HostId) => string {
  const stated = new Map(fleet?.hosts.map(({ id, role, device }) => [id, device === undefined ? role : id]));
  return (host) => {
    const roles = fleet?.clusters.map((cluster) => roleOf(cluster, host));
    return `${stated.get(host)} ${roles?.join()} ${configurations.get(host)?.k3s?.role}`;
  };
}

function once(judge: CheckInput["flows"]): CheckInput["flows"] {
  let flows: readonly FlowResult[] | null = null;
  return () => {
    flows ??= judge();
    return flows;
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
