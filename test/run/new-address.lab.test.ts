import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { probeActivated, readHostProgram } from "#apply/prepare/index.js";
import { labExec } from "#hosts/lab/index.js";
import { buildLab, removeLab } from "../../src/commands/lab/lab.js";
import { stanza } from "../builders/switch-sites.js";
import { runHere } from "../cli/in-process.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { openNetwork, type TestNetwork } from "../observe/namespaces.js";
import { makeScratch } from "./incident-plan.js";
import { guardedStep, lanOf } from "./run-parts.js";
import { hostsIn } from "./scripted-sessions.js";

const scratch = makeScratch();
const OWNER = "02:00:00:00:66:66";

afterAll(scratch.remove);

describe("`who-has` finds an owner that ignores pings, also outside the host's subnets", () => {
  const program = join(scratch.path, "pointsman-host");
  let network: TestNetwork;

  beforeAll(() => {
    network = openNetwork({
      host: { addresses: ["10.1.0.2/24"] },
      owner: { addresses: ["10.1.0.60/24", "10.9.0.60/24"], mac: OWNER },
    });
    network.run("owner", "sysctl", "-w", "net.ipv4.icmp_echo_ignore_all=1");
    network.run("host", "ip", "route", "add", "default", "via", "10.1.0.1");
    writeFileSync(program, readHostProgram().text);
  });

  afterAll(() => network.close());

  const MISSING = "exit 127";
  const busybox = execFileSync("sh", ["-c", "command -v busybox"], { encoding: "utf8" }).trim();

  it.each<[string, Readonly<Record<string, string>>, readonly string[]]>([
    ["arping", { busybox: MISSING, ping: MISSING }, []],
    ["busybox's arping", { arping: MISSING, ping: MISSING }, []],
    ["the kernel", { arping: MISSING, busybox: MISSING, ping: MISSING }, []],
    ["busybox's ping", { arping: MISSING, busybox: MISSING }, ["ip", "ping"]],
  ])("by %s", (name, stubs, applets) => {
    const bin = join(scratch.path, name.replace(/\W/g, ""));
    mkdirSync(bin);
    for (const [tool, text] of Object.entries(stubs)) writeFileSync(join(bin, tool), text, { mode: 0o755 });
    for (const applet of applets) symlinkSync(busybox, join(bin, applet));
    const state = () => network.run("host", "sh", "-c", "ip route; ip -4 neigh show nud reachable");
    const before = state();
    const asked = ["10.1.0.60", "10.1.0.61", "10.9.0.60", "10.9.0.61"].map((address) => `e0,${address}`);
    const said = network.run("host", "env", `PATH=${bin}:/usr/bin`, "sh", program, "who-has", ...asked);
    expect(said.trim().split("\n").sort()).toEqual(
      asked.map((word) => `${word} ${word.endsWith("60") ? OWNER : "none"}`),
    );
    expect(state()).toBe(before);
  });

  it("after a guarded step has given it the address", async () => {
    const added = ["10.9.0.60/24", "10.9.0.61/24"];
    for (const cidr of added) network.run("host", "ip", "addr", "add", cidr, "dev", "e0");
    const hosts = hostsIn(lanOf({}), {
      reach: network.reach,
      sessionOf: (host) => network.reach.open(host, "probe"),
      hostProgram: { ...readHostProgram(), folderOf: () => scratch.path },
    });
    const steps = [{ ...guardedStep("host"), addresses: { added, removed: [] } }];
    expect(await probeActivated(hosts, steps, [])).toEqual([
      expect.stringContaining(`10.9.0.60\`, but ${OWNER}`),
    ]);
    expect(await probeActivated(hosts, steps, ["address-in-use:10.9.0.60"])).toEqual([]);
  });
});

describe("A run that gives a host a new address", () => {
  const LAB = "arp";
  const folder = join(scratch.path, "site");
  const PLACES = { POINTSMAN_LAB_LABEL: "aparp", POINTSMAN_LAB_FOLDER: join(scratch.path, "labs") };
  const REACH = ["--lab", LAB, "--state", join(scratch.path, "state")];
  const first = (last: number): string => stanza("eth0", `address 10.1.0.${last}/24`);

  function fleet(hosts: readonly string[]): string {
    const ports = (link: string) => ({ ports: hosts.map((host) => ({ host, link })) });
    return JSON.stringify({
      version: 1,
      name: LAB,
      hosts: Object.fromEntries(
        hosts.map((host) => [host, { os: "debian", configuration: [{ ifupdown: host }] }]),
      ),
      segments: { lan: ports("eth0"), san: ports("eth1") },
    });
  }

  async function pointsman(...args: readonly string[]) {
    const { code, stdout, stderr } = await runHere(folder, args, PLACES);
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  }

  async function apply(h1: string, ...args: readonly string[]) {
    writeFiles(folder, { "new/h1": h1, "new/h2": first(2) });
    const planned = await pointsman("plan", "--from", "now", "--to", "new", "-o", "plan.json");
    expect(planned.code, planned.text).toBe(0);
    return pointsman(
      "apply",
      "plan.json",
      "--yes",
      "--persist",
      "never",
      "--log-watch",
      "0",
      ...REACH,
      ...args,
    );
  }

  async function on(host: string, script: string): Promise<string> {
    const { code, stdout, stderr } = await labExec(LAB, host, ["sh", "-ec", script]);
    expect(code, stderr).toBe(0);
    return stdout;
  }

  const second = (address: string): string => `${first(1)}iface eth0 inet static\n address ${address}\n`;

  beforeAll(async () => {
    Object.assign(process.env, PLACES);
    mkdirSync(PLACES.POINTSMAN_LAB_FOLDER);
    writeFiles(folder, {
      "pointsman.yaml": fleet(["h1", "h2"]),
      "lab.yaml": fleet(["h1", "h2", "nas"]),
      "now/h1": first(1),
      "now/h2": first(2),
      "now/nas": first(60) + stanza("eth1", "address 10.30.0.60/24"),
    });
    const source = { kind: "fleet", file: join(folder, "lab.yaml"), tree: join(folder, "now") } as const;
    const lab = await buildLab({ name: LAB, source, kind: "netns", operator: null });
    if (!lab.ok) throw new Error(lab.error.message);
    await on("nas", `sysctl -w net.ipv4.icmp_echo_ignore_all=1; ip link set eth0 address ${OWNER}`);
  });

  afterAll(async () => {
    await removeLab(LAB);
    for (const name of Object.keys(PLACES)) delete process.env[name];
  });

  it("does not begin if another machine has it, unless that is accepted", async () => {
    const { code, text } = await apply(second("10.1.0.60/24"));
    expect(code, text).toBe(3);
    expect(text).toMatch(new RegExp(`${OWNER}.*--accept address-in-use:10.1.0.60`));
    const accepted = await apply(second("10.1.0.60/24"), "--check", "--accept", "address-in-use:10.1.0.60");
    expect(accepted.code, accepted.text).toBe(0);
  });

  it("has the same probes in its runbook", async () => {
    const program = join(scratch.path, "pointsman-host");
    writeFileSync(program, readHostProgram().text);
    const write = async (h1: string): Promise<string> => {
      writeFiles(folder, { "new/h1": h1, "new/h2": first(2) });
      await pointsman("plan", "--from", "now", "--to", "new", "--runbook", "runbook.md");
      return readFileSync(join(folder, "runbook.md"), "utf8");
    };
    const probe = async (address: string) => {
      const [, word = ""] = /pointsman-host address-probe ([^\s']+)/.exec(await write(second(address))) ?? [];
      return labExec(LAB, "h1", ["sh", program, "address-probe", word]);
    };
    expect(await probe("10.1.0.60/24")).toMatchObject({ code: 3, stdout: expect.stringContaining(OWNER) });
    expect(await probe("10.1.0.61/24")).toMatchObject({ code: 0, stdout: "" });
    expect(await write(first(1) + stanza("eth1", "address 10.30.0.60/24"))).toMatch(
      /^address-probe eth1,10\.30\.0\.60,.*\nip addr add/m,
    );
  });

  it("takes a proxy for no owner", async () => {
    await on("nas", "ip route add local 10.7.0.0/24 dev lo");
    const { code, text } = await apply(second("10.7.0.5/24"), "--check");
    expect(code, text).toBe(0);
    await on("nas", "ip route del local 10.7.0.0/24 dev lo; ip route add local 10.7.0.4/31 dev lo");
    expect((await apply(second("10.7.0.5/24"), "--check")).code).toBe(3);
  });

  it("probes under the timer on an interface that was down", async () => {
    const { code, text } = await apply(first(1) + stanza("eth1", "address 10.30.0.60/24"));
    expect(code, text).toBe(4);
    expect(text).toContain("--accept address-in-use:10.30.0.60");
    expect(await on("h1", "ip -4 addr show eth1")).toBe("");
  });

  it("goes ahead if it is free, and is not rolled back onto an address that was taken since", async () => {
    const done = await apply(first(61) + stanza("eth1", "address 10.30.0.61/24"));
    expect(done.code, done.text).toBe(0);
    await on("nas", "ip addr add 10.1.0.1/24 dev eth0");
    const { code, text } = await pointsman("rollback", "--yes", ...REACH);
    expect(code, text).toBe(3);
    expect(text).toContain("--accept address-in-use:10.1.0.1");
  });
});
