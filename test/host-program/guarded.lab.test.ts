import { existsSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { applied, armed, guarded, must } from "./guarded-host.js";
import { DASH, openHost, SHELLS_OF_LONG_TESTS, sha256, type TestHost, until, WIDEN } from "./test-host.js";

const kubeProxy = (iptables: string): string => `${iptables}-restore <<'END'
*nat
:KUBE-SERVICES -
:KUBE-SVC-A1 -
-A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
-A KUBE-SERVICES -d 10.43.0.1 -j KUBE-SVC-A1
-A KUBE-SVC-A1 -p tcp -j DNAT --to-destination 10.10.0.2:6443
COMMIT
*filter
:KUBE-FORWARD -
-A FORWARD -j KUBE-FORWARD
-A FORWARD -s 192.0.2.1 -j DROP
-A KUBE-FORWARD -j ACCEPT
COMMIT
END
nft 'table ip flannel-ipv4 { chain post { type nat hook postrouting priority 100; ip saddr 10.42.0.0/16 masquerade; }; }'
nft 'table inet site { chain input { type filter hook input priority 0; tcp dport 23 counter drop; }; }'`;

describe.concurrent.each(SHELLS_OF_LONG_TESTS)("A guarded change under $name", (shell) => {
  const it = test.extend<{ host: TestHost }>({
    host: async ({ onTestFinished }, use) => {
      const host = await openHost(shell, { POINTSMAN_NEVER_BOOTS: "1" });
      onTestFinished(host.close);
      await host.sh(
        `cd ${host.dir}; mkdir etc; cd etc; echo old >a; echo b >b; echo c >c; chown 7:8 a; chmod 640 a`,
      );
      await use(host);
    },
  });
  const files = (host: TestHost): Promise<string> =>
    host.sh(`cd ${host.dir}/etc; find . -printf '%p %m %U:%G\\n' | sort; grep -r '' . | sort`);
  const rules = (host: TestHost, iptables: string): Promise<string> =>
    host.sh(
      `${iptables} -S; ${iptables} -t nat -S; nft list table inet site; nft list table ip flannel-ipv4`,
    );

  it("restores files, links, addresses, routes and sysctls that its undo leaves", async ({ host }) => {
    const before = [await files(host), await host.dump()];
    const activate = `set -e; ip link add br7 type bridge; ip link set p0 master br7; ip link set e0 mtu 1400
\tip addr add fd00::7/64 dev e0; ip route del default; ip route add blackhole 10.77.0.0/16
echo 1 >/proc/sys/net/ipv4/conf/e0/arp_ignore; printf '%s\\n' rewritten >>${host.dir}/etc/a`;
    const change = guarded(activate, ":", {
      files: [
        { path: `${host.dir}/etc/a`, before: sha256("old\n"), text: "secret-not-copied:0:3:er\n" },
        { path: `${host.dir}/etc/b`, text: null },
        { path: `${host.dir}/etc/c`, text: "c\n", mode: "0600" },
        { path: `${host.dir}/etc/new dir/d/e`, before: null, text: "e\n", mode: "0750", owner: "3:4" },
      ],
    });
    await applied(host, { ...change, ...WIDEN });
    expect((await files(host)).split("\n")).toEqual(
      expect.arrayContaining(["./a 640 7:8", "./a:older", "./c 600 0:0", "./new dir/d/e 750 3:4"]),
    );
    await host.sh(`echo mine >>${host.dir}/etc/c`);
    await must(host, "revert run-p1");
    expect([await files(host), await host.dump()]).toEqual(before);
    const [, copy] =
      /etc\/c` was rolled back, and is saved as `(.+)`/.exec((await host.run(["status"])).stdout) ?? [];
    expect(await host.sh(`cat ${copy}; ls ${host.dir}/state/edits`)).toBe("c\nmine\nrun-p1-g3\n");
    expect(await host.sh("ip -6 addr")).not.toContain("fd00::7");
  });

  const GUEST = `ip link add br7 type bridge; ip link add tap101i0 up type veth peer name vm
ip link set tap101i0 master br7`;

  it("puts a guest's port back after an activation and an undo that detach it", async ({ host }) => {
    await host.sh(GUEST);
    const detach =
      "for port in $(ip -o link show | grep 'master br7' | grep -o 'tap[0-9i]*'); do ip link set $port nomaster; done";
    await applied(host, guarded(detach, detach));
    expect(await host.sh("ip link show tap101i0")).toContain("master br7");
    await must(host, "revert run-p1");
    expect(await host.sh("ip link show tap101i0")).toContain("master br7");
  });

  it("fails if it leaves a guest without a bridge, and reconnects that guest", async ({ host }) => {
    await host.sh(GUEST);
    await armed(host, guarded("ip link del br7", "ip link add br7 type bridge"));
    expect((await host.run(["switch", "run-p1"])).stdout).toMatch(/port `tap101i0`.*`br7`.*rolled back/);
    expect(await host.sh("ip link show tap101i0")).toContain("master br7");
  });

  it("is tried beforehand without leaving a trace", async ({ host }) => {
    const before = await files(host);
    const change = (save: string) =>
      guarded(":", ":", {
        files: [{ path: `${host.dir}/etc/new/a`, text: "a\n" }],
        activations: [{ tool: "command", save, activate: "false", undo: "false" }],
      });
    await host.stage("run-preflight", change("hash no-such-tool"));
    expect((await host.run(["armable", "run-preflight"])).stdout).toMatch(/^why .*no-such-tool/);
    await host.stage("run-preflight", change("hash sh"));
    await must(host, "armable run-preflight");
    expect(await files(host)).toBe(before);
    expect(await host.sh(`find ${host.dir}/state -path '*preflight*'`)).toBe("");
  });

  it.for([
    ["iptables-nft", "nft flush ruleset"],
    ["iptables-legacy", "iptables-legacy -F; iptables-legacy -t nat -F; iptables-legacy -t nat -X"],
  ])(
    "fails if it flushes the rules of others in %s, and brings them back",
    async ([iptables = "", flush = ""], { host }) => {
      await host.sh(kubeProxy(iptables));
      const before = await rules(host, iptables);
      await armed(host, guarded(flush));
      expect((await host.run(["switch", "run-p1"])).stdout).toMatch(
        /removed firewall rules.*KUBE.*rolled back/,
      );
      expect(await rules(host, iptables)).toBe(before);
    },
  );

  it.for([
    ["iptables -P INPUT DROP; iptables -N mine; iptables -I FORWARD -j mine", ":"],
    ["iptables -N DOCKER-USER; iptables -A DOCKER-USER -j DROP; iptables -I FORWARD -j DOCKER-USER", ":"],
    ["nft flush table inet site; nft add table inet mine", "nft flush ruleset"],
    [
      "nft 'table ip nat { chain mine { type nat hook postrouting priority 99; ip saddr { 1.1.1.1, 2.2.2.2 } masquerade; }; }'",
      ":",
    ],
  ])("keeps what kube-proxy changed after `%s`", async ([activate = "", undo], { host }) => {
    await host.sh(kubeProxy("iptables"));
    const before = await rules(host, "iptables");
    await applied(host, guarded(activate, undo));
    await host.sh("iptables -t nat -E KUBE-SVC-A1 KUBE-SVC-B2");
    await must(host, "revert run-p1");
    expect(await rules(host, "iptables")).toBe(before.replaceAll("A1", "B2"));
    expect(await host.sh("nft list ruleset")).not.toContain("mine");
  });

  const START = "nft add table inet firewalld";

  it.for([
    ["an urgent rollback", START, ["switch run-p1"]],
    ["a failed activation", `${START}; false`, []],
    ["a late rollback", START, ["switch run-p1", "confirm run-p1", "release run-p1", "recall run-p1"]],
  ] as const)("lets %s stop a firewall that the change started", async ([, activate, steps], { host }) => {
    await armed(host, guarded(activate, "nft delete table inet firewalld"));
    await (steps.length === 0 ? host.run(["switch", "run-p1"]) : must(host, ...steps));
    await must(host, "revert run-p1");
    expect(await host.sh("nft list tables")).not.toContain("firewalld");
  });

  it("brings back the rules of a program that started after it, if its undo flushes them", async ({
    host,
  }) => {
    await applied(host, guarded(":", "nft flush ruleset"));
    await host.sh(kubeProxy("iptables"));
    await must(host, "revert run-p1");
    expect(await host.sh("iptables -t nat -S; nft list tables")).toMatch(/KUBE-SVC-A1.*flannel-ipv4/s);
  });

  it("kills an activation that hangs, and keeps its output", async ({ host }) => {
    await armed(host, guarded("echo waiting; (sleep 500 &); sleep 500", ":", { timeoutSeconds: 2 }));
    expect(await host.run(["switch", "run-p1"])).toMatchObject({ code: 4 });
    expect(await must(host, "status")).toMatch(/run-p1 reverted .*time limit of 2 s: waiting/);
    await until(() => host.processes().length === 0);
  });

  it("is rolled back by the timer if the program is killed during the activation", async ({ host }) => {
    const before = await files(host);
    const activate = `echo begun; kill -9 $PPID; : >${host.dir}/killed; sleep 500`;
    await armed(host, guarded(activate, ":", { files: [{ path: `${host.dir}/etc/a`, text: "new\n" }] }));
    await host.run(["switch", "run-p1"]);
    await until(() => existsSync(`${host.dir}/killed`));
    await host.run(["extend", "run-p1", "1"]);
    await until(() => host.processes().length === 0);
    expect(await must(host, "status")).toMatch(/run-p1 reverted .*begun/);
    expect(await files(host)).toBe(before);
  });

  it("names what it cannot restore", async ({ host }) => {
    await host.sh("ip link add br7 type bridge");
    await applied(host, guarded("ip link del br7", "echo sorry; false"));
    expect(await host.run(["revert", "run-p1"])).toMatchObject({ code: 4 });
    await until(async () => /run-p1 failed .*br7.*sorry/.test(await must(host, "status")));
  });

  it("gives renamed interfaces their old names before its undo, also if they have swapped", async ({
    host,
  }) => {
    await host.sh(
      "for n in 7 8; do ip link add br$n up type bridge; ip addr add 10.$n.0.1/24 dev br$n; done",
    );
    const before = await host.dump();
    const rename = (from: string, to: string): string =>
      `ip link set ${from} down; ip link set ${from} name ${to}`;
    const activate = [rename("br7", "lan0"), rename("br8", "br7"), "ip addr flush dev lan0"].join("; ");
    await applied(host, guarded(activate, "ip link show br8 && ! ip link show lan0"));
    await must(host, "revert run-p1");
    expect(await host.dump()).toEqual(before);
  });

  it("runs its commands in order, and after confirmation reverts only its own differences", async ({
    host,
  }) => {
    const log = (word: string): string => `echo ${word}$(cat "$SAVED/n") >>${host.dir}/log`;
    const activations = [1, 2].map((n) => ({
      tool: "command" as const,
      save: `echo ${n} >"$SAVED/n"`,
      activate: `${log("a")}; ip route add 10.${n}.0.0/16 dev e0; nft add table inet t${n}`,
      undo: log("u"),
      confirm: log("c"),
    }));
    await applied(host, guarded("", "", { activations, checks: ["true", "echo no; exit 7"] }));
    expect(await must(host, "check run-p1 60")).toBe("note echo no; exit 7\nwhy exited with code 7: no\n");
    await host.sh("ip addr add 10.8.0.2/24 dev p0 valid_lft 900 preferred_lft 900");
    await must(host, "confirm run-p1", "release run-p1");
    await host.sh(`ip route add 10.3.0.0/16 dev e0; ip link add br7 type bridge; nft add table inet later
echo 2 >/proc/sys/net/ipv4/conf/e0/arp_ignore`);
    const dump = async (): Promise<string> => (await host.dump()).replaceAll(/\d+sec/g, "");
    const later = await dump();
    await must(host, "recall run-p1", "revert run-p1");
    expect(await dump()).toBe(later.replaceAll(/^10\.[12]\.0\.0.*\n/gm, ""));
    expect(await host.sh(`nft list tables; xargs <${host.dir}/log`)).toBe(
      "table inet later\na1 a2 c1 c2 u2 u1\n",
    );
  });

  it("does not roll back over a later rule, or delete the bridge of a guest that has started", async ({
    host,
  }) => {
    await host.stage("run-p1", guarded("nft 'add table inet site; add chain inet site in'"));
    await must(host, "arm run-p1 60", "switch run-p1");
    await host.sh("ip link add vmbr0v20 type bridge");
    await must(host, "confirm run-p1", "release run-p1");
    await host.sh("nft add rule inet site in tcp dport 22 accept");
    expect(await host.run(["recall", "run-p1"])).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("dport 22"),
    });
    await host.sh("nft flush chain inet site in");
    await must(host, "recall run-p1", "revert run-p1");
    const left = `nft list tables; ip -br link show vmbr0v20 | wc -l; cd ${host.dir}/state/records/run-p1 && ls program`;
    expect(await host.sh(left)).toBe("1\nprogram\n");
  });

  it("restarts a node only when the old network is back", async ({ host }) => {
    const count = `ip -o link | grep br9 | wc -l >>${host.dir}/log`;
    const activations = [
      { tool: "command", activate: "ip link add br9 type bridge", undo: ":" },
      { tool: "k3s", activate: count, undo: count },
    ] as const;
    await applied(host, guarded("", "", { activations }));
    await must(host, "revert run-p1");
    expect(await host.sh(`xargs <${host.dir}/log`)).toBe("1 0\n");
  });

  it("refuses files that it could not roll back, and leaves nothing behind", async ({ host }) => {
    await host.sh(`cd ${host.dir}/etc; ln -s a link; ln -s /etc/pve cluster; ln -s ../state own`);
    const before = await files(host);
    for (const [name, why] of [
      ["link", "symbolic link"],
      ["cluster/firewall/cluster.fw", "quorum"],
      ["own/claim", "belongs to Pointsman"],
      ["x/y", "no-such-user"],
    ] as const) {
      await host.stage(
        "run-p1",
        guarded(":", ":", { files: [{ path: `${host.dir}/etc/${name}`, text: "", owner: "no-such-user" }] }),
      );
      expect(await host.run(["arm", "run-p1", "60"])).toMatchObject({
        code: 3,
        stdout: expect.stringContaining(why),
      });
    }
    expect(await files(host)).toBe(before);
  });
});

test("A host that cannot restore files at boot refuses a guarded change", async ({ onTestFinished }) => {
  const host = await openHost(DASH);
  onTestFinished(host.close);
  await host.stage("run-p1", guarded(":"));
  for (const words of [["guardable"], ["arm", "run-p1", "60"]])
    expect(await host.run(words)).toMatchObject({ code: 3, stdout: expect.stringContaining("at boot") });
});
