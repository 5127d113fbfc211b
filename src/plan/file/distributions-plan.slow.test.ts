import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { ok, writeOutSnapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { changeLive, edit } from "#workspace/index.js";
import { type Files, planFiles, withFiles } from "../../../test/builders/plan-files.js";
import { renumberedCluster } from "../../../test/builders/renumbered-cluster.js";
import { planOpened } from "../../commands/plan/plan.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";

/** The operations of one host, phase by phase. */
function stepsOf({ file }: PlanResult, host: string): readonly string[] {
  return (file?.phases ?? [])
    .flatMap(({ steps }) => steps.filter((step) => step.host === host))
    .map(({ operations }) => operations.map(({ operation }) => operation.kind).join(" "));
}

function expectProved({ file, outcome }: PlanResult): void {
  if (file === null) throw new Error(`expected a plan, found ${JSON.stringify(outcome).slice(0, 1500)}`);
  const read = parsePlanFile(renderPlanFile(file), "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  expect(reprovePlan(read.value).kind).toBe("proved");
  expect(file.caveats?.filter(({ kind }) => kind === "way-back")).toEqual([]);
}

/** The result of `plan --change` for the files in `before`, or for the hosts in the `state` directory if there is one. */
function planChange(files: Files): PlanResult {
  return withFiles(files, (folder) => {
    const at = (name: string): string => join(folder, name);
    const fleet = { kind: "fleet", file: at("pointsman.yaml"), tree: at("before"), nix: "never" } as const;
    const edited = edit({ from: fleet, change: at("change.yaml") });
    if (!edited.ok || edited.value.after === null) throw new Error("expected edits");
    const booted = { ...edited.value.details, before: edited.value.before, after: edited.value.after };
    const ends = existsSync(at("state")) ? changeLive(at("state"), booted) : ok(booted);
    if (!ends.ok) throw new Error(ends.error.message);
    const planned = planOpened(ends.value, {
      ...{ names: { from: "before", to: "after" }, strategy: "auto", version: "0" },
    });
    if (!planned.ok) throw new Error(planned.error.message);
    return planned.value;
  });
}

const SERVER = [
  "etcd-certificates",
  "address-add route-replace",
  "etcd-urls address-last etcd-restart",
  "etcd-urls",
  "address-delete",
];
const AGENT = ["address-add route-replace", "address-last owner-acts", "address-delete"];

describe("New addresses for the nodes", () => {
  it("are refused if a worker leaves the subnet that static pod routes need", () => {
    const after = (node: number): string => `10.${node - 1}.0.${node}`;
    const files = {
      ...renumberedCluster({ servers: 1, agents: 1, backend: "none", distribution: "kubeadm", after }),
    };
    for (const tree of ["before", "after"])
      files[`${tree}/a1.network`] += "[Route]\nDestination=10.42.0.0/24\nGateway=10.0.0.1\n";
    expect(planFiles(files).outcome).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("one subnet"),
    });
  });

  it("use the same steps for kubeadm as for k3s", () => {
    const result = planFiles(
      renumberedCluster({ servers: 3, agents: 1, backend: "vxlan", distribution: "kubeadm" }),
    );
    expectProved(result);
    expect([stepsOf(result, "s2"), stepsOf(result, "a1")]).toEqual([SERVER, AGENT]);
  });

  it("restart a server without etcd at its `node-ip`, which is not on its default route's link", () => {
    const side = (tree: string, address: string): Files => ({
      [`${tree}/wan.network`]: "[Match]\nName=eth0\n[Network]\nAddress=192.0.2.2/24\nGateway=192.0.2.1\n",
      [`${tree}/lan.network`]: `[Match]\nName=eth1\n[Network]\nAddress=${address}/24\n`,
      [`${tree}/config.yaml`]: `node-ip: ${address}\nflannel-backend: none\n`,
    });
    const result = planFiles({
      "pointsman.yaml": `version: 1
name: one
hosts: { s1: { role: node, os: debian, configuration: [{ networkd: wan.network }, { networkd: lan.network }, { k3s: config.yaml }] } }
clusters: { c: { servers: [s1] } }
`,
      ...side("before", "10.0.0.1"),
      ...side("after", "10.1.0.1"),
    });
    expectProved(result);
    expect(stepsOf(result, "s1").join(" ")).toBe(
      "address-add address-last owner-acts second-restart address-delete",
    );
    const stages = result.outcome.kind === "proved" ? (result.outcome.change.changes[0]?.stages ?? []) : [];
    const addresses = stages.flatMap((stage) => nodeAddressOf(stage) ?? []).map(formatIp);
    expect(addresses).toEqual(["10.0.0.1", "10.0.0.1", "10.0.0.1", "10.1.0.1", "10.1.0.1"]);
  });

  it("leave out the pod network that live hosts of RKE2 have", () => {
    const cluster = { servers: 3, agents: 1, backend: "vxlan" } as const;
    // Canal is flannel: its links and entries are those that k3s has.
    const canal = writeOutSnapshot(planFiles(renumberedCluster(cluster)).change.before.snapshot);
    const state = [...renderSnapshot(canal)].filter(([path]) => !path.endsWith("owners.json"));
    const result = planChange({
      ...renumberedCluster({ ...cluster, distribution: "rke2" }),
      ...Object.fromEntries(state.map(([path, text]) => [`state/${path}`, text])),
      "change.yaml":
        "version: 1\nchanges:\n  - hosts: cluster=c\n    renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }\n    gateway: 10.1.0.254\n",
    });
    expectProved(result);
    expect([stepsOf(result, "s2"), stepsOf(result, "a1")]).toEqual([SERVER, AGENT]);
  });
});

describe("Three servers of RKE2 that move to a subnet behind another router", () => {
  const hosts = ["r1", "r2", "r3"];
  const filesOf = (distribution: string): Files => ({
    "pointsman.yaml": `version: 1
name: rke2
hosts:
${hosts.map((host) => `  ${host}: { role: node, os: debian, configuration: [{ networkd: ${host}/10.network }${distribution === "rke2" ? `, { k3s: ${host}/config.yaml }` : ""}] }`).join("\n")}
segments: { lan: { ports: [${hosts.map((host) => `{ host: ${host}, link: ens192 }`)}] } }
clusters: { c: { distribution: ${distribution}, servers: [${hosts}] } }
`,
    "change.yaml":
      "version: 1\nchanges:\n  - hosts: cluster=c\n    renumber: { from: 10.20.0.0/24, to: 172.16.5.0/24 }\n    gateway: 172.16.5.1\n",
    ...Object.fromEntries(
      hosts.flatMap((host, index) => [
        [
          `before/${host}/10.network`,
          `[Match]\nName=ens192\n\n[Network]\nAddress=10.20.0.1${index + 1}/24\nGateway=10.20.0.1\n`,
        ],
        [
          `before/${host}/config.yaml`,
          `${index === 0 ? "" : "server: https://10.20.0.11:9345\n"}advertise-address: 10.20.0.1${index + 1}\ntls-san: [rke2.example.org, 10.20.0.11]\ncni: canal\n`,
        ],
      ]),
    ),
  });

  it("go one by one, and their files are those of RKE2", () => {
    const result = planChange(filesOf("rke2"));
    expectProved(result);
    expect(hosts.map((host) => stepsOf(result, host))).toEqual([SERVER, SERVER, SERVER]);
    expect(result.file?.files?.filter(({ dialect }) => dialect === "k3s").map(({ at }) => at)).toEqual(
      hosts.map(() => "/etc/rancher/rke2/config.yaml"),
    );
    expect(result.change.after.tree?.read("r2/config.yaml")).toBe(
      "server: https://172.16.5.11:9345\nadvertise-address: 172.16.5.12\ntls-san: [rke2.example.org, 172.16.5.11]\ncni: canal\n",
    );
  });

  it("get no guarantee with `distribution: other`", () => {
    const result = planChange(filesOf("other"));
    expect(stepsOf(result, "r1").join(" ")).toBe("address-add route-replace address-delete");
    expect(result.caveats).toContainEqual({
      kind: "distribution",
      message: expect.stringContaining("distribution is not known"),
      notCovered: expect.stringContaining("the cluster"),
    });
  });
});
