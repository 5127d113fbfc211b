import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CONNECT_SCRIPT } from "#hosts/probe/index.js";
import { readAcceptOptions, runAcceptingAll } from "../builders/accept-all.js";
import { buildPointsman } from "../repository/built.js";
import { printed, RouterLab } from "./router-lab.js";

const lab = new RouterLab();
const HOST_PROGRAM = "sh /etc/pointsman/pointsman-host";
const REFUSED = 3;
const ROLLED_BACK = 4;
const PATIENTLY = { timeout: 300_000, interval: 500 };

beforeAll(async () => {
  buildPointsman();
  await lab.open();
});

afterAll(() => lab.remove());

async function onRouter(script: string): Promise<string> {
  return printed(await lab.on("gw", `set -e; ${script}`));
}

function recorded(name: string): string {
  return readFileSync(join(import.meta.dirname, "recorded", name), "utf8");
}

/** Lines in any order, without what differs from boot to boot: numbers of interfaces, MAC addresses, counters. */
function steady(text: string): readonly string[] {
  const lines = text.split("\n").map((line) => line.replace(/^\d+: (?=\S)/, "").replace(/ lladdr .*/, ""));
  return lines.map((line) => line.replace(/^.*: (?=timeout: )/, "").trim()).sort();
}

/** What others put on the bridge: a Wi-Fi port, a route of a routing daemon, a virtual address. */
const FOREIGN = `ip link set dev wlan0 master br-lan
ip route replace 10.77.0.0/24 via 192.168.1.11 dev br-lan proto 12
ip addr replace 192.168.1.100/32 dev br-lan`;

const ADDRESSES_AND_ROUTES = "ip -o -4 addr show | grep -v ' lo ' | cut -c 1-44; ip -4 route show";

function bridgeIndex(): Promise<string> {
  return onRouter("cat /sys/class/net/br-lan/ifindex");
}

describe("The stand-in for OpenWrt", () => {
  it("answers commands as the recorded router did", async () => {
    await onRouter("ip neigh flush dev br-lan; ip neigh flush dev wan; ping -c 1 192.168.1.11");
    const commands = [...recorded("commands.txt").matchAll(/^\$ (.*)\n([\s\S]*?)^\[exit (\d+)\]$/gm)];
    expect(commands).toHaveLength(10);
    for (const [, command = "", output = "", code] of commands) {
      const ran = await lab.on("gw", command);
      const lines = steady(ran.stdout + ran.stderr).filter((line) => !line.startsWith("192.168.1.90 "));
      expect({ command, code: ran.code, lines }).toEqual({
        command,
        code: Number(code),
        lines: steady(output),
      });
    }
  });

  it("recreates the bridge at a reload after an address change, as the recorded netifd did", async () => {
    const states = recorded("reload.txt").split(/^-- /m).slice(1, 6);
    const scripts = [
      `ip link add wlan0 type veth; ip link set dev wlan0 up; ${FOREIGN}`,
      "ip addr add 192.168.1.1/23 brd + dev br-lan; ip addr del 192.168.1.1/24 dev br-lan",
      "uci set network.lan.netmask=255.255.254.0; ubus call network reload",
      "/etc/init.d/network restart",
      "uci revert network; ubus call network reload",
    ];
    let last = { lab: await bridgeIndex(), recording: "4" };
    for (const [index, script] of scripts.entries()) {
      const [title, links = "", ...rest] = (states[index] ?? "").trim().split("\n");
      const lines = steady((await onRouter(`${script}; ${ADDRESSES_AND_ROUTES}`)).trim());
      const now = { lab: await bridgeIndex(), recording: /(\d+): br-lan/.exec(links)?.[1] ?? "" };
      const short = (all: readonly string[]): readonly string[] =>
        all.map((line) => line.replace(/ (brd|scope glo).*/, ""));
      expect({ title, lines: short(lines), isNew: now.lab !== last.lab }).toEqual({
        title,
        lines: short(steady(rest.slice(0, -1).join("\n"))),
        isNew: now.recording !== last.recording,
      });
      last = now;
    }
    expect(await onRouter("ip link show wlan0")).not.toContain("master");
  });

  it("can tell an open TCP port from a closed and a silent one, with an `nc` that has no options", async () => {
    await onRouter("ip route add 192.0.2.0/24 via 192.168.1.11");
    const pairs = "192.168.1.11:22 192.168.1.11:23 192.0.2.1:22";
    const said = await onRouter(`set +e -- 3 ${pairs}; ${CONNECT_SCRIPT}\nip route del 192.0.2.0/24`);
    expect(said).toMatch(/^192\.168\.1\.11:22 0 $/m);
    expect(said).toMatch(/^192\.168\.1\.11:23 1 .*refused/m);
    expect(said).toMatch(/^192\.0\.2\.1:22 1 $/m);
  });
});

/** All that a rollback has to restore, and what netifd has read. */
function routerState(): Promise<string> {
  return onRouter(`{ ip -o -4 addr show | sed 's/^[0-9]*: //'; ip -4 route show table all; } | sort
ls /sys/class/net/br-lan/brif; cat /etc/config/network /tmp/run/netifd-standin/steps /tmp/run/netifd-standin/dynamic`);
}

async function plan(changes: string): Promise<string> {
  lab.write("change.yaml", `version: 1\nchanges: [${changes}]\n`);
  return printed(await lab.run("plan", "--change", "change.yaml", "-o", "plan.json"));
}

const APPLY = ["apply", "plan.json", "--yes", "--guarded", "--log-watch", "0"] as const;

/** A request that fails and works the second time is a fault too. */
async function apply(): Promise<void> {
  const applied = await lab.run(...APPLY);
  expect(printed(applied)).toMatch(/^Done: /);
  expect(applied.stdout + applied.stderr).not.toContain("failed");
}

describe("A router with OpenWrt", () => {
  let before = "";

  beforeAll(async () => {
    await onRouter(FOREIGN);
    printed(await lab.run("init", "root@192.168.1.1", "root@node", ...lab.ssh));
    before = await routerState();
  });

  it.each([
    {
      name: "a second address",
      changes: "{ hosts: gw, link: br-lan, addresses: { add: [192.168.2.1/24] } }",
      has: "inet 192.168.2.1/24 ",
    },
    {
      name: "a route",
      changes: "{ hosts: gw, routes: { add: [172.20.0.0/24 via 198.51.100.1] } }",
      has: "172.20.0.0/24 via 198.51.100.1 ",
    },
    {
      name: "a new LAN address",
      changes: "{ hosts: [gw, node], renumber: { from: 192.168.1.1, to: 192.168.1.254 } }",
      has: "inet 192.168.1.254/24 ",
    },
  ])(
    "gets $name, keeps what others put on its bridge, and is rolled back",
    async ({ name, changes, has }) => {
      const bridge = await bridgeIndex();
      expect((await plan(changes)).includes("netifd on gw restarts br-lan")).toBe(name !== "a route");
      await apply();
      const after = await routerState();
      for (const fact of [has, "10.77.0.0/24 via", "192.168.1.100/32", "wlan0"])
        expect(after).toContain(fact);
      expect(printed(await lab.run("rollback", "--yes"))).toMatch(/^Rolled back: /);
      expect(await routerState()).toBe(before);
      expect(await bridgeIndex()).toBe(bridge);
    },
  );

  it("reverts by itself when the controller is killed", async () => {
    await plan("{ hosts: gw, link: br-lan, prefix: 25 }");
    const controller = lab.spawn(...APPLY, "--wait-confirm");
    const status = (): Promise<string> => onRouter(`${HOST_PROGRAM} status`);
    const isDue = async (): Promise<boolean> =>
      controller.exitCode !== null || / switched /.test(await status());
    await expect.poll(isDue, PATIENTLY).toBe(true);
    expect(controller.kill("SIGKILL")).toBe(true);
    await once(controller, "exit");
    expect(await routerState()).toContain("inet 192.168.1.1/25 ");
    // Only the time is shortened: the timer that the run has started does the work.
    await onRouter(`${HOST_PROGRAM} extend ${/^record (\S+) switched/m.exec(await status())?.[1]} 1`);
    await expect.poll(status, PATIENTLY).not.toMatch(/ (switched|reverting) /);
    expect(await status()).toMatch(/ reverted .* note the rollback timer expired$/m);
    expect(await routerState()).toBe(before);
    expect(printed(await lab.run("rollback", "--yes"))).toMatch(/^Rolled back: /);
  });

  it("never loads a line that is in its file but not in the plan", async () => {
    const route =
      "config route\n\toption interface lan\n\toption target 192.168.1.90/32\n\toption gateway 192.168.1.77";
    const second = "{ hosts: gw, link: br-lan, addresses: { add: [192.168.2.1/24] } }";
    await onRouter(`cp /etc/config/network /tmp/clean; echo '${route}' >>/etc/config/network`);
    printed(await lab.run("init", ...lab.ssh));
    const untidy = await routerState();
    lab.write("change.yaml", `version: 1\nchanges: [${second}]\n`);
    const planning = ["plan", "--change", "change.yaml", "-o", "plan.json"];
    const refusal = printed(await lab.run(...planning), REFUSED);
    expect(refusal).toMatch(/via\s+192\.168\.1\.77.*config\/network:\d+/s);
    printed(await lab.run(...planning, ...readAcceptOptions(refusal)));
    const forced = await lab.run(...APPLY);
    expect(forced.stdout + forced.stderr).toMatch(/\/etc\/config\/network:\d+.*via\s+192\.168\.1\.77/s);
    expect(printed(forced, ROLLED_BACK)).toMatch(/^Rolled back: /);
    expect(forced.stdout).not.toContain("previous state");
    expect(forced.stdout).toMatch(/Warning: .*gw.*not\s+active\s+before\s+the\s+run/s);
    const kernelOf = (state: string): string => state.slice(0, state.indexOf("config interface"));
    expect(kernelOf(await routerState())).toBe(kernelOf(untidy));
    await onRouter("cat /tmp/clean >/etc/config/network; ubus call network reload");
  });

  it("does not reload if that would stop its uplink", async () => {
    await onRouter("uci set network.wan.disabled=1; uci commit");
    printed(await lab.run("init", ...lab.ssh));
    const untidy = await routerState();
    lab.write("change.yaml", "version: 1\nchanges: [{ hosts: gw, link: br-lan, prefix: 23 }]\n");
    printed(
      await runAcceptingAll((more) => lab.run("plan", "--change", "change.yaml", "-o", "plan.json", ...more)),
    );
    const stops = /a\s+reload\s+would\s+stop\s+it/;
    const apply = (more: readonly string[]) =>
      lab.run(...APPLY, ...more).then((ran) => ran.stdout + ran.stderr);
    // Pre-flight also asks netifd, which may name settings that the plan has not seen.
    const first = await apply([]);
    expect(stops.test(first) ? first : await apply(readAcceptOptions(first))).toMatch(stops);
    expect(await routerState()).toBe(untidy);
    await onRouter("cat /tmp/clean >/etc/config/network");
  });

  it("loads a line as a change of its own", async () => {
    const route =
      "config route\n\toption interface wan\n\toption target 172.21.0.0/24\n\toption gateway 198.51.100.1";
    await onRouter(`echo '${route}' >>/etc/config/network`);
    printed(await lab.run("init", ...lab.ssh));
    printed(await lab.run("plan", "--load", "gw", "-o", "plan.json"));
    await apply();
    expect(await onRouter("ip route")).toContain("172.21.0.0/24 via 198.51.100.1 ");
    printed(await lab.run("init", ...lab.ssh));
  });

  it("ends a command that is given a time limit, without `timeout`", async () => {
    expect(await onRouter(`${HOST_PROGRAM} within 60 version`)).toMatch(/^pointsman-host 2 /);
    const stuck = await lab.on(
      "gw",
      `mkfifo /tmp/never; ${HOST_PROGRAM} within 1 stage x forward <>/tmp/never; echo $?`,
    );
    expect(stuck.stdout).toBe("137\n");
  });

  it("gets back what others put on its bridge when netifd has to recreate it", async () => {
    const bridge = await bridgeIndex();
    await plan("{ hosts: gw, link: br-lan, mtu: 1400 }");
    await apply();
    expect(await bridgeIndex()).not.toBe(bridge);
    const after = await routerState();
    for (const fact of ["10.77.0.0/24 via", "192.168.1.100/32", "wlan0"]) expect(after).toContain(fact);
  });
});
