import { readFileSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { PlanFile } from "#plan/file/index.js";
import { wrapped } from "../builders/wrapped.js";
import type { Run } from "../cli/command-line.js";
import { buildPointsman } from "../repository/built.js";
import { HomeLab } from "./home-lab.js";
import { LEASED } from "./lease.js";
import { liveRules } from "./live-rules.js";
import { HOOK, NODES } from "./nodes.js";

const lab = new HomeLab();
const STATIC = Object.keys(NODES).filter((name) => name !== LEASED.name);
const BY_NAME = `[${STATIC.join(", ")}]`;

beforeAll(async () => {
  buildPointsman();
  await lab.open();
});

afterAll(() => lab.remove());

/** A command's stdout if it succeeded, otherwise all its output. */
function printed({ code, stdout, stderr }: Run): string {
  if (code !== 0) throw new Error(`It ended with ${code}:\n${stdout}\n${stderr}`);
  return stdout;
}

const REMOVE_TUNNEL = `systemctl stop tunnel && ip link del tailscale0 &&
for pref in 5210 5230 5250 5270; do ip rule del pref $pref; done`;

function fleetFile(): string {
  return readFileSync(join(lab.desk, "pointsman.yaml"), "utf8");
}

function request(hosts: string, what: string, routers = "{}"): void {
  const text = `version: 1\nchanges:\n  - hosts: ${hosts}\n    ${what}\nrouters: ${routers}\n`;
  writeFileSync(join(lab.desk, "change.yaml"), text);
}

/** What a script prints on each node that has its address from a file. */
async function onNodes(script: string): Promise<ReadonlySet<string>> {
  return new Set(await Promise.all(STATIC.map((name) => lab.on(name, script))));
}

/** The kernel state of the node with a lease, without the remaining lease time. */
async function leasedState(): Promise<string> {
  const state = await lab.on(LEASED.name, "ip -4 addr show dev eth0; ip route");
  return state.replaceAll(/\d+sec/g, "");
}

async function apply(): Promise<string> {
  return printed(await lab.run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0"));
}

describe("the first day with a network that was not built for Pointsman", () => {
  it("has every rule of live nodes in the kernels of its nodes", async () => {
    const names = Object.keys(NODES);
    const held = await Promise.all(names.map((name) => lab.on(name, "iptables-nft-save | grep -c '^-A '")));
    expect(held).toEqual(names.map((name) => String(liveRules(name).match(/^-A /gm)?.length)));
    expect(held).toEqual(["312", "333", "312", "333", "333"]);
  });

  it("begins with one host that answers: `init`", async () => {
    const summary = printed(await lab.run("init", "root@node-1", ...lab.ssh));
    expect(summary).toMatch(
      /^Cluster: k3s v1\.30\.4\+k3s1, 3 servers, 2 agents; pod network: flannel, vxlan$/m,
    );
    expect(summary).toMatch(/^gateway +device: 10\.7\.0\.1 /m);
    expect(summary).toMatch(/^device-10-7-0-50 +device: 10\.7\.0\.50 /m);
    const { hosts } = parse(fleetFile());
    expect(hosts["device-10-7-9-5"].device.routes).toEqual({ default: "10.7.9.1" });
  });

  it("finds one server that all others join by: `check`, and all as expected: `verify`", async () => {
    const checked = printed(await lab.run("check"));
    expect(checked).toContain("WARNING single-control-plane-endpoint (node-1)");
    expect(checked).toMatch(/^9 hosts: 0 errors, 1 warning\b/m);
    expect(printed(await lab.run("verify"))).toMatch(/^As expected: /);
  });

  it("adds a route beside a tunnel and a device in another subnet, with the fleet file as it is: `apply --change`", async () => {
    const fleet = fleetFile();
    request(BY_NAME, "routes: { add: [10.20.0.0/16 via 10.7.0.3] }");
    const applied = printed(await lab.run("apply", "--change", "change.yaml", "--yes"));
    expect(applied).toMatch(/^Proved.*^Done: /ms);
    expect(await onNodes("ip route show 10.20.0.0/16 | cut -d ' ' -f 3")).toEqual(new Set(["10.7.0.3"]));
    await lab.on("node-1", "ping -c 1 100.64.0.3");
    expect(fleetFile()).toBe(fleet);
  });

  it("leaves out the node whose gateway comes with a lease, and says so: `plan`", async () => {
    request("role=node", "gateway: 10.7.0.2", "{ 10.7.0.2: { forwards: [default] } }");
    const plan: PlanFile = JSON.parse(printed(await lab.run("plan", "--change", "change.yaml", "--json")));
    expect([plan.result, plan.files.map(({ host }) => host)]).toEqual(["proved", STATIC]);
    expect(plan.caveats).toContainEqual({
      kind: "request",
      isRemark: true,
      message: expect.stringContaining(LEASED.name),
    });
  });

  it("proves a new gateway: `plan`, and tries it on a replica: `rehearse`", async () => {
    // A replica cannot have the tunnel.
    for (const node of ["node-1", "node-3"]) await lab.on(node, REMOVE_TUNNEL);
    printed(await lab.run("collect"));
    request(BY_NAME, "gateway: 10.7.0.2", "{ 10.7.0.2: { forwards: [default] } }");
    const planned = printed(await lab.run("plan", "--change", "change.yaml", "-o", "plan.json", "--verbose"));
    expect(planned).toMatch(/^Proved.*The\s+cluster\s+keeps\s+running/ms);
    expect(planned).not.toMatch(/Firewall\s+rules\s+on[^.]*are\s+not\s+checked/);
    expect(planned).toMatch(
      wrapped("`10.7.0.2` forwards `default` and the replies (declared in `change.yaml:"),
    );
    expect(printed(await lab.run("rehearse", "plan.json"))).toMatch(/^Rehearsal passed: 1 of 1 run /m);
  });

  it("changes the hosts and their files: `apply`", async () => {
    const leased = await leasedState();
    expect(await apply()).toMatch(/^Done: /);
    expect(await leasedState()).toBe(leased);
    // `apply` keeps the old text beside it, in a hidden file, for `rollback`.
    const files = "/etc/network/interfaces /etc/netplan/*.yaml /etc/systemd/network/*.network";
    const script = `(ip route show default; cat ${files} 2>/dev/null) | grep -oE '10\\.7\\.0\\.[12]( |$)'`;
    expect(await onNodes(`${script}; ping -qc 1 203.0.113.9 >/dev/null && echo reached`)).toEqual(
      new Set(["10.7.0.2 \n10.7.0.2\nreached"]),
    );
  });

  it("ends with a network that is as the hosts say: `init`, `verify`", async () => {
    const summary = printed(await lab.run("init"));
    expect(summary).toContain("+ hosts.gateway-2");
    expect(summary).not.toContain("On the hosts");
    expect(readFileSync(join(lab.desk, "change.example.yaml"), "utf8")).toContain("gateway: 10.7.0.2\n");
    expect(printed(await lab.run("verify"))).toMatch(/^As expected: /);
  });

  it("has left the secrets on their hosts, and has printed and stored none", async () => {
    await lab.on("node-1", "ip link set eth0 alias password=S3cr3t");
    printed(await lab.run("collect", "--out", "last"));
    printed(await lab.run("status"));
    printed(await lab.runToFirstLine("watch", "--no-listen", "--json"));
    expect(await lab.on("node-1", "cat /etc/network/interfaces")).toContain(HOOK);
    const holding = (text: string): readonly string[] =>
      [...lab.traces].flatMap(([name, trace]) => (trace.includes(text) ? [basename(name)] : []));
    expect(holding("secret-not-copied")).toEqual(
      expect.arrayContaining(["output", "interfaces", "addr.json"]),
    );
    expect(holding("S3cr3t")).toEqual([]);
    expect(statSync(join(lab.desk, "last/hosts/node-1/addr.json")).mode & 0o777).toBe(0o600);
    // A record needs the text that it writes, and nothing else of it.
    const records = await lab.on(
      "node-1",
      "grep -rl S3cr3t /var/lib/pointsman | xargs -r grep -L '^iface eth0'",
    );
    expect(records).toBe("");
  });
});
