import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { uninstall } from "#commands/index.js";
import { defaultPlaces, labDownAll, labReboot } from "#hosts/lab/index.js";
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
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";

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
  if (platform.check === "uci") await told();
  else expect(await lostMeanwhile(hosts, platform, told)).toBe(0);
}

describe.each(PLATFORMS)("The network of a host with $name", (platform) => {
  it("is the new one in its window, with what others put there, whatever happens to cable and daemon", async () => {
    const host = hosts.host(platform.host);
    await host.sh(FOREIGN);
    await host.stage("run-p1", change(platform));
    await must(host, "arm", "run-p1", "900");
    expect(await lostMeanwhile(hosts, platform, () => must(host, "switch", "run-p1"))).toBe(0);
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

describe("A router", () => {
  it("has its netifd read the files once they are written, and again once they are back", async () => {
    const host = hosts.host("wrt");
    const remembered = (): Promise<string> => host.sh("cat /tmp/run/netifd-standin/steps");
    await host.stage("run-p2", change(platformOf("wrt")));
    await must(host, "arm", "run-p2", "900");
    await must(host, "switch", "run-p2");
    expect(await remembered()).not.toContain("10.9.1.4");
    await must(host, "confirm", "run-p2");
    expect(await remembered()).toContain("10.9.1.4");
    await must(host, "revert", "run-p2");
    expect(await remembered()).not.toContain("10.9.1.4");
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
    const done = await uninstall({
      fleetPath: join(import.meta.dirname, "daemon-fleet/pointsman.yaml"),
      reach: { kind: "lab", name: hosts.name },
    });
    const outcomes = done.ok
      ? Object.fromEntries(done.value.map((one) => [one.host, one.outcome]))
      : done.error;
    expect(outcomes).toEqual({ net: "clean", ubu: "refused", deb: "clean", old: "clean", wrt: "clean" });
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
