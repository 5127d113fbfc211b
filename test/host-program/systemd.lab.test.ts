import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parseArmed, parseStatus, whyOf } from "#apply/engine/index.js";
import { type LabFile, labKill, labReboot, labStart } from "#hosts/lab/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { SYSCTL, UFW } from "./activation-cases.js";
import { tryUndo } from "./activation-trials.js";
import { guarded } from "./guarded-host.js";
import { bootPlatformHosts, type PlatformHosts, type RemoteHost } from "./platform-hosts.js";
import { fillTable, SKIPS_FULL_TABLE } from "./process-table.js";
import { compareWithUfw, tryUnloadedRules } from "./real-ufw.js";
import { type Change, sha256, until } from "./test-host.js";

const { places, remove } = testPlaces("hps");
let hosts: PlatformHosts;
let deb: RemoteHost;

const UNIT_FOLDER = "/etc/systemd/system";
const UNITS: readonly LabFile[] = [
  ["sleeper", "ExecStart=/bin/sleep 100000\n"],
  ["idle", "ExecStart=/bin/sleep 100000\n"],
  ["stubborn", "ExecStart=/bin/sleep 100000\n"],
].map(([name = "", text = ""]) => ({
  path: `${UNIT_FOLDER}/${name}.service`,
  mode: 0o644,
  text: `${name === "stubborn" ? "[Unit]\nRefuseManualStop=yes\n" : ""}[Service]\n${text}`,
}));

beforeAll(async () => {
  hosts = await bootPlatformHosts(places, UNITS);
  deb = hosts.host("deb");
}, 400_000);
afterAll(remove);

const INTERFACES = "/etc/network/interfaces";
const OLD_INTERFACES =
  "auto lo\niface lo inet loopback\n\nauto eth0\niface eth0 inet static\n\taddress 10.9.0.1/24\n";

/** Adds an address to a host's link. */
function addAddress(address: string, link = "eth0"): Change {
  return {
    forward: [["ip", "addr", "add", address, "brd", "+", "dev", link]],
    revert: [["ip", "addr", "del", address, "dev", link]],
  };
}

/** The same, with the ifupdown2 file that contains it. */
function addAddressInFile(address: string, written = address): Change {
  return {
    ...addAddress(address),
    persist: [
      {
        kind: "file",
        path: INTERFACES,
        before: sha256(OLD_INTERFACES),
        text: `${OLD_INTERFACES}\taddress ${written}\n`,
      },
      { kind: "check", platform: "ifupdown2" },
    ],
  };
}

async function must(host: RemoteHost, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await host.run(words);
  expect({ words, code, stdout, stderr }).toMatchObject({ code: 0, stderr: "" });
  return stdout;
}

async function recordOf(host: RemoteHost, id: string): Promise<{ readonly state?: string }> {
  const status = parseStatus(await must(host, "status"));
  if (!status.ok) throw new Error(status.error);
  return status.value.records.find((record) => record.id === id) ?? {};
}

const addressesOf = (host: RemoteHost): Promise<string> => host.sh("ip -o -4 addr show dev eth0");
const timersOf = (host: RemoteHost): Promise<string> =>
  host.sh("systemctl list-units --all --plain --no-legend 'pointsman-*' | cut -d' ' -f1");

/** Simulates a slow boot loader, which continues after a write to the pipe. */
const GATE = "[ ! -p /run/gate ] || { : >/run/begun; cat /run/gate; }";

/** Kills a confirm and its process group while the boot loader runs, as a timeout or a closed session does. */
const CONFIRM_AND_CUT_OFF = `mkfifo /run/gate
setsid sh -c 'echo $$ >/run/asker; exec sh /var/lib/pointsman/pointsman-host confirm run-p1' </dev/null >/dev/null 2>&1 &
until [ -e /run/begun ]; do sleep 0.1; done
kill -KILL "-$(cat /run/asker)"`;

/** Rolls back live records and archives all of them. */
async function tidy(host: RemoteHost, ...ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    await must(host, "revert", id);
    await must(host, "release", id);
  }
}

describe("A host on which SELinux confines the `ip` of init scripts", () => {
  it("uses the files of the state directory in an activation, and in the timer's undo", async () => {
    const [wrapper, kept] = ["/usr/local/sbin/ip", "/var/lib/routes"];
    const text = readFileSync(new URL("confined-ip.sh", import.meta.url), "utf8");
    await deb.sh(`cat >${wrapper}; chmod 755 ${wrapper}`, text);
    onTestFinished(async () => void (await deb.sh(`rm -f ${wrapper} ${kept}`)));
    expect(await deb.sh(`systemd-run -q --wait /bin/sh -c 'ip route >${kept}'; cat ${kept}`)).toBe("");

    const undo = `echo route >"$SAVED/ask"; ${wrapper} -batch - <"$SAVED/ask" >${kept}`;
    await deb.stage("label-p1", guarded(`${wrapper} route >${kept}`, undo));
    await must(deb, "arm", "label-p1", "600");
    await must(deb, "switch", "label-p1");
    const activated = await deb.sh(`cat ${kept}; rm ${kept}`);
    await deb.run(["extend", "label-p1", "1"]);
    await until(async () => (await recordOf(deb, "label-p1")).state === "reverted");
    const undone = await deb.sh(`cat ${kept}`);
    await tidy(deb, "label-p1");
    const routes = expect.stringContaining("10.9.0.0/24 dev eth0");
    expect({ activated, undone }).toEqual({ activated: routes, undone: routes });
  });
});

describe("The rollback timer of a host with systemd", () => {
  it("replaces the timer that a killed `arm` has left", async () => {
    await deb.sh("systemd-run --quiet --collect --unit=pointsman-left-p1 --on-active=1h /bin/true");
    await deb.stage("left-p1", addAddress("10.9.7.1/24"));
    await must(deb, "arm", "left-p1", "600");
    expect(await deb.sh("systemctl show -p ExecStart pointsman-left-p1.service")).toContain("expire left-p1");
    await tidy(deb, "left-p1");
  });

  it("is a transient timer that waits neither for the network nor for the time to be set", async () => {
    await deb.stage("run-p1", addAddress("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "90");
    const shown = await deb.sh(
      "systemctl show pointsman-run-p1.timer -p AccuracyUSec -p TimersMonotonic -p ActiveState -p Transient -p Requires -p After",
    );
    expect(shown).toContain("AccuracyUSec=100ms\n");
    // The time spent arming is already deducted: the deadline counts from the start of arming.
    expect(shown).toMatch(/^TimersMonotonic=\{ OnActiveUSec=1min (?:30|2\d(?:\.\d+)?)s ; /m);
    expect(shown).toContain("ActiveState=active\n");
    expect(shown).toContain("Transient=yes\n");
    expect(shown).not.toMatch(/network|time-sync|time-set/);
    // If memory runs out, the kernel kills other processes first.
    expect(await deb.sh("systemctl show pointsman-run-p1.service -p OOMScoreAdjust")).toBe(
      "OOMScoreAdjust=-1000\n",
    );
    expect(await recordOf(deb, "run-p1")).toMatchObject({ state: "armed", secondsLeft: expect.any(Number) });

    await must(deb, "extend", "run-p1", "300");
    expect(await timersOf(deb)).toMatch(/^pointsman-run-p1_(\d+)\.service\npointsman-run-p1_\1\.timer\n$/);
    expect(
      await deb.sh("systemctl show 'pointsman-run-p1_*.timer' -p TimersMonotonic -p AccuracyUSec"),
    ).toMatch(/OnActiveUSec=(?:5min|4min 5[\d.]+s) ; [\s\S]*AccuracyUSec=100ms/);
    await must(deb, "revert", "run-p1");
    expect(await timersOf(deb)).toBe("");
    await must(deb, "release", "run-p1");
  });

  it("rolls the change back when it expires, even though every session has ended", async () => {
    const before = await addressesOf(deb);
    await deb.stage("run-p1", addAddress("10.9.7.1/24"));
    const seconds = 6;
    const answer = await deb.runOverSsh(["arm", "run-p1", `${seconds}`]);
    const armed = parseArmed(answer.stdout);
    const answered = Number(await deb.sh("cut -d' ' -f1 /proc/uptime"));
    if (!armed.ok) throw new Error(armed.error);
    expect(await deb.runOverSsh(["switch", "run-p1"])).toMatchObject({ code: 0 });
    await deb.sh("systemctl restart ssh");
    expect(await addressesOf(deb)).toContain("10.9.7.1/24");
    const fired = await deb.sh(
      "n=0; until [ -e /var/lib/pointsman/records/run-p1/state.reverted ] || [ $n -gt 300 ]; do n=$((n + 1)); sleep 0.1; done; cut -d' ' -f1 /proc/uptime",
    );
    expect(Number(fired)).toBeGreaterThanOrEqual(armed.value.deadlineUptime);
    expect(Number(fired)).toBeLessThan(answered + seconds + 30);
    process.stdout.write(
      `a dead-man of systemd, seconds after its time: ${(Number(fired) - armed.value.deadlineUptime).toFixed(1)}\n`,
    );
    expect(await addressesOf(deb)).toBe(before);
    await until(async () => (await timersOf(deb)) === "");
    expect(await deb.sh("systemctl is-system-running || :")).toBe("running\n");
    expect(await recordOf(deb, "run-p1")).toMatchObject({ note: "the rollback timer expired" });
    expect(whyOf((await deb.run(["confirm", "run-p1"])).stdout)).toBe("record run-p1 is reverted");
    await must(deb, "release", "run-p1");
  });

  it("tries a rollback again that it could not finish", async () => {
    const undo = "if [ -e /run/tried ]; then rm /run/tried; else touch /run/tried; false; fi";
    await deb.stage("run-p1", guarded(":", undo));
    for (const words of ["arm run-p1 600", "switch run-p1", "extend run-p1 1"])
      await must(deb, ...words.split(" "));
    await until(async () => (await recordOf(deb, "run-p1"))?.state === "reverted");
    expect(await deb.sh("ls /run")).not.toContain("tried");
    await until(async () => (await timersOf(deb)) === "");
    expect(await deb.sh("ls /etc/systemd/system.control 2>/dev/null || :")).toBe("");
    await must(deb, "release", "run-p1");
  });

  it("outlives `systemctl isolate`, and needs no room in /run", async () => {
    await deb.stage("run-p1", addAddress("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "15");
    await must(deb, "switch", "run-p1");
    await deb.sh(
      "systemctl isolate emergency.target; mount -o remount,size=20m /run; head -c 20m /dev/zero >/run/filled 2>/dev/null || :",
    );
    expect(await addressesOf(deb)).toContain("10.9.7.1/24");
    await until(async () => !(await addressesOf(deb)).includes("10.9.7.1"));
    await deb.sh("rm /run/filled; systemctl default");
    await until(async () => (await recordOf(deb, "run-p1")).state === "reverted");
    await must(deb, "release", "run-p1");
  });

  // Only cgroup v1 gives one host its own process table; otherwise this would fill the machine's.
  it.skipIf(SKIPS_FULL_TABLE).each([
    ["none", 0],
    ["some of those that it needs", 4],
  ])("retries until processes can be started, if at first it can start %s", async (_, room) => {
    await deb.stage("run-p1", addAddress("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "10");
    await must(deb, "switch", "run-p1");
    await fillTable(`${places.label}-${hosts.name}-h1`, room, 5);
    await until(async () => (await recordOf(deb, "run-p1")).state === "reverted");
    expect(await addressesOf(deb)).not.toContain("10.9.7.1");
    await must(deb, "release", "run-p1");
  });

  it.each([
    ["boots again in its window", (): Promise<void> => labReboot(hosts.name, "deb", places)],
    [
      "loses its power in its window",
      async (): Promise<void> => {
        await labKill(hosts.name, "deb", places);
        await labStart(hosts.name, "deb", places);
      },
    ],
  ])("is not needed if the host %s: it comes up in the old state and says so", async (_, lose) => {
    await deb.stage("run-p1", addAddressInFile("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "300");
    await must(deb, "switch", "run-p1");
    expect(await addressesOf(deb)).toContain("10.9.7.1/24");
    await lose();
    expect(await addressesOf(deb)).not.toContain("10.9.7.1");
    expect(await timersOf(deb)).toBe("");
    expect(await recordOf(deb, "run-p1")).toMatchObject({
      state: "reverted",
      hasRebooted: true,
      secondsLeft: null,
      note: "rebooted before confirmation and came up with its old config files",
    });
    expect(await deb.sh(`cat ${INTERFACES}`)).toBe(OLD_INTERFACES);
    expect(await deb.sh("ls -A /etc/network")).not.toContain(".pointsman");
    expect(whyOf((await deb.run(["confirm", "run-p1"])).stdout)).toBe(
      "record run-p1 is reverted: the host has rebooted",
    );
    await tidy(deb, "run-p1");
  });
});

describe("Services of a host with systemd", () => {
  const STOP: Change = {
    forward: [
      ["service-stop", "sleeper.service"],
      ["service-stop", "idle.service"],
    ],
    revert: [
      ["service-start", "idle.service"],
      ["service-start", "sleeper.service"],
    ],
  };
  const states = (): Promise<string> => deb.sh("systemctl is-active sleeper idle || :");

  it("are stopped for a while; those already stopped stay stopped", async () => {
    await deb.sh("systemctl start sleeper");
    await deb.stage("run-services", STOP);
    await must(deb, "arm", "run-services", "300");
    expect(await states()).toBe("active\ninactive\n");
    await must(deb, "switch", "run-services");
    expect(await states()).toBe("inactive\ninactive\n");
    await must(deb, "revert", "run-services");
    expect(await states()).toBe("active\ninactive\n");
    await must(deb, "release", "run-services");
  });

  it("are started by the rollback timer", async () => {
    await deb.sh("systemctl start sleeper");
    await deb.stage("run-services", STOP);
    await must(deb, "arm", "run-services", "10");
    await must(deb, "switch", "run-services");
    expect(await states()).toBe("inactive\ninactive\n");
    await until(async () => (await states()) === "active\ninactive\n");
    await tidy(deb, "run-services");
  });

  it("that do not stop are reported, and the others are restarted", async () => {
    await deb.sh("systemctl start sleeper stubborn");
    await deb.stage("run-services", {
      forward: [...STOP.forward, ["service-stop", "stubborn.service"]],
      revert: [["service-start", "stubborn.service"], ...STOP.revert],
    });
    await must(deb, "arm", "run-services", "300");
    const answer = await deb.run(["switch", "run-services"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(
      /^line 3: service-stop stubborn\.service: .*requested by dependency only.*; rolled back$/,
    );
    expect(await states()).toBe("active\ninactive\n");
    await tidy(deb, "run-services");
  });
});

describe("The configuration written", () => {
  it("for ifupdown2 is checked with `ifquery`, and the host boots with it", async () => {
    await deb.stage("run-p1", addAddressInFile("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "300");
    await must(deb, "switch", "run-p1");
    expect(await must(deb, "confirm", "run-p1")).toBe("confirmed run-p1 persisted yes\n");
    await labReboot(hosts.name, "deb", places);
    expect(await addressesOf(deb)).toContain("10.9.7.1/24");
    expect(await recordOf(deb, "run-p1")).toMatchObject({ state: "confirmed", persisted: "yes" });
    await tidy(deb, "run-p1");
    expect(await deb.sh(`cat ${INTERFACES}`)).toBe(OLD_INTERFACES);
    expect(await addressesOf(deb)).not.toContain("10.9.7.1");
  });

  it("for ifupdown2 is what it remembers as loaded, after the change and after its rollback", async () => {
    const remembered = (): Promise<string> => deb.sh("ifquery --print-savedstate eth0 2>&1");
    await deb.stage("run-p1", addAddressInFile("10.9.7.1/24"));
    await must(deb, "arm", "run-p1", "300");
    await must(deb, "switch", "run-p1");
    expect(await remembered()).not.toContain("10.9.7.1");
    await must(deb, "confirm", "run-p1");
    expect(await remembered()).toContain("10.9.7.1");
    await tidy(deb, "run-p1");
    expect(await remembered()).not.toContain("10.9.7.1");
    expect(await remembered()).toContain("10.9.0.1");
  });

  it("for ifupdown2 is refused if it does not match the kernel, and the old text is restored", async () => {
    await deb.stage("run-p1", addAddressInFile("10.9.7.1/24", "10.9.8.1/24"));
    await must(deb, "arm", "run-p1", "300");
    await must(deb, "switch", "run-p1");
    const answer = await deb.run(["confirm", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(
      /^confirmed, but not written to disk: ifquery: .*10\.9\.8\.1\/24.*\[fail\]/,
    );
    expect(await deb.sh(`cat ${INTERFACES}`)).toBe(OLD_INTERFACES);
    expect(await recordOf(deb, "run-p1")).toMatchObject({ state: "confirmed", persisted: "failed" });
    await tidy(deb, "run-p1");
  });

  const NETPLAN = "/etc/netplan/01-main.yaml";
  const addInNetplan = (old: string, text: string): Change => ({
    ...addAddress("10.9.7.2/24"),
    persist: [
      { kind: "file", path: NETPLAN, before: sha256(old), text },
      { kind: "check", platform: "netplan" },
    ],
  });

  it("for netplan is checked with `netplan generate`, and the host boots with it", async () => {
    const ubu = hosts.host("ubu");
    const old = await ubu.sh(`cat ${NETPLAN}`);
    await ubu.stage("run-p1", addInNetplan(old, old.replace("10.9.0.2/24", "10.9.0.2/24, 10.9.7.2/24")));
    await must(ubu, "arm", "run-p1", "300");
    await must(ubu, "switch", "run-p1");
    const start = "systemctl show -p InvocationID systemd-networkd";
    const tried = await ubu.sh(start);
    expect(await must(ubu, "confirm", "run-p1")).toBe("confirmed run-p1 persisted yes\n");
    expect(await ubu.sh(`${start}; ls /run/netplan`)).toBe(tried);
    expect(await ubu.sh("cat /run/systemd/network/10-netplan-eth0.network")).toContain("10.9.7.2/24");
    expect(await ubu.sh("ls /var/lib/pointsman/records/run-p1")).not.toMatch(/^root$/m);
    await labReboot(hosts.name, "ubu", places);
    await until(async () => (await addressesOf(ubu)).includes("10.9.7.2/24"));
    await tidy(ubu, "run-p1");
    expect(await ubu.sh(`cat ${NETPLAN}`)).toBe(old);
  });

  it("for netplan is checked again if another file has changed since the trial", async () => {
    const ubu = hosts.host("ubu");
    const old = await ubu.sh(`cat ${NETPLAN}`);
    await ubu.stage("run-p1", addInNetplan(old, old.replace("10.9.0.2/24", "10.9.0.2/24, 10.9.7.2/24")));
    await must(ubu, "arm", "run-p1", "300");
    await must(ubu, "switch", "run-p1");
    await ubu.sh("umask 077; echo 'network: {typo: 1}' >/etc/netplan/99-other.yaml");
    const answer = await ubu.run(["confirm", "run-p1"]);
    expect(await ubu.sh(`rm /etc/netplan/99-other.yaml; cat ${NETPLAN}`)).toBe(old);
    expect(answer).toMatchObject({ code: 4, stdout: expect.stringContaining("not written to disk") });
    await tidy(ubu, "run-p1");
  });

  it("for netplan, if invalid, ends the window with the error's location before anything is written", async () => {
    const ubu = hosts.host("ubu");
    const old = await ubu.sh(`cat ${NETPLAN}`);
    await ubu.stage("run-p1", addInNetplan(old, old.replace("addresses:", "adresses:")));
    await must(ubu, "arm", "run-p1", "300");
    const answer = await ubu.run(["switch", "run-p1"]);
    expect(answer.code).toBe(4);
    expect(whyOf(answer.stdout)).toMatch(
      /^netplan: .*\/etc\/netplan\/01-main\.yaml:6:7: .*adresses.*; rolled back$/,
    );
    expect(await ubu.sh(`cat ${NETPLAN}; ls /run/netplan`)).toBe(old);
    await tidy(ubu, "run-p1");
  });

  it("on NixOS is the profile and the boot entry: a confirmed system boots, a rolled back one does not", async () => {
    const nix = hosts.host("nix");
    const old = (await nix.sh("readlink -f /nix/var/nix/profiles/system")).trim();
    const wanted = (
      await nix.sh(
        `export NIX_REMOTE=; cp -r ${old} /tmp/nixos-system-nix-standin && cd /tmp/nixos-system-nix-standin && chmod -R u+w . && sed -i '/10[.]9[.]0[.]3\\/24/{p;s,,10.9.7.3/24,}' network/steps && sed -i '2i ${GATE}' bin/switch-to-configuration && nix-store --add /tmp/nixos-system-nix-standin`,
      )
    ).trim();
    expect(wanted).not.toBe(old);
    const booted = async (): Promise<string> => (await nix.sh("readlink -f /run/booted-system")).trim();
    await nix.stage("run-p1", {
      ...addAddress("10.9.7.3/24"),
      persist: [{ kind: "nixos-system", system: wanted }],
    });
    await must(nix, "arm", "run-p1", "300");
    await nix.sh("NIX_REMOTE= nix-store --gc >/dev/null 2>&1");
    await must(nix, "switch", "run-p1");
    await nix.sh(CONFIRM_AND_CUT_OFF);
    expect(await recordOf(nix, "run-p1")).toMatchObject({ state: "confirmed", persisted: "no" });
    await nix.sh("exec 9>/run/gate; rm /run/gate");
    await until(async () => / persisted yes /.test(await must(nix, "status")));
    expect(await must(nix, "confirm", "run-p1")).toBe("confirmed run-p1 persisted yes\n");
    expect(await nix.sh("readlink -f /nix/var/nix/profiles/system /boot/standin-default-system")).toBe(
      `${wanted}\n${wanted}\n`,
    );
    await labReboot(hosts.name, "nix", places);
    expect(await booted()).toBe(wanted);
    expect(await addressesOf(nix)).toContain("10.9.7.3/24");

    await must(nix, "revert", "run-p1");
    expect(await nix.sh("readlink -f /nix/var/nix/profiles/system /boot/standin-default-system")).toBe(
      `${old}\n${old}\n`,
    );
    await labReboot(hosts.name, "nix", places);
    expect(await booted()).toBe(old);
    expect(await addressesOf(nix)).not.toContain("10.9.7.3");
    await must(nix, "release", "run-p1");
    expect(await nix.sh("ls /var/lib/pointsman/gc")).toBe("");
  });
});

describe("A router whose /var is in memory", () => {
  it("keeps its records in /etc: one that boots in its window comes up old and says so", async () => {
    const wrt = hosts.host("wrt");
    await must(wrt, "claim", "run");
    await wrt.stage("run-p1", addAddress("10.9.7.4/24"));
    await must(wrt, "arm", "run-p1", "300");
    await must(wrt, "switch", "run-p1");
    expect(await wrt.sh("ls -d /var/lib/pointsman 2>/dev/null || echo none")).toBe("none\n");
    await labReboot(hosts.name, "wrt", places);
    expect(await addressesOf(wrt)).not.toContain("10.9.7.4");
    expect(await must(wrt, "status")).toContain("claim run\n");
    expect(await recordOf(wrt, "run-p1")).toMatchObject({ state: "reverted", hasRebooted: true });
    await tidy(wrt, "run-p1");
    await must(wrt, "unclaim", "run");
  });

  it("rolls a change back by itself, with only busybox", async () => {
    const wrt = hosts.host("wrt");
    const before = await addressesOf(wrt);
    await wrt.stage("run-p1", addAddress("10.9.7.4/24"));
    await must(wrt, "arm", "run-p1", "10");
    await must(wrt, "switch", "run-p1");
    expect(await addressesOf(wrt)).toContain("10.9.7.4/24");
    await until(async () => (await must(wrt, "status")).includes("record run-p1 reverted"));
    expect(await addressesOf(wrt)).toBe(before);
    await must(wrt, "release", "run-p1");
  });
});

describe("An activation with the real tool", () => {
  it.each([SYSCTL, UFW])("takes effect and is undone: $name", (tried) => tryUndo(hosts.host("ubu"), tried));
});

it("ufw's files are read as the real tool loads them", () => compareWithUfw(hosts.host("ubu")));

it("ufw is not restarted if its files differ from the loaded rules", () =>
  tryUnloadedRules(hosts.host("ubu")));
