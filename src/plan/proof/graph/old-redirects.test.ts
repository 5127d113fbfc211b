import { expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildWorld } from "#simulate/dataplane/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { A_TO_B, present, vary } from "../../../../test/builders/routed-variants.js";
import { Graphs } from "./graphs.js";
import { buildRecall } from "./old-redirects.js";

const BACK = "route B via 10.0.1.3";
/** Otherwise `x` could redirect too. */
const QUIET = "x: ip_forward 0";

/** The next hops that `a` may remember for `b`. */
function recall(view: ReturnType<typeof vary>, links = ["e1"]): string {
  const { routers } = new Graphs(view);
  const sender = present(routers[0]);
  const exits = links.map((link) => ({
    link: linkName(link),
    nextHop: ip("10.0.1.2"),
    source: ip("10.0.1.1"),
  }));
  const found = buildRecall(view.world, routers)(sender, A_TO_B.to, exits);
  if (found === null) return sender.hasRecalled ? "none" : "not asked";
  return [...new Set(found.map(({ nextHop }) => formatIp(nextHop)))].join();
}

it.each([
  [`r: ${BACK} | -`, "10.0.1.2,10.0.1.3"],
  [`r: ${BACK} | ip_forward 0; ${QUIET}`, "10.0.1.2,10.0.1.3"],
  [`r: ${BACK} | -; a: - | route blackhole B`, "10.0.1.2,10.0.1.3"],
  [`r: ${BACK}; b: - | -`, "not asked"],
  ["r: route blackhole B | -", "not asked"],
  ["r: filter | -", "none"],
  ["x: - | -", "none"],
  ["a: - | -", "none"],
  [`a: - | -; ${QUIET}`, "not asked"],
  ["a: - | -; x: conf.all.send_redirects 0, conf.e1.send_redirects 0", "not asked"],
  ["b: - | - | mtu e3 1400", "none"],
  ["b: - | ip_forward 1", "not asked"],
])("In `%s`, the redirects that the sender may remember are: %s", (text, expected) => {
  expect(recall(vary(text, { remembers: true }))).toBe(expected);
});

it("A world without a history is not asked for redirects", () => {
  expect(recall(vary(`r: ${BACK} | -`))).toBe("not asked");
});

it("One exit on the teacher's segment is enough, and an unplugged one is not", () => {
  const view = vary(`r: ${BACK} | -`, { remembers: true });
  expect([recall(view, ["e9", "e1"]), recall(view, ["e9"])]).toEqual(["10.0.1.2,10.0.1.3", "not asked"]);
});

it("After a change of bridge entries, any host may have been taught", () => {
  const view = vary("b: - | -", { remembers: true });
  const hosts = view.hosts.map((host) => ({
    ...host,
    stages: host.stages.map((stage) => ({ ...stage, fdb: [] })),
  }));
  expect(recall({ ...view, hosts, world: buildWorld(hosts, view.segments) })).toBe("none");
});
