import { expect, it } from "vitest";
import { renderSnapshot, renderTraffic } from "#formats/iproute2/index.js";
import { renderScan } from "#formats/pins/index.js";
import { need } from "#model/index.js";
import { controlPlane } from "../../test/builders/control-plane.js";
import { type Files, withFiles } from "../../test/builders/plan-files.js";
import { writeSite } from "../../test/builders/written-site.js";
import { ofMetalLb, reportedService } from "../../test/kubernetes/pool-manifests.js";
import { openNetwork } from "./open-network.js";

const SITE = controlPlane({ servers: 1 });
const POOL = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: lan, namespace: metallb-system }
spec: { addresses: [10.0.0.200-10.0.0.220] }
`;
const scan = (place?: string): string =>
  renderScan({ found: [], unread: place ? [{ place, why: "failed" }] : [] });
const FULL = { "hosts/s1/pins.json": scan(), "hosts/a1/pins.json": scan(), "hosts/s1/pools.yaml": POOL };

/** The site with snapshots, the oldest first, that have these files besides the kernel's state. */
function withSnapshots(snapshots: readonly Files[]): Files {
  const state = withFiles(SITE, (folder) =>
    renderSnapshot(need(openNetwork({ kind: "fleet", file: `${folder}/pointsman.yaml` })).snapshot),
  );
  const saved = snapshots.flatMap((own, index) =>
    [...state, ...Object.entries(own)].map(([path, text]) => [
      `snapshots/2026010${index + 1}T000000Z/${path}`,
      text,
    ]),
  );
  return { ...SITE, ...Object.fromEntries(saved) };
}

/** Plans a further address there. */
async function planAfter(address: string, ...snapshots: readonly Files[]) {
  const change = `version: 1\nchanges:\n  - { hosts: a1, link: eth0, addresses: { add: [${address}/24] } }\n`;
  const { run } = writeSite({ ...withSnapshots(snapshots), "change.yaml": change });
  const { stdout, stderr } = await run("plan --change change.yaml");
  return { stdout: stdout.replace(/\s+/g, " "), stderr };
}

it("A partial snapshot takes the pools from the last full one, and says so", async () => {
  const { stdout, stderr } = await planAfter("10.0.0.207", FULL, {}, {});
  expect(stdout).toMatch(/^Refused.*pool-covers-address/);
  expect(stderr).toContain("20260101T000000Z");
});

it.each(["check", "diagnose"])(
  "`%s` takes the state of a Service from its own snapshot alone",
  async (command) => {
    const pools = POOL + ofMetalLb("L2Advertisement") + reportedService("shop", "10.0.0.200", true, []);
    const { run } = writeSite(withSnapshots([{ ...FULL, "hosts/s1/pools.yaml": pools }, {}]));
    const read = async (day: number): Promise<string> =>
      (await run(`${command} --fleet pointsman.yaml --snapshot snapshots/2026010${day}T000000Z`)).stdout;
    expect(await read(1)).toContain("default/shop");
    expect(await read(2)).not.toContain("default/shop");
  },
);

it("A plan from a partial snapshot stops for the open connections", async () => {
  expect((await planAfter("10.0.0.99", FULL, {})).stdout).toMatch(
    /^Refused.*--accept not-read:connections:a1/,
  );
  expect((await planAfter("10.0.0.99", FULL)).stdout).toMatch(/^Proved/);
});

it.each<[string, Files[]]>([
  ["the only snapshot is that of `diagnose`", [{ "diagnosis.json": "{}" }]],
  ["the cluster no longer answers", [FULL, { "hosts/s1/pins.json": scan("Kubernetes") }]],
])("A plan stops for the pools if %s", async (_, snapshots) => {
  expect((await planAfter("10.0.0.207", ...snapshots)).stdout).toContain("--accept not-read:pools:snapshot");
});

const TRAFFIC = renderTraffic({ connections: [], listeners: [], unlisted: { public: 0, overLimit: 0 } });
const LISTED = { "hosts/s1/traffic.json": TRAFFIC, "hosts/a1/traffic.json": TRAFFIC };

it.each<[string, Files, RegExp]>([
  [
    "a scan that could not open a file",
    { ...FULL, "hosts/a1/pins.json": scan("/etc/fstab") },
    /^Refused.*--accept not-read:scan:a1/,
  ],
  ["no scan of one host", { ...LISTED, "hosts/s1/pins.json": scan() }, /^Refused.*--accept not-read:scan:a1/],
  [
    "no connections of one host",
    { "hosts/s1/traffic.json": TRAFFIC },
    /^Refused.*--accept not-read:connections:a1/,
  ],
  [
    "no connections of a host that is not affected",
    { ...FULL, "hosts/a1/traffic.json": TRAFFIC },
    /^Proved(?!.*not read)/,
  ],
  ["no scans", LISTED, /^Proved.*Not covered.*hard-coded addresses \(not read\)/],
  ["no connections", FULL, /^Proved.*Not covered.*open connections \(not read\)/],
  ["only the state of the kernel", {}, /^Proved(?!.*not read)/],
  ["both for all hosts", { ...FULL, ...LISTED }, /^Proved(?!.*not read)/],
])("A plan from a snapshot with %s", async (_, files, expected) => {
  expect((await planAfter("10.0.0.99", files)).stdout).toMatch(expected);
});

it.each([
  ["# works with calico\n", false],
  ["cni: calico\n", true],
])("A merge conflict in a file that starts with %j stops a plan: %s", async (line, stops) => {
  const values = `${line}<<<<<<< HEAD\na: 1\n=======\na: 2\n>>>>>>> main\n`;
  const { stderr } = await writeSite({ ...SITE, "apps/values.yaml": values }).run("plan --from . --to .");
  expect(stderr.includes("merge conflict")).toBe(stops);
});
