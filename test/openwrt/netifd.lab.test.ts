import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { folderOf } from "../rule-files/fleets.js";
import { openRecordings } from "./recordings.js";

const { names: NAMES, readRecorded } = openRecordings();
const STANDIN = join(import.meta.dirname, "../../standin");

/** Files with something that the stand-in leaves out. */
const UNSUPPORTED = /\/(?:empty-bridge|ip4table|macvlan|rule-out-suppress)$/;

/** Runs in a network namespace of its own. The first line of its output lists the links. */
const BOOT = `ip link set lo up
for port in lan1 lan2 lan3 wan eth3; do ip link add $port type veth peer name zz$port; ip link set zz$port up; done
ln -s "$(command -v busybox)" ip
busybox awk -v form=file -f "$0/openwrt/uci-standin.awk" network | busybox awk -f "$0/openwrt/netifd-steps.awk" > steps
PATH=$PWD:$PATH sh "$0/apply-steps" boot /dev/null steps
ip -j link; ip -o -4 addr; ip -4 route show table all; ip rule`;

describe("The stand-in for netifd", () => {
  it.each(NAMES.filter((name) => !UNSUPPORTED.test(name)))("gives the state of %s", (name) => {
    const [links = "", ...rest] = boot(name).stdout.split("\n");
    expect(steady(rest)).toEqual(steady(readRecorded(name, "kernel.txt")?.split("\n") ?? []));
    const recorded = readRecorded(name, "addr.json");
    if (recorded !== null) expect(linksOf(links)).toEqual(linksOf(recorded));
  });

  it.each(NAMES.filter((name) => UNSUPPORTED.test(name)))("warns about %s", (name) => {
    expect(boot(name).stderr).toMatch(/^netifd: /m);
  });

  it("sets the sysctls of a device", () => {
    const name = "netifd-24.10/device-sysctls";
    const recorded = readRecorded(name, "sysctl.txt")?.match(/^.*br-lan.*$/gm) ?? [];
    expect(recorded).toHaveLength(3);
    expect(boot(name, "busybox sysctl net.ipv4.conf.br-lan").stdout.split("\n")).toEqual(
      expect.arrayContaining(recorded),
    );
  });
});

function boot(name: string, then = ""): { readonly stdout: string; readonly stderr: string } {
  const cwd = folderOf({ network: readRecorded(name, "network") ?? "" });
  return spawnSync("unshare", ["-n", "sh", "-c", `${BOOT}\n${then}`, STANDIN], { cwd, encoding: "utf8" });
}

function steady(lines: readonly string[]): readonly string[] {
  return lines
    .map((line) => line.replace(/^\d+: |\\.*| linkdown/g, "").trim())
    .filter((line) => line !== "" && !line.includes("table local"))
    .sort();
}

function linksOf(json: string): readonly string[] {
  const links: readonly { ifname: string; flags: string[]; mtu: number; master?: string }[] =
    JSON.parse(json);
  return links
    .filter(({ ifname, flags }) => flags.includes("UP") && !ifname.startsWith("zz"))
    .map(({ ifname, mtu, master }) => `${ifname} ${mtu} ${master}`)
    .sort();
}
