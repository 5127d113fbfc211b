import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { parseStatus, whyOf } from "#apply/engine/index.js";
import {
  type Change,
  DASH,
  openHost,
  SHELLS_OF_LONG_TESTS,
  sha256,
  type TestHost,
  until,
  WIDEN,
} from "./test-host.js";

const opened: TestHost[] = [];

afterEach(() => {
  for (const host of opened.splice(0)) host.close();
});

const GONE: Change["forward"][number] = ["ip", "addr", "del", "10.99.0.1/32", "dev", "e0"];

describe.each(SHELLS_OF_LONG_TESTS)("Under $name, the host program rolls back", (shell) => {
  async function armed(change: Change, prepare = ""): Promise<TestHost & { readonly before: string }> {
    const host = await openHost(shell);
    opened.push(host);
    await host.sh(prepare);
    const before = await host.dump();
    await host.stage("run-p1", change);
    expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({ code: 0, stderr: "" });
    return { ...host, before };
  }

  async function stateOf(host: TestHost): Promise<string> {
    const status = parseStatus((await host.run(["status"])).stdout);
    if (!status.ok) throw new Error(status.error);
    return status.value.records.map((record) => record.state).join();
  }

  it.each([0, 1, 2, 3, 4, 5])(
    "a forward that fails after %i lines, with the kernel's message",
    async (done) => {
      const forward = [...WIDEN.forward.slice(0, done), GONE, ...WIDEN.forward.slice(done)];
      const host = await armed({ ...WIDEN, forward });
      const answer = await host.run(["switch", "run-p1"]);
      expect(answer.code).toBe(4);
      expect(whyOf(answer.stdout)).toMatch(
        new RegExp(
          `^line ${done + 1}: ip addr del 10.99.0.1/32 dev e0: .*(?:not found|Cannot assign requested address).*; rolled back$`,
        ),
      );
      expect(await host.dump()).toBe(host.before);
      expect(await stateOf(host)).toBe("reverted");
      // The answer may be lost.
      expect((await host.run(["status"])).stdout).toContain("ip addr del 10.99.0.1/32 dev e0: ");
    },
  );

  it("to the end, although its request is killed half way", async () => {
    const host = await armed(WIDEN);
    expect((await host.run(["switch", "run-p1"])).code).toBe(0);
    const [held, go] = [join(host.dir, "held"), join(host.dir, "go")];
    const pause = `case "$*" in "rule del "*) : >${held}; until [ -e ${go} ]; do sleep 1; done ;; esac`;
    const real = shell.isBusybox ? "busybox ip" : (await host.sh("command -v ip")).trim();
    writeFileSync(join(host.dir, "bin/ip"), `#!/bin/sh\n${pause}\nexec ${real} "$@"\n`, { mode: 0o755 });
    const { pid, answer } = host.start(["revert", "run-p1"]);
    await until(() => existsSync(held));
    process.kill(-pid, "SIGKILL");
    await answer;
    writeFileSync(go, "");
    await until(async () => (await stateOf(host)) === "reverted");
    expect(await host.dump()).toBe(host.before);
    expect((await host.run(["status"])).stdout).not.toContain("timer expired");
  });

  it.each([
    ["is empty", []],
    ["fails at its first line", [GONE, ...WIDEN.revert]],
    ["fails at its last line", [...WIDEN.revert, GONE]],
    ["leaves a route out", WIDEN.revert.filter((line) => line[1] !== "route")],
    ["leaves a rule out", WIDEN.revert.filter((line) => line[1] !== "rule")],
    ["leaves a sysctl out", WIDEN.revert.filter((line) => line[0] !== "sysctl")],
    ["takes the address away before it comes back", [...WIDEN.revert].reverse()],
    ["deletes the leg's address", [...WIDEN.revert, ["ip", "addr", "del", "10.10.0.2/16", "dev", "e0"]]],
    ["flushes all routes of the leg", [...WIDEN.revert, ["ip", "route", "flush", "dev", "e0"]]],
    ["takes the leg down", [...WIDEN.revert, ["ip", "link", "set", "dev", "e0", "down"]]],
    ["changes the MTU", [...WIDEN.revert, ["ip", "link", "set", "dev", "e0", "mtu", "1400"]]],
    [
      "changes the MAC",
      [...WIDEN.revert, ["ip", "link", "set", "dev", "e0", "address", "02:00:00:00:00:77"]],
    ],
    ["adds a link", [...WIDEN.revert, ["ip", "link", "add", "name", "br9", "type", "bridge"]]],
  ] as const)("at the second level if the rollback %s", async (_, revert) => {
    const host = await armed({ ...WIDEN, revert: revert as Change["revert"] });
    expect((await host.run(["switch", "run-p1"])).code).toBe(0);
    const answer = await host.run(["revert", "run-p1"]);
    expect(answer).toMatchObject({ code: 0, stdout: "reverted run-p1 level 2\n" });
    expect(await host.dump()).toBe(host.before);
  });

  it.each([0, 1])(
    "a change of promote_secondaries from %i that got stuck in the middle",
    async (promotes) => {
      const name = "net.ipv4.conf.e0.promote_secondaries";
      const host = await armed(
        {
          forward: [["sysctl", "-w", `${name}=${1 - promotes}`], GONE],
          revert: [["sysctl", "-w", `${name}=${promotes}`]],
        },
        `echo ${promotes} >/proc/sys/net/ipv4/conf/e0/promote_secondaries`,
      );
      expect(whyOf((await host.run(["switch", "run-p1"])).stdout)).toMatch(/; rolled back$/);
      expect(await host.dump()).toBe(host.before);
    },
  );

  it("a change of promote_secondaries around a virtual address that came meanwhile", async () => {
    const sysctl = ["sysctl", "-w", "net.ipv4.conf.e0.promote_secondaries=1"] as const;
    const host = await armed({ forward: [sysctl, ...WIDEN.forward], revert: [], keep: ["10.10.0.100"] });
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    await host.sh("ip addr add 10.10.0.100/8 dev e0");
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
    expect(await host.sh("ip -o -4 addr show dev e0")).toContain("10.10.0.100/8");
    expect(await host.sh("cat /proc/sys/net/ipv4/conf/e0/promote_secondaries")).toBe("0\n");
  });

  it("a setting that was empty", async () => {
    const reserved = "cat /proc/sys/net/ipv4/ip_local_reserved_ports";
    const host = await armed({
      forward: [["sysctl", "-w", "net.ipv4.ip_local_reserved_ports=30000-32767"], ...WIDEN.forward, GONE],
      revert: WIDEN.revert,
    });
    expect(whyOf((await host.run(["switch", "run-p1"])).stdout)).toMatch(/; rolled back$/);
    expect(await host.sh(reserved)).toBe("\n");
    expect(await host.dump()).toBe(host.before);
  });

  it("reports `failed` and what is missing if a link stays gone, and completes by itself once it is back", async () => {
    const host = await armed(
      {
        forward: [["ip", "link", "del", "dev", "x1"]],
        revert: [["ip", "link", "set", "dev", "x1", "up"]],
      },
      "ip link add x1 type bridge; ip link set x1 up",
    );
    expect((await host.run(["switch", "run-p1"])).code).toBe(0);
    const answer = await host.run(["revert", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(/^still missing: 1 x1 up /);
    await until(async () => (await stateOf(host)) === "failed");
    await host.sh("ip link add x1 type bridge");
    await until(async () => (await stateOf(host)) === "reverted");
  });

  it.each([0, 1])("around a secondary virtual address, with promote_secondaries %i", async (promotes) => {
    const host = await armed(
      { ...WIDEN, keep: ["10.10.0.100"] },
      `ip addr add 10.10.0.100/16 dev e0; echo ${promotes} >/proc/sys/net/ipv4/conf/e0/promote_secondaries`,
    );
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.dump()).toContain("10.10.0.100/16");
    expect(await host.sh("cat /proc/sys/net/ipv4/conf/e0/promote_secondaries")).toBe(`${promotes}\n`);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 1\n" });
    expect(await host.dump()).toBe(host.before);
  });

  it.each([0, 1])(
    "at the second level around a virtual address, with promote_secondaries %i",
    async (promotes) => {
      const host = await armed(
        { ...WIDEN, revert: [], keep: ["10.10.0.100"] },
        `ip addr add 10.10.0.100/16 dev e0; echo ${promotes} >/proc/sys/net/ipv4/conf/e0/promote_secondaries`,
      );
      expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
      expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
      expect(await host.dump()).toBe(host.before);
    },
  );

  it("never puts the host's own address after a virtual one, and deletes with it what the kernel would", async () => {
    const host = await armed(
      { ...WIDEN, keep: ["10.10.0.100"] },
      "ip addr add 10.10.0.100/8 dev e0; ip addr add 10.10.0.55/16 dev e0; ip addr add 10.10.0.101/16 dev e0; echo 0 >/proc/sys/net/ipv4/conf/e0/promote_secondaries",
    );
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0, stdout: "switched run-p1\n" });
    const addresses = await host.sh("ip -o -4 addr show dev e0");
    expect(addresses).toMatch(/10\.10\.0\.2\/8 brd \S+ scope global e0/);
    expect(addresses).toMatch(/10\.10\.0\.100\/8 scope global secondary e0/);
  });

  it("nothing of a virtual address that came or went meanwhile, and confirms all the same", async () => {
    const host = await armed(
      { ...WIDEN, keep: ["10.10.0.100", "10.10.0.101"] },
      "ip addr add 10.10.0.101/16 dev e0",
    );
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    await host.sh("ip addr del 10.10.0.101/16 dev e0; ip addr add 10.10.0.100/16 dev e0");
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    const addresses = await host.sh("ip -o -4 addr show dev e0");
    expect(addresses).toContain("10.10.0.100/16");
    expect(addresses).not.toContain("10.10.0.101");
    expect(addresses).toMatch(/10\.10\.0\.2\/16 brd \S+ scope global e0/);
  });

  // busybox shows no protocols, so it cannot tell a daemon's route from the host's own.
  it.each([
    ["bird", shell.isBusybox ? 3 : 0],
    ["80", shell.isBusybox ? 3 : 0],
    ["static", 3],
  ])("and confirms after a route has changed only if a daemon learned it: %s", async (protocol, code) => {
    const route = `10.77.0.0/24 dev e0 proto ${protocol} via`;
    const host = await armed(WIDEN, `ip route add ${route} 10.10.0.7`);
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    await host.sh(`ip route replace ${route} 10.10.0.8`);
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code });
  });

  it.each([
    ["Calico's BIRD", "/var/run/calico/bird.ctl", "10.10.0.3/16", false],
    ["Calico's BIRD, if the address leaves its subnet", "/var/run/calico/bird.ctl", "10.20.0.3/16", true],
    ["another BIRD", "/run/bird/bird.ctl", "10.10.0.3/16", true],
  ])("and restarts only a BIRD that would forget its subnet: %s", async (_, socket, address, isSpared) => {
    const forward = [`add ${address}`, "del 10.10.0.2/16"].map(
      (words) => ["ip", "addr", ...words.split(" "), "dev", "e0"] as const,
    );
    const change = { ...WIDEN, forward, revert: [] };
    const host = await armed(change, "sysctl -qw net.ipv4.conf.e0.promote_secondaries=1");
    const bird = join(host.dir, "bird");
    for (const verb of ["switch", "revert"]) {
      const pid =
        await host.sh(`cp -n /bin/dash ${bird}; ${bird} -c 'sleep 300; :' ${socket} >/dev/null 2>&1 &
        until grep -qx bird /proc/$!/comm; do sleep 0.1; done; echo $!`);
      expect(await host.run([verb, "run-p1"])).toMatchObject({ code: 0 });
      expect((await host.sh(`cat /proc/${pid.trim()}/cmdline || :`)).includes(socket)).toBe(isSpared);
    }
  });

  describe("with a virtual address that would get ahead of a node's own", () => {
    const VIP = "10.10.0.100/32";
    const FIRST: Change = {
      ...WIDEN,
      forward: [["own-address-first", "e0"], ...WIDEN.forward],
      keep: ["10.10.0.100"],
    };
    const listAddresses = async (host: TestHost): Promise<readonly string[]> =>
      (await host.sh("ip -o -4 addr show dev e0")).match(/(?<=inet )\S+/g) ?? [];

    /** The host program looks only at its name and its settings. */
    async function startKubeVip(host: TestHost, setting: string): Promise<void> {
      const program = join(host.dir, "kube-vip");
      await host.sh(`cp /bin/dash ${program}; ${setting} ${program} -c 'sleep 300; :' >/dev/null 2>&1 &
        until grep -qx kube-vip /proc/$!/comm; do sleep 0.1; done`);
    }

    it.each([1, 2])("at level %i, and leaves it to kube-vip to add it again", async (level) => {
      const host = await armed(level === 1 ? FIRST : { ...FIRST, revert: [] }, `ip addr add ${VIP} dev e0`);
      await startKubeVip(host, "vip_arp=true");
      expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
      expect(await listAddresses(host)).toEqual(["10.10.0.2/8"]);
      await host.sh(`ip addr add ${VIP} dev e0`);
      expect(await host.run(["revert", "run-p1"])).toMatchObject({
        stdout: `reverted run-p1 level ${level}\n`,
      });
      expect(await listAddresses(host)).toEqual(["10.10.0.2/16"]);
    });

    it("and keeps it, behind the node's own, if no program would add it again", async () => {
      const host = await armed(FIRST, `ip addr add ${VIP} dev e0`);
      await startKubeVip(host, "bgp_enable=true");
      expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
      expect(await listAddresses(host)).toEqual(["10.10.0.2/8", VIP]);
      expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
      expect(await host.dump()).toBe(host.before);
    });

    it("and leaves one alone that is secondary to the node's own", async () => {
      const second = ["10.10.0.4/16", "dev", "e0"] as const;
      const host = await armed(
        {
          ...FIRST,
          forward: [
            ["own-address-first", "e0"],
            ["ip", "addr", "add", ...second],
          ],
          revert: [["ip", "addr", "del", ...second]],
        },
        "ip addr add 10.10.0.100/16 dev e0",
      );
      await startKubeVip(host, "vip_arp=true");
      expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
      expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
      expect(await host.dump()).toBe(host.before);
    });

    it("and does not add it for a batch of 0.3.0, once it has moved away", async () => {
      const batch = [
        "ip-batch",
        "addr",
        "del",
        VIP,
        "dev",
        "e0",
        ";",
        "addr",
        "add",
        VIP,
        "dev",
        "e0",
        ";",
      ] as const;
      const change = {
        forward: [...WIDEN.forward, batch],
        revert: [...WIDEN.revert, batch],
        keep: ["10.10.0.100"],
      };
      const host = await armed(change, `ip addr add ${VIP} dev e0`);
      expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
      expect(await listAddresses(host)).toEqual(["10.10.0.2/8", VIP]);
      await host.sh(`ip addr del ${VIP} dev e0`);
      expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 1\n" });
      expect(await listAddresses(host)).toEqual(["10.10.0.2/16"]);
    });
  });

  it("around virtual addresses in its subnet, which never become its primary one", async () => {
    const [add, remove] = [
      ["ip", "addr", "add"],
      ["ip", "addr", "del"],
    ] as const;
    const [old, next] = [
      ["10.10.0.2/16", "dev", "e0"],
      ["10.10.0.4/16", "dev", "e0"],
    ] as const;
    const host = await armed(
      {
        forward: [
          [...add, ...next],
          [...remove, ...old],
        ],
        revert: [],
        keep: ["10.10.0.100", "10.10.0.101"],
      },
      "for n in 100 101; do ip addr add 10.10.0.$n/16 dev e0; done; echo 1 >/proc/sys/net/ipv4/conf/e0/promote_secondaries",
    );
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    expect((await host.sh("ip -o -4 addr show dev e0 primary")).match(/(?<=inet )\S+/g)).toEqual([
      "10.10.0.4/16",
    ]);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.sh("ip -o -4 addr show dev e0 primary")).toContain("10.10.0.2/16");
  });

  it("nothing of the pod network, whatever it does meanwhile", async () => {
    const host = await armed({ ...WIDEN, revert: [] });
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
    await host.sh(
      "ip route add 10.42.3.0/24 via 10.42.3.0 dev flannel.1 onlink; ip link add veth1 type veth peer name veth2; ip link set veth1 master cni0; ip addr add 10.42.9.1/24 dev cni0; ip neigh add 10.42.3.0 lladdr 02:00:00:00:03:00 dev flannel.1 nud permanent",
    );
    const pods = await host.sh(
      "ip -4 -o addr show dev cni0; ip route show dev flannel.1; ip -4 neigh show nud permanent | sort",
    );
    expect(await host.run(["confirm", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
    expect(
      await host.sh(
        "ip -4 -o addr show dev cni0; ip route show dev flannel.1; ip -4 neigh show nud permanent | sort",
      ),
    ).toBe(pods);
  });

  it("a released change, and keeps what others have added, removed and set since", async () => {
    const host = await armed(WIDEN, "ip route add 10.76.0.0/16 via 10.10.0.1 dev e0");
    for (const subcommand of ["switch", "confirm", "release"]) {
      expect(await host.run([subcommand, "run-p1"]), subcommand).toMatchObject({ code: 0 });
    }
    await host.sh(
      "ip route add 10.77.0.0/16 via 10.10.0.1; ip route del 10.76.0.0/16; ip link set e0 mtu 1400",
    );
    for (const time of ["first", "again"]) {
      expect(await host.run(["recall", "run-p1"]), time).toMatchObject({ stdout: "recalled run-p1\n" });
    }
    expect((await host.run(["status"])).stdout).toMatch(/^record run-p1 confirmed /m);
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 0 });
    expect(await host.sh("ip route show root 10.76.0.0/15; ip -o link show e0")).toMatch(
      /^10\.77\..*\n.* mtu 1400 /,
    );
    await host.sh(
      "ip route del 10.77.0.0/16; ip route add 10.76.0.0/16 via 10.10.0.1; ip link set e0 mtu 1500",
    );
    expect(await host.dump()).toBe(host.before);
  });

  it.each([
    ["its own address that is gone", "ip addr del 10.10.0.2/8 dev e0"],
    ["the old address that is back", "ip addr add 10.10.0.2/16 dev e0"],
    ["another way to where its route leads", "ip route add 10.20.0.0/16 via 10.10.0.8 dev e0 metric N"],
    ["a route that is gone", "ip route del 192.168.5.0/24; ip route add 10.7.N.0/24 via 10.10.0.1 dev e0"],
    ["a rule that is gone", "ip rule del pref 90"],
    ["an MTU", "ip link set dev e0 mtu 14NN"],
    ["a file", "echo N >>FILE"],
  ])("no foreign change: %s is detected every time and blocks the confirm", async (_, script) => {
    const host = await openHost(shell);
    opened.push(host);
    const path = join(host.dir, "interfaces");
    for (let time = 1; time <= 2; time += 1) {
      writeFileSync(path, "old\n");
      const id = `run-p${time}`;
      await host.stage(id, {
        ...WIDEN,
        persist: [{ kind: "file", path, before: sha256("old\n"), text: "new\n" }],
      });
      expect(await host.run(["arm", id, "60"])).toMatchObject({ code: 0 });
      expect(await host.run(["switch", id])).toMatchObject({ code: 0 });
      await host.sh(
        script
          .replaceAll("NN", `${time + 10}`)
          .replaceAll("N", `${time}`)
          .replace("FILE", path),
      );
      const answer = await host.run(["confirm", id]);
      expect(answer.code).toBe(3);
      expect(whyOf(answer.stdout)).toMatch(/changed/);
      await host.run(["revert", id]);
      expect(readFileSync(path, "utf8")).not.toContain("new");
      expect(await host.run(["release", id])).toMatchObject({ code: 0 });
      await host.sh("ip route replace 192.168.5.0/24 via 10.10.0.3 dev e0");
    }
  });
});

it("The host program puts routes of nexthop objects back, which busybox does not know", async () => {
  const host = await openHost(DASH);
  opened.push(host);
  await host.sh(`
    ip nexthop add id 5 via 10.10.0.7 dev e0; ip nexthop add id 6 via inet6 fe80::8 dev e0; ip nexthop add id 7 group 5/6
    ip route add 10.30.0.0/16 nhid 5 proto bgp metric 20; ip route add 10.31.0.0/16 nhid 6; ip route add 10.32.0.0/16 nhid 7`);
  const before = await host.dump();
  const flush = ["10.30", "10.31", "10.32"].map((net) => ["ip", "route", "del", `${net}.0.0/16`] as const);
  await host.stage("run-p1", { forward: [...WIDEN.forward, ...flush], revert: WIDEN.revert });
  expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({ code: 0 });
  expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 0 });
  expect(await host.run(["revert", "run-p1"])).toMatchObject({ stdout: "reverted run-p1 level 2\n" });
  expect(await host.dump()).toBe(before);
});
