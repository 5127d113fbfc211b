import { afterAll, describe, expect, it } from "vitest";
import { testPlaces } from "../lab-hosts/places.js";
import { RenumberLab, type RenumberOptions } from "./renumber-lab.js";
import { controlUntil, expectAt, expectSuccess, quickPlan, readJournal } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("recas");
afterAll(remove);

const CASES: Readonly<Record<string, Omit<RenumberOptions, "name" | "places">>> = {
  "three servers and two agents": {},
  "five servers": { servers: 5 },
  "the same subnet": { target: "same-subnet" },
  "host-gw": { backend: "host-gw" },
  "no node-ip": { isPinned: false, agents: 1, ssh: "addresses" },
  "one server with etcd": { servers: 1, agents: 1 },
  "one server with SQLite": { servers: 1, agents: 1, datastore: "sqlite" },
  RKE2: { distribution: "rke2", agents: 1 },
  "an API server, and a kube-proxy that exits": { api: { doesKubeProxyExit: true }, agents: 1 },
};

describe("A cluster is renumbered and rolled back", () => {
  it.each(Object.entries(CASES))("%s", async (_, options) => {
    const lab = await RenumberLab.boot({ name: "case", places, ...options });
    try {
      const writers = lab.given.datastore === "etcd" ? await startWriters(lab) : null;
      const drain = options.api === undefined ? [] : ["--drain"];
      const applied = await lab.apply(await quickPlan(lab), "--log-watch", "0", ...drain).ended;
      expectSuccess(applied);
      expect(readJournal(lab).includes('"kubernetes-not-measured"')).toBe(options.api === undefined);
      await expectAt(lab, "after");

      lab.pointNamesAt("after");
      expectSuccess(await lab.rollback().ended);
      await expectAt(lab, "before");
      expect((await writers?.verdict())?.lost ?? []).toEqual([]);
    } finally {
      await lab.remove();
    }
  });
});

it.each([
  ["k3s", ["restarting-again", "restarted-again"]],
  ["rke2", []],
] as const)(
  "A lone %s server outlives kills after its move, and a client that stays at its old address",
  async (distribution, notes) => {
    const lab = await RenumberLab.boot({ name: "lone", places, distribution, servers: 1, agents: 1 });
    const connect = (tree: "before" | "after"): Promise<string> =>
      lab.sh(
        "gw",
        'systemd-run -q -u "client-$1" sh -c "echo null | openssl s_client -quiet -connect $2:6443"',
        tree,
        lab.node("s1")[tree],
      );
    const clients = (): Promise<string> => lab.sh("gw", "ss -Htn state established dport = 6443 | wc -l");
    try {
      const moved = { entry: "result", like: '"verb":"confirm","record":"[^"]*-p3"', when: "after" } as const;
      expect(await controlUntil(lab, { planPath: await quickPlan(lab) }, moved)).toEqual({ kind: "killed" });
      for (const like of notes)
        expect(await controlUntil(lab, "resume", { entry: "note", like, when: "after" })).toEqual({
          kind: "killed",
        });
      await Promise.all([connect("before"), connect("after")]);
      await expect.poll(clients, { timeout: 30_000 }).toBe("2");
      expectSuccess(await lab.resume("--health-timeout", "90").ended);
      await expectAt(lab, "after");
      expect(await clients()).toBe("1");

      expectSuccess(await lab.rollback("--restart-timeout", "400").ended);
      await expectAt(lab, "before");
      expect(await lab.sh("s1", "cat /var/lib/pointsman/history/*-p3/start-timeout")).toBe("400");
    } finally {
      await lab.remove();
    }
  },
);

it("Network policies return after a late cloud controller, and a slow start raises the time limits", async () => {
  const api = { cloudControllerSeconds: 8 };
  const lab = await RenumberLab.boot({
    name: "late",
    places,
    servers: 1,
    agents: 1,
    datastore: "sqlite",
    api,
  });
  try {
    await lab.sh("s1", "echo 62 >/etc/pointsman-lab/import-seconds");
    await lab.restart("s1");
    const plan = await quickPlan(lab);
    await lab.sh(
      "s1",
      "rm /etc/pointsman-lab/import-seconds; until ss -Hltn | grep -q :10250; do sleep 1; done",
    );
    expectSuccess(await lab.apply(plan, "--log-watch", "0").ended);
    expect(Number(await lab.sh("s1", "cat /var/lib/pointsman/records/*/start-timeout"))).toBeGreaterThan(180);
    await expectAt(lab, "after");
    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
  } finally {
    await lab.remove();
  }
});

it("Three servers put their link below a bridge one after the other, and etcd goes on", async () => {
  const bridged = (address: string): string =>
    `auto lo\niface lo inet loopback\n\nauto br0\niface br0 inet static\n  bridge_ports eth0\n  address ${address}/24\n  gateway 10.10.0.254\n`;
  const lab = await RenumberLab.boot({
    name: "rolling",
    places,
    agents: 0,
    alter: (files) => {
      const plain = files["before/s3/interfaces"] ?? "";
      const trees = [1, 2, 3].flatMap((number) => [
        [`before/s${number}/interfaces`, plain.replace("10.10.0.3", `10.10.0.${number}`)],
        [`after/s${number}/interfaces`, bridged(`10.10.0.${number}`)],
        [`after/s${number}/config.yaml`, files[`before/s${number}/config.yaml`]],
      ]);
      const fleet = files["pointsman.yaml"]
        ?.replace(/\{ net(?:plan|workd): (\w+)\/\w+/g, "{ ifupdown: $1/interfaces")
        .replace("ubuntu", "debian");
      const free =
        "invariants: [{ flow: { from: operator, to: 10.10.0.0/29 }, expect: free, why: a link goes below a bridge }]\n";
      // Left in place, the files of the other formats would differ without being listed.
      const kept = Object.entries(files).filter(([path]) => !/\/net(?:plan|workd?)\//.test(path));
      return { ...Object.fromEntries([...kept, ...trees]), "pointsman.yaml": `${fleet}${free}` };
    },
  });
  try {
    const writers = await startWriters(lab);
    const applied = await lab.apply(await quickPlan(lab), "--log-watch", "0").ended;
    expectSuccess(applied);
    expect(applied.stderr).toMatch(/etcd loses quorum.*Phase 1: confirmed on s1.*Phase 2: applied on s2/s);
    expect(await lab.sh("s2", "ip -4 -br addr show dev br0")).toContain("10.10.0.2/24");
    expect(await lab.isEtcdWhole()).toBe(true);
    expect((await writers.verdict()).lost).toEqual([]);
  } finally {
    await lab.remove();
  }
});

it("A node whose unit has `--node-ip` moves, and comes back also after a later run", async () => {
  const unit = "/etc/systemd/system/k3s-agent.service";
  const flags = (address: string): string =>
    `[Unit]\nAfter=network-online.target\n[Service]\nType=notify\nNotifyAccess=all\nRestart=always\nExecStart=/usr/local/bin/k3s agent --node-ip ${address}\n`;
  const lab = await RenumberLab.boot({
    ...{ name: "flags", places, agents: 1, isPinned: false },
    alter: (files) => ({
      ...files,
      "before/a1/k3s-agent.service": flags("10.10.0.4"),
      "after/a1/k3s-agent.service": flags("10.20.0.4"),
      "pointsman.yaml":
        files["pointsman.yaml"]?.replace(
          "a1/config.yaml }",
          `$&, { k3s: a1/k3s-agent.service, at: ${unit} }`,
        ) ?? "",
    }),
  });
  try {
    const started = "systemctl show -p ExecStart k3s-agent";
    expect(await lab.sh("a1", started)).toContain("--node-ip 10.10.0.4");
    expectSuccess(await lab.apply(await quickPlan(lab), "--log-watch", "0").ended);
    await expectAt(lab, "after");
    const release =
      "cd /var/lib/pointsman; for each in $(ls records); do sh pointsman-host release $each; done";
    for (const { name } of lab.nodes) await lab.sh(name, release);

    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
    expect(await lab.sh("a1", started)).toContain("--node-ip 10.10.0.4");
  } finally {
    await lab.remove();
  }
});
