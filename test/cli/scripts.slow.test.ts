import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { z } from "zod";
import { ROOT } from "../repository/root.js";
import { type Answer, runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const FLEET = `version: 1
name: shop
hosts:
  n1: { role: node, os: ubuntu, configuration: [{ networkd: n1/lan.network }] }
  n2: { role: node, os: ubuntu, configuration: [{ networkd: n2/lan.network }] }
segments:
  lan: { ports: [{ host: n1, link: eno1 }, { host: n2, link: eno1 }] }
`;
const PLAN = ["plan", "--fleet", "pointsman.yaml", "--from", "now"];

let folder: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-scripts-"));
  writeFiles(folder, {
    "pointsman.yaml": FLEET,
    ...tree("now", "Address=10.30.0.1/24\n"),
    ...tree("added", "Address=10.30.0.1/24\nAddress=10.30.0.3/25\n"),
    ...tree("twice", "Address=10.30.0.2/24\n"),
    ...tree("apart", "Address=10.31.0.1/24\n"),
    ...tree("swapped", "Address=10.30.0.2/24\n", "10.30.0.1"),
    ...tree("leased", "DHCP=ipv4\n"),
    "prefix.yaml": "version: 1\nchanges:\n  - { hosts: n1, prefix: 23 }\n",
    "route.yaml": "version: 1\nchanges:\n  - { hosts: n1, routes: { add: [10.9.0.0/16 via 10.30.0.2] } }\n",
  });
  await run(...PLAN, "--to", "added", "-o", "plan.json");
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function tree(name: string, linesOfFirst: string, second = "10.30.0.2"): Readonly<Record<string, string>> {
  const head = "[Match]\nName=eno1\n[Network]\n";
  return {
    [`${name}/n1/lan.network`]: `${head}${linesOfFirst}`,
    [`${name}/n2/lan.network`]: `${head}Address=${second}/24\n`,
  };
}

function run(...words: readonly string[]): Promise<Answer> {
  return runHere(folder, words);
}

function schema(name: string): z.ZodType {
  return z.fromJSONSchema(JSON.parse(readFileSync(join(ROOT, "schemas", `${name}.schema.json`), "utf8")));
}

describe("The JSON of plans", () => {
  it.each([
    ["plan", "proved", [...PLAN, "--to", "added"]],
    ["plan", "nothing-to-do", [...PLAN, "--to", "now"]],
    ["plan", "proved", ["show", "plan.json"]],
    ["no-plan", "refused", [...PLAN, "--to", "twice"]],
    ["no-plan", "refused", [...PLAN, "--to", "apart"]],
    ["no-plan", "impossible", [...PLAN, "--to", "swapped", "--helpers", "none"]],
    ["edit", "proved", ["edit", ...PLAN.slice(1), "--change", "route.yaml"]],
    ["edit", "refused", ["edit", "--fleet", "pointsman.yaml", "--from", "leased", "--change", "prefix.yaml"]],
    ["prove", "proved", ["prove", "plan.json", "--fleet", "pointsman.yaml"]],
  ])("fits the schema `%s` when it says `%s`: %j", async (name, result, words) => {
    const printed = JSON.parse((await run(...words, "--json")).stdout);
    const published = schema(name);
    expect(published.parse({ ...printed, later: true })).toMatchObject({ result });
    expect(published.safeParse({ ...printed, result: "fine" }).success).toBe(false);
  });

  it.each([
    ["altered", '"fleet": "shop"', '"fleet": "other"'],
    ["refuted", '"ip": "10.30.0.3"', '"ip": "10.30.0.2"'],
  ])("fits the schema `prove` when it says `%s`", async (result, old, young) => {
    writeFileSync(
      join(folder, "edited.json"),
      readFileSync(join(folder, "plan.json"), "utf8").replace(old, young),
    );
    const { stdout } = await run("prove", "edited.json", "--json");
    expect(schema("prove").parse(JSON.parse(stdout))).toMatchObject({ result });
  });

  it("locates a finding in the target's config directory, wherever that is", async () => {
    const findings = [{ source: { file: "n1/lan.network", line: 5, column: 1 } }];
    const words = [
      "plan",
      "--fleet",
      join(folder, "pointsman.yaml"),
      "--from",
      "now",
      "--to",
      "added",
      "--json",
    ];
    const elsewhere = JSON.parse((await runHere(join(folder, "twice"), words)).stdout);
    expect(elsewhere).toMatchObject({ findings });
    expect(JSON.parse((await run("show", "plan.json", "--json")).stdout)).toMatchObject({
      findings,
      digest: elsewhere.digest,
    });
  });
});

describe("The JSON of a refusal", () => {
  async function refusal(change: string): Promise<unknown> {
    writeFileSync(join(folder, "refused.yaml"), `version: 1\nchanges:\n  - ${change}\n`);
    const { stdout } = await run(...PLAN, "--change", "refused.yaml", "--json");
    return schema("no-plan").parse(JSON.parse(stdout));
  }

  it.each([
    ["n1", "10.30.0.2"],
    ["n2", "10.30.0.1"],
  ])("places a duplicate address at %s, which newly has it, by a path", async (host, address) => {
    const path = `now/${host}/lan.network`;
    const source = { file: `${path} (edited)`, path, isEdited: true, line: 4, column: expect.any(Number) };
    expect(await refusal(`{ renumber: { ${host}: ${address} } }`)).toMatchObject({
      findings: expect.arrayContaining([
        expect.objectContaining({ rule: "duplicate-address", host, source }),
      ]),
    });
  });

  it("has the warning that is the cause, and offers no invariant for the flows of pods", async () => {
    const nodes = ["n1", "n2", "n3"];
    const hosts = nodes.map(
      (id) => `${id}: { role: node, os: ubuntu, configuration: [{ networkd: ${id}.network }] }`,
    );
    const ports = nodes.map((id) => `{ host: ${id}, link: eno1 }`);
    const network = (last: number): string =>
      `[Match]\nName=eno1\n[Network]\nAddress=10.30.0.${last}/24\nGateway=10.30.0.254\n`;
    writeFiles(join(folder, "three"), {
      "pointsman.yaml": `version: 1\nname: shop\nhosts: { ${hosts.join(", ")} }\nsegments: { lan: { ports: [${ports.join(", ")}] } }\nclusters: { shop: { servers: [n1, n2, n3] } }\n`,
      ...Object.fromEntries(nodes.map((id, index) => [`${id}.network`, network(index + 1)])),
      "mtu.yaml": "version: 1\nchanges:\n  - { hosts: n1, mtu: 1400 }\n",
    });
    const { stdout } = await run(
      "plan",
      "--fleet",
      "three/pointsman.yaml",
      "--change",
      "three/mtu.yaml",
      "--json",
    );
    const { flows, wayOut, otherFindings } = JSON.parse(stdout);
    expect(otherFindings).toContainEqual(expect.objectContaining({ rule: "mtu-differs", isNew: true }));
    expect(otherFindings).toContainEqual(expect.objectContaining({ rule: "next-hop-unowned", isNew: false }));
    expect(flows).toContainEqual(expect.objectContaining({ from: "n1", keptMtus: { from: 1450, to: 1450 } }));
    expect(wayOut).toBeUndefined();
  });

  it("lists each flow that its invariants allow to break", async () => {
    const { flows, wayOut } = JSON.parse((await run(...PLAN, "--to", "apart", "--json")).stdout);
    expect(flows).toMatchObject([{ from: "n1" }, { from: "n2" }]);
    expect(wayOut.match(/expect: free/g)).toHaveLength(2);
  });
});

describe("A check of a node with a damaged file", () => {
  it("does not say that the node lacks what that file may give", async () => {
    writeFiles(folder, {
      "damaged/pointsman.yaml": `${FLEET.replace("networkd: n1/lan.network", "netplan: n1.yaml")}clusters:\n  shop: { servers: [n1, n2] }\n`,
      "damaged/n1.yaml": "network: [\n",
      ...tree("damaged", ""),
    });
    const { stdout } = await run("check", "--fleet", "damaged/pointsman.yaml");
    expect(stdout).toContain("unreadable-input (n1)");
    expect(stdout.match(/n\d has no default route/g)).toEqual(["n2 has no default route"]);
  });
});

describe("A report on a plan", () => {
  const report = (name: string): Promise<Answer> =>
    run("report", "--plan", "plan.json", "--fleet", "pointsman.yaml", "--tree", name);

  it("warns about a config directory that matches neither end of the plan", async () => {
    expect(await report("added")).toMatchObject({ code: 0, stderr: "" });
    expect(await report("apart")).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^Warning: .*neither\s+side.*n1\/lan\.network.*now.*--tree.*added/s),
    });
  });

  it("says why it has no diff", async () => {
    const advice = /Diffs\s.*now.*added.*--tree.*pointsman report/s;
    cpSync(join(folder, "added"), join(folder, "kept"), { recursive: true });
    appendFileSync(join(folder, "added/n1/lan.network"), "# later\n");
    const edited = await report("now");
    rmSync(join(folder, "added"), { recursive: true });
    const gone = await report("now");
    cpSync(join(folder, "kept"), join(folder, "added"), { recursive: true });
    expect(edited.stderr).toMatch(/^Warning: .*no diff of .?n1\/lan\.network/);
    expect(edited.stderr).toMatch(advice);
    expect(gone.stderr).toMatch(/^Warning: .*no diffs/);
    expect([gone.code, gone.stderr]).toEqual([0, expect.stringMatching(advice)]);
  });
});

describe("The JSON of a matrix", () => {
  it("names the hosts, and like the text those to which no flow goes", async () => {
    writeFileSync(
      join(folder, "members.yaml"),
      `${FLEET}clusters:\n  shop: { servers: [n2], agents: [n1] }\n`,
    );
    const words = ["matrix", "--fleet", "members.yaml", "--tree", "leased"];
    expect(schema("matrix").parse(JSON.parse((await run(...words, "--json")).stdout))).toMatchObject({
      hosts: ["n1", "n2"],
      clusters: [{ name: "shop", servers: ["n2"], agents: ["n1"] }],
      withoutAddress: ["n1"],
      leases: [{ host: "n1", link: "eno1" }],
    });
    expect((await run(...words)).stdout).toContain("Not checked: flows to n1 (no known address).");
  });

  it("says what each destination is, and who has it", async () => {
    const cluster = "clusters:\n  shop: { servers: [n1], vip: 10.30.0.100 }\n";
    writeFileSync(join(folder, "cluster.yaml"), `${FLEET}${cluster}`);
    const further = ["10.30.0.100", "10.42.0.7", "10.43.0.10", "192.0.2.1"].flatMap((address) => [
      "--to",
      address,
    ]);
    const { stdout } = await run("matrix", "--fleet", "cluster.yaml", "--tree", "now", ...further, "--json");
    const flows: readonly { to: string; target: object }[] = JSON.parse(stdout).flows;
    schema("matrix").parse(JSON.parse(stdout));
    expect(Object.fromEntries(flows.map(({ to, target }) => [to, target]))).toMatchObject({
      "10.30.0.1": { kind: "node", owners: ["n1"] },
      "10.30.0.2": { kind: "host", owners: ["n2"] },
      "10.42.0.7": { kind: "pod-network", owners: [] },
      "10.30.0.100": { kind: "vip", owners: [] },
      "10.43.0.10": { kind: "service", owners: [] },
      "192.0.2.1": { kind: "other", owners: [] },
    });
  });
});
