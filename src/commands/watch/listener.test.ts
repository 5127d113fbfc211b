import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";
import { FakeFleet } from "../../../test/watch/fake-fleet.js";
import { watchFleet } from "./watch.js";

async function listen(): Promise<{ readonly fake: FakeFleet; readonly url: URL }> {
  const [fake, stop] = [new FakeFleet(4), new AbortController()];
  const told: string[] = [];
  const ended = watchFleet(fake, {
    ...{ stateFolder: fake.folder, clock: fake.clock, signal: stop.signal },
    listen: { host: "127.0.0.1", port: 0 },
    tell: (text) => told.push(text),
  });
  onTestFinished(async () => {
    stop.abort();
    await ended;
    fake.remove();
  });
  await expect.poll(() => told).not.toEqual([]);
  await fake.pass(100);
  return { fake, url: new URL(/http:\S+/.exec(told.join())?.[0] ?? "") };
}

describe("The listener", () => {
  it("serves metrics beside 300 slow clients, and drops the oldest", async () => {
    const { url } = await listen();
    const starts = ["", "GET /metrics HTTP/1.1\r\n", "GET / HTTP/1.1\r\nHost: a\r\n\r\n"];
    const slow: Socket[] = [];
    for (let count = 0; count < 300; count += 1) {
      const socket = connect(Number(url.port), url.hostname).on("error", () => {});
      slow.push(socket);
      await once(socket, "connect");
      socket.write(starts[count % starts.length] ?? "");
    }

    expect(await (await fetch(url)).text()).toContain("pointsman_host_up");
    await expect.poll(() => slow[0]?.destroyed).toBe(true);
    for (const socket of slow) socket.destroy();
  });

  it("serves a read-only page of the present state, in which a host's text stays text", async () => {
    const { fake, url } = await listen();
    const page = async () => (await fetch(url.origin)).text();
    fake.set("h4", { links: { "<i>": {} } });
    fake.down.add("h3");
    await fake.pass(15_000);
    expect(await page()).toMatch(/Alerts firing.*3 of 4 hosts.*link &lt;i&gt;.*not measured/s);
    fake.set("h4", {});
    fake.down.clear();
    await fake.pass(20_000);

    expect(await page()).toContain("No alerts");
    expect((await fetch(url.origin, { method: "POST" })).status).toBe(405);
  });
});
