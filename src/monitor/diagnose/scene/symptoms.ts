import { cached, type Host } from "#model/index.js";
import { IPV4, type Ip } from "#model/ip/index.js";
import { type ClusterNode, nodeAddressOf, pairNodes } from "#model/nodes/index.js";
import type { Measurement } from "#model/probes/index.js";
import { compileHost, somePodOf } from "#simulate/dataplane/index.js";
import { buildIsDesired, findBarrier } from "./desired.js";
import type { SceneFact } from "./fact.js";
import { outcomeOf, type SceneFlow, sample } from "./flows.js";
import { isRead, type Scene } from "./scene.js";

/** What is to be explained, and what an explanation must leave working. */
export interface Observed {
  readonly symptoms: readonly SceneFlow[];
  readonly working: readonly SceneFlow[];
  /** Lost flows that are not symptoms, and what blocks each. */
  readonly barred: readonly (readonly [SceneFlow, SceneFact])[];
}

/** Each lost flow costs a few walks, and each symptom two for every hypothesis. */
const MAX_LOST = 4_000;
const MAX_SYMPTOMS = 400;

/** Without a measurement, the model's result is used. That always applies to pods, which are never probed. */
export function observe(scene: Scene, measurement: Measurement | undefined): Observed {
  const owners = new Map<Ip, SceneFlow["owners"]>();
  const listOwners = (to: Ip): SceneFlow["owners"] => scene.ownersOf(to).map(({ id }) => id);
  const pairs = scene.family === IPV4 ? measurement?.pairs : measurement?.ipv6;
  const measured = (pairs ?? []).map((pair) => ({
    ...pair,
    isMeasured: true,
    owners: cached(owners, pair.to, listOwners),
  }));
  const lost = measured.filter(({ observed }) => observed === "lost");
  const isSmallLost = new Set(
    lost.flatMap(({ from, to, probe }) => (probe.kind === "echo" ? `${from} ${to}` : [])),
  );
  const telling = lost.filter(
    ({ from, to, probe }) => probe.kind !== "full-size" || !isSmallLost.has(`${from} ${to}`),
  );
  const simulated = [...(pairs === undefined ? betweenHosts(scene) : []), ...betweenPods(scene)];
  const working = measured.filter(({ observed }) => observed === "delivered");
  const candidates = [
    ...sample(telling, MAX_LOST),
    ...sample(simulated, MAX_LOST).filter((flow) => outcomeOf(scene.snapshot, flow) === "lost"),
  ];
  const desired = new Set(candidates.filter(buildIsDesired(scene, working)));
  const barred = candidates.flatMap((flow) => {
    const barrier = desired.has(flow) ? null : findBarrier(scene, flow);
    return barrier === null ? [] : [[flow, barrier] as const];
  });
  return { symptoms: sample([...desired], MAX_SYMPTOMS), working, barred: sample(barred, MAX_SYMPTOMS) };
}

const SIMULATED = { probe: { kind: "echo" }, isMeasured: false, why: "" } as const;

function readPairs({ nodes }: Scene): readonly (readonly [ClusterNode, ClusterNode])[] {
  return pairNodes([...nodes.values()].filter(({ host }) => isRead(host)));
}

function betweenHosts(scene: Scene): readonly SceneFlow[] {
  const others = scene.hosts.filter(({ id }) => !scene.nodes.has(id));
  const some = sample(scene.hosts, 16);
  const pairs: readonly (readonly [Host, Host])[] = [
    ...readPairs(scene).map(([from, to]) => [from.host, to.host] as const),
    ...others.flatMap((other) => some.flatMap((host) => (host === other ? [] : [[host, other] as const]))),
  ];
  return pairs.flatMap(([from, host]) => {
    const to = nodeAddressOf(host);
    return to === null ? [] : [{ ...SIMULATED, from: from.id, to, owners: [host.id] }];
  });
}

function betweenPods(scene: Scene): readonly SceneFlow[] {
  const pods = new Map(
    [...scene.nodes.values()].map((node) => [node, somePodOf(scene.world, compileHost(node.host))]),
  );
  return readPairs(scene).flatMap(([from, node]) => {
    const [pod = null, to = null] = [pods.get(from), pods.get(node)];
    return pod === null || to === null
      ? []
      : [{ ...SIMULATED, from: from.host.id, pod, to, owners: [node.host.id] }];
  });
}
