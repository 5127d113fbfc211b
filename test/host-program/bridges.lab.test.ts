import { afterEach, describe, expect, it } from "vitest";
import { whyOf } from "#apply/engine/index.js";
import { type Change, openHost, SHELLS_OF_LONG_TESTS, type TestHost } from "./test-host.js";

const opened: TestHost[] = [];

afterEach(() => {
  for (const host of opened.splice(0)) host.close();
});

/** A bridge with a port that has an entry of its own, and a tunnel that floods to one peer. */
const BRIDGES = `
ip link add br1 type bridge; ip link set br1 up
ip link add e1 type veth peer name p1; ip link set e1 master br1; ip link set e1 up; ip link set p1 up
bridge fdb add 02:00:00:00:00:71 dev e1 master static
ip link add vx type vxlan id 5 dstport 4789 nolearning local 10.10.0.2; ip link set vx up
bridge fdb append 00:00:00:00:00:00 dev vx dst 10.10.0.8
`;
const FORWARDING = "{ bridge fdb show dev e1 | grep static; bridge fdb show dev vx; } | sort";

type Words = readonly [string, ...string[]];

/** The form used in plans, as rendered by formats/iproute2. */
const flood = (subcommand: "append" | "del", peer: string): Words => {
  const entry = ["00:00:00:00:00:00", "dev", "vx", "dst", peer, "self"];
  return ["bridge", "fdb", subcommand, ...entry, ...(subcommand === "append" ? ["static"] : [])];
};
const behind = (subcommand: "append" | "del", mac: string): Words => {
  const entry = [mac, "dev", "e1", "master"];
  return ["bridge", "fdb", subcommand, ...entry, ...(subcommand === "append" ? ["static"] : [])];
};

/** Adds one peer, removes one, and changes the address behind the port. */
const CHANGE: Change = {
  forward: [
    flood("append", "10.10.0.9"),
    behind("append", "02:00:00:00:00:72"),
    flood("del", "10.10.0.8"),
    behind("del", "02:00:00:00:00:71"),
  ],
  revert: [
    behind("append", "02:00:00:00:00:71"),
    flood("append", "10.10.0.8"),
    behind("del", "02:00:00:00:00:72"),
    flood("del", "10.10.0.9"),
  ],
};

// Bridge VLANs are not covered: this kernel may lack CONFIG_BRIDGE_VLAN_FILTERING, and would then refuse all of it.
describe.each(SHELLS_OF_LONG_TESTS)("Forwarding entries under $name", (shell) => {
  async function open(): Promise<TestHost> {
    const host = await openHost(shell);
    opened.push(host);
    await host.sh(BRIDGES);
    return host;
  }

  async function must(host: TestHost, ...words: readonly string[]): Promise<string> {
    const answer = await host.run(words);
    expect(answer, words.join(" ")).toMatchObject({ code: 0, stderr: "" });
    return answer.stdout;
  }

  /** A tunnel ages out neither kind: bridge(8). */
  const forwarding = async (host: TestHost): Promise<string> =>
    (await host.sh(FORWARDING)).replaceAll("self permanent", "self static");

  it.each([1, 3])("and options are restored if a change fails after %i lines", async (done) => {
    const host = await open();
    const shown = "ip -d -o link show | grep -oE '(ageing_time|hairpin|qlen) [^ ]*'";
    const before = await host.sh(shown);
    const set = (ageing: string, hairpin: string, queue: string): readonly Words[] => [
      ["ip", "link", "set", "dev", "br1", "type", "bridge", "ageing_time", ageing],
      ["ip", "link", "set", "dev", "e1", "type", "bridge_slave", "hairpin", hairpin],
      ["ip", "link", "set", "dev", "br1", "txqueuelen", queue],
    ];
    const failing: Words = ["ip", "addr", "del", "10.99.0.1/32", "dev", "br1"];
    const forward = [...set("500", "on", "7").slice(0, done), failing];
    await host.stage("run-p1", { forward, revert: set("30000", "off", "1000").toReversed() });
    const armed = await host.run(["arm", "run-p1", "60"]);
    if (armed.code !== 0)
      return expect(`${shell.name}: ${armed.stderr}${armed.stdout}`).toMatch(/busybox.*iproute2/);
    expect((await host.run(["switch", "run-p1"])).code).not.toBe(0);
    expect(await host.sh(shown)).toBe(before);
  });

  it("and the bridge return, although it lost its MAC address with its last port", async () => {
    const host = await open();
    await host.sh("ip link del e1");
    expect(await host.sh("ip link show br1")).toContain("link/ether 00:00:00:00:00:00");
    await host.stage("run-p1", {
      forward: [["ip", "link", "del", "dev", "br1"]],
      revert: [
        ["ip", "link", "add", "name", "br1", "address", "02:00:00:00:00:70", "type", "bridge"],
        ["ip", "link", "set", "dev", "br1", "up"],
      ],
    });
    await must(host, "arm", "run-p1", "60");
    for (const subcommand of ["switch", "confirm", "revert"]) await must(host, subcommand, "run-p1");
    expect(await host.sh("ip link show br1")).toContain(",UP");
  });

  it("are rolled back although a guest has stopped, and a port has a new MAC address", async () => {
    const host = await open();
    await host.sh("ip link add tap100i0 master br1 type veth");
    const before = await forwarding(host);
    const mtu = (bytes: string): Words => ["ip", "link", "set", "dev", "tap100i0", "mtu", bytes];
    await host.stage("run-p1", {
      forward: [...CHANGE.forward, mtu("9000")],
      revert: [mtu("1500"), ...CHANGE.revert],
    });
    await must(host, "arm", "run-p1", "60");
    for (const subcommand of ["switch", "confirm"]) await must(host, subcommand, "run-p1");
    await host.sh("ip link del tap100i0; ip link set e1 address 02:00:00:00:00:99");
    await must(host, "revert", "run-p1");
    expect(await forwarding(host)).toBe(before);
  });

  it("are added and removed as requested, and rolled back by their own commands", async () => {
    const host = await open();
    const before = await forwarding(host);
    await host.stage("run-p1", CHANGE);
    await must(host, "arm", "run-p1", "60");
    await must(host, "switch", "run-p1");
    const after = await forwarding(host);
    expect(after).toContain("00:00:00:00:00:00 dst 10.10.0.9 ");
    expect(after).toContain("02:00:00:00:00:72 ");
    expect(after).not.toContain("10.10.0.8");
    expect(after).not.toContain("02:00:00:00:00:71 ");
    // A link's multicast addresses are not forwarding entries.
    await host.sh("ip maddr add 33:33:00:00:00:05 dev e1");
    expect(await must(host, "confirm", "run-p1")).toBe("confirmed run-p1 persisted no\n");
    expect(await must(host, "revert", "run-p1")).toBe("reverted run-p1 level 1\n");
    expect(await forwarding(host)).toBe(before);
  });

  it("added by another process meanwhile stay; a missing entry of the change blocks the confirm", async () => {
    const host = await open();
    const before = await forwarding(host);
    const foreign = "00:00:00:00:00:00 dev vx dst 10.10.0.77";
    await host.stage("run-p1", CHANGE);
    await must(host, "arm", "run-p1", "60");
    await must(host, "switch", "run-p1");
    await host.sh(`bridge fdb append ${foreign}; bridge fdb del 00:00:00:00:00:00 dev vx dst 10.10.0.9`);
    const answer = await host.run(["confirm", "run-p1"]);
    expect(answer.code).toBe(3);
    expect(whyOf(answer.stdout)).toMatch(
      /^another process has changed the network since the change was applied: removed `vx\t?\s?00:00:00:00:00:00 dst 10\.10\.0\.9 /,
    );
    await host.sh("bridge fdb append 00:00:00:00:00:00 dev vx dst 10.10.0.9");
    await must(host, "confirm", "run-p1");
    await must(host, "revert", "run-p1");
    expect(await forwarding(host)).toContain("10.10.0.77");
    await host.sh(`bridge fdb del ${foreign}`);
    expect(await forwarding(host)).toBe(before);
  });

  it("of a change that got stuck midway are rolled back, including those never added", async () => {
    const host = await open();
    const before = await forwarding(host);
    await host.stage("run-p1", {
      forward: [...CHANGE.forward.slice(0, 2), ["ip", "route", "add", "10.97.0.0/24", "via", "203.0.113.1"]],
      revert: CHANGE.revert,
    });
    await must(host, "arm", "run-p1", "60");
    const answer = await host.run(["switch", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(/^line 3: ip route add .*; rolled back$/);
    expect(await forwarding(host)).toBe(before);
  });
});
