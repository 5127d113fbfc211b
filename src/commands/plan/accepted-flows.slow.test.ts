import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { eth0, planSite, type Site, writeSite } from "../../../test/builders/loss-site.js";
import { runHere } from "../../../test/cli/in-process.js";

const COVERED = eth0("up ip route add blackhole 10.20.0.0/24");
const CONNECTIONS = ["10.0.0.11 10.20.0.5 2049", "10.0.0.11 10.20.0.6 2049"];
const BOTH = ["a-to-10.20.0.5", "a-to-10.20.0.6"];

function cutConnections(accepted: readonly string[], fleet = ""): PlanResult {
  return planSite(eth0(), COVERED, { connections: CONNECTIONS, accepted, fleet });
}

function hintsOf({ outcome }: PlanResult): readonly string[] {
  const fixes = outcome.kind === "refused" ? outcome.broken.map(({ fix }) => fix) : [];
  return fixes.flatMap((fix) => /--accept ([^`]+)/.exec(fix ?? "")?.[1] ?? []);
}

describe("The name of a connection", () => {
  it("waives that one, and no other", () => {
    expect(hintsOf(cutConnections([]))).toEqual(BOTH);
    expect(hintsOf(cutConnections(["a-to-10.20.0.5", "b-to-10.20.0.6"]))).toEqual(["a-to-10.20.0.6"]);
  });

  it("becomes an invariant of the plan, which records it", () => {
    const { file } = cutConnections(BOTH);
    expect(file?.invariants.map(({ to, expect }) => [to, expect])).toEqual([
      [{ kind: "prefix", prefix: "10.20.0.5/32" }, "free"],
      [{ kind: "prefix", prefix: "10.20.0.6/32" }, "free"],
    ]);
    expect(file?.waived?.map(({ name }) => name)).toEqual(BOTH);
  });

  it("is another for a login, as at pre-flight and in a gate", () => {
    const connections = ["10.20.0.5 10.0.0.11 22 in", "10.20.0.5 10.0.0.11 5432 in"];
    const [login, client] = ["a-ssh-from-10.20.0.5", "a-to-10.20.0.5"];
    const cut = (...accepted: string[]): PlanResult => planSite(eth0(), COVERED, { connections, accepted });
    expect([cut(), cut(client), cut(login)].map(hintsOf)).toEqual([[login, client], [login], [client]]);
    expect(cut(login, client).file?.waived?.map(({ name }) => name)).toEqual([login, client]);
  });

  it("is one for all hosts that lose the same machine", () => {
    const site = { more: 1, connections: ["10.0.0.11 10.20.0.5 2049", "10.0.0.13 10.20.0.5 2049"] };
    const { objections, outcome } = planSite(eth0(), COVERED, site);
    expect(objections).toMatchObject([{ name: "any-to-10.20.0.5" }]);
    const offered = { waiver: "any-to-10.20.0.5", fix: expect.stringContaining("--accept any-to-10.20.0.5") };
    expect(outcome).toMatchObject({ broken: [offered, offered] });
    const { file } = planSite(eth0(), COVERED, { ...site, accepted: ["any-to-10.20.0.5"] });
    expect(file?.waived).toMatchObject([{ name: "any-to-10.20.0.5" }]);
  });

  it("does not override an invariant that requires the traffic", () => {
    const fleet = "invariants: [{ flow: { from: a, to: 10.20.0.5/32 }, expect: delivered, why: storage }]";
    expect(cutConnections(BOTH, fleet).outcome.kind).toBe("refused");
  });

  it("leaves its flow protected if the plan does not lose it", () => {
    expect(cutConnections([...BOTH, "a-to-10.0.0.12"]).file).toEqual(cutConnections(BOTH).file);
  });
});

function open(after: string, site: Site): (line: string) => ReturnType<typeof runHere> {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-accept-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [path, text] of Object.entries(writeSite(eth0(), after, site))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return (line) => runHere(folder, line.split(" "));
}

describe("`plan --accept`", () => {
  const PLAN = "plan --fleet pointsman.yaml --from before --to after --strict -o plan.json";
  const BRIDGE = eth0("auto br1;iface br1 inet static;address 10.60.0.1/24;bridge-ports none");
  const MOUNT = { "a/etc/fstab": "10.60.0.10:/data /data nfs defaults 0 0\n" };

  it("gives a plan that `prove` matches with the checkout, and shows as accepted", async () => {
    const run = open(BRIDGE, { files: [MOUNT] });
    const refused = await run(PLAN);
    const hint = /--accept\s+([\w.-]+\d)/.exec(refused.stdout)?.[1];
    expect(await run(`${PLAN} --accept ${hint}`)).toMatchObject({ code: 0, stderr: "" });
    const { code, stdout } = await run("prove plan.json --fleet pointsman.yaml");
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Proved: .*\nAccepted: cuts off 10\.60\.0\.10 /);
  });

  it.each(["a-to-10.60.0.11", "nobody-to-10.60.0.10", "loss"])(
    "warns that `%s` waives nothing",
    async (name) => {
      const { code, stderr } = await open(BRIDGE, { files: [MOUNT] })(`${PLAN} --accept ${name}`);
      expect(code).toBe(3);
      expect(stderr).toContain(`--accept ${name}\` has no effect`);
    },
  );
});
