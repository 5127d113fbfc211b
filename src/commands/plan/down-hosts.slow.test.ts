import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { downSiteFiles, nodeFile, saveSnapshot } from "../../../test/builders/down-site.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { runHere } from "../../../test/cli/in-process.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

const ROUTE = "routes: { add: [{ to: 10.50.0.0/24, via: 10.10.0.1 }] }";
const ON_A1 = `{ hosts: [a1], ${ROUTE} }`;
const ON_NODES = `{ hosts: role=node, ${ROUTE} }`;
const ROUTE_LINES = "\n[Route]\nDestination=10.50.0.0/24\nGateway=10.10.0.1\n";

function site(down: readonly string[], more: Readonly<Record<string, string>> = {}): string {
  const folder = saveFiles({ ...downSiteFiles(), ...more });
  saveSnapshot(folder, "state", down);
  return folder;
}

async function planIn(folder: string, ...args: readonly string[]) {
  const common = ["plan", "--fleet", "pointsman.yaml", "--snapshot", "state", "--no-nix"];
  const answer = await runHere(folder, [...common, ...args, "-o", "plan.json"]);
  const text = `${answer.stdout}${answer.stderr}`.replace(/\s+/g, " ");
  const plan = answer.code === 0 ? JSON.parse(readFileSync(join(folder, "plan.json"), "utf8")) : null;
  const hosts = plan?.files.map((file: { host: string }) => file.host);
  return { code: answer.code, text, plan, hosts };
}

function planEntry(folder: string, entry: string, ...args: readonly string[]) {
  writeFiles(folder, { "change.yaml": `version: 1\nchanges:\n  - ${entry}\n` });
  return planIn(folder, "--change", "change.yaml", ...args);
}

async function expectProved(folder: string): Promise<void> {
  const { code, stdout } = await runHere(folder, ["prove", "plan.json", "--fleet", "pointsman.yaml"]);
  expect(stdout).toContain("The checkout matches the plan");
  expect(code).toBe(0);
}

describe("A host that is down and that the change does not touch", () => {
  it.each(["a2", "s3", "pc"])("does not stop the plan, which names it: %s", async (host) => {
    const folder = site([host]);
    const { text, plan } = await planEntry(folder, ON_A1, "--strict");
    expect(text).toMatch(new RegExp(`^Proved: 1 host changes .* Not covered: ${host} \\(down\\)`));
    expect(plan.down).toMatchObject([{ host, isLeftOut: false, onReturn: { result: "works" } }]);
    expect(plan.down[0].etcdOf).toBe(host === "s3" ? "home" : undefined);
    await expectProved(folder);
  });

  it("brings no error with it if the other nodes route to its pods", async () => {
    const server = "cluster-init: true\nnode-ip: 10.10.0.11\nflannel-backend: host-gw\n";
    const joining = (host: number) =>
      `server: https://10.10.0.11:6443\nnode-ip: 10.10.0.${host}\nflannel-backend: host-gw\n`;
    const files = { "s1/config.yaml": server, "s2/config.yaml": joining(12), "s3/config.yaml": joining(13) };
    const { text, plan } = await planEntry(site(["a2"], files), ON_A1);
    expect(text).toMatch(/^Proved:/);
    expect(plan.unmended).toBeUndefined();
  });

  it("has an unknown return if its address comes from DHCP", async () => {
    const folder = site(["a2"]);
    writeFiles(folder, {
      "a2/10-lan.network": "[Match]\nName=eth0\n\n[Network]\nDHCP=ipv4\n",
      "a2/config.yaml": "server: https://10.10.0.11:6443\n",
    });
    const { plan } = await planEntry(folder, ON_A1);
    expect(plan.down).toMatchObject([{ addresses: [], onReturn: { result: "unknown" } }]);
    const touching = await planEntry(folder, "{ hosts: [a1, a2], dhcp: false }");
    expect(touching.code).not.toBe(0);
    expect((await planEntry(folder, ON_NODES)).text).toContain("--leave-out a2");
  });

  it("gets a warning if it joins through an address that the change removes", async () => {
    const { text } = await planEntry(
      site(["a2"]),
      "{ renumber: { s1: 10.10.0.41 } }",
      "--accept",
      "10.10.0.11",
    );
    expect(text).toContain("a2 joins its cluster through 10.10.0.11, which the change removes.");
  });

  it("is named in the plan if the change cuts it off, which --strict refuses", async () => {
    const entry = "{ hosts: [gw], renumber: { from: 10.20.0.0/24, to: 10.21.0.0/24 } }";
    const { text, plan } = await planEntry(site(["pc"]), entry);
    expect(text).toContain("When pc returns with the old config, this change will cause problems.");
    expect(plan.down[0].onReturn).toMatchObject({ result: "broken" });
    expect(plan.down[0].onReturn.lost).toContainEqual({ from: "pc", to: "10.10.0.11" });
    expect((await planEntry(site(["pc"]), entry, "--strict")).code).toBe(3);
  });
});

describe("A host that is down and needed", () => {
  it.each([
    [["gw"], ON_A1, /gw does not answer, and the traffic from \w+ to [\d.]+ goes through it/],
    [["s2", "s3"], ON_A1, /s2, s3 do not answer, and cluster home needs them: etcd has no quorum/],
    [["s3"], "{ renumber: { s2: 10.10.0.32 } }", /etcd has to do without s3.*lose quorum/],
    [["s3"], "{ hosts: [s1], dns: { servers: [10.10.0.1] } }", /s3 does not answer.*take s1 down too/],
  ])("refuses the plan with the reason: %j, %s", async (down, entry, reason) => {
    const { code, text } = await planEntry(site(down), entry);
    expect(text).toMatch(reason);
    expect(code).toBe(3);
  });

  it("is no longer needed for traffic that an invariant exempts", async () => {
    const fleet = JSON.parse(downSiteFiles()["pointsman.yaml"] ?? "");
    const more = {
      "a1/10-lan.network": nodeFile(21, "\n[Route]\nDestination=10.8.0.0/24\nGateway=10.10.0.22\n"),
    };
    const entry = `{ hosts: [s1], ${ROUTE} }`;
    expect((await planEntry(site(["a2"], more), entry)).text).toMatch(
      /from a1 to 10\.8\.0\.\d+ goes through/,
    );
    const invariants = [{ flow: { from: "a1", to: "10.8.0.0/24" }, expect: "free", why: "a VPN on a2" }];
    const exempt = { ...more, "pointsman.yaml": JSON.stringify({ ...fleet, invariants }) };
    expect((await planEntry(site(["a2"], exempt), entry)).code).toBe(0);
  });
});

describe("A change that touches a host that is down", () => {
  it.each([ON_NODES, "{ renumber: { a1: 10.10.0.22 } }"])(
    "is refused, and not as drift: %s",
    async (entry) => {
      const { code, text } = await planEntry(site(["a2"]), entry, "--guarded");
      expect(code).toBe(3);
      expect(text).toContain("--leave-out a2");
      expect(text).not.toContain("drift");
    },
  );

  it("changes the others with --leave-out, also if the snapshot still has the host", async () => {
    for (const down of [["a2"], []]) {
      const folder = site(down);
      const { plan, hosts } = await planEntry(folder, ON_NODES, "--leave-out", "a2");
      expect(hosts).toEqual(["a1", "s1", "s2", "s3"]);
      expect(plan.down).toMatchObject([
        { host: "a2", isLeftOut: true, addresses: ["10.10.0.22"], files: [] },
      ]);
      await expectProved(folder);
    }
  });

  it("says what a host that keeps a smaller MTU will lose", async () => {
    const entry = "{ hosts: segment=lan, segment: lan, mtu: 9000 }";
    const { plan } = await planEntry(site(["a2"]), entry, "--leave-out", "a2");
    expect(plan.down[0].onReturn).toMatchObject({ result: "broken", findings: [{ rule: "mtu-differs" }] });
  });

  it("leaves the host out of edited files, with or without a snapshot", async () => {
    const edited = {
      "a1/10-lan.network": nodeFile(21, ROUTE_LINES),
      "a2/10-lan.network": nodeFile(22, ROUTE_LINES),
    };
    const folder = site(["a2"]);
    writeFiles(join(folder, "new"), { ...downSiteFiles(), ...edited });
    const ends = ["--from", ".", "--to", "new"];
    expect((await planIn(folder, ...ends)).text).toContain("--leave-out a2");
    const { plan, hosts } = await planIn(folder, ...ends, "--leave-out", "a2");
    expect(hosts).toEqual(["a1"]);
    expect(plan.down[0].files).toMatchObject([{ path: "a2/10-lan.network" }]);
    await expectProved(folder);
    const ofFiles = ["plan", "--fleet", "pointsman.yaml", ...ends, "--leave-out", "a2", "-o", "plan.json"];
    expect((await runHere(folder, ofFiles)).stdout).toMatch(/^Proved: 1 host changes/);
    await expectProved(folder);
  });

  it("counts files that only a guarded step writes, and says how the host gets them", async () => {
    const pathOf = (host: string) => `${host}/keepalived/keepalived.conf`;
    const withRouterId = (id: number) => {
      const text = `vrrp_instance lan {\n  interface eth0\n  virtual_router_id ${id}\n  virtual_ipaddress {\n    10.10.0.9/24\n  }\n}\n`;
      return Object.fromEntries(["s1", "a1", "a2"].map((host) => [pathOf(host), text]));
    };
    const folder = site(["a2"], withRouterId(51));
    writeFiles(join(folder, "new"), { ...downSiteFiles(), ...withRouterId(52) });
    const ends = ["--from", ".", "--to", "new", "--guarded"];
    const refusal = await planIn(folder, ...ends);
    expect(refusal).toMatchObject({ code: 3, text: expect.stringContaining("--leave-out a2") });
    const { plan, text } = await planIn(folder, ...ends, "--leave-out", "a2");
    expect(text).toContain("To update a2 then");
    expect(plan.down).toMatchObject([{ guardedFiles: [pathOf("a2")], onReturn: { result: "unknown" } }]);
    await expectProved(folder);
    const back = site([], withRouterId(51));
    writeFiles(join(back, "new"), { ...downSiteFiles(), ...withRouterId(52) });
    const again = await planIn(back, ...ends);
    expect(again.plan.guarded.batches.flat()).toContainEqual(expect.objectContaining({ host: "a2" }));
  });

  it("refuses a name that is no host", async () => {
    const { code, text } = await planEntry(site([]), ON_NODES, "--leave-out", "a3");
    expect(text).toContain("Cannot leave out `a3`: the fleet file has no such host.");
    expect(code).toBe(64);
  });
});
