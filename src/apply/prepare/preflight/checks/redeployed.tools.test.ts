import { afterAll, beforeAll, expect, it } from "vitest";
import { type HostReach, hostId, ok } from "#model/index.js";
import { StandInHost } from "../../../../../test/host-program/stand-in-host.js";
import { ApiServer } from "../../../../../test/kubernetes/api-server.js";
import { placeOf } from "../../../../../test/kubernetes/options.js";
import { definition } from "../../../../../test/kubernetes/pinning-objects.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { redeployed } from "./redeployed.js";

const server = new ApiServer();
const FOLDER = "var/lib/rancher/k3s/server/manifests";
const ADDON = "k3s.cattle.io/v1, Kind=Addon";

const ownedBy = (kind: string, name: string) => ({
  "objectset.rio.cattle.io/owner-gvk": kind,
  "objectset.rio.cattle.io/owner-name": name,
});
const releasedAs = (name: string) => ({
  "meta.helm.sh/release-name": name,
  "meta.helm.sh/release-namespace": "default",
});
const chart = (name: string, spec: object, annotations = {}) => ({
  ...{ apiVersion: "helm.cattle.io/v1", kind: "HelmChart" },
  ...{ metadata: { name, namespace: "kube-system", annotations }, spec },
});

const ANNOTATIONS = {
  "of-file": ownedBy(ADDON, "pools"),
  "of-other-controller": ownedBy("fleet.cattle.io/v1alpha1, Kind=Bundle", "pools"),
  "of-nobody": {},
  "of-chart": releasedAs("vip"),
  "of-paused-chart": releasedAs("paused"),
  "of-helm": releasedAs("elsewhere"),
};

beforeAll(async () => {
  await server.open();
  const maps = Object.entries(ANNOTATIONS).map(([name, annotations]) => ({
    ...{ apiVersion: "v1", kind: "ConfigMap" },
    metadata: { name, namespace: "default", annotations },
  }));
  await server.write(maps, false);
});

afterAll(() => server.close());

/** A server with these files, whose `k3s kubectl` asks the real API server. */
function openServer(...files: readonly string[]): StandInHost {
  const host = new StandInHost();
  host.standIn("k3s", `shift; exec ${placeOf("kubectl")} ${server.kubectl.slice(1).join(" ")} "$@"`);
  for (const file of files) host.write(file.includes("server/") ? file : `${FOLDER}/${file}`, "");
  return host;
}

/** The findings for a run that changes one ConfigMap. */
async function check(name: keyof typeof ANNOTATIONS, hosts: readonly StandInHost[], unit = "k3s") {
  const reach: HostReach = {
    open: async (host) =>
      ok({
        host,
        close: async () => {},
        run: async ({ words }) => {
          const answer =
            hosts[Number(host.slice(1))]?.run(words.slice(words.indexOf("kube")).join(" ")) ?? "";
          return { kind: "ended", code: Number.parseInt(answer, 10), stdout: answer.slice(2), stderr: "" };
        },
      }),
  };
  const servers = hosts.map((_, index) => ({ host: hostId(`s${index}`), unit }));
  const objects = [{ resource: "configmap", namespace: "default", name }];
  return runCheck(redeployed, [], { reach, replacedObjects: [{ servers, objects }] });
}

it.each(["pools.yaml", "lb/a/b/c/d/pools.lan.YML", "pools.json"])(
  "A run stops if any server would apply %s again",
  async (file) => {
    expect(await check("of-file", [openServer(), openServer(file)])).toMatchObject([
      {
        outcome: "failed",
        host: "s1",
        waiver: "redeployed:pools",
        hint: expect.stringContaining(`${file}.skip`),
      },
    ]);
  },
);

it("A run stops for a manifest in another data directory, or behind a link", async () => {
  const [moved, linked] = [openServer("data/server/manifests/pools.yaml"), openServer("other.yaml")];
  moved.write("etc/rancher/k3s/config.yaml", `data-dir: ${moved.at("data")}\n`);
  linked.write("git/pools.yaml", "");
  linked.link(`${FOLDER}/git`, linked.at("git"));
  expect(await check("of-file", [moved, linked])).toMatchObject([
    { outcome: "failed" },
    { outcome: "failed" },
  ]);
});

it("A run goes ahead once every server skips the file", async () => {
  const skipping = () => openServer("lb/pools.yaml", "pools.yaml.skip");
  const outcomes = async (second: StandInHost) =>
    (await check("of-file", [skipping(), second])).map(({ outcome }) => outcome);
  expect(await outcomes(openServer("pools.yaml"))).toEqual(["warning", "failed"]);
  expect(await outcomes(skipping())).toEqual(["warning", "warning"]);
});

it.each([
  ["of-file", ["pools.yaml.bak", ".pools.yaml", "pools-old.yaml"]],
  ["of-other-controller", ["pools.yaml"]],
  ["of-nobody", ["pools.yaml"]],
  ["of-helm", []],
] as const)("A run goes ahead for an object %s, with the files %j", async (name, files) => {
  expect(await check(name, [openServer(...files)])).toEqual([]);
});

it("A run stops for the release of a HelmChart, unless its controller leaves that alone", async () => {
  await server.write([definition("HelmChart", "helm.cattle.io", "Namespaced")], false);
  const hosts = [openServer()];
  await expect.poll(() => hosts[0]?.run("kube run k3s deployers helmcharts"), { timeout: 60_000 }).toBe("0");
  const target = { targetNamespace: "default" };
  const paused = chart("paused", target, { "helmcharts.helm.cattle.io/unmanaged": "" });
  await server.write([chart("vip", target), paused, chart("elsewhere", {})], false);
  expect(await check("of-chart", hosts)).toMatchObject([
    { outcome: "failed", waiver: "redeployed:kube-system/vip" },
  ]);
  expect(await check("of-paused-chart", hosts)).toMatchObject([{ outcome: "warning" }]);
  expect(await check("of-helm", hosts)).toEqual([]);
});

it("A server that cannot tell stops the run, and kubeadm is not asked", async () => {
  const silent = openServer();
  silent.standIn("k3s", "echo refused; exit 1");
  expect(await check("of-nobody", [silent])).toMatchObject([{ waiver: "unanswered:redeployed:s0" }]);
  expect(await check("of-nobody", [silent, openServer()])).toEqual([]);
  silent.standIn("kubectl", "exit 1");
  expect(await check("of-nobody", [silent], "kubelet")).toEqual([]);
});
