import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { defaultPlaces, labDownAll, labReboot } from "#hosts/lab/index.js";
import { uninstall } from "../../src/commands/uninstall/uninstall.js";
import { runHere } from "../cli/in-process.js";
import {
  cableOutAndIn,
  change,
  FOREIGN,
  lostMeanwhile,
  must,
  networkOf,
  ownNetworkOf,
  PLATFORMS,
  type Platform,
  platformOf,
} from "./daemon-platforms.js";
import {
  changeForGood,
  NETWORKMANAGER,
  RULE_PLATFORMS,
  revertExactly,
  ruleCommands,
} from "./daemon-rules.js";
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";
import { tryGuarded, tryUnmodelled, WITH_UNMODELLED } from "./unmodelled-lines.js";

const folder = mkdtempSync(join(tmpdir(), "hpd-"));
process.env["POINTSMAN_LAB_LABEL"] = "hpd";
process.env["POINTSMAN_LAB_FOLDER"] = folder;
const places = defaultPlaces();
let hosts: PlatformHosts;

beforeAll(async () => {
  hosts = await bootPlatformHosts(places, [], "daemon-fleet");
}, 400_000);
afterAll(async () => {
  await labDownAll(places);
  delete process.env["POINTSMAN_LAB_LABEL"];
  delete process.env["POINTSMAN_LAB_FOLDER"];
  rmSync(folder, { recursive: true, force: true });
});

type Trouble = (platform: Platform, host: RemoteHost) => Promise<void>;

async function daemonAgain({ restart }: Platform, host: RemoteHost): Promise<void> {
  await host.sh(`${restart}; sleep 2`);
}

/** Events that may hit a host outside a change. Reboot is last, because it would hide what the others reveal. */
const TROUBLES: readonly (readonly [string, Trouble])[] = [
  ["a cable was out", ({ host }) => cableOutAndIn(hosts, host)],
  ["its daemon started again", daemonAgain],
  ["it booted again", ({ host }) => labReboot(hosts.name, host, places)],
];

async function staysThrough(troubles: typeof TROUBLES, platform: Platform): Promise<void> {
  const host = hosts.host(platform.host);
  const before = await ownNetworkOf(host);
  for (const [behind, happens] of troubles) {
    await happens(platform, host);
    expect({ behind, network: await ownNetworkOf(host) }).toEqual({ behind, network: before });
  }
}

/** netifd restarts the interface when it reads its files, and plans declare that gap. No other daemon loses a packet. */
async function withoutLoss(platform: Platform, subcommand: string): Promise<void> {
  const told = (): Promise<void> => must(hosts.host(platform.host), subcommand, "run-p1");
  if (platform.check === "uci" && subcommand !== "confirm") await told();
  else expect(await lostMeanwhile(hosts, platform, told)).toBe(0);
}

describe.each(PLATFORMS)("The network of a host with $name", (platform) => {
  it("is the new one in its window, with what others put there, whatever happens to cable and daemon", async () => {
    const host = hosts.host(platform.host);
    await host.sh(FOREIGN);
    await host.stage("run-p1", change(platform));
    await must(host, "arm", "run-p1", "900");
    await withoutLoss(platform, "switch");
    const switched = await networkOf(host);
    for (const fact of ["default via 10.9.1.4", "10.9.0.100/32", "10.42.7.0/24", "10.99.0.0/16"])
      expect(switched).toContain(fact);
    expect(switched).not.toMatch(/10\.88\.|\/24 brd/);
    // Restarting ifupdown or netifd during the window applies the old file; nothing prevents that.
    await staysThrough(TROUBLES.slice(0, platform.restart.endsWith("networkd") ? 2 : 1), platform);
    expect(await networkOf(host)).toBe(switched);
  });

  it("is the new one for good once it is confirmed", async () => {
    const host = hosts.host(platform.host);
    const switched = await networkOf(host);
    await withoutLoss(platform, "confirm");
    expect(await networkOf(host)).toBe(switched);
    await staysThrough(TROUBLES, platform);
  });

  it("is permanently the old one once it is rolled back", async () => {
    const host = hosts.host(platform.host);
    await host.sh(FOREIGN);
    await withoutLoss(platform, "revert");
    const back = await networkOf(host);
    expect(back).toContain("default via 10.9.0.4");
    expect(back).toContain("10.42.7.0/24");
    expect(back).toMatch(/10\.88\.0\.0\/16/);
    expect(back).not.toContain(`${platform.address}/16`);
    await staysThrough(TROUBLES, platform);
  });
});

describe("A host whose own tools put the old network back in the window", () => {
  it("reports that when asked again whether it is still in the applied state", async () => {
    const platform = platformOf("deb");
    const host = hosts.host(platform.host);
    await host.stage("run-p3", change(platform));
    await must(host, "arm", "run-p3", "900");
    await must(host, "switch", "run-p3");
    await must(host, "switch", "run-p3");
    await host.sh("ifreload -a");
    expect(await networkOf(host)).toContain("default via 10.9.0.4");
    const asked = await host.run(["switch", "run-p3"]);
    expect(asked).toMatchObject({ code: 3, stdout: expect.stringContaining("since the change was applied") });
    await must(host, "revert", "run-p3");
    await must(host, "release", "run-p3");
  });
});

/** Each would cut a host off from `deb`. */
const UNLOADED = [
  {
    id: "ubu",
    line: "a route via a router that does not exist",
    path: "/etc/netplan/90-old.yaml",
    text: "network: { ethernets: { eth0: { routes: [{ to: 10.9.0.1/32, via: 10.9.0.254 }] } } }",
  },
  {
    id: "ubu",
    line: "a bridge that takes the NIC",
    path: "/etc/netplan/90-old.yaml",
    text: "network: { bridges: { br7: { interfaces: [eth0] } } }",
  },
  {
    id: "net",
    line: "another MAC address",
    path: "/etc/systemd/network/10-main.network.d/old.conf",
    text: "[Link]\nMACAddress=02:00:00:00:77:77",
  },
  {
    id: "net",
    line: "a black hole",
    path: "/etc/systemd/network/10-main.network.d/old.conf",
    text: "[Route]\nDestination=10.9.0.1/32\nType=blackhole",
  },
] as const;

/** Resolves an address again and again, until another MAC address answers. */
function askUntilOther(address: string, mac: string): string {
  return `seq 600 | while read -r _; do
  ip neigh flush to ${address}; fping -q -r 0 -t 100 ${address}
  ! ip neigh show ${address} | grep lladdr | grep -v ${mac} || break
  sleep 0.2
done`;
}

describe("A host whose files have a line that was never loaded", () => {
  it.each(UNLOADED)("fails the change, and ends in its saved state: $line", async ({ id, path, text }) => {
    const host = hosts.host(id);
    await host.sh(`mkdir -p "$(dirname ${path})"; cat >${path}`, `${text}\n`);
    const before = await networkOf(host);
    await host.stage("stray-p1", change(platformOf(id)));
    await must(host, "arm", "stray-p1", "900");
    const { address } = platformOf(id);
    const mac = (await host.sh("cat /sys/class/net/eth0/address")).trim();
    const neighbour = hosts.host("deb");
    await neighbour.sh('systemd-run -q --collect --unit asks sh -c "$(cat)"', askUntilOther(address, mac));
    const answer = await host.run(["switch", "stray-p1"]);
    const learnt = await neighbour.sh(`systemctl stop asks || :; ip neigh show ${address}`);
    expect(/lladdr (\S+)/.exec(learnt)?.[1] ?? mac).toBe(mac);
    expect(answer).toMatchObject({
      code: 4,
      stdout: expect.stringMatching(/from its files: .*; rolled back/),
    });
    expect(await networkOf(host)).toBe(before);
    await host.sh("fping -q -r 5 10.9.0.1");
    expect((await host.run(["status"])).stdout).toMatch(
      /^record stray-p1 reverted .* not active before the run/m,
    );
    await must(host, "release", "stray-p1");
    await host.sh(`rm ${path}; netplan generate; systemctl restart systemd-networkd`);
  });

  it("ends in its saved state if the line was added before a later rollback", async () => {
    const [{ id, path, text }] = UNLOADED;
    const host = hosts.host(id);
    const before = await networkOf(host);
    await host.stage("late-p1", change(platformOf(id)));
    await must(host, "arm", "late-p1", "900");
    await must(host, "switch", "late-p1");
    await host.sh(`cat >${path}`, `${text}\n`);
    await must(host, "confirm", "late-p1");
    expect(await networkOf(host)).not.toContain("10.9.0.254");
    await must(host, "revert", "late-p1");
    expect(await networkOf(host)).toBe(before);
    expect(await host.sh("systemctl list-timers --no-legend 'pointsman-*'")).toBe("");
    await must(host, "release", "late-p1");
    await host.sh(`rm ${path}; netplan generate; systemctl restart systemd-networkd`);
  });
});

describe("A setting that is not modelled, and was never loaded", () => {
  it.concurrent.each(WITH_UNMODELLED)("is found before a reload and undone after it on %s", (id) =>
    tryUnmodelled(hosts, id),
  );

  it("is undone after the rollback of a guarded step", () => tryGuarded(hosts));
});

describe("A router", () => {
  it("has its netifd read the new file before confirmation, and the old one again in a rollback", async () => {
    const host = hosts.host("wrt");
    const remembered = (): Promise<string> => host.sh("cat /tmp/run/netifd-standin/steps");
    await host.stage("run-p2", change(platformOf("wrt")));
    await must(host, "arm", "run-p2", "900");
    await must(host, "switch", "run-p2");
    expect(await remembered()).toContain("10.9.1.4");
    expect(await host.sh("cat /etc/config/network")).not.toContain("10.9.1.4");
    await must(host, "confirm", "run-p2");
    await must(host, "revert", "run-p2");
    expect(await remembered()).not.toContain("10.9.1.4");
  });
});

describe("Policy rules of both families", () => {
  it.concurrent.each(RULE_PLATFORMS)(
    "are added once, removed and rolled back under $name",
    async (platform) => {
      const host = hosts.host(platform.host);
      const rules = (): Promise<string> => host.sh("ip rule show pref 600; ip -6 rule show pref 600");
      const old = await host.sh(`cat ${platform.path}`);
      const add = ruleCommands("add");
      const remove = ruleCommands("del");
      await changeForGood(host, "add-p1", platform, {
        forward: add,
        revert: remove,
        edit: platform.withRules,
      });
      const added = await rules();
      expect(added.match(/lookup 101/g)).toHaveLength(2);
      await changeForGood(host, "del-p1", platform, { forward: remove, revert: add, edit: () => old });
      expect(await rules()).toBe("");
      await revertExactly(host, "del-p1");
      expect(await rules()).toBe(added);
      await revertExactly(host, "add-p1");
      expect(await rules()).toBe("");
    },
  );
});

describe("NetworkManager", () => {
  it("takes a new IPv6 route and gives it up, while no address or other route comes or goes", async () => {
    const host = hosts.host("nm");
    await host.sh("ip addr add fd00:9::100/128 dev eth0 nodad; ip route add fd00:42::/64 via fd00:9::77");
    await host.sh(
      "systemd-run -q --unit events -p StandardOutput=file:/tmp/events ip -6 monitor address route",
    );
    const route = "fd00:88::/64 via fd00:9::5 dev eth0 proto static metric 100".split(" ");
    await changeForGood(host, "six-p1", NETWORKMANAGER, {
      forward: [["ip", "-6", "route", "add", ...route]],
      revert: [["ip", "-6", "route", "del", ...route]],
      edit: (text) => `${text}route1=fd00:88::/64,fd00:9::5\n`,
    });
    expect(await host.sh("nmcli -g GENERAL.STATE,GENERAL.CONNECTION device show eth0")).toBe(
      "100 (connected)\neth0\n",
    );
    await revertExactly(host, "six-p1");
    const events = (await host.sh("systemctl stop events; cat /tmp/events")).split("\n");
    expect(events.filter((line) => /Deleted|tentative|^fd00:9::5 /.test(line))).toEqual([
      expect.stringContaining("Deleted fd00:88::/64"),
    ]);
  });
});

describe("pointsman uninstall", () => {
  it("leaves nothing on hosts with no change in progress, and does not touch their network", async () => {
    const net = hosts.host("net");
    await net.sh(FOREIGN);
    await net.stage("run-p2", change(platformOf("net")));
    await must(net, "arm", "run-p2", "900");
    for (const subcommand of ["switch", "confirm"]) await must(net, subcommand, "run-p2");
    const rest = hosts.host("ubu");
    const addition = ["ip", "addr", "add", "10.9.0.44/32", "dev", "eth0"] as const;
    const removal = ["ip", "addr", "del", "10.9.0.44/32", "dev", "eth0"] as const;
    await rest.stage("run-p9", { forward: [addition], revert: [removal] });
    await must(rest, "arm", "run-p9", "900");
    const networks = await Promise.all(["net", "deb"].map((id) => networkOf(hosts.host(id))));
    await net.sh("mkdir -p /var/backups/etcd; cd /var/backups/etcd; touch run-p2.db own.db");
    const fleetPath = join(import.meta.dirname, "daemon-fleet/pointsman.yaml");
    const unasked = await runHere(".", ["uninstall", "--fleet", fleetPath, "--lab", hosts.name], {
      POINTSMAN_LAB_LABEL: places.label,
      POINTSMAN_LAB_FOLDER: folder,
    });
    expect(unasked).toMatchObject({
      code: 64,
      stderr: expect.stringMatching(/the rollback of run run on .*net/),
    });
    expect((await net.run(["status"])).stdout).toContain("record run-p2 confirmed");
    const done = await uninstall({
      fleetPath,
      reach: { kind: "lab", name: hosts.name },
      consent: async () => true,
    });
    expect((await net.sh("ls /var/backups/etcd")).trim()).toBe("own.db");
    const outcomes = done.ok
      ? Object.fromEntries((done.value ?? []).map((one) => [one.host, one.outcome]))
      : done.error;
    expect(outcomes).toEqual({
      net: "clean",
      ubu: "refused",
      deb: "clean",
      old: "clean",
      nm: "clean",
      wrt: "clean",
    });
    for (const id of ["net", "deb", "wrt"]) {
      expect(
        await hosts
          .host(id)
          .sh(
            "find / /run/systemd/network -xdev -name '*pointsman*' ! -name 'pointsman-lab*' ! -path '/proc/*' 2>/dev/null || :",
          ),
      ).toBe("");
    }
    expect(await Promise.all(["net", "deb"].map((id) => networkOf(hosts.host(id))))).toEqual(networks);
    await must(rest, "revert", "run-p9");
  });
});
