import { expect, it } from "vitest";
import { runCheck } from "../../../../../test/run/run-check.js";
import { fleetCluster, runStep } from "../../../../../test/run/run-parts.js";
import { sessionsAnswering, sessionsPrinting } from "../../../../../test/run/scripted-sessions.js";
import { etcdMembers, etcdSnapshot } from "./etcd.js";
import { failed, fine, notApplicable, passedOver, warning } from "./finding.js";
import { say } from "./messages.js";

const [UP, SILENT] = ['curl\n{"health":"true"}\ncode 0\n', "curl\ncode 7\n"];
const ABSENT = `${SILENT}k3s active\n`;
const DOWN = failed(expect.stringContaining("etcd is not running on `s1`"), say.membersHint, null);

it.each([
  ["one healthy member", [UP], fine("The etcd member of cluster `home` is healthy.")],
  ["a server without a member", [UP, UP, ABSENT], fine("All 2 etcd members of cluster `home` are healthy.")],
  ["a lone server without etcd", [SILENT], passedOver(say.noEtcd("home"))],
  ["an external database", [ABSENT, ABSENT], passedOver(say.noEtcd("home"))],
  ["one stopped member", [UP, SILENT], DOWN],
  ["only stopped members", [SILENT, SILENT], DOWN],
])("The check of members knows %s", async (_, answers, expected) => {
  const texts = Object.fromEntries(answers.map((text, at) => [`s${at}`, text]));
  expect(
    await runCheck(etcdMembers, [], {
      clusters: [fleetCluster(Object.keys(texts))],
      sessionOf: sessionsPrinting(texts),
    }),
  ).toEqual([expected]);
});

it("Members need a cluster to be checked, and a single k3s server no snapshot", async () => {
  expect(await runCheck(etcdMembers, [])).toEqual([notApplicable(say.noClusterEtcd)]);
  expect(await runCheck(etcdSnapshot, [], { clusters: [fleetCluster(["a"])] })).toEqual([
    notApplicable(say.noClusterEtcd),
  ]);
});

it.each(["kubeadm", "rke2"] as const)("A single %s server needs a snapshot", async (distribution) => {
  const clusters = [{ ...fleetCluster(["a"]), distribution }];
  expect(await runCheck(etcdSnapshot, [], { clusters, sessionOf: sessionsAnswering(() => "none") })).toEqual([
    warning(expect.stringContaining("empty or missing"), expect.stringContaining("snapshot save")),
  ]);
});

it.each([
  [[], "is 1440 min old"],
  [["other"], "is 1440 min old"],
  [["other", "a"], "The run first saves"],
])("If %j save a snapshot, the check says `%s`", async (hosts, text) => {
  const steps = [runStep("b", ["ip"]), ...hosts.map((host) => runStep(host, ["kubeadm-snapshot", "ip"]))];
  const sessionOf = sessionsAnswering((host) => (host === "a" ? null : "seen 0 86400 whole f"));
  expect(await runCheck(etcdSnapshot, steps, { clusters: [fleetCluster(["a", "b"])], sessionOf })).toEqual([
    fine(expect.stringContaining(text)),
  ]);
});
