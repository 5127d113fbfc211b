import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type FoundDevice, type FoundHost, parseSurvey, realMacs } from "#hosts/discover/index.js";
import { hostId, type NoSession } from "#model/index.js";
import { buildHost, ip } from "../../../test/fleet-builder.js";
import { openFile, write } from "./init.js";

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
  const file = openFile(folder);
  if (!file.ok) throw new Error(file.error.message);
  const hosts = all.filter(({ id }) => !silent.includes(id));
  const devices = all.filter(({ id }) => silent.includes(id)).map(asNeighbour);
  const reasons = all.flatMap(({ id, ssh }) => (silent.includes(id) ? [{ name: ssh ?? id, ...why }] : []));
  const found = { fleet: { hosts, devices, operator: null }, states: new Map(), silent: reasons };
  runs += 1;
  const result = write({ folder, now: new Date(runs * 1000) }, file.value, found);
  if (!result.ok) throw new Error(result.error.message);
  for (const [path, text] of result.value.files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return result.value.summary;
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
