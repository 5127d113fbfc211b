import { afterAll, beforeAll, expect, it } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { CorosyncSite, HA_CYCLE } from "./site.js";

const site = new CorosyncSite("corosync");

beforeAll(async () => {
  buildPointsman();
  await site.open();
});
afterAll(() => site.remove());

it("rolls back a change that cuts only corosync, with HA stopped meanwhile", async () => {
  await site.plan(
    {
      files: [{ from: "source", to: "/etc/site.rules" }],
      activate: "nft -f /etc/site.rules",
      undo: "nft delete table inet site",
    },
    "table inet site {\n chain in {\n type filter hook input priority 0\n udp dport 5405 drop\n }\n}\n",
  );
  const { code, stdout } = await site.apply("--gate-timeout", "10");
  expect(code, stdout).toBe(4);
  expect(stdout).toMatch(/corosync\s+link\s+0\s+is\s+down/);
  expect(await site.takeHaLog()).toEqual(HA_CYCLE);
  expect(await site.on("n1", "corosync-quorumtool -s")).toMatch(/Total votes: +3/);
});
