import type { PlanResult } from "#commands/index.js";
import { type PlanFile, parsePlanFile, type ReadPlan, renderPlanFile } from "#plan/file/index.js";
import type { Files } from "./plan-files.js";

/** A k3s cluster `c` in 10.0.0.0/24, whose members `s1`, `s2`, ... and `a1`, `a2`, ... all join by `s1`. */
export interface ControlPlane {
  readonly servers?: number;
  readonly agents?: number;
  /** More lines for the `config.yaml` of a host. */
  readonly settings?: (host: string) => string;
  readonly joinBy?: string;
  /** More keys of the cluster, and of each host, in the fleet file. */
  readonly ofCluster?: string;
  readonly ofHosts?: string;
}

/** Its fleet file and configuration, the latter below `tree`. */
export function controlPlane(given: ControlPlane = {}, tree = "."): Files {
  const {
    servers = 3,
    agents = 1,
    settings = () => "",
    joinBy = "10.0.0.11",
    ofCluster = "",
    ofHosts = "",
  } = given;
  const named = (letter: string, length: number) =>
    Array.from({ length }, (_, index) => `${letter}${index + 1}`);
  const hosts = [...named("s", servers), ...named("a", agents)];
  const fleet = `version: 1
name: home
hosts:
${hosts.map((host) => `  ${host}: { role: node, os: debian, configuration: [{ networkd: ${host}.network }, { k3s: ${host}.yaml }], ${ofHosts} }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments: { lan: { ports: [${hosts.map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}, { host: gw, link: lan }] } }
clusters: { c: { servers: [${named("s", servers)}], agents: [${named("a", agents)}], ${ofCluster} } }
`;
  const files = hosts.flatMap((host, index) => [
    [
      `${tree}/${host}.network`,
      `[Match]\nName=eth0\n[Network]\nAddress=10.0.0.${11 + index}/24\nGateway=10.0.0.1\n`,
    ],
    [
      `${tree}/${host}.yaml`,
      `${index === 0 ? "cluster-init: true" : `server: https://${joinBy}:6443`}\n${settings(host)}`,
    ],
  ]);
  return { "pointsman.yaml": fleet, ...Object.fromEntries(files) };
}

/** The same with a change file of one entry for the cluster. */
export function withChange(entry: string, given: ControlPlane = {}): Files {
  return { ...controlPlane(given), "change.yaml": `version: 1\nchanges:\n  - { cluster: c, ${entry} }\n` };
}

/** Lines for the servers alone. */
export function onServers(lines: string): (host: string) => string {
  return (host) => (host.startsWith("s") ? lines : "");
}

/** The plan of a result, as it is read from its file. */
export function storedPlan(result: PlanResult | string): ReadPlan {
  if (typeof result === "string") throw new Error(result);
  if (result.file === null)
    throw new Error(`expected a plan, found ${JSON.stringify(result.outcome).slice(0, 400)}`);
  const parsed = parsePlanFile(renderPlanFile(result.file), "plan.json");
  if (!parsed.ok) throw new Error(parsed.error.message);
  return parsed.value;
}

/** The hosts of each phase, with `!` after those that restart. */
export function outline({ plan }: ReadPlan): readonly string[] {
  const restarts = ({
    operation,
  }: PlanFile["phases"][number]["steps"][number]["operations"][number]): boolean =>
    operation.kind === "owner-acts" && operation.isRestart;
  return plan.phases.map(({ steps }) =>
    steps.map(({ host, operations }) => `${host}${operations.some(restarts) ? "!" : ""}`).join(" "),
  );
}

/** The plan with its phases in another order, given by their numbers. */
export function reordered(read: ReadPlan, order: readonly number[]): ReadPlan {
  return {
    ...read,
    plan: { ...read.plan, phases: order.flatMap((number) => read.plan.phases[number - 1] ?? []) },
  };
}
