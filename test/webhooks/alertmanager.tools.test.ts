import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { silenceWatch, unsilenceWatch } from "../../src/commands/watch/silence.js";
import { freeAddress, postRun, serve, startWatch } from "./receivers.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-alertmanager-"));

afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("Alertmanager", () => {
  function start(address: string): Promise<() => Promise<void>> {
    writeFileSync(join(folder, "am.yaml"), "route: { receiver: none }\nreceivers: [{ name: none }]\n");
    const args = [
      "--config.file=am.yaml",
      "--storage.path=am",
      "--cluster.listen-address=",
      `--web.listen-address=${address}`,
    ];
    return serve(folder, "prometheus-alertmanager", args, `http://${address}/-/ready`);
  }

  async function firing(address: string): Promise<readonly object[]> {
    const alerts = (await (await fetch(`http://${address}/api/v2/alerts`)).json()) as { labels: object }[];
    return alerts.map(({ labels }) => labels);
  }

  it("follows a watch's alert through its own restart, a silence and the repair", async () => {
    const address = await freeAddress();
    const kill = await start(address);
    const { fake, place } = await startWatch(`alertmanager+http://${address}`, 4);
    const next = () => fake.pass(5000).then(() => firing(address));
    const drift = [
      { alertname: "PointsmanDrift", severity: "warning", fleet: "fake", kind: "route", key: "route:h2" },
    ];
    fake.set("h2", { routes: [] });
    await expect.poll(next).toEqual(drift);
    await kill();
    await start(address);
    expect(await firing(address)).toEqual([]);
    await expect.poll(next).toEqual(drift);
    await silenceWatch({ ...place, forMs: 3_600_000, hosts: [], kinds: [], why: "" });
    await expect.poll(next).toEqual([]);
    await unsilenceWatch(place);
    await expect.poll(next).toEqual(drift);
    fake.set("h2", {});
    await expect.poll(next).toEqual([]);
  });

  it("holds only the alert of a run's latest outcome", async () => {
    const address = await freeAddress();
    await start(address);
    for (const [outcome, names] of [
      [null, ["PointsmanRunUnfinished"]],
      [{ kind: "kept", phases: 1, why: "" }, ["PointsmanRunFailed"]],
      [{ kind: "left", armed: [] }, ["PointsmanRunUnfinished"]],
      [{ kind: "done" }, []],
    ] as const) {
      expect(await postRun(`alertmanager+http://${address}`, outcome)).toEqual([]);
      expect(await firing(address)).toMatchObject(
        names.map((alertname) => ({ alertname, fleet: "büro 家" })),
      );
    }
  });
});
