import { expect, it } from "vitest";
import { hostId, mapHosts } from "#model/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import { findPlan } from "#plan/planner/index.js";
import type { Strategy } from "#plan/search/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet } from "../../../../test/builders/fleet-text.js";
import { KUBEADM } from "../../../../test/builders/pod-cluster.js";
import { findGuardedHolderGaps, findHolderGaps } from "./holder-gaps.js";

const elected = [{ ip: ip("10.0.0.100"), program: "kube-vip" as const }];
const build = (more: string) =>
  mapHosts(fleet(`a: e0 on=lan 10.0.0.1/24${more}; b: e0 on=lan 10.0.0.2/24`), (host) => ({
    ...host,
    elected,
  }));

it.each<[Strategy, string[]]>([
  ["live", []],
  ["rolling-stop", ["holder-restarts a 25"]],
  ["full-stop", ["no-other-holder a,b null"]],
])("A new route on one of two servers with kube-vip declares, under `%s`, %j", (strategy, gaps) => {
  const ends = { before: build(""), after: build("; route 10.8.0.0/16 via 10.0.0.2") };
  const outcome = findPlan({ ...ends, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(`no plan: ${outcome.kind}`);
  const servers = ["a", "b"].map((name) => ({ host: hostId(name), podCidr: null, source: KUBEADM.source }));
  const clusters = [{ ...KUBEADM, distribution: "k3s" as const, servers, agents: [] }];
  const found = findHolderGaps({ ...outcome, ...outcome.change, strategy, clusters, files: [] });
  expect(found.map(({ cause, hosts, seconds }) => `${cause} ${hosts} ${seconds}`)).toEqual(gaps);
});

it.each([
  ["another server", {}, "holder-hands-over 6"],
  ["no other server", { isAlone: true as const }, "holder-restarts 25"],
])("A kube-vip that gives up the old virtual IP, with %s for its Services", (_, facts, gap) => {
  const own = elected.map((each) => ({ ...each, ...facts }));
  const before = mapHosts(build(""), (host) => ({ ...host, elected: own }));
  const activations = [{ tool: "kubectl", variant: "kube-vip-retire", activate: ":", undo: ":" } as const];
  const step: GuardedStep = { host: "a", pass: "old-vip", files: [], activations, checks: [] };
  const found = findGuardedHolderGaps(step, { before, clusters: [] });
  expect(found.map(({ cause, seconds }) => `${cause} ${seconds}`)).toEqual([gap]);
});
