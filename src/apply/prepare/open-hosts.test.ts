import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { err, hostId, need, ok, type Snapshot } from "#model/index.js";
import { buildHost } from "../../../test/builders/fleet-builder.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { lanOf, onLan, PLAN_FIX, planWith } from "../../../test/run/run-parts.js";
import { scratchWith, standInFor } from "../../../test/run/scratch-run.js";
import { readHostProgram } from "./host-program.js";
import {
  detoursOf,
  findMovingHosts,
  findOtherAddresses,
  type HostsRequest,
  openHosts,
  reachableAddresses,
} from "./open-hosts.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";

const [HERE, ELSEWHERE] = [hostId("here"), hostId("elsewhere")];

/** The host program's directory on both hosts. */
async function foldersWith(
  destinations: ReadonlyMap<string, string>,
  stateFolders: ReadonlyMap<string, string> = new Map(),
): Promise<readonly unknown[]> {
  const opened = openHosts({
    reach: { kind: "ssh", configFile: null },
    destinations,
    thisMachine: HERE,
    addressesOf: () => [],
    requestTimeoutMs: 1000,
    stateFolders,
  });
  if (!opened.ok) throw new Error(opened.error.message);
  await opened.value.close();
  return [HERE, ELSEWHERE].map((host) => opened.value.hostProgram.folderOf?.(host));
}

describe("openHosts", () => {
  it("finds this machine's host program through the environment, and that of others in the default directory", async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await foldersWith(new Map())).toEqual(["/var/lib/pointsman", "/var/lib/pointsman"]);
    vi.stubEnv("POINTSMAN_STATE", "/run/own");
    expect(await foldersWith(new Map())).toEqual(["/run/own", "/var/lib/pointsman"]);
    expect(await foldersWith(new Map([["here", "root@here"]]))).toEqual([
      "/var/lib/pointsman",
      "/var/lib/pointsman",
    ]);
  });

  it("finds that of a host without a persistent /var in the directory that the run recorded", async () => {
    expect(await foldersWith(new Map(), new Map([["elsewhere", "/etc/pointsman"]]))).toEqual([
      "/var/lib/pointsman",
      "/etc/pointsman",
    ]);
  });

  it("does not wait again for a host that has just given no session", async () => {
    const folder = mkdtempSync(join(tmpdir(), "pointsman-open-hosts-"));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(folder, { recursive: true });
    });
    writeFileSync(join(folder, "ssh"), `#!/bin/sh\necho asked >>${folder}/log\nexit 255\n`, { mode: 0o755 });
    vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
    const opened = openHosts({
      reach: { kind: "ssh", configFile: null },
      destinations: new Map([["elsewhere", "elsewhere"]]),
      thisMachine: null,
      addressesOf: () => [],
      requestTimeoutMs: 1000,
      stateFolders: new Map(),
    });
    if (!opened.ok) throw new Error(opened.error.message);
    expect(await opened.value.sessionOf(ELSEWHERE)).toMatchObject({ ok: false });
    const asked = readFileSync(join(folder, "log"), "utf8");
    expect(await opened.value.statusOf(ELSEWHERE)).toMatchObject({ ok: false });
    expect(readFileSync(join(folder, "log"), "utf8")).toBe(asked);
    await opened.value.close();
  });
});

describe("Besides its destination, a host is contacted", () => {
  const stateWith = (...addresses: readonly string[]): Snapshot =>
    planFiles({
      "pointsman.yaml":
        "version: 1\nname: t\nhosts:\n  here: { role: node, configuration: [{ networkd: a.network }] }\n",
      ...Object.fromEntries(
        ["before", "after"].map((tree) => [
          `${tree}/a.network`,
          `[Match]\nName=eth0\n[Network]\n${addresses.map((each) => `Address=${each}\n`).join("")}`,
        ]),
      ),
    }).change.before.snapshot;

  it.each([
    ["at the address that it keeps", ["10.0.0.1/16"], ["10.0.0.1"]],
    ["at both addresses if it moves", ["10.0.0.2/24"], ["10.0.0.1", "10.0.0.2"]],
    ["at both addresses if it gains one", ["10.0.0.1/24", "10.0.0.2/24"], ["10.0.0.1", "10.0.0.2"]],
  ])("%s", (_, after, expected) => {
    expect(findOtherAddresses({}, [stateWith("10.0.0.1/24"), stateWith(...after)], HERE)).toEqual(expected);
  });
});

describe("The hosts of a run", () => {
  const request: HostsRequest = {
    reach: { kind: "ssh", configFile: null },
    destinations: new Map(),
    thisMachine: HERE,
    addressesOf: () => [],
    requestTimeoutMs: 1000,
    stateFolders: new Map(),
  };

  it("are tried again after a failed login, until they are left out", async () => {
    const log = join(
      standInFor({
        ssh: 'echo asked >>"$0.log"; echo "root@elsewhere: Permission denied (publickey)." >&2; exit 255',
      }),
      "ssh.log",
    );
    const hosts = need(openHosts(request));
    onTestFinished(hosts.close);
    const attempts = async (purpose: "probe" | "change") => {
      await hosts.reach.open(ELSEWHERE, purpose);
      return readFileSync(log, "utf8").length;
    };
    const first = await attempts("probe");
    expect(hosts.failedLogins?.()).toEqual(["denied"]);
    const second = await attempts("change");
    hosts.leaveOut?.([ELSEWHERE]);
    expect([second > first, await attempts("change")]).toEqual([true, second]);
    expect(await hosts.pipeTo?.(HERE, ["cat"])).toEqual(ok(["cat"]));
    expect(await hosts.pipeTo?.(ELSEWHERE, ["cat"])).not.toEqual(ok(["cat"]));
  });

  it("cannot be in a lab that does not exist", () => {
    expect(openHosts({ ...request, reach: { kind: "lab", name: "no-such-lab" } })).toMatchObject({
      error: { kind: "usage" },
    });
  });

  it("are reached through neighbours only in a fix", () => {
    expect(
      [{}, { fix: PLAN_FIX }].map((plan) => detoursOf(planWith(plan), [], { thisMachine: null })?.mayPin),
    ).toEqual([undefined, false]);
  });

  it("are not contacted at the addresses of containers or of the loopback", () => {
    expect(
      reachableAddresses([
        buildHost("a", {
          links: { ...onLan("10.0.0.1/24").links, docker0: { addresses: ["172.17.0.1/16"] } },
        }),
      ]),
    ).toEqual(["10.0.0.1"]);
  });
});

// Only root runs the host program directly. Any other user would need sudo.
describe.runIf(process.getuid?.() === 0)("The status of this machine", () => {
  function openIn(folder: string): OpenedHosts {
    vi.stubEnv("POINTSMAN_STATE", folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    const hosts = need(
      openHosts({
        reach: { kind: "ssh", configFile: null },
        destinations: new Map(),
        thisMachine: HERE,
        addressesOf: () => [],
        requestTimeoutMs: 60_000,
        stateFolders: new Map(),
      }),
    );
    onTestFinished(hosts.close);
    return hosts;
  }

  it("comes from its host program, whose version is checked once", async () => {
    const folder = scratchWith({
      "pointsman-host": 'cd "$(dirname "$0")"; echo "$1" >>log; cat "$1" || { echo why broken; exit 4; }',
      version: `pointsman-host 2 ${readHostProgram().sha256.slice(0, 12)}\n`,
      status: "host pointsman-host 2\nboot 1b\nuptime 12\nclaim -\n",
    });
    const { statusOf } = openIn(folder);
    expect(await statusOf(HERE)).toEqual(ok({ bootId: "1b", uptimeSeconds: 12, claim: null, records: [] }));
    rmSync(join(folder, "status"));
    expect(await statusOf(HERE)).toEqual(err("broken"));
    expect(readFileSync(join(folder, "log"), "utf8")).toBe("version\nstatus\nstatus\n");
  });

  it("says why the host program cannot be installed", async () => {
    const folder = join(scratchWith({ file: "" }), "file", "state");
    expect(await openIn(folder).statusOf(HERE)).toEqual(err(`the directory ${folder} cannot be created`));
  });
});

it("Only a host that gains or loses an address is followed as a jump host", () => {
  const states = [
    lanOf({ a: "10.0.0.2/24", b: "10.0.0.3/24", c: "10.0.0.4/24" }),
    lanOf({ a: "10.0.0.22/24", b: "10.0.0.3/16", c: "10.0.0.4/24" }),
  ];
  expect(findMovingHosts({}, states)).toEqual(["a"]);
});
