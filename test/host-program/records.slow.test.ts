import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { STATE, StandInHost } from "./stand-in-host.js";

const ADD = "ip route add 10.20.0.0/16 via 10.10.0.7 dev e0";
const DELETE = ADD.replace("add", "del");
const ROUTE = { forward: [ADD], revert: [DELETE] };

/** This process, as a lock names it. */
const START = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ")[19];
const LIVING = `${process.pid}:${START}:first`;

describe("Arming", () => {
  it("passes over empty lines, and counts them", () => {
    expect(new StandInHost().arm({ forward: [ADD, "", "unknown"] })).toMatch(/^3 why line 3: expected `ip`/);
  });

  it("is refused if the network never reads the same twice", () => {
    const host = new StandInHost();
    host.precede("ip", 'case $* in *"route show"*) echo "10.7.0.0/16 dev e0 metric $$" >routes ;; esac');
    expect(host.arm(ROUTE)).toBe("3 why the network changed while it was read; nothing was changed");
  });
});

describe("A deadline", () => {
  it("that passes while the apply checks its rollback timer lets nothing start", () => {
    const host = new StandInHost();
    host.bring(ROUTE);
    host.precede("systemctl", "echo 100.00 0 >proc/uptime");
    expect(host.run("switch run-p1")).toBe(
      "3 why the rollback timer of run-p1 has expired; nothing was changed",
    );
    expect(host.log()).toEqual([]);
  });

  it("that is extended has one timer, and the change is rolled back only at the new time", () => {
    const host = new StandInHost();
    host.bring(ROUTE, "switch");
    expect(host.run("extend run-p1 200")).toBe("0 extended run-p1 deadline 200 boot first");
    expect(readdirSync(host.at("timers"))).toEqual([expect.stringMatching(/^pointsman-run-p1_\d+\.timer$/)]);
    host.write("proc/uptime", "100.00 0\n");
    expect([host.run("expire run-p1"), ...host.log()]).toEqual(["0", ADD]);
    host.write("proc/uptime", "200.00 0\n");
    expect([host.run("expire run-p1"), ...host.log()]).toEqual(["0", ADD, DELETE]);
  });
});

describe("A rollback", () => {
  it("runs its own commands if the network cannot be read, and is not complete until it can", () => {
    const host = new StandInHost();
    host.bring(ROUTE, "switch");
    host.standIn("awk", "exit 1");
    expect(host.run("revert run-p1")).toBe(
      "4 why the network cannot be read, because no process can be started",
    );
    expect(host.log()).toEqual([ADD, DELETE]);
    rmSync(host.at("bin/awk"));
    expect(host.run("status")).toContain("record run-p1 reverting ");
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 2");
  });
});

describe("A working process", () => {
  it.each(["recall run-p1", "uninstall"])("that is using the records blocks `%s`", (words) => {
    const host = new StandInHost();
    host.link(`${STATE}/lock.1`, `${LIVING}:arm`);
    expect(host.run(words)).toContain(`3 reason busy\nwhy busy: process ${process.pid} `);
  });

  it.each([
    ["start", `${process.pid}:1:first`],
    ["boot", LIVING.replace("first", "earlier")],
  ])("is not confused with one that has its PID but a different %s", (_, holder) => {
    const host = new StandInHost();
    host.link(`${STATE}/lock.1`, `${holder}:arm`);
    expect(host.run("uninstall")).toBe("0 uninstalled");
    expect(existsSync(host.at(STATE))).toBe(false);
  });

  it("is no substitute for a record's rollback timer, unless it is rolling the change back", () => {
    const host = new StandInHost();
    host.bring(ROUTE);
    rmSync(host.at("timers/pointsman-run-p1.timer"));
    host.link(`${STATE}/records/run-p1/lock.1`, `${LIVING}:switch`);
    expect(host.run("status")).toMatch(
      / armed .* note \[no-timer\] the rollback timer is not running: revert manually$/,
    );
    rmSync(host.at(`${STATE}/records/run-p1/state.armed`));
    host.write(`${STATE}/records/run-p1/state.reverting`, "");
    expect(host.run("status")).toMatch(/ reverting .* note$/);
    host.link(`${STATE}/records/run-p1/whole`, LIVING);
    expect(host.run("status")).toMatch(
      / note the boot configuration is being written, which may take minutes$/,
    );
  });
});

describe("A boot in the middle of a run", () => {
  it("repeats a confirmed step as soon as the link has the addresses of its files", () => {
    const host = new StandInHost();
    host.bring({ forward: [ADD, "repeat-at-boot"] }, "switch", "confirm");
    host.boot("second");
    host.write("log", "");
    host.precede(
      "ip",
      `read -r up _ <proc/uptime
      case $up:$* in 0.00:*"addr show") exit ;; *"route add"*) echo "at $up" >>log ;; esac`,
    );
    expect(host.run("booted")).toBe("0 booted");
    expect(host.log()).toEqual(["at 20.00", ADD]);
  });
});

describe("A NixOS host with scripted networking", () => {
  it("has the network's units of the new system in its window, none that it lacks, and then the old ones", () => {
    const host = new StandInHost();
    const unitOf = (system: string, name: string): string => `nix/store/${system}/etc/systemd/system/${name}`;
    const [changed, dropped] = ["network-addresses-e0.service", "br0-netdev.service"];
    for (const name of [changed, dropped, "sshd.service"]) {
      host.write(unitOf("old", name), "[Service]\nExecStart=old\n");
      host.link(`etc/systemd/system/${name}`, host.at(unitOf("old", name)));
    }
    for (const name of [changed, "sshd.service"])
      host.write(unitOf("new", name), "[Service]\nExecStart=new\n");
    host.link("run/current-system", host.at("nix/store/old"));
    host.write("nix/store/new/bin/switch-to-configuration", "");
    host.link("nix/var/nix/profiles/system-1-link", host.at("nix/store/old"));
    host.link("nix/var/nix/profiles/system", "system-1-link");
    host.bring({ persist: [`nixos-system ${host.at("nix/store/new")}`] }, "switch");

    const generator = host.at("run/systemd/system-generators/pointsman");
    mkdirSync(host.at("early"));
    execFileSync("sh", [generator, "", host.at("early"), ""]);
    expect(readdirSync(host.at("early")).sort()).toEqual([dropped, `${changed}.d`]);
    expect(readlinkSync(host.at(`early/${dropped}`))).toBe("/dev/null");
    const dropIn = readFileSync(host.at(`early/${changed}.d/00-pointsman.conf`), "utf8");
    expect(dropIn).toBe("[Service]\nExecStart=\n[Service]\nExecStart=new\n");
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 1");
    expect(existsSync(generator)).toBe(false);
  });
});

describe("The `holds` subcommand", () => {
  it.each([
    ["`held` where a link has the address", "echo 2: e0 inet 10.10.0.100/32", "0 held"],
    ["nothing where none has", "", "0"],
    ["why it cannot tell", "echo no netlink; exit 1", "3 why no netlink"],
  ])("says %s", (_, ip, answer) => {
    const host = new StandInHost();
    host.standIn("ip", ip);
    expect(host.run("holds 10.10.0.100")).toBe(answer);
  });
});

describe("The `within` subcommand", () => {
  it("answers like the subcommand that it wraps", () => {
    const host = new StandInHost();
    expect(host.run("within 300 claim one")).toBe("0 claimed one");
    expect(host.run("within 300 claim two")).toBe("3 reason claimed one\nwhy claimed by one");
    expect(host.run("within claim two")).toBe("64 why expected seconds, found `claim`");
  });
});
