import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { type FoundDevice, type FoundHost, parseSurvey, realMacs } from "#hosts/discover/index.js";
import { hostId, type NoSession, sha256Of } from "#model/index.js";
import { readAppliedFiles, renderAppliedFiles, SHARED_FINDINGS } from "#workspace/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { writeFiles } from "../checkout/sync-files.js";
import { updateFindings } from "../checkout/update-findings.js";
import { problemsOf } from "./fleet-problems.js";
import { type InitResult, openFile, write } from "./init.js";

const NETPLAN = "/etc/netplan/50-lan.yaml";
const UNITS = { s1: "k3s", s2: "k3s", a1: "k3s-agent" };

let folder: string;
let runs: number;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "init-"));
  runs = 0;
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

function hostsIn(network: string): readonly FoundHost[] {
  return Object.entries(UNITS).map(([name, unit], index) => {
    const said = parseSurvey(`active ${unit}\nend\n`);
    if (said === null) throw new Error("no survey");
    const address = `${network}.1${index}/24`;
    const text = `network: { ethernets: { eth0: { addresses: [${address}] } } }\n`;
    const survey = { ...said, files: new Map([[NETPLAN, text]]) };
    const state = buildHost(name, { links: { eth0: { addresses: [address] } } }, index);
    return { id: hostId(name), ssh: `root@${name}`, survey, state, macs: realMacs(state, survey) };
  });
}

function asNeighbour({ id, macs }: FoundHost): FoundDevice {
  const addresses = [{ ip: ip("10.1.0.10"), length: 24 }];
  return { id, mac: [...macs.values()][0] ?? null, addresses, answers: true, isGateway: false, why: "" };
}

/** One run, in which the silent hosts are only seen by their neighbours; gives its summary. */
function run(
  all: readonly FoundHost[],
  silent: readonly string[] = [],
  why: NoSession = { why: "" },
): string {
  const devices = all.filter(({ id }) => silent.includes(id)).map(asNeighbour);
  return runWith(all, { silent, why, devices }).summary;
}

interface Circumstances {
  readonly silent?: readonly string[];
  readonly why?: NoSession;
  readonly devices?: readonly FoundDevice[];
  readonly remove?: readonly string[];
  readonly named?: readonly string[];
}

function runWith(
  all: readonly FoundHost[],
  { silent = [], why = { why: "" }, devices = [], remove = [], named = [] }: Circumstances,
): InitResult {
  const file = openFile(folder);
  if (!file.ok) throw new Error(file.error.message);
  const hosts = all.filter(({ id }) => !silent.includes(id));
  const reasons = all.flatMap(({ id, ssh }) => (silent.includes(id) ? [{ name: ssh ?? id, ...why }] : []));
  const states = new Map(hosts.map(({ id }) => [id, new Map([["addr.json", "[]"]])]));
  const found = { fleet: { hosts, devices, operator: null }, states, silent: reasons };
  runs += 1;
  const result = write({ folder, now: new Date(runs * 1000), remove, hosts: named }, file.value, found);
  if (!result.ok) throw new Error(result.error.message);
  for (const [path, text] of result.value.files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  for (const path of result.value.removed) rmSync(join(folder, path));
  return result.value;
}

const fleetFile = (): string => readFileSync(join(folder, "pointsman.yaml"), "utf8");

describe("A host that no longer accepts a login", () => {
  it.each(["s1", "a1", "s1 s2"])("stays as it is, run after run: %s", (names) => {
    const silent = names.split(" ");
    run(hostsIn("10.0.0"));
    const before = fleetFile();
    expect(before).toContain("servers: [s1, s2]");
    for (const summary of [run(hostsIn("10.1.0"), silent), run(hostsIn("10.1.0"), silent)]) {
      expect(summary).toContain(`? hosts.${silent[0]}: kept`);
      expect(summary).toContain(
        `\`root@${silent[0]}\` may still point to its old address; its neighbours see it at 10.1.0.10.`,
      );
    }
    expect(fleetFile()).toBe(before);
  });

  it.each([
    [{ why: "No key.", login: "unknown-key" } as const, "ssh-keygen -F OLD"],
    [{ why: "Connection refused" }, "s1 was not updated. The login error"],
  ])("is not reported at an old address if the connection went to its new one: %j", (why, hint) => {
    const hosts = hostsIn("10.1.0").map((host, index) => ({ ...host, ssh: `root@10.1.0.1${index}` }));
    run(hosts);
    const summary = run(hosts, ["s1"], why);
    expect(summary).toContain(hint);
    expect(summary).not.toContain("may still point");
  });

  it("is compared with its last known state when it answers again", () => {
    run(hostsIn("10.0.0"));
    run(hostsIn("10.1.0"), ["s1"]);
    const summary = run(hostsIn("10.1.0").map((host) => ({ ...host, ssh: `ops@${host.id}` })));
    expect(summary).toContain(`~ hosts/s1${NETPLAN}\n`);
    expect(summary).toContain("~ hosts.s1.ssh: root@s1 -> ops@s1");
    expect(summary).toContain("- s1: 10.0.0.10/24 on eth0");
  });
});

describe("A removed host that still answers", () => {
  it.each(["a1", "s2"])("stays out until it is named, and then has its place again: %s", (name) => {
    const hosts = hostsIn("10.0.0");
    const read = () => parse(fleetFile());
    run(hosts);
    const whole = read();
    runWith(hosts, { remove: [name] });
    runWith(hosts, { named: ["root@s1"] });
    expect(Object.keys(read().hosts)).not.toContain(name);
    const { files } = runWith(hosts, { named: [`root@${name}`] });
    expect(read()).toEqual(whole);
    expect(files.has(`hosts/${name}${NETPLAN}`)).toBe(true);
  });
});

describe("A member whose k3s does not run", () => {
  /** The hosts, with the named ones reporting this text instead of an active unit. */
  function saying(names: string, said: string): readonly FoundHost[] {
    const { active, enabled, files } = parseSurvey(`${said}\nend\n`) ?? expect.unreachable();
    return hostsIn("10.0.0").map((host) => {
      const survey = { ...host.survey, active, enabled, files: new Map([...host.survey.files, ...files]) };
      return names.includes(host.id) ? { ...host, survey } : host;
    });
  }
  const clusters = (): string => fleetFile().slice(fleetFile().indexOf("clusters:"));

  it.each([
    ["s2", "enabled k3s"],
    ["s2", "file /etc/systemd/system/k3s.service"],
    ["s1 s2", "enabled k3s"],
    ["s1 s2", "enabled rke2-server"],
    ["a1", "enabled k3s-agent"],
  ])("stays a member and is named: %s, %s", (names, said) => {
    run(hostsIn("10.0.0"));
    const before = clusters();
    expect(run(saying(names, said))).toMatch(/Not running\n {2}\w+: \S+ is installed but not running\./);
    expect(clusters()).toBe(before);
    expect(fleetFile().match(/role: node/g)).toHaveLength(3);
  });

  it("is a member on the first run if its unit is enabled", () => {
    expect(run(saying("s2", "enabled k3s"))).toContain("s2: k3s is installed but not running.");
    expect(clusters()).toContain("servers: [s1, s2]");
  });

  it("leaves when k3s is uninstalled", () => {
    run(hostsIn("10.0.0"));
    expect(run(saying("s2", "os debian"))).not.toContain("Not running");
    expect(clusters()).toContain("servers: [s1]");
  });
});

describe("A host with the name of a device", () => {
  it("is renamed as the summary says", () => {
    const old = hostId("device-10-0-0-11");
    const hosts = hostsIn("10.0.0");
    const summary = run(hosts.map((host) => (host.id === "s2" ? { ...host, id: old } : host)));
    expect(summary).toContain(`${old}: to rename it, replace the name everywhere`);
    const renamed = fleetFile().replaceAll(old, "s2");
    writeFileSync(join(folder, "pointsman.yaml"), renamed);
    expect(run(hosts)).toContain(`+ hosts/s2${NETPLAN}`);
    expect(fleetFile()).toBe(renamed);
  });
});

describe("A file that the login may not read", () => {
  const withoutRights = (): readonly FoundHost[] =>
    hostsIn("10.0.0").map((host) => ({
      ...host,
      survey: { ...host.survey, files: new Map(), unread: [NETPLAN] },
    }));

  it("is named on the terminal", () => {
    const summary = run(withoutRights());
    expect(summary).toMatch(/s1 .*config files not read/);
    expect(summary).toContain(`Not read\n  s1: ${NETPLAN}\n`);
    expect(fleetFile()).not.toContain("netplan: ");
  });

  it("is replaced by its copy, if there is one", () => {
    run(hostsIn("10.0.0"));
    const before = fleetFile();
    expect(run(withoutRights())).toContain(`hosts/s1${NETPLAN} is used as it is.`);
    expect(fleetFile()).toBe(before);
  });
});

describe("A node that is switched off", () => {
  /** The hosts, whose servers list these nodes. */
  function listing(...names: readonly string[]): readonly FoundHost[] {
    const lines = Object.keys(UNITS).flatMap((name, index) => {
      const label = name.startsWith("s") ? "node-role.kubernetes.io/control-plane" : "";
      const fields = [
        "node",
        name,
        `10.0.0.1${index}`,
        `10.42.${index}.0/24`,
        "v1.30.4+k3s1",
        "vxlan",
        label,
      ];
      return names.includes(name) ? [fields.join("\t")] : [];
    });
    const { kubernetes } = parseSurvey(`${lines.join("\n")}\nend\n`) ?? expect.unreachable();
    return hostsIn("10.0.0").map((host) =>
      host.id === "a1" ? host : { ...host, survey: { ...host.survey, kubernetes } },
    );
  }
  const ALL = listing("s1", "s2", "a1");
  const WITHOUT = listing("s1", "s2");
  const edit = (change: (text: string) => string): void =>
    writeFileSync(join(folder, "pointsman.yaml"), change(fleetFile()));

  beforeEach(() => {
    run(ALL);
    edit((text) => `${text.replace("  s2:\n", "  # mine\n  s2:\n    console: BMC\n")}assumptions: [mine]\n`);
  });

  it.each([
    ["its cluster lists it", ALL],
    ["no server lists any nodes", hostsIn("10.0.0")],
  ])("stays, is named, and is no failure while %s", (_, hosts) => {
    const result = runWith(hosts, { silent: ["a1"] });
    expect(result).toMatchObject({ isWhole: true, removed: [] });
    expect(result.summary).toContain("pointsman init --remove a1");
    expect(fleetFile().match(/\ba1\b(?!\/|\n)/g)).toHaveLength(3);
  });

  it("is a failure if its neighbours see it", () => {
    const devices = ALL.slice(2).map(asNeighbour);
    expect(runWith(WITHOUT, { silent: ["a1"], devices })).toMatchObject({ isWhole: false, removed: [] });
  });

  it.each([
    ["its cluster no longer lists it", WITHOUT, [], (text: string) => text],
    ["the operator asks for that", hostsIn("10.0.0"), ["a1"], (text: string) => text],
    ["its entry was deleted", ALL, [], (text: string) => text.replace(/ {2}a1:\n(?: {4}.*\n)+/, "")],
  ])("is removed in one run, and can come back, if %s", (_, hosts, remove, change) => {
    edit(change);
    const result = runWith(hosts, { silent: ["a1"], remove });
    expect(result.removed).toEqual([`hosts/a1${NETPLAN}`]);
    expect(result.summary).toContain("- hosts.a1\n");
    expect(fleetFile()).not.toContain("a1");
    expect(fleetFile()).toMatch(/# mine\n {2}s2:\n {4}console: BMC.*assumptions: \[mine\]/s);
    expect(problemsOf(fleetFile())).toEqual([]);
    run(WITHOUT.slice(0, 2));
    expect(run(WITHOUT.slice(0, 2))).toContain("Nothing has changed");
    run(ALL);
    expect(openFile(folder)).toMatchObject({
      value: { known: { clusters: new Map([["k3s", ["s1", "s2", "a1"]]]) } },
    });
    expect(fleetFile()).toContain("{ host: a1, link: eth0 }");
  });

  it.each([
    (text: string) => text.replace("  a1:\n", "  a1:\n    console: BMC\n"),
    (text: string) => `${text}invariants: [{ flow: { from: a1, to: s1 }, expect: delivered, why: mine }]\n`,
  ])("is kept if the operator wrote something about it", (change) => {
    edit(change);
    expect(runWith(WITHOUT, { silent: ["a1"] }).summary).toContain("It was kept because of your own");
    expect(fleetFile()).toContain("  a1:\n");
  });

  it("is named on the first run, although it cannot be described", () => {
    for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
    expect(run(ALL.slice(0, 2))).toContain("a1: its cluster lists this node, but it does not answer.");
  });
});

describe("A host that a run left out", () => {
  it.each([
    ["has its old file", "10.0.0", [], true],
    ["is still down", "10.1.0", ["a1"], true],
    ["has another file by now", "10.1.0", [], false],
  ])("is still behind or not if it %s", (_, network, silent, isBehind) => {
    const first = join(folder, runWith(hostsIn("10.0.0"), {}).snapshot);
    const path = `hosts/a1${NETPLAN}`;
    const behind = [{ host: "a1", path, run: "r1", text: readFileSync(join(folder, path), "utf8") }];
    for (const [name, text] of renderAppliedFiles({ digests: {}, unsynced: [], files: behind }))
      writeFileSync(join(first, name), text);
    const { snapshot } = runWith(hostsIn(network), { silent });
    expect(readAppliedFiles(join(folder, snapshot))?.files ?? []).toMatchObject(isBehind ? behind : []);
  });
});

describe("A directory in git", () => {
  it("ignores snapshots once, and keeps the operator's rules", () => {
    const file = join(folder, ".gitignore");
    writeFileSync(file, "*.swp");
    run(hostsIn("10.0.0"));
    expect(readFileSync(file, "utf8")).toMatch(/^\*\.swp\n.*^\/snapshots\/$/ms);
    writeFileSync(file, "");
    run(hostsIn("10.0.0"));
    expect(readFileSync(file, "utf8")).toBe("");
  });

  it.each([
    [".", false],
    ["hosts", true],
  ])("of an older version, in which git tracks `%s`, gets the rule: %s", (tracked, isAdded) => {
    run(hostsIn("10.0.0"));
    for (const name of [".gitignore", SHARED_FINDINGS]) rmSync(join(folder, name));
    execFileSync("git", ["init", "-q"], { cwd: folder });
    execFileSync("git", ["add", tracked], { cwd: folder });
    run(hostsIn("10.0.0"));
    expect(existsSync(join(folder, ".gitignore"))).toBe(isAdded);
  });

  it.each(["no", "old"])("keeps an edit that undoes a run, in a checkout with %s snapshots", async (kind) => {
    run(hostsIn("10.0.0"));
    const path = `hosts/s1${NETPLAN}`;
    const old = readFileSync(join(folder, path), "utf8");
    const snapshots = join(folder, "snapshots");
    renameSync(snapshots, `${snapshots}.old`);
    await writeFiles(folder, [{ kind: "behind", path, text: old.replace("10.0.0", "10.1.0") }]);
    if (kind === "old") renameSync(`${snapshots}.old`, snapshots);
    writeFileSync(join(folder, path), old);
    run(hostsIn("10.1.0"));
    expect(readFileSync(join(folder, path), "utf8")).toBe(old);
  });

  it("has its committed findings back after a rollback of added and removed files", async () => {
    run(hostsIn("10.0.0"));
    const read = (path: string): string => readFileSync(join(folder, path), "utf8");
    const committed = read(SHARED_FINDINGS);
    const old = `hosts/s1${NETPLAN}`;
    const text = read(old);
    const move = async (from: string, to: string): Promise<void> => {
      await writeFiles(folder, [
        { kind: "behind", path: from, text: null },
        { kind: "behind", path: to, text },
      ]);
      await updateFindings(folder, { digests: { [to]: sha256Of(text) }, states: {} });
    };
    await move(old, `${old}.new`);
    expect(read(SHARED_FINDINGS)).not.toBe(committed);
    await move(`${old}.new`, old);
    expect(read(SHARED_FINDINGS)).toBe(committed);
  });

  it("follows the hosts in a checkout without snapshots", () => {
    run(hostsIn("10.0.0"));
    rmSync(join(folder, "snapshots"), { recursive: true });
    const summary = run(hostsIn("10.1.0").map((host) => ({ ...host, ssh: `ops@${host.id}` })));
    expect(summary).toContain(`~ hosts/s1${NETPLAN}\n`);
    expect(summary).toContain("~ hosts.s1.ssh: root@s1 -> ops@s1");
  });
});
