import { describe, expect, test } from "vitest";
import { applied, guarded, must } from "./guarded-host.js";
import { type Change, openHost, SHELLS_OF_LONG_TESTS, type TestHost, until } from "./test-host.js";

const SITE = `iptables -A INPUT -s 192.0.2.1 -j DROP
nft 'table inet site { chain input { type filter hook input priority 0; tcp dport 23 drop; }; }'`;

const STEP = `ip route add 10.1.0.0/16 dev e0; ip link add br7 type bridge; ip link set br7 up; ip addr add 10.7.0.1/24 dev br7
echo 1 >/proc/sys/net/ipv4/conf/e0/arp_ignore; iptables -N step; iptables -A INPUT -j step
nft 'add set inet site bad { type ipv4_addr; }; add rule inet site input ip saddr @bad drop'`;

const OTHERS = `ip route add 10.2.0.0/16 via 10.10.0.1; ip link add lab0 up type bridge; ip addr add 10.8.0.1/24 dev lab0
ip addr add 10.9.0.1/24 dev e0; ip addr add fd00:9::1/64 dev e0 nodad; ip rule add pref 77 from 10.9.0.0/24 lookup 9
echo 777 >/proc/sys/net/core/somaxconn
iptables -I INPUT -s 192.0.2.2 -j ACCEPT; iptables -N backup; iptables -A backup -j RETURN; iptables -A INPUT -j backup
iptables -t nat -A POSTROUTING -s 10.8.0.0/24 -j MASQUERADE
nft 'insert rule inet site input tcp dport 24 accept; add rule inet site input tcp dport 25 drop'
nft 'add chain inet site more; add rule inet site more accept; add table inet extra; add chain inet extra in'`;

const FIREWALL = "iptables -S; iptables -t nat -S; nft list table inet site; nft list table inet extra";

/** A step of a tool that is done when its activation returns. */
function finished(activate: string): Change {
  return guarded("", "", { activations: [{ tool: "nftables", activate, undo: ":" }] });
}

describe.concurrent.each(SHELLS_OF_LONG_TESTS)("What others add to a guarded step under $name", (shell) => {
  const it = test.extend<{ host: TestHost }>({
    host: async ({ onTestFinished }, use) => {
      const host = await openHost(shell, { POINTSMAN_NEVER_BOOTS: "1" });
      onTestFinished(host.close);
      await host.sh(SITE);
      await use(host);
    },
  });
  const stateOf = (host: TestHost): Promise<string> =>
    host.sh(`ip -o link show | sed 's/^[0-9]*: //; s/[@:].*//'; ip -br -4 addr | awk '{ $2 = ""; print }'
ip route; ip -6 route | grep -v ^fe80; ip rule; cd /proc/sys/net; cat core/somaxconn ipv4/conf/e0/arp_ignore; ${FIREWALL}`);

  it.for([
    ["an urgent rollback", ["revert run-p1"]],
    ["a late one", ["confirm run-p1", "release run-p1", "recall run-p1", "revert run-p1"]],
  ] as const)("stays through %s", async ([, steps], { host, onTestFinished }) => {
    const twin = await openHost(shell);
    onTestFinished(twin.close);
    await twin.sh(`${SITE}\n${OTHERS}`);
    await applied(host, finished(STEP));
    await host.sh(OTHERS);
    await must(host, ...steps);
    expect(await stateOf(host)).toBe(await stateOf(twin));
    expect(await must(host, "status")).not.toContain("lost");
  });

  it("is removed and named if it needs the step, or is in the way", async ({ host }) => {
    const before = await host.dump();
    await applied(host, finished(`${STEP}; ip route del 192.168.5.0/24`));
    await host.sh(`ip route add 10.3.0.0/16 via 10.7.0.2; ip route add 192.168.5.0/24 via 10.10.0.4
iptables -A step -j DROP; nft add rule inet site input ip daddr @bad drop`);
    await must(host, "revert run-p1");
    expect(await host.dump()).toBe(before);
    expect(await host.sh("iptables -S; nft list table inet site")).not.toMatch(/step|bad/);
    expect(await must(host, "status")).toMatch(/firewall rule of other software was lost.*10\.3\.0\.0\/16/);
  });

  it("is not told from what a command adds late, and is named", async ({ host }) => {
    const before = await host.dump();
    await applied(host, guarded(":"));
    await host.sh("ip route add 0.0.0.0/1 dev e0; iptables -I INPUT -j DROP");
    await must(host, "revert run-p1");
    expect(await host.dump()).toBe(before);
    expect(await host.sh("iptables -S")).not.toContain("INPUT -j DROP");
    expect(await must(host, "status")).toMatch(/rolled back too.*0\.0\.0\.0\/1.*INPUT -j DROP/);
  });

  it("does not keep a second copy of the step's rule", async ({ host }) => {
    await applied(host, finished("iptables -A INPUT -j DROP"));
    await host.sh("iptables -A INPUT -j DROP");
    await must(host, "revert run-p1");
    expect(await host.sh("iptables -S")).not.toContain("INPUT -j DROP");
  });

  it.for(["10.1.0.1 dev e0 onlink", "10.1.0.1 proto static", "10.1.0.2"])(
    "gives way to the old default route in a late rollback, if it is via %s",
    async (way, { host }) => {
      await host.sh("ip route replace default via 10.10.0.1");
      const before = await host.dump();
      await applied(host, guarded("ip addr add 10.1.0.5/24 dev e0; ip route replace default via 10.1.0.1"));
      await must(host, "confirm run-p1", "release run-p1");
      await host.sh(`ip route replace default via ${way}`);
      await must(host, "recall run-p1", "revert run-p1");
      expect(await host.dump()).toBe(before);
    },
  );

  it("is not told from what a command adds late, if the timer expires", async ({ host }) => {
    await applied(host, guarded(":"));
    await host.sh("iptables -I INPUT -j DROP");
    await must(host, "extend run-p1 1");
    await until(async () => (await must(host, "status")).includes("reverted"));
    expect(await host.sh("iptables -S")).not.toContain("INPUT -j DROP");
  });
});
