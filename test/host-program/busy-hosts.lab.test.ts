import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { labKill, labStart } from "#hosts/lab/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import {
  cableOutAndIn,
  change,
  FOREIGN,
  lostMeanwhile,
  must,
  networkOf,
  ownNetworkOf,
  platformOf,
} from "./daemon-platforms.js";
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";
import { type Change, sha256, until } from "./test-host.js";

const { places, remove } = testPlaces("hpb");
const [NET, UBU] = [platformOf("net"), platformOf("ubu")];
const RECORD = "/var/lib/pointsman/records/run-p1";
const used = new Set<string>();
let hosts: PlatformHosts;

beforeAll(async () => {
  hosts = await bootPlatformHosts(places, [], "daemon-fleet");
}, 400_000);
afterAll(remove);

/** A host that is reset after the test. */
function use(id: string): RemoteHost {
  used.add(id);
  return hosts.host(id);
}

afterEach(async () => {
  const ids = [...used];
  used.clear();
  await Promise.all(
    ids.map(async (id) => {
      const host = hosts.host(id);
      await host.sh("rm -f /usr/local/sbin/date /usr/local/sbin/sync /usr/local/sbin/systemctl");
      await host.run(["revert", "run-p1"]);
      await host.sh("rm -rf /var/lib/pointsman/records");
      await labKill(hosts.name, id, places);
      await labStart(hosts.name, id, places);
    }),
  );
});

async function switched(
  host: RemoteHost,
  what: Change,
  { id = "run-p1", seconds = 900 } = {},
): Promise<void> {
  await host.stage(id, what);
  await must(host, "arm", id, `${seconds}`);
  await must(host, "switch", id);
}

/** Makes a program on the host run this first. */
function precede(host: RemoteHost, program: "date" | "sync" | "systemctl", script: string): Promise<string> {
  const path = `/usr/local/sbin/${program}`;
  return host.sh(`cat >${path}; chmod +x ${path}`, `#!/bin/sh\n${script}\nexec /usr/bin/${program} "$@"\n`);
}

function untilPrints(host: RemoteHost, script: string, text: string): Promise<void> {
  return until(async () => (await host.sh(script)).includes(text));
}

const ANOTHER_ADDRESS: Change = {
  forward: [["ip", "addr", "add", "10.9.7.1/24", "dev", "eth0"]],
  revert: [["ip", "addr", "del", "10.9.7.1/24", "dev", "eth0"]],
};

describe("A rollback timer", () => {
  it("fires though systemd reads its units again and again, as in an upgrade", async () => {
    const host = use("deb");
    await switched(host, ANOTHER_ADDRESS, { seconds: 10 });
    await untilPrints(
      host,
      `systemctl daemon-reload; systemctl daemon-reexec; sleep 1; ls ${RECORD}`,
      "state.reverted",
    );
    expect(await networkOf(host)).not.toContain("10.9.7.1");
  });

  // Lab hosts share the machine's clock, which is never set. Instead, the arming process is shown a different time.
  it.each([
    ["back by an hour", 3600],
    ["forward by six seconds", -6],
  ])("fires, and not early, if the clock jumps %s", async (_, offset) => {
    const host = use("deb");
    await precede(host, "date", `set -- -d '${offset} seconds' "$@"`);
    await switched(host, ANOTHER_ADDRESS, { seconds: 10 });
    await untilPrints(host, `ls ${RECORD}`, "state.reverted");
    const late = await host.sh(`echo $(($(cut -d. -f1 /proc/uptime) - $(cat ${RECORD}/deadline)))`);
    expect(Number(late)).toBeGreaterThanOrEqual(0);
  });

  // systemd 254 introduced soft reboot; `POINTSMAN_LAB_SUITE=trixie` provides hosts that have it.
  if (process.env["POINTSMAN_LAB_SUITE"] === "trixie")
    it("outlives a soft reboot, as the trial in /run does", async () => {
      const host = use("ubu");
      const before = await ownNetworkOf(host);
      await switched(host, change(UBU), { seconds: 30 });
      const due = "systemctl show pointsman-run-p1.timer -p NextElapseUSecRealtime --value | grep :";
      const dueBefore = await host.sh(due);
      await host.sh("systemd-run -q --on-active=1 --timer-property=AccuracySec=1ms systemctl soft-reboot");
      await untilPrints(host, "systemctl show -p SoftRebootsCount || :", "=1");
      expect(await host.sh(due)).toBe(dueBefore);
      await untilPrints(host, `ls ${RECORD}`, "state.reverted");
      expect(await ownNetworkOf(host)).toBe(before);
    });
});

describe("A host with networkd", () => {
  it("keeps its lease, what an IPv6 router gave it and what others put there, without a gap", async () => {
    const host = use("net");
    await serveLeases(use("deb"));
    await host.sh(`mkdir -p /run/systemd/network/10-main.network.d; cd /run/systemd/network/10-main.network.d
printf '[Network]\\nDHCP=ipv4\\nLinkLocalAddressing=ipv6\\nIPv6AcceptRA=yes\\n' >lease.conf; systemctl restart systemd-networkd`);
    for (const address of ["10.8.0.50", "fd09:"])
      await untilPrints(host, "ip -o addr show -tentative", address);
    await host.sh(
      `${FOREIGN}\nsystemd-run -q -p StandardOutput=file:/run/seen ip -o monitor address route rule`,
    );
    const leasedRoute = (): Promise<string> => host.sh("ip route show 10.8.0.0/24");
    const before = await leasedRoute();
    expect(before).toContain("metric 1024");
    const lost = await lostMeanwhile(hosts, { host: "net", address: "10.8.0.50" }, async () => {
      await switched(host, change(NET));
      expect(await leasedRoute()).toBe(before);
      await host.sh("networkctl renew eth0; sleep 1");
      await must(host, "confirm", "run-p1");
      await must(host, "revert", "run-p1");
    });
    expect(await leasedRoute()).toBe(before);
    const deleted = await host.sh("grep Deleted /run/seen");
    expect(deleted).not.toMatch(/inet 10\.8\.0\.50|fd09:|10\.9\.0\.100|10\.42\.7\.|10\.99\./);
    expect(lost).toBe(0);
    expect(await host.sh("ip -4 addr show dynamic")).toContain("10.8.0.50");
  });

  it("does not restore a lease that expired in the window", async () => {
    const host = use("net");
    await host.sh("ip addr add 10.8.0.50/24 dev eth0 valid_lft 900 preferred_lft 900");
    await switched(host, ANOTHER_ADDRESS);
    await host.sh("ip addr del 10.8.0.50/24 dev eth0");
    await must(host, "revert", "run-p1");
    expect(await networkOf(host)).not.toContain("10.8.0.");
  });

  it("rolls back a record that an older program archived with a virtual address among its facts", async () => {
    const host = use("net");
    await host.sh(FOREIGN);
    const before = await networkOf(host);
    await host.stage("run-p1", ANOTHER_ADDRESS);
    await must(host, "arm", "run-p1", "900");
    await host.sh(`rm ${RECORD}/own-only`);
    await must(host, "switch", "run-p1");
    expect(await host.sh(`cat ${RECORD}/after`)).toContain("10.9.0.100/32");
    for (const subcommand of ["confirm", "release", "revert"]) await must(host, subcommand, "run-p1");
    expect(await networkOf(host)).toBe(before);
  });

  it("is changed and rolled back while other software adds links, addresses, routes and rules at each daemon start", async () => {
    const host = use("net");
    // With a lease and a route of others, every version of networkd is restarted.
    await host.sh(`${FOREIGN}\nip addr add 10.8.0.50/24 dev eth0 valid_lft 900 preferred_lft 900`);
    await precede(
      host,
      "systemctl",
      `if [ "$1" = restart ]; then
  echo >>/run/starts; n=$(wc -l </run/starts)
  ip link del br$((n - 1)) 2>/dev/null; ip link add br$n type bridge
  ip addr add 10.9.0.10$n/32 dev eth0; ip route add 10.42.$n.0/24 via 10.9.0.77; ip rule add pref 50$n lookup 100
fi`,
    );
    await switched(host, change(NET));
    await must(host, "confirm", "run-p1");
    await must(host, "revert", "run-p1");
    const network = await networkOf(host);
    expect(await host.sh("wc -l </run/starts")).toBe("2\n");
    for (const fact of [1, 2].flatMap((n) => [`10.9.0.10${n}/32`, `10.42.${n}.0/24`, `50${n}:`]))
      expect(network).toContain(fact);
  });

  it("keeps foreign state when rolling back by facts alone, including the rule of a deleted link", async () => {
    const host = use("net");
    await host.sh("ip link add vpn0 type bridge; ip rule add pref 100 iif vpn0 lookup 100");
    await switched(host, { ...change(NET), revert: [["ip", "addr", "del", "10.1.1.1/8", "dev", "eth0"]] });
    await host.sh(`${FOREIGN}\nip link del vpn0`);
    expect((await host.run(["revert", "run-p1"])).stdout).toBe("reverted run-p1 level 2\n");
    const network = await networkOf(host);
    for (const fact of ["default via 10.9.0.4", "10.9.0.100/32", "10.42.7.0/24", "10.99.0.0/16", "vpn0"])
      expect(network).toContain(fact);
  });

  it("is confirmed with ten thousand routes and one that came meanwhile, and keeps them", async () => {
    const host = use("net");
    const routes = Array.from(
      { length: 10_000 },
      (_, n) => `route add 10.100.${n >> 8}.${n & 255} via 10.9.0.77\n`,
    );
    await host.sh("ip -batch -", routes.join(""));
    await switched(host, change(NET));
    await host.sh("ip route add 10.200.0.0/16 via 10.9.0.77");
    await must(host, "confirm", "run-p1");
    expect(await host.sh("ip route | grep -c 10.9.0.77")).toBe("10001\n");
  });

  it("is rolled back if its new file contains more than was planned", async () => {
    const host = use("net");
    const before = await networkOf(host);
    const planned = change(NET);
    const more = "[Route]\nDestination=10.77.0.0/16\nGateway=10.9.1.4\n";
    const persist = (planned.persist ?? []).map((item) =>
      item.kind === "file" ? { ...item, text: item.text + more } : item,
    );
    await host.stage("run-p1", { ...planned, persist });
    await must(host, "arm", "run-p1", "900");
    const { stdout } = await host.run(["switch", "run-p1"]);
    expect(stdout).toMatch(
      /networkd configured a different network from its files: .*10\.77\.0\.0\/16.*; rolled back/,
    );
    expect(await networkOf(host)).toBe(before);
  });

  it("takes a file of another name in place of the old one", async () => {
    const host = use("net");
    const planned = change(NET);
    const gone = {
      kind: "file-delete",
      path: NET.path,
      before: sha256(await host.sh(`cat ${NET.path}`)),
    } as const;
    const path = "/etc/systemd/network/20-uplink.network";
    const come = (planned.persist ?? []).map((item) =>
      item.kind === "file" ? { ...item, path, before: null } : item,
    );
    await switched(host, { ...planned, persist: [gone, ...come] });
    await must(host, "confirm", "run-p1");
    expect(await host.sh("networkctl status -n 0 eth0")).toContain("20-uplink.0pointsman.network");
    await host.sh("systemctl restart systemd-networkd");
    await untilPrints(host, "networkctl status -n 0 eth0", path);
    await must(host, "revert", "run-p1");
    expect(await host.sh("networkctl status -n 0 eth0")).toContain(NET.path);
  });

  it("is in the old state when its cable returns, if it was rolled back while unplugged", async () => {
    const host = use("net");
    const before = await ownNetworkOf(host);
    await switched(host, change(NET));
    await cableOutAndIn(hosts, "net", () => must(host, "revert", "run-p1"));
    expect(await ownNetworkOf(host)).toBe(before);
  });

  it("finishes writing its files on a disk so slow that the caller times out", async () => {
    const host = use("net");
    await switched(host, change(NET));
    await precede(
      host,
      "sync",
      ": >/run/begun; timeout 100 sh -c 'until [ -e /run/go ]; do sleep 0.1; done'",
    );
    await host.sh(
      "setsid sh -c 'echo $$ >/run/asker; exec sh /var/lib/pointsman/pointsman-host confirm run-p1' >/dev/null 2>&1 &",
    );
    await untilPrints(host, "ls /run", "begun");
    await host.sh('kill -KILL "-$(cat /run/asker)"; : >/run/go');
    await untilPrints(host, `ls ${RECORD}`, "persisted.yes");
    expect(await host.sh(`cat ${NET.path}`)).toContain("Gateway=10.9.1.4");
  });
});

describe("A host with keepalived", () => {
  it("regains its virtual address after a prefix length change, and leaves it to the host that it moves to", async () => {
    const [host, other] = [use("deb"), use("net")];
    const elections = "journalctl -q -b -t Keepalived_vrrp | grep -c 'Entering MASTER' || :";
    await keepAlive(host, 100);
    await untilPrints(host, elections, "1");
    await switched(host, change(platformOf("deb")));
    await untilPrints(host, elections, "2");
    await must(host, "switch", "run-p1");
    await keepAlive(other, 200);
    await until(async () => !(await networkOf(host)).includes("10.9.0.100"));
    await must(host, "confirm", "run-p1");
    await must(host, "revert", "run-p1");
    expect(await networkOf(host)).not.toContain("10.9.0.100");
    await other.sh("systemctl stop vrrp");
    await untilPrints(host, "ip addr", "10.9.0.100");
  });
});

describe("A host with netplan", () => {
  it("is not armed if a foreign file in /run shadows the changed one, and keeps that file", async () => {
    const host = use("ubu");
    await host.sh(`mkdir -p /run/netplan; cp ${UBU.path} /run/netplan`);
    await host.stage("run-p1", change(UBU));
    expect(await host.run(["arm", "run-p1", "900"])).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("`/run/netplan/01-main.yaml` hides"),
    });
    expect(await host.sh("ls /run/netplan")).toContain("01-main.yaml");
  });

  it("can retry a last phase that was rolled back after a confirmed one", async () => {
    const host = use("ubu");
    await switched(host, ANOTHER_ADDRESS);
    await must(host, "confirm", "run-p1");
    await switched(host, change(UBU), { id: "run-p2" });
    await must(host, "revert", "run-p2");
    expect(await host.sh("cat /run/systemd/network/*.network")).not.toContain("10.9.1.4");
    await switched(host, change(UBU), { id: "run-p2-r1" });
    expect(await networkOf(host)).toContain("default via 10.9.1.4");
  });
});

/** One lease of IPv4, and advertisements of an IPv6 router. */
function serveLeases(host: RemoteHost): Promise<string> {
  return host.sh(
    "mkdir -p /run/systemd/network; cat >/run/systemd/network/server.network; systemctl restart systemd-networkd",
    `[Match]\nName=eth0\n[Network]\nAddress=10.8.0.1/24\nDHCPServer=yes\nIPv6SendRA=yes
[DHCPServer]\nPoolOffset=50\nPoolSize=1\nPersistLeases=no\n[IPv6Prefix]\nPrefix=fd09::/64\n`,
  );
}

function keepAlive(host: RemoteHost, priority: number): Promise<string> {
  return host.sh(
    "cat >/run/vrrp.conf; systemd-run -q --unit=vrrp keepalived --dont-fork --vrrp --use-file /run/vrrp.conf",
    `vrrp_instance api {\ninterface eth0\nvirtual_router_id 9\npriority ${priority}\nvirtual_ipaddress {\n10.9.0.100\n}\n}\n`,
  );
}
