import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { Run } from "../cli/command-line.js";
import { buildPointsman } from "../repository/built.js";
import { HOSTS, SmallHome } from "./small-home.js";

const home = new SmallHome("fewlog");

/** As `ufw limit ssh` writes them. */
const LIMIT = `
new='-A INPUT -p tcp --dport 22 -m conntrack --ctstate NEW -m recent'
iptables-nft -F INPUT; iptables-nft -N refused 2>/dev/null || iptables-nft -F refused
iptables-nft $new --set --name S$$ && iptables-nft $new --update --seconds 30 --hitcount 6 --name S$$ -j refused
iptables-nft -A refused -j REJECT`;

/** As if others used up the limit just before the second login, however long that one takes to come. */
const USED_UP = `
new='-A INPUT -p tcp --dport 22 -m conntrack --ctstate NEW -m recent'
iptables-nft -F INPUT && iptables-nft $new --set --name seen$$ &&
iptables-nft $new --update --seconds 30 --name full$$ -j refused &&
iptables-nft $new --rcheck --hitcount 2 --name seen$$ -m recent ! --rcheck --name full$$ -m recent --set --name full$$ -j refused`;

const NEW_FILE = `version: 1
changes:
  - hosts: [n2]
    files: [{ from: vrrp.conf, to: /etc/keepalived/keepalived.conf }]
    activate: "true"
`;

const REFUSED = "iptables-nft -nvxL refused | awk '/REJECT/ { print $1 }'";

/** The user of n2 may run the host program and nothing else, as `docs/install.md#hosts-with-sudo` says it. */
async function letUserRunProgram(): Promise<void> {
  const [rule, program] = [
    await home.run("init", "--sudoers", "ops"),
    await home.run("init", "--host-program"),
  ];
  const put =
    "rm -f /etc/sudoers.d/ops; cat > /etc/sudoers.d/pointsman && chmod 0440 /etc/sudoers.d/pointsman";
  await home.on("n2", put, rule.stdout);
  const folder = "/var/lib/pointsman";
  const setUp = `install -d -m 0700 ${folder} && cat > ${folder}/pointsman-host && chmod 0700 ${folder}/pointsman-host`;
  await home.on("n2", setUp, program.stdout);
}

beforeAll(async () => {
  buildPointsman();
  await home.open();
  writeFileSync(
    join(home.desk, "change.yaml"),
    "version: 1\nchanges:\n  - hosts: [n1, n2, n3]\n    prefix: 16\n",
  );
});
afterAll(() => home.remove());

function ssh(): readonly string[] {
  return ["--ssh-config", home.sshConfig];
}

/** Logs in as an operator inspecting a host would. */
async function logIn(times: number): Promise<void> {
  const words = ["ssh", "-F", home.sshConfig, "n1", "true"] as const;
  for (let logins = 0; logins < times; logins += 1) expect((await home.atDesk(words)).code).toBe(0);
}

/** Runs Pointsman in a directory of its own, and returns what it printed. */
async function runIn(folder: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await home.runIn(folder, ...args);
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

describe("a login with passwordless sudo", () => {
  it("goes from init to rollback without preparation", { timeout: 300_000 }, async () => {
    const copy = join(home.desk, "sudo/hosts/n2/etc/netplan/50-cloud-init.yaml");
    await home.on("n2", "chmod 600 /etc/netplan/*");
    expect(await runIn("sudo", "init", "ops@n2", "root@n1", "root@n3", ...ssh())).not.toContain("Not read");
    expect(await runIn("sudo", "collect")).not.toContain("only root");
    expect(await runIn("sudo", "check")).not.toContain("is not in the config files");
    await runIn("sudo", "verify");
    const change = "version: 1\nchanges:\n  - hosts: [n2]\n    prefix: 23\n";
    writeFileSync(join(home.desk, "sudo/change.yaml"), change);
    await runIn("sudo", "plan", "--change", "change.yaml", "-o", "plan.json");
    expect(await runIn("sudo", "apply", "plan.json", "--yes", "--guarded", "--log-watch", "0")).toMatch(
      /^Done: /m,
    );
    await runIn("sudo", "sync");
    expect(readFileSync(copy, "utf8")).toContain("10.7.0.12/23");
    expect(await runIn("sudo", "init")).not.toMatch(/On the hosts|Config files/);
    const taken = await home.runIn("sudo", "rollback", "--yes");
    expect(taken.stdout + taken.stderr).toMatch(/^Rolled back: /m);
    expect(readFileSync(copy, "utf8")).toContain("10.7.0.12/24");
  });
});

describe("a late rollback that would cost the login", () => {
  const SHORT = ["--deadline", "50", "--gate-timeout", "10", "--request-timeout", "5"];
  const rollBack = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await home.runIn("late", "rollback", "--yes", ...args);
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  };

  it("is refused if a check foresees that, and otherwise undone by the timer", {
    timeout: 600_000,
  }, async () => {
    await runIn("late", "init", "root@10.7.0.11", "root@10.7.0.13", ...ssh());
    writeFileSync(
      join(home.desk, "late/move.yaml"),
      "version: 1\nchanges:\n  - renumber: { n3: 10.7.0.33 }\n",
    );
    await runIn("late", "plan", "--change", "move.yaml", "-o", "plan.json");
    expect(await runIn("late", "apply", "plan.json", "--check")).toMatch(/^Ready: /m);
    await runIn("late", "apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", "--sync");
    const file = "/etc/ssh/sshd_config.d/listen.conf";
    await home.on("n3", `echo ListenAddress 10.7.0.33 >${file}; systemctl restart ssh`);
    expect(await rollBack()).toEqual({
      code: 3,
      text: expect.stringContaining("sshd listens only on 10.7.0.33"),
    });
    await home.on("n3", `rm ${file}; systemctl restart ssh`);
    await home.on("n3", "iptables-nft -A INPUT -d 10.7.0.13 -p tcp --dport 22 -j REJECT");
    const foreseen = await rollBack();
    expect(foreseen).toEqual({ code: 3, text: expect.stringContaining("Pointsman logs in this way") });
    const [, name = ""] = /--accept ([\w.-]+)/.exec(foreseen.text) ?? [];
    expect(await rollBack(...SHORT, "--accept", name)).toEqual({
      code: 5,
      text: expect.stringContaining("n3 accepted no new login"),
    });
    expect(await home.on("n3", "ip -o addr show dev eth0")).toContain("10.7.0.33/24");
    await home.on("n3", "iptables-nft -F INPUT");
    expect(await rollBack()).toMatchObject({ code: 0 });
    expect(await home.on("n3", "ip -o addr show dev eth0; systemctl list-timers 'pointsman*'")).not.toMatch(
      /10\.7\.0\.33|pointsman/,
    );
  });
});

describe("a directory that `init` wrote", () => {
  it("gets the files that a run writes, and loses them after a rollback", async () => {
    const folder = join(home.desk, "sudo");
    const copy = join(folder, "hosts/n2/etc/keepalived/keepalived.conf");
    writeFileSync(join(folder, "vrrp.conf"), "global_defs {\n  router_id n2\n}\n");
    writeFileSync(join(folder, "change.yaml"), NEW_FILE);
    await runIn("sudo", "plan", "--change", "change.yaml", "--guarded", "-o", "plan.json");
    await runIn("sudo", "apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", "--sync");
    expect(readFileSync(copy, "utf8")).toContain("router_id n2");
    await home.runIn("sudo", "rollback", "--yes");
    expect(existsSync(copy)).toBe(false);
  });

  it("does not make `verify` accept an outage that is in the newest snapshot", async () => {
    await home.on("n3", "ip route add blackhole 10.7.0.11/32");
    await runIn("sudo", "collect");
    const verified = await home.runIn("sudo", "verify");
    await home.on("n3", "ip route del blackhole 10.7.0.11/32");
    expect(verified.stdout).toContain("n1 cannot reach n3 at 10.7.0.13");
    expect(verified.code).toBe(3);
  });
});

describe("ufw, turned on by a guarded step", () => {
  /** Behind the router, and without a login. The router has the address, and keeps it out of its ARP requests. */
  const OFFICE = "10.8.9.5";
  beforeAll(async () => {
    await home.on("gw", `ip addr add ${OFFICE}/32 dev lo; sysctl -w net.ipv4.conf.all.arp_announce=2`);
  });

  /** Starts a program in a host's network, and waits for its first output. */
  async function keepRunning(host: string, words: readonly [string, ...string[]]): Promise<void> {
    const [program, ...rest] = home.wordsInNetwork(host, words);
    const child = spawn(program, rest);
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
  }

  const dial = (address: string, port: number, then: string): readonly [string, ...string[]] => [
    process.execPath,
    "-e",
    `const socket = net.connect({ host: "${address}", port: ${port}, localAddress: "${OFFICE}" }, () => { ${then} })`,
  ];

  async function connects(address: string, port: number): Promise<boolean> {
    const [program, ...rest] = home.wordsInNetwork("gw", dial(address, port, "process.exit(0)"));
    const [code] = await once(spawn(program, rest, { timeout: 30_000 }), "exit");
    return code === 0;
  }

  /** Plans and applies the recipe with these rules. `isInScript` hides them from `plan`, so that only the gate can stop them. */
  async function turnOn(
    run: (...args: readonly string[]) => Promise<Run>,
    { host, rules, isInScript }: { host: string; rules: readonly string[]; isInScript?: true },
    ...options: readonly string[]
  ): Promise<{ readonly code: Run["code"]; readonly text: string }> {
    const commands = [...rules.map((rule) => `ufw allow ${rule}`), "ufw --force enable"].join(" && ");
    const activate = isInScript ? `eval '${commands}'` : commands;
    const changes = [{ hosts: [host], activate, undo: "ufw --force reset" }];
    writeFileSync(join(home.desk, "ufw.yaml"), JSON.stringify({ version: 1, changes }));
    const planned = await run("plan", "--change", "../ufw.yaml", "--no-refresh", "-o", "plan.json");
    expect(planned.code, planned.stdout + planned.stderr).toBe(0);
    const { code, stdout, stderr } = await run(
      "apply",
      "plan.json",
      "--yes",
      "--guarded",
      "--log-watch",
      "0",
      ...options,
    );
    return { code, text: `${stdout}${stderr}`.replace(/\s+/g, " ") };
  }

  it("is rolled back if it locks the office out of the node on which Pointsman runs", {
    timeout: 600_000,
  }, async () => {
    onTestFinished(async () => {
      await home.on("n3", "ufw --force reset");
      // ufw's sysctls last until a reboot, which a later test makes after it has planned.
      await home.reboot(["n3"]);
    });
    const run = (...args: readonly string[]) => home.runOn("n3", "node", ...args);
    expect(await run("init", "root@10.7.0.13", ...ssh())).toMatchObject({ code: 0 });
    await keepRunning("gw", ["ssh", "-F", home.sshConfig, "-b", OFFICE, "root@10.7.0.13", "echo; cat"]);

    const closed = await turnOn(run, { host: "n3", rules: ["from 10.7.0.0/24"], isInScript: true });
    expect(closed.text).toMatch(/10\.8\.9\.5`? can no longer log in to `?n3`? by SSH: .*INPUT/);
    expect(closed).toEqual({ code: 4, text: expect.stringContaining(`--accept n3-ssh-from-${OFFICE}`) });
    expect(await connects("10.7.0.13", 22)).toBe(true);

    const open = await turnOn(run, { host: "n3", rules: ["from 10.7.0.0/24", "from 10.8.9.0/24"] });
    expect(open).toEqual({ code: 0, text: expect.not.stringContaining("no longer") });
    expect(await home.on("n3", "iptables-nft -S INPUT")).toContain("-P INPUT DROP");
    expect(await connects("10.7.0.13", 22)).toBe(true);
  });

  it("is rolled back if its legacy rules close a port to a client of the snapshot, unless that is accepted", {
    timeout: 600_000,
  }, async () => {
    const use = (kind: string) =>
      `for tool in iptables ip6tables; do update-alternatives --set $tool /usr/sbin/$tool-${kind}; done`;
    await home.on("n1", use("legacy"));
    onTestFinished(async () => void (await home.on("n1", `ufw --force reset; ${use("nft")}`)));
    const serve = `net.createServer((socket) => socket.on("error", () => {})).listen(5432, console.log)`;
    await keepRunning("n1", [process.execPath, "-e", serve]);
    const [program, ...rest] = home.wordsInNetwork(
      "gw",
      dial(
        "10.7.0.11",
        5432,
        `console.log(); process.stdin.on("end", () => socket.resetAndDestroy()).resume()`,
      ),
    );
    const client = spawn(program, rest);
    onTestFinished(() => void client.kill());
    await once(client.stdout, "data");
    const run = (...args: readonly string[]) => home.runIn("database", ...args);
    await runIn("database", "init", "root@10.7.0.11", ...ssh());
    // A reset leaves no socket, so only the snapshot knows the client.
    client.stdin.end();
    await once(client, "exit");

    const closed = await turnOn(run, { host: "n1", rules: ["22/tcp"], isInScript: true });
    expect(closed.text).toMatch(/10\.8\.9\.5`? can no longer connect to port 5432 of `?n1/);
    expect(closed).toEqual({ code: 4, text: expect.stringContaining(`--accept n1-to-${OFFICE}`) });

    const open = await turnOn(run, { host: "n1", rules: ["22/tcp", "5432/tcp"] });
    expect(open).toEqual({ code: 0, text: expect.not.stringContaining("no longer") });
    expect(await home.on("n1", "iptables-legacy -S INPUT")).toContain("-P INPUT DROP");
    expect(await connects("10.7.0.11", 5432)).toBe(true);
    expect(await run("rollback", "--yes")).toMatchObject({ code: 0 });

    await keepRunning("gw", dial("10.7.0.11", 5432, "console.log()"));
    const accepted = await turnOn(
      run,
      { host: "n1", rules: ["22/tcp"], isInScript: true },
      "--accept",
      `n1-to-${OFFICE}`,
    );
    expect(accepted).toEqual({ code: 0, text: expect.not.stringContaining("has no effect") });
  });
});

describe("the machine that runs `init`", () => {
  it("is in no file that a team shares, and neither is a stock file; it needs no `ip`, as on a Mac", async () => {
    const bin = join(home.desk, "mac/bin");
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, "ip"), "#!/bin/sh\nexit 127\n", { mode: 0o755 });
    await runIn("mac", "init", "root@n1", "ops@n2", "root@n3", ...ssh());
    const shared = ["pointsman.yaml", ".pointsman-found.json"].map((name) =>
      readFileSync(join(home.desk, "mac", name), "utf8"),
    );
    expect(shared.join()).not.toMatch(/operator|10\.7\.0\.90|before\.rules|default\/ufw|sysctl\.conf/);
    expect(await runIn("mac", "plan", "--change", "../change.yaml")).toMatch(/^Proved/m);
  });
});

describe("a login that may run only the host program", () => {
  it("is told which files were not read, and gets no advice about them", async () => {
    await letUserRunProgram();
    const summary = await runIn("narrow", "init", "ops@n2", ...ssh());
    expect(summary).toContain("Not read\n  n2: /etc/netplan/50-cloud-init.yaml");
    expect(await runIn("narrow", "check")).not.toContain("is not in the config files");
  });

  it("is stopped by the connections that it cannot list, if that program lacks its readings", async () => {
    await home.on(
      "n2",
      `iptables-nft -A INPUT -m conntrack --ctstate NEW; sed -i '/^#file requests.read-/,$d' /var/lib/pointsman/pointsman-host`,
    );
    const { code, stdout, stderr } = await home.run("plan", "--refresh", "--change", "change.yaml", ...ssh());
    expect(stdout + stderr).toContain("not-read:connections:n2");
    expect(code).toBe(3);
  });
});

describe("hosts that refuse the sixth connection within half a minute", () => {
  beforeAll(letUserRunProgram);
  beforeEach(async () => {
    for (const host of HOSTS) await home.on(host, LIMIT);
  });

  it("are queried, changed and rolled back, one command right after the other", async () => {
    // The host program reads the firewall, the tracked connections and root's files for the user of n2.
    const collected = await home.run("collect", ...ssh());
    expect(collected.stdout + collected.stderr).not.toMatch(/only root|could not be read/);
    const planned = await home.run("plan", "--change", "change.yaml", "-o", "plan.json");
    expect(planned.stdout + planned.stderr).not.toContain("not-read:");
    const applied = await home.run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...ssh());
    expect(applied.stdout + applied.stderr).toMatch(/^Done: /m);
    expect(await Promise.all(HOSTS.map((host) => home.on(host, REFUSED)))).toEqual(["0", "0", "0"]);
    // The new login that confirms the rollback may be the sixth, and is then tried again.
    const taken = await home.run("rollback", "--yes", ...ssh());
    expect(taken.stdout + taken.stderr).toMatch(/^Rolled back: /m);
    expect([collected.code, planned.code]).toEqual([0, 0]);
  });

  it("are left alone if cloud-init would write the old files at the next boot", async () => {
    await home.on(
      "n2",
      "mkdir -p /run/cloud-init; cd /run/cloud-init; touch enabled; echo hetzner > cloud-id",
    );
    const refused = await home.run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...ssh());
    expect(refused.stdout + refused.stderr).toContain("`n2`: cloud-init rewrites");
    expect(refused.code).toBe(3);
    // This unblocks the next change.
    const off = "mkdir -p /etc/cloud/cloud.cfg.d; cat > /etc/cloud/cloud.cfg.d/99-network.cfg";
    await home.on("n2", off, "network: {config: disabled}\n");
  });

  it("are left alone if NetworkManager would restore its own profile", async () => {
    const profile =
      "type ethernet con-name own ifname eth0 ip4 10.7.0.13/24 gw4 10.7.0.1 ipv4.route-metric 0";
    await home.on(
      "n3",
      `systemctl stop systemd-networkd.socket systemd-networkd; systemctl start NetworkManager
nmcli connection add ${profile} && nmcli connection up own`,
    );
    const refused = await home.run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...ssh());
    await home.on("n3", "rm /etc/NetworkManager/system-connections/own*");
    await home.reboot(["n3"]);
    expect(refused.stdout + refused.stderr).toContain("`n3`: NetworkManager manages `eth0`");
    expect(refused.code).toBe(3);
  });

  it("are left alone if no login would be possible at their new address", async () => {
    writeFileSync(join(home.desk, "move.yaml"), "version: 1\nchanges:\n  - renumber: { n1: 10.7.0.21 }\n");
    expect(
      await home.run(
        "plan",
        "--fleet",
        "pointsman.yaml",
        "--from",
        ".",
        "--change",
        "move.yaml",
        "-o",
        "move.json",
      ),
    ).toMatchObject({ code: 0 });
    const file = "/etc/ssh/sshd_config.d/listen.conf";
    await home.on("n1", `echo ListenAddress 10.7.0.11 >${file}; systemctl restart ssh`);
    const refused = await home.run("apply", "move.json", "--yes", "--guarded", "--log-watch", "0", ...ssh());
    await home.on("n1", `rm ${file}; systemctl restart ssh`);
    expect(refused.stdout + refused.stderr).toContain("`n1`: sshd listens only on `10.7.0.11`");
    expect(refused.code).toBe(3);
  });

  it("are waited for if other logins have used up the limit, and the change continues", async () => {
    await home.on("n1", USED_UP);
    // The login that verifies the new path is refused at first.
    const applied = await home.run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...ssh());
    expect(applied.stdout + applied.stderr).toMatch(/^Done: /m);
    expect(await home.on("n1", REFUSED)).not.toBe("0");
  });

  it("are distinguished from a server that is not running", async () => {
    await logIn(5);
    const { stdout } = await home.run("collect", ...ssh());
    expect(stdout).toContain("`ufw limit`");
  });
});
