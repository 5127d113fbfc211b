import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { CommandWords } from "#model/index.js";
import { DASH, openHost, type TestHost } from "./test-host.js";

const [NIC_MAC, BRIDGE_MAC] = ["02:00:00:00:00:51", "02:00:00:00:00:52"];

function cutover(announcing: string, ...commands: readonly string[]): readonly CommandWords[] {
  const lines = commands.map((command): CommandWords => ["ip", ...command.split(" ")]);
  return [["cutover-begin"], ...lines, ["cutover-end", announcing]];
}

const JOIN = [
  `link add name br5 address ${BRIDGE_MAC} type bridge`,
  "link set dev e5 master br5",
  "link set dev br5 up",
  "addr add 10.55.0.2/24 dev br5",
  "addr del 10.55.0.2/24 dev e5",
];
const revert = cutover("e5", "link set dev e5 nomaster", "addr add 10.55.0.2/24 dev e5", "link del dev br5");

let host: TestHost;
let peer: TestHost;

beforeEach(async () => {
  [host, peer] = [await openHost(DASH), await openHost(DASH)];
  await host.sh(`ip link add e5 address ${NIC_MAC} type veth peer name e5 netns ${peer.namespace}
    ip link set e5 addrgenmode none; ip addr add 10.55.0.2/24 dev e5; ip link set e5 up
    ip neigh add 10.55.0.9 lladdr 02:00:00:00:00:59 dev e5 nud permanent`);
  await peer.sh(`ip addr add 10.55.0.1/24 dev e5; ip link set e5 up
    ip neigh add 10.55.0.2 lladdr ${NIC_MAC} dev e5 nud stale`);
});

afterEach(() => {
  host.close();
  peer.close();
});

const learnt = (): Promise<string> => peer.sh("ip neigh show 10.55.0.2");

it("A cutover runs in one process, and the neighbours learn the MAC address, also in its rollback.", async () => {
  const before = await host.dump();
  const [log, ip] = [join(host.dir, "calls"), (await host.sh("command -v ip")).trim()];
  writeFileSync(join(host.dir, "bin/ip"), `#!/bin/sh\necho "$*" >>${log}\nexec ${ip} "$@"\n`, {
    mode: 0o755,
  });
  await host.stage("run-p1", { forward: cutover("br5", ...JOIN), revert });
  expect(await host.run(["arm", "run-p1", "600"])).toMatchObject({ code: 0 });
  expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
  expect(readFileSync(log, "utf8").match(/^(-batch -$|\w+ (add|del) |.* master ).*/gm)).toEqual(["-batch -"]);
  expect(await learnt()).toContain(BRIDGE_MAC);
  expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
  expect(await learnt()).toContain(NIC_MAC);
  expect(await host.dump()).toBe(before);
});

it("A cutover that fails halfway is rolled back at once.", async () => {
  const before = await host.dump();
  await host.stage("run-p1", { forward: cutover("br5", ...JOIN, "addr del 10.99.0.1/32 dev br5"), revert });
  expect(await host.run(["arm", "run-p1", "600"])).toMatchObject({ code: 0 });
  expect((await host.run(["switch", "run-p1"])).code).not.toBe(0);
  expect(await host.dump()).toBe(before);
});
