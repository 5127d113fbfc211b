import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { probeActivated, readHostProgram } from "#apply/prepare/index.js";
import { labExec } from "#hosts/lab/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { sha256Of } from "#model/index.js";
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
  let network: TestNetwork;

  beforeAll(() => {
    network = openNetwork({
      host: { addresses: ["10.1.0.2/24"] },
      owner: { addresses: ["10.1.0.60/24", "10.9.0.60/24"], mac: OWNER },
    });
    network.run("owner", "sysctl", "-w", "net.ipv4.icmp_echo_ignore_all=1");
    network.run("host", "ip", "route", "add", "default", "via", "10.1.0.1");
  });

  afterAll(() => network.close());

  const MISSING = "exit 127";
  const busybox = execFileSync("sh", ["-c", "command -v busybox"], { encoding: "utf8" }).trim();

  const NO_ARPING = { arping: MISSING, busybox: MISSING };
  const NO_TOOL = { ...NO_ARPING, perl: MISSING };

  /** The host program on a host that has these stubs and applets in place of its tools. */
  function withTools(name: string, stubs: Readonly<Record<string, string>>, applets: readonly string[] = []) {
    const bin = join(scratch.path, name.replace(/\W/g, ""));
    mkdirSync(bin);
    for (const [tool, text] of Object.entries(stubs)) writeFileSync(join(bin, tool), text, { mode: 0o755 });
    for (const applet of applets) symlinkSync(busybox, join(bin, applet));
    const text = readHostProgram().text.replace("\n", `\nPATH=${bin}:/usr/bin\n`);
    writeFileSync(join(bin, "pointsman-host"), text);
    const whoHas = (...words: readonly string[]): readonly string[] =>
      network
        .run("host", "sh", join(bin, "pointsman-host"), "who-has", ...words)
        .trim()
        .split("\n")
        .sort();
    return { whoHas, hostProgram: { text, sha256: sha256Of(text), folderOf: () => bin } };
  }

  it.each<[string, Readonly<Record<string, string>>, readonly string[], string]>([
    ["arping", { busybox: MISSING, perl: MISSING, ping: MISSING }, [], "none"],
    ["busybox's arping", { arping: MISSING, perl: MISSING, ping: MISSING }, [], "none"],
    ["perl", { ...NO_ARPING, ping: MISSING }, [], "none"],
    ["the kernel", { ...NO_TOOL, ping: MISSING }, [], "unsent"],
    ["busybox's ping", NO_TOOL, ["ip", "ping"], "unsent"],
  ])("by %s", (name, stubs, applets, outside) => {
    const state = () => network.run("host", "sh", "-c", "ip route; ip -4 neigh show nud reachable");
    const before = state();
    const answers = {
      "e0,10.1.0.60": OWNER,
      "e0,10.1.0.61": "none",
      "e0,10.9.0.60": OWNER,
      "e0,10.9.0.61": outside,
      "later0,10.9.0.60": outside,
    };
    expect(withTools(name, stubs, applets).whoHas(...Object.keys(answers))).toEqual(
      Object.entries(answers).map((pair) => pair.join(" ")),
    );
    expect(state()).toBe(before);
  });

  it("whose rp_filter drops requests from other subnets, or says that it cannot", () => {
    network.run("host", "ip", "addr", "add", "10.5.0.2/24", "dev", "e0");
    network.run("host", "ip", "addr", "del", "10.1.0.2/24", "dev", "e0");
    network.run("owner", "sysctl", "-w", "net.ipv4.conf.all.rp_filter=1");
    expect(withTools("filtered perl", NO_ARPING).whoHas("e0,10.9.0.60")).toEqual([`e0,10.9.0.60 ${OWNER}`]);
    expect(withTools("filtered", NO_TOOL).whoHas("e0,10.9.0.60")).toEqual(["e0,10.9.0.60 unsent"]);
  });

  it("after a guarded step has given it the address", async () => {
    const added = ["10.9.0.60/24", "10.9.0.61/24", "10.5.0.3/24"];
    for (const cidr of added) network.run("host", "ip", "addr", "add", cidr, "dev", "e0");
    const steps = [{ ...guardedStep("host"), addresses: { added, removed: [] } }];
    const probeWith = ({ hostProgram }: ReturnType<typeof withTools>, ...accepted: readonly string[]) => {
      const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");
      return probeActivated(
        hostsIn(lanOf({}), { reach: network.reach, sessionOf, hostProgram }),
        steps,
        accepted,
      );
    };
    const [stock, bare] = [withTools("stock", NO_ARPING), withTools("bare", NO_TOOL)];
    expect(await probeWith(stock)).toEqual([expect.stringContaining(`10.9.0.60\`, but ${OWNER}`)]);
    expect(await probeWith(stock, "address-in-use:10.9.0.60")).toEqual([]);
    expect(await probeWith(bare, "unprobed-address:10.9.0.60")).toEqual([
      expect.stringContaining("--accept unprobed-address:10.9.0.61"),
    ]);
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
