import { execFileSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Finding } from "#checks/index.js";
import { formatSource } from "#model/index.js";
import { readAcceptOptions } from "../builders/accept-all.js";
import { wrapped } from "../builders/wrapped.js";
import { ROOT } from "../repository/root.js";
import { type Answer, runHere } from "./in-process.js";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-pull-"));
  cpSync(join(ROOT, "examples", "control-plane"), folder, { recursive: true });
  const who = "-c user.name=test -c user.email=test@example.invalid";
  execFileSync("sh", ["-c", `git init -q && git add . && git ${who} commit -qm base`], { cwd: folder });
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function plan(...options: readonly string[]): Promise<Answer> {
  return runHere(folder, ["plan", "--from", "git:HEAD", "--to", ".", ...options]);
}

async function findingsOf(rule: string): Promise<readonly Finding[]> {
  const findings: readonly Finding[] = JSON.parse(
    (await runHere(folder, ["check", "--json"])).stdout,
  ).findings;
  return findings.filter((finding) => finding.rule === rule);
}

function replace(path: string, old: string, young: string): void {
  writeFileSync(join(folder, path), readFileSync(join(folder, path), "utf8").replaceAll(old, young));
}

function tellServers(line: string): void {
  for (const server of ["s1", "s2", "s3"]) appendFileSync(join(folder, server, "config.yaml"), `${line}\n`);
}

describe("A fleet of files", () => {
  it("does not know which host holds its virtual address, but knows that another address is unowned", async () => {
    replace("pointsman.yaml", "agents: [a1]", "agents: [a1], vip: 10.10.0.100");
    const verdictTo = async (to: string): Promise<unknown> =>
      JSON.parse((await runHere(folder, ["trace", "a1", to, "--json"])).stdout).verdict;
    expect([await verdictTo("10.10.0.100"), await verdictTo("10.10.0.101")]).toEqual(["unknown", "lost"]);
    const { stdout } = await runHere(folder, ["matrix", "--to", "10.10.0.100"]);
    expect(stdout).toContain("is the virtual IP");
  });

  it("does not blame a device for what the fleet file says of a node", async () => {
    replace("a1/10-lan.network", "Gateway=10.10.0.1", "");
    replace("s2/config.yaml", "node-ip: 10.10.0.12", "node-ip: 10.10.0.22");
    const { stdout } = await runHere(folder, ["check", "--verbose"]);
    expect(stdout).toContain("WARNING flannel-link-missing (s2)");
    expect(stdout).toContain("a1 has no default route");
    expect(stdout).toContain("flannel-link-missing (a1)");
    expect(stdout).not.toMatch(/unreadable-input|flannel-link-missing \(gw/);
  });

  it("is the start of a change if only its fleet file is named", async () => {
    const change = "version: 1\nchanges:\n  - { hosts: a1, routes: { add: [10.9.0.0/16 via 10.10.0.1] } }\n";
    writeFileSync(join(folder, "route.yaml"), change);
    const words = ["plan", "--fleet", "../pointsman.yaml", "--change", "../route.yaml"];
    expect(await runHere(join(folder, "s1"), words)).toMatchObject({ code: 0 });
  });
});

describe("A plan for a pull request", () => {
  it("names the files that differ only in unchecked parts", async () => {
    appendFileSync(join(folder, "s2", "10-lan.network"), "Description=uplink\n");
    const { code, stdout } = await plan();
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Nothing to do.*will not be written:\n {2}- \S*10-lan.network on s2\n/s);
  });

  it("refuses a pod network that the nodes' slices are not in, unless it is told to go on", async () => {
    tellServers("cluster-cidr: 10.52.0.0/16");
    const { code, stdout } = await plan();
    expect(code).toBe(3);
    expect(stdout).toMatch(wrapped("`home` changes from `10.42.0.0/16` to `10.52.0.0/16`"));
    expect((await plan(...readAcceptOptions(stdout))).stdout).toContain("Proved");
  });

  it("refuses a backend for only one server", async () => {
    appendFileSync(join(folder, "s2", "config.yaml"), "flannel-backend: host-gw\n");
    const { code, stdout } = await plan();
    expect(code).toBe(3);
    expect(stdout).toMatch(/\[servers-disagree\]\s+Where: +s2\/config.yaml:\d+:18/);
  });

  it("takes WireGuard for an unmodelled backend, not for another CNI", async () => {
    tellServers("flannel-backend: wireguard-native");
    const { code, stdout } = await plan();
    expect(code).toBe(3);
    expect(stdout).toMatch(wrapped("WireGuard backend is not modelled"));
  });

  it("blames the stanza that no boot brings up for what k3s then lacks", async () => {
    writeFileSync(join(folder, "a1", "interfaces"), "iface eth0 inet static\n address 10.10.0.14/24\n");
    appendFileSync(join(folder, "a1", "config.yaml"), "flannel-iface: eth0\n");
    replace("pointsman.yaml", "networkd: a1/10-lan.network", "ifupdown: a1/interfaces");
    for (const rule of ["node-ip-ambiguous", "flannel-link-missing"])
      expect(await findingsOf(rule)).toMatchObject([
        { severity: "error", host: "a1", source: { file: "a1/interfaces", line: 1, column: 7 } },
      ]);
  });

  it.each([
    ["config.yaml", "flannel-backend: host-gw", "- flannel backend: vxlan\n+ flannel backend: host-gw"],
    ["10-lan.network", "Description=uplink", "writes no files. Other differences in 3 files"],
    ["10-lan.network", "DNS=10.10.0.99", "Guarded: 3 hosts change without a proof"],
  ])("has a report that explains the effect of a new %s", async (file, line, words) => {
    for (const server of ["s1", "s2", "s3"]) appendFileSync(join(folder, server, file), `${line}\n`);
    await plan("-o", "plan.json");
    expect((await runHere(folder, ["report", "--plan", "plan.json"])).stdout).toContain(words);
  });

  it("names the drop-in that has a wrong value", async () => {
    mkdirSync(join(folder, "a1", "config.yaml.d"));
    writeFileSync(join(folder, "a1", "config.yaml.d", "ip.yaml"), "# own\nnode-ip: 10.10.0.99\n");
    const { stdout } = await plan();
    expect(stdout).toMatch(wrapped("[node-ip-ambiguous] Where: a1/config.yaml.d/ip.yaml:2:10"));
    expect(stdout).toMatch(/New warning: .*\[flannel-link-missing/s);
  });

  it("does not refuse the pod network that the cluster has", async () => {
    tellServers("cluster-cidr: 10.42.0.0/16");
    expect((await plan()).stdout).not.toContain("Refused");
  });

  it("exits 3 under `--strict` if the effect on the cluster is unknown", async () => {
    appendFileSync(
      join(folder, "s1", "10-lan.network"),
      "[Route]\nDestination=10.7.0.0/16\nGateway=10.10.0.1\n",
    );
    expect((await plan("--strict")).code).toBe(0);
    replace("pointsman.yaml", "agents: [a1]", "agents: [a1], distribution: other");
    expect((await plan()).code).toBe(0);
    const { code, stderr } = await plan("--strict", "--detailed-exitcode");
    expect(code).toBe(3);
    expect(stderr).toContain("Refused by `--strict`");
  });

  it("has no plan if a setting of k3s changes that is not modelled", async () => {
    appendFileSync(
      join(folder, "s1", "10-lan.network"),
      "[Route]\nDestination=10.7.0.0/16\nGateway=10.10.0.1\n",
    );
    tellServers("disable-network-policy: true");
    expect(await plan()).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("disable-network-policy"),
    });
  });

  it("is refused by `--strict` for a gateway that no host owns", async () => {
    replace("a1/10-lan.network", "Gateway=10.10.0.1", "Gateway=10.10.0.254");
    expect((await plan()).code).toBe(0);
    const { code, stderr } = await plan("--strict");
    expect(code).toBe(3);
    expect(stderr).toMatch(
      wrapped("Refused by `--strict`: the change introduces the warning `next-hop-unowned`."),
    );
    const [finding] = await findingsOf("next-hop-unowned");
    expect(stderr).toMatch(wrapped(finding?.wayOut ?? "a fix"));
  });

  it("passes `--strict` with a deprecated key that works, and still warns of it", async () => {
    const host = "  pc: { role: other, os: ubuntu, configuration: [{ netplan: pc.yaml }] }";
    replace("pointsman.yaml", "segments:", `${host}\nsegments:`);
    replace("pointsman.yaml", "clusters:", "      - { host: pc, link: eth0 }\nclusters:");
    const eth0 = "{ addresses: [10.10.0.50/24], gateway4: 10.10.0.1 }";
    writeFileSync(join(folder, "pc.yaml"), `network: { version: 2, ethernets: { eth0: ${eth0} } }\n`);
    const { code, stdout } = await plan("--own-fleets", "--strict", "--json");
    expect([code, JSON.parse(stdout).findings]).toMatchObject([
      0,
      [{ rule: "unreadable-input", severity: "warning" }],
    ]);
  });

  it("does not vouch for the cluster if a node is to join on a different port", async () => {
    replace("a1/config.yaml", ":6443", ":6433");
    const { code, stdout } = await plan("--strict");
    expect(code).toBe(3);
    expect(stdout).toContain(":6433");
    expect(stdout).not.toMatch(wrapped("cluster keeps running"));
  });

  it("names the mistyped key beside the error that follows from it", async () => {
    replace("a1/10-lan.network", "Gateway=", "Gatway=");
    expect(await plan()).toMatchObject({ code: 3, stdout: expect.stringContaining("Gatway") });
  });

  it("reads each side with its own fleet file under `--own-fleets`", async () => {
    cpSync(join(folder, "s2"), join(folder, "moved"), { recursive: true });
    replace("pointsman.yaml", "s2/", "moved/");
    expect((await plan()).code).toBe(64);
    expect(await plan("--own-fleets")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("Nothing to do"),
    });
  });

  it.each([
    ["a link that the host does not have", /Name=.*/, "Name=eth9", "black-hole"],
    ["an MTU", /$/, "[Link]\nMTUBytes=9000\n", "mtu-differs"],
  ])("points at the file with %s", async (_, old, young, rule) => {
    const path = join(folder, "s2", "10-lan.network");
    writeFileSync(path, readFileSync(path, "utf8").replace(old, young));
    const files = (await findingsOf(rule)).flatMap(({ source }) => source?.file ?? []);
    expect(new Set(files)).toEqual(new Set(["s2/10-lan.network"]));
  });

  it("points at the line of a gateway that no host owns, also for tunnelled packets", async () => {
    replace("s2/10-lan.network", "10.10.0.12/24", "10.10.0.12/32");
    replace("s2/10-lan.network", "Gateway=10.10.0.1", "[Route]\nGateway=10.10.0.254\nGatewayOnLink=yes");
    const places = (await findingsOf("black-hole")).flatMap(({ host, source }) =>
      host === "s2" && source !== null ? formatSource(source) : [],
    );
    expect(new Set(places)).toEqual(new Set(["s2/10-lan.network:6:1"]));
  });
});
