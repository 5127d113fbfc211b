import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { testPlaces } from "../lab-hosts/places.js";
import { kubectl } from "./api-server.js";
import type { RenumberLab } from "./renumber-lab.js";
import { bootStock, expectServing, listNotes, PODS, planLive } from "./stock-lab.js";
import { controlUntil, expectSuccess, ROLLED_BACK, readJournal } from "./trials.js";

const { places, remove } = testPlaces("stock");
afterAll(remove);

const ROUTE = "10.60.0.0/16";
const ADD_ROUTE = `hosts: role=node, routes: { add: [${ROUTE} via 10.10.0.254] }`;
const REBOOT = ["--reboot", "all", "--log-watch", "0", "--no-sync"];
const STEPS = ["cordoned", "boot-begun", "uncordoned", "boot-passed", "boot-given-up"];
const MANIFESTS = "/var/lib/rancher/k3s/server/manifests";

let lab: RenumberLab;

function putManifest(host: string, path: string, text: string): Promise<string> {
  return lab.sh(host, 'mkdir -p "$(dirname "$1")"; echo "$2" >"$1"', `${MANIFESTS}/${path}`, text);
}

function routes(): Promise<readonly string[]> {
  return Promise.all(lab.nodes.map(({ name }) => lab.sh(name, `ip route show ${ROUTE} | cut -d ' ' -f 1`)));
}

describe("One stock node", () => {
  const BEFORE = ["10.10.0.1"];
  const ALONE = [...REBOOT, "--accept", "reboot-s1-quorum"];

  beforeAll(async () => {
    lab = await bootStock({ name: "one", places, servers: 1, agents: 0, datastore: "sqlite" });
    return () => lab.remove();
  });
  beforeEach(() => expectServing(lab, BEFORE));

  it("applies its manifests again at each start, also those in a subfolder", async () => {
    const map = (name: string) =>
      `{ apiVersion: v1, kind: ConfigMap, metadata: { name: ${name} }, data: { pool: old } }`;
    const pools = () =>
      kubectl(lab, "get", "configmaps", "-o", "jsonpath={range .items[*]}{.metadata.name}={.data.*};{end}");
    const traefik = ["-n", "kube-system", "service/traefik"];
    await putManifest("s1", ".hidden.yaml", map("hidden"));
    await putManifest("s1", "notes.txt", map("text"));
    for (const path of ["skipped.yaml", "top.yaml", "sub/deep.yml"])
      await putManifest("s1", path, map(path.replace(/^.*\/|\..*$/g, "")));
    await expect.poll(pools, PODS).toBe("deep=old;skipped=old;top=old;");

    for (const name of ["deep", "skipped", "top"])
      await kubectl(lab, "patch", "configmap", name, "-p", '{"data":{"pool":"new"}}');
    await kubectl(lab, "annotate", "configmap", "top", "own=kept");
    await kubectl(lab, "patch", ...traefik, "-p", '{"spec":{"sessionAffinity":"ClientIP"}}');
    await putManifest("s1", "skipped.yaml.skip", "");
    // Once this is there, a whole pass has left the others alone.
    await putManifest("s1", "zz.yaml", map("zz"));
    await expect.poll(pools, PODS).toBe("deep=new;skipped=new;top=new;zz=old;");

    await lab.restart("s1");
    await expect.poll(pools, PODS).toBe("deep=old;skipped=new;top=old;zz=old;");
    expect(await kubectl(lab, "get", "configmap/top", "-o", "jsonpath={.metadata.annotations.own}")).toBe(
      "kept",
    );
    expect(await kubectl(lab, "get", ...traefik, "-o", "jsonpath={.spec.sessionAffinity}")).toBe("ClientIP");
    await lab.sh("s1", `cd ${MANIFESTS}; rm -r sub top.yaml zz.yaml skipped.*`);
  });

  it("passes a trial boot with its cluster DNS", async () => {
    expectSuccess(await lab.apply((await planLive(lab, ADD_ROUTE)).path, ...ALONE).ended);

    expect(readJournal(lab)).toContain("cluster DNS at 10.43.0.10");
    expect(listNotes(lab, ...STEPS)).toEqual([
      "cordoned s1",
      "boot-begun s1",
      "uncordoned s1",
      "boot-passed s1",
    ]);
    expect(await routes()).toEqual([ROUTE]);
    await expectServing(lab, BEFORE);
    expectSuccess(await lab.rollback("--no-sync").ended);
  });

  it("completes a run whose controller was killed in the drain", async () => {
    const planPath = (await planLive(lab, ADD_ROUTE)).path;
    const work = { planPath, reboots: "all", accepted: ["reboot-s1-quorum"] } as const;
    const kill = { entry: "note", like: '"what":"evicted".*coredns', when: "after" } as const;
    expect(await controlUntil(lab, work, kill)).toEqual({ kind: "killed" });

    expectSuccess(await lab.resume("--no-sync").ended);

    expect(listNotes(lab, "boot-passed")).toEqual(["boot-passed s1"]);
    await expectServing(lab, BEFORE);
    expectSuccess(await lab.rollback("--no-sync").ended);
  });

  it("boots its old files if the new ones leave it without cluster DNS", async () => {
    const spoil = `if grep -rqs ${ROUTE} /etc/netplan; then iptables -t raw -A PREROUTING -p udp --dport 53 -j DROP; fi`;
    const unit = `[Service]\nType=oneshot\nExecStart=sh -c '${spoil}'\n[Install]\nWantedBy=multi-user.target`;
    await lab.sh("s1", 'echo "$1" >/etc/systemd/system/spoil.service; systemctl enable spoil', unit);
    onTestFinished(async () => void (await lab.sh("s1", "systemctl disable spoil")));

    const applied = await lab.apply((await planLive(lab, ADD_ROUTE)).path, ...ALONE, "--health-timeout", "60")
      .ended;

    expectSuccess(applied, ROLLED_BACK);
    expect(listNotes(lab, "take-all-back").join()).toMatch(/after the reboot of `s1`.*cluster DNS/);
    expect(listNotes(lab, ...STEPS)).toEqual([
      "cordoned s1",
      "boot-begun s1",
      "uncordoned s1",
      "boot-given-up s1",
    ]);
    expect(await routes()).toEqual([""]);
    await expectServing(lab, BEFORE);
  });

  it("gets a new address with `--drain`", async () => {
    const { path } = await planLive(
      lab,
      "hosts: [s1], renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.254",
    );

    expectSuccess(await lab.apply(path, "--drain", "--log-watch", "0", "--no-sync").ended);

    expect(listNotes(lab, ...STEPS)).toEqual(["cordoned s1", "uncordoned s1"]);
    await expectServing(lab, ["10.20.0.1"]);
  });
});

/** One replica that only `s2` may run, as if it had a local volume. */
const PINNED = `apiVersion: apps/v1
kind: Deployment
metadata: { name: pinned }
spec:
  selector: { matchLabels: { app: pinned } }
  template:
    metadata: { labels: { app: pinned } }
    spec:
      nodeSelector: { kubernetes.io/hostname: s2 }
      containers: [{ name: web, image: busybox, command: [busybox, httpd, -f, -h, /media] }]
---
{ apiVersion: v1, kind: Service, metadata: { name: pinned }, spec: { selector: { app: pinned }, ports: [{ port: 80 }] } }`;

describe("Three stock nodes", () => {
  const BEFORE = ["10.10.0.1", "10.10.0.2", "10.10.0.3"];

  beforeAll(async () => {
    lab = await bootStock({ name: "three", places, servers: 3, agents: 0 });
    return () => lab.remove();
  });
  beforeEach(() => expectServing(lab, BEFORE));

  it("pass their trial boots, and only the one that a pod waits for is uncordoned before its tests", async () => {
    await putManifest("s1", "pinned.yaml", PINNED);
    const ready = () => kubectl(lab, "get", "deployments", "-o", "jsonpath={..readyReplicas}");
    await expect.poll(ready, PODS).toBe("1");

    expectSuccess(await lab.apply((await planLive(lab, ADD_ROUTE)).path, ...REBOOT).ended);

    expect(listNotes(lab, ...STEPS)).toEqual([
      ...["cordoned s1", "boot-begun s1", "boot-passed s1", "uncordoned s1"],
      ...["cordoned s2", "boot-begun s2", "uncordoned s2", "boot-passed s2"],
      ...["cordoned s3", "boot-begun s3", "boot-passed s3", "uncordoned s3"],
    ]);
    expect(readJournal(lab)).toContain("Service default/pinned");
    expect(listNotes(lab, "workloads-gone").join()).not.toContain("pinned");
    expect(await routes()).toEqual([ROUTE, ROUTE, ROUTE]);
    await expectServing(lab, BEFORE);
    expectSuccess(await lab.rollback("--no-sync").ended);
  });

  it("give one a new address, at which kube-proxy ends k3s once and which Traefik's Service follows", async () => {
    const { path, text } = await planLive(lab, "hosts: [s2], renumber: { from: 10.10.0.2, to: 10.10.0.102 }");
    expect(text).not.toMatch(/traefik/i);

    expectSuccess(await lab.apply(path, "--log-watch", "0", "--no-sync").ended);

    expect(await lab.sh("s2", "journalctl -q -b -u k3s | grep -c 'fatal.*NodeIPs'")).toBe("1");
    await expectServing(lab, ["10.10.0.1", "10.10.0.102", "10.10.0.3"]);
    expect(await lab.isEtcdWhole()).toBe(true);
    expectSuccess(await lab.rollback("--no-sync").ended);
    await expectServing(lab, BEFORE);
  });
});
