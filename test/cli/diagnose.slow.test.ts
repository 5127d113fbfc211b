import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { z } from "zod";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { openNetwork } from "#workspace/index.js";
import { renumberedCluster } from "../builders/renumbered-cluster.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const PASTE = readFileSync(join(ROOT, "examples/diagnose/same-mac.txt"), "utf8");
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "diagnose-"));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function diagnoseFile(content: string | Buffer) {
  writeFileSync(join(folder, "paste"), content);
  return runHere(folder, ["diagnose", "paste"]);
}

describe("pointsman diagnose", () => {
  it("reads the standard input, and prints JSON that fits its schema", () => {
    buildPointsman();
    const words = [join(ROOT, "bin", "pointsman"), "diagnose", "--json", "-"];
    const { status, stdout } = spawnSync(process.execPath, words, { input: PASTE, encoding: "utf8" });
    const schema = JSON.parse(readFileSync(join(ROOT, "schemas/diagnose.schema.json"), "utf8"));
    expect(status).toBe(0);
    expect(z.fromJSONSchema(schema).parse(JSON.parse(stdout))).toHaveProperty("causes.0.hosts", ["node-4"]);
  });

  it("does not suggest a command whose output is in the paste", async () => {
    const partly = await diagnoseFile(
      `${PASTE}\nnode-4$ sysctl net\nnet.ipv4.ip_forward = 1\nnode-4$ ss -0p\n`,
    );
    expect(partly.stdout).toContain("  node-4# ip neigh show proxy; kubectl get svc -A\n");
    const whole = await diagnoseFile(
      "n1$ ip addr\ninet 10.1.0.1/25 scope global eth0\n# told: the rack is 10.1.0.0/24",
    );
    expect(whole.stdout).toContain("already pasted the output of `ip -br address`.\n");
  });

  it("uses a directory's name as the host of the files in it", async () => {
    const line = "eth0 UP 10.1.0.100/32\n";
    writeFiles(folder, {
      "outage/n1/address.txt": line,
      "outage/n2/address.txt": line,
      "outage/.hidden": "\0",
    });
    const { stdout } = await runHere(folder, ["diagnose", "outage"]);
    expect(stdout).toMatch(/^Likely .*\(n1, n2\) \[vip-on-two-hosts\]\n/);
    expect(stdout).toContain("n2  outage/n2/address.txt:1  eth0 UP 10.1.0.100/32");
  });

  it.each([
    ["CRLF and a byte-order mark", `\ufeff${PASTE.replaceAll("\n", "\r\n")}`],
    ["UTF-16", Buffer.from(`\ufeff${PASTE}`, "utf16le")],
    ["UTF-16, big-endian", Buffer.from(`\ufeff${PASTE}`, "utf16le").swap16()],
    ["the marks of a quotation", PASTE.replace(/^/gm, "> ")],
  ])("says the same of a file with %s", async (_, content) => {
    const clean = await diagnoseFile(PASTE);
    expect(clean.stdout).toContain("host-answers-for-others");
    expect(await diagnoseFile(content)).toEqual(clean);
  });

  it("reaches no conclusion without evidence, and exits 8", async () => {
    const { code, stdout } = await runHere(folder, ["diagnose", "-"]);
    expect(code).toBe(8);
    expect(stdout).toMatch(/^No known fault found\.\nRead 0 lines, .*\n\nMissing data\n/);
  });

  it("refuses input that is missing, not text, or too long", async () => {
    const refusal = (code: number, words: string) => ({ code, stderr: expect.stringContaining(words) });
    expect(await runHere(folder, ["diagnose", "none"])).toMatchObject(refusal(64, "does not exist"));
    expect(await diagnoseFile(Buffer.from([0xd4, 0xc3, 0xb2, 0xa1, 2, 0]))).toMatchObject(
      refusal(9, "`tcpdump -nr FILE`"),
    );
    expect(await diagnoseFile("a\n".repeat(200_001))).toMatchObject(refusal(9, "200000 lines"));
    truncateSync(join(folder, "paste"), 17 * 1024 * 1024);
    expect(await runHere(folder, ["diagnose", "paste"])).toMatchObject(refusal(9, "too large"));
  });
});

describe("pointsman diagnose, of a snapshot", () => {
  const SOURCE = ["--fleet", "pointsman.yaml", "--snapshot", "state"];

  /** `s2` has booted from files that route to `s3` via a nonexistent gateway. */
  function writeFleet(onAgent = ""): void {
    const files = renumberedCluster({ servers: 3, agents: 1, backend: "host-gw" });
    const before = Object.entries(files).flatMap(([path, text]) =>
      path.startsWith("after/") ? [] : [[path.replace("before/", ""), text] as const],
    );
    writeFiles(folder, Object.fromEntries(before));
    writeFiles(folder, {
      "a1.network": `${files["before/a1.network"]}${onAgent}`,
      "s2.network": `${files["before/s2.network"]}[Route]\nDestination=10.0.0.3/32\nGateway=10.0.0.77\n`,
    });
    const booted = openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null });
    if (!booted.ok) throw new Error(booted.error.message);
    const state = [...renderSnapshot(booted.value.snapshot)].filter(
      ([path]) => !path.startsWith("hosts/gw/"),
    );
    writeFiles(join(folder, "state"), { ...Object.fromEntries(state), "wiring.json": '{"segments": {}}' });
  }

  it.each(["--fix-out", "--way-out"])(
    "writes a change file with %s that `plan` accepts, and valid JSON",
    async (option) => {
      writeFleet();
      const { stdout } = await runHere(folder, ["diagnose", ...SOURCE, "--json", option, "way.yaml"]);
      const schema = JSON.parse(readFileSync(join(ROOT, "schemas/diagnose.schema.json"), "utf8"));
      expect(z.fromJSONSchema(schema).parse(JSON.parse(stdout))).toMatchObject({
        causes: [{ class: "route-shadows", hosts: ["s2"], sure: "likely" }],
      });
      const planned = await runHere(folder, ["plan", ...SOURCE, "--change", "way.yaml"]);
      expect(planned.stdout).toMatch(/^Proved.*ip route del unicast 10\.0\.0\.3/s);
    },
  );

  it("saves a fix of the config files as a plan, and ends with the command that applies it", async () => {
    writeFleet();
    const words = ["diagnose", ...SOURCE, "--fix-out", "my fix.json"];
    expect((await runHere(folder, words)).stdout).toMatch(/ pointsman apply 'my fix.json'\n$/);
    for (const name of ["my fix.json", "my fix.change.yaml"])
      expect(statSync(join(folder, name)).mode & 0o777, name).toBe(0o600);
    expect(await runHere(folder, ["prove", "my fix.json", "--fleet", "pointsman.yaml"])).toMatchObject({
      code: 0,
    });
    const schema = JSON.parse(readFileSync(join(ROOT, "schemas/diagnose.schema.json"), "utf8"));
    const { stdout } = await runHere(folder, [...words, "--json"]);
    expect(z.fromJSONSchema(schema).parse(JSON.parse(stdout))).toMatchObject({
      plan: { result: "proved", causes: ["route-shadows"] },
    });
  });

  it("names the cause that its plan leaves", async () => {
    writeFleet("[Route]\nDestination=10.0.0.1/32\nGateway=10.0.0.78\n");
    const words = ["diagnose", ...SOURCE, "--fix-out", "fix.json"];
    expect((await runHere(folder, words)).stdout).toMatch(
      /Not fixed by the plan below: route-shadows \((a1|s2)\)\./,
    );
  });

  it("gives OpenWrt a command that busybox has", async () => {
    const words = "diagnose --snapshot snapshots/stale-loop --fleet pointsman.yaml --tree wide".split(" ");
    const { stdout } = await runHere(join(ROOT, "examples/inc-0004"), words);
    expect(stdout).toContain("r5c# ip neigh flush to 10.10.0.2 dev br-lan nud all\n");
  });

  it.each(["--snapshot state", "state"])("uses the directory's fleet file for `%s`", async (words) => {
    writeFleet();
    const { stdout } = await runHere(folder, ["diagnose", ...SOURCE]);
    expect(await runHere(folder, ["diagnose", ...words.split(" ")])).toMatchObject({
      stdout,
      stderr: expect.stringMatching(/^Using .*pointsman\.yaml.*state/),
    });
  });

  it("leaves out the file of another fleet, and refuses a snapshot among pastes", async () => {
    writeFleet();
    writeFiles(folder, { "state/hosts/x/addr.json": "[]", "state/hosts/x/route.json": "[]" });
    expect((await runHere(folder, ["diagnose", "state"])).stderr).toMatch(
      /Ignoring .*pointsman\.yaml.*\bx\b/,
    );
    expect((await runHere(folder, ["diagnose", "state", "s2.network"])).stderr).toContain(
      "cannot be combined",
    );
  });

  it.each([
    [["paste", "--snapshot", "state"], "cannot be combined"],
    [[], "Nothing to diagnose"],
    [["--snapshot", "nowhere"], "snapshot directory"],
  ])("refuses %j", async (words, message) => {
    expect((await runHere(folder, ["diagnose", ...words])).stderr).toContain(message);
  });

  it("prints the cause first and the commands last, each with its host", async () => {
    const words = "diagnose --snapshot snapshots/stale-lost --fleet pointsman.yaml --tree wide".split(" ");
    expect((await runHere(join(ROOT, "examples/inc-0004"), words)).stdout).toMatchInlineSnapshot(`
      "Likely cause: Wrong ARP entry (nl-k8s-02, nl-k8s-04) [foreign-neighbour]
        The ARP entry for 10.10.0.2 on nl-k8s-02 points to 54:e1:ad:a5:1d:0f instead of nl-k8s-01. The
        same fault was found on nl-k8s-04.

      Symptoms
        nl-k8s-02, nl-k8s-04 cannot reach nl-k8s-01 (10.10.0.2, 10.42.0.254) in the simulation
        This cause explains 4 of 4 failing flows.

      Evidence
        nl-k8s-02  [ip neigh]  10.10.0.2 dev ens18 lladdr 54:e1:ad:a5:1d:0f STALE
        nl-k8s-04  [ip neigh]  10.10.0.2 dev enp1s0 lladdr 02:2e:7b:cc:6f:fa STALE
        nl-k8s-01  [ip link]   enp1s0 has MAC 02:03:ec:e8:69:f1

      Alternative cause
        Another host sometimes answers ARP for 10.10.0.2. If so, the wrong entry will come back.
        Not ruled out.

      Missing data
        - ping results (run \`pointsman diagnose\` without a snapshot to test the live hosts)
        - the output of \`arping -b -c 3 -I ens18 10.10.0.2\` on nl-k8s-02
        - ARP test results (requires root and arping on the hosts)

      To confirm
        nl-k8s-02# arping -b -c 3 -I ens18 10.10.0.2
        If this is the cause, the output shows replies from nl-k8s-01 only.

      Fix
        Run these commands in order. They change no files and break nothing that works now.
        nl-k8s-02# ip neigh del 10.10.0.2 dev ens18
        nl-k8s-04# ip neigh del 10.10.0.2 dev enp1s0

      Next
        To save the fix as a plan for \`pointsman apply\`, pass \`--fix-out fix.json\`.
      "
    `);
  });

  it("names a damaged `arp.json`", async () => {
    writeFleet();
    writeFiles(folder, { "state/arp.json": '{"version": 1, "heard": [' });
    expect((await runHere(folder, ["diagnose", ...SOURCE])).stderr).toMatch(
      /ARP replies.*state\/arp\.json|state\/arp\.json.*ARP replies/s,
    );
  });
});
