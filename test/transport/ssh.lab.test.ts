import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { openSshReach, type Reach, type SshReachOptions, sudoersFor } from "#hosts/transport/index.js";
import { type HostSession, hostId, type Unreachable } from "#model/index.js";
import { livingOf, pidsIn, shellPid } from "../contract/session-contract.js";
import { ADDRESS, SshNetwork, USER } from "./ssh-network.js";

const HOST = hostId("alpha");
const TIMEOUT_MS = 20_000;
/** For logins through jump hosts on a busy machine. */
const PATIENT = { connectSeconds: 60 } as const;

/** `test/userlands` also runs these tests with sudo-rs. */
const IS_SUDO_RS = spawnSync("sudo", ["--version"], { encoding: "utf8" }).stdout.startsWith("sudo-rs");
const [WITHOUT_RULE, WITHOUT_PASSWORD] = IS_SUDO_RS
  ? [`I'm sorry ${USER}. I'm afraid I can't do that`, "interactive authentication is required"]
  : ["a password is required", "a password is required"];

describe("sessions over SSH", { timeout: 120_000 }, () => {
  let network: SshNetwork;
  const reaches: Reach[] = [];

  const reachOf = (destination: string, more: Partial<SshReachOptions> = {}): Reach => {
    const reach = openSshReach({ ...network.reachOptions(destination), ...more });
    reaches.push(reach);
    return reach;
  };
  const refusalOf = async (reach: Reach, purpose: "probe" | "change" = "probe"): Promise<Unreachable> => {
    const opened = await reach.open(HOST, purpose);
    if (opened.ok) throw new Error("Expected no session.");
    return opened.error;
  };
  const sessionOf = async (reach: Reach, purpose: "probe" | "change" = "probe"): Promise<HostSession> => {
    const opened = await reach.open(HOST, purpose);
    if (!opened.ok) throw new Error(opened.error.why);
    return opened.value;
  };
  const said = async (session: HostSession, script: string): Promise<string> => {
    const answer = await session.run({ words: ["sh", "-c", script], timeoutMs: TIMEOUT_MS });
    return answer.kind === "ended" ? answer.stdout.trim() : answer.kind;
  };
  const serverAddress = "echo $SSH_CONNECTION | cut -d' ' -f3";

  beforeAll(async () => {
    network = new SshNetwork();
    await network.serve("s", "server");
    await network.serve("j", "jump");
  });
  afterEach(async () => {
    for (const reach of reaches.splice(0)) await reach.close();
    network.configure([]);
    network.know({ [ADDRESS.server]: "server", [ADDRESS.jump]: "jump" });
  });
  afterAll(async () => {
    await network.remove();
  });

  it("leaves no process locally, on the host or on a jump host when closed, even while a command runs", async () => {
    network.know({ [ADDRESS.jump]: "jump", [ADDRESS.serverBehindJump]: "server" });
    network.configure([
      "Host behind",
      `  HostName ${ADDRESS.serverBehindJump}`,
      `  ProxyJump root@${ADDRESS.jump}:${network.port}`,
    ]);
    const reach = reachOf("behind", PATIENT);
    const [probe, change] = [await sessionOf(reach), await sessionOf(reach, "change")];
    expect(await said(probe, "echo on")).toBe("on");
    const running = change.run({ words: ["sh", "-c", "sleep 300 & sleep 301"], timeoutMs: 300_000 });
    await sleep(500);
    expect((await network.strangers()).length).toBeGreaterThan(8);
    await reach.close();
    expect(await running).toMatchObject({ kind: "lost" });
    expect(await network.strangers()).toEqual([]);
  });

  describe("host keys", () => {
    it("refuses a host with an unknown key", async () => {
      network.know({});
      expect(await refusalOf(reachOf(ADDRESS.server))).toMatchObject({
        kind: "host-key",
        why: `The SSH host key of \`alpha\` is not in \`known_hosts\`: \`No ED25519 host key is known for [${ADDRESS.server}]:${network.port} and you have requested strict checking.\`.`,
      });
    });

    it("stores an unknown key if the caller accepts new ones, and refuses a different one later", async () => {
      network.know({});
      const accepting = { acceptsNewHostKeys: true };
      await sessionOf(reachOf(ADDRESS.server, accepting));
      expect(readFileSync(network.path("known_hosts"), "utf8")).toContain(
        `[${ADDRESS.server}]:${network.port} `,
      );
      await sessionOf(reachOf(ADDRESS.server));
      network.know({ [ADDRESS.server]: "server-new" });
      expect(await refusalOf(reachOf(ADDRESS.server, accepting))).toMatchObject({
        kind: "host-key",
        why: "The SSH host key of `alpha` has changed.",
      });
    });

    it("takes a key that is known for the name without the port, as ssh does", async () => {
      const key = readFileSync(network.path("server.pub"), "utf8");
      writeFileSync(network.path("known_hosts"), `${ADDRESS.server} ${key}`);
      expect(await said(await sessionOf(reachOf(ADDRESS.server)), "id -un")).toBe("root");
      const other = readFileSync(network.path("server-new.pub"), "utf8");
      writeFileSync(network.path("known_hosts"), `${ADDRESS.server} ${other}`);
      expect(await refusalOf(reachOf(ADDRESS.server))).toMatchObject({ kind: "host-key" });
    });

    it("looks for such a key once: a server counts clients that disconnect before login", async () => {
      writeFileSync(
        network.path("known_hosts"),
        `${ADDRESS.server} ${readFileSync(network.path("server.pub"), "utf8")}`,
      );
      const connections = (): number => [...network.log("s").matchAll(/^Connection from /gm)].length;
      const reach = reachOf(ADDRESS.server);
      await sessionOf(reach);
      const before = connections();
      for (let session = 0; session < 2; session += 1) await sessionOf(reach, "change");
      expect(connections() - before).toBe(2);
    });

    it("is equally strict with a jump host", async () => {
      network.know({ [ADDRESS.server]: "server" });
      network.configure([
        `Host ${ADDRESS.server}`,
        `  ProxyJump ${ADDRESS.jump}`,
        "  StrictHostKeyChecking no",
      ]);
      expect(await refusalOf(reachOf(ADDRESS.server))).toMatchObject({ kind: "host-key" });
    });
  });

  describe("the path to a host", () => {
    it("leads through the jump host that the user's configuration names", async () => {
      network.know({ [ADDRESS.jump]: "jump", "10.98.0.2": "server" });
      network.configure([
        "Host behind",
        `  HostName ${ADDRESS.serverBehindJump}`,
        `  ProxyJump root@${ADDRESS.jump}:${network.port}`,
      ]);
      const session = await sessionOf(reachOf("behind", PATIENT));
      expect(await said(session, "echo $SSH_CONNECTION | cut -d' ' -f1,3")).toBe("10.98.0.4 10.98.0.2");
    });

    it("leads through two hosts, one named by the other's own configuration", async () => {
      network.know({ [ADDRESS.jump]: "jump", "10.98.0.2": "server", [ADDRESS.server]: "server" });
      network.configure([
        "Host end",
        `  HostName ${ADDRESS.serverBehindJump}`,
        "  ProxyJump middle",
        "Host middle",
        `  HostName ${ADDRESS.jump}`,
        `  ProxyJump ${ADDRESS.server}`,
      ]);
      const session = await sessionOf(reachOf("end", PATIENT));
      expect(await said(session, "echo $SSH_CONNECTION | cut -d' ' -f1")).toBe("10.98.0.4");
    });

    it("keeps the name's initial resolution", async () => {
      network.know({ "alpha.example": "server" });
      const meanings = [[ADDRESS.server], [ADDRESS.nobody]];
      const reach = reachOf("alpha.example", { lookUp: async () => meanings.shift() ?? [] });
      expect(await said(await sessionOf(reach), serverAddress)).toBe(ADDRESS.server);
      expect(await said(await sessionOf(reach, "change"), serverAddress)).toBe(ADDRESS.server);
      expect(meanings).toHaveLength(1);
    });

    it("is asked for with the keys that the user's configuration has for the name", async () => {
      network.know({ "alpha.example": "server" });
      copyFileSync(network.path("known_hosts"), network.path("known-alpha.example"));
      copyFileSync(network.path("client"), network.path("key of alpha.example"));
      network.know({});
      const lookUp = async (): Promise<readonly string[]> => [ADDRESS.server];
      const all = readFileSync(network.path("config"), "utf8").replace(/^ *(?:Identity|User).*\n/gm, "");
      for (const [pattern, key] of [
        ["host alpha.example", "client"],
        ["all", "key of %h"],
      ]) {
        const lines = `  IdentityFile "${network.path(key ?? "")}"\n  UserKnownHostsFile ${network.path("known-%k")}\n  Ciphers aes128-ctr\n`;
        // No modern server accepts the cipher that is left for other names.
        const text = `Match ${pattern}\n  User root\n${lines}  IdentityAgent none\n${all}  Ciphers 3des-cbc\n`;
        writeFileSync(network.path("config"), text);
        expect(await said(await sessionOf(reachOf("alpha.example", { lookUp })), "id -un")).toBe("root");
      }
    });

    it.each(["SessionType none", "StdinNull yes", "ForkAfterAuthentication yes", "CheckHostIP yes"])(
      "ends in a shell though the user's configuration says `%s`",
      async (line) => {
        const keys = readFileSync(network.path("known_hosts"), "utf8");
        const other = readFileSync(network.path("server-new.pub"), "utf8");
        writeFileSync(network.path("known_hosts"), `${keys}[${ADDRESS.serverToo}]:${network.port} ${other}`);
        network.configure(["Host *", `  ${line}`]);
        const lookUp = async (): Promise<readonly string[]> => [ADDRESS.serverToo];
        expect(await said(await sessionOf(reachOf(ADDRESS.server, { lookUp })), "id -un")).toBe("root");
      },
    );

    it("leads to the new addresses of a renumbered host, using the key of its name", async () => {
      network.know({ "alpha.example": "server" });
      const lookUp = async (): Promise<readonly string[]> => [ADDRESS.server];
      const reach = reachOf("alpha.example", { lookUp, addressesOf: () => [ADDRESS.serverToo] });
      expect(await said(await sessionOf(reach, "change"), serverAddress)).toBe(ADDRESS.server);
      network.at("s", ["ip", "address", "del", `${ADDRESS.server}/24`, "dev", "e0"]);
      try {
        network.at("s", ["ip", "address", "replace", `${ADDRESS.serverToo}/24`, "dev", "e0"]);
        expect(await said(await sessionOf(reach, "change"), serverAddress)).toBe(ADDRESS.serverToo);
      } finally {
        network.at("s", ["ip", "address", "replace", `${ADDRESS.server}/24`, "dev", "e0"]);
        network.at("s", ["ip", "address", "replace", `${ADDRESS.serverToo}/24`, "dev", "e0"]);
      }
      const times: number[] = [];
      for (let round = 0; round < 4; round += 1) {
        const started = performance.now();
        expect(await said(await sessionOf(reach, "change"), serverAddress)).toBe(ADDRESS.serverToo);
        times.push(performance.now() - started);
      }
      // It does not wait for the old address again, which takes 2 s each time.
      expect(Math.min(...times)).toBeLessThan(2000);
    });

    it("does not wait for silent addresses to give up before it tries the next, and leaves no login at them", async () => {
      network.know({ "alpha.example": "server" });
      const silent = ["10.99.0.101", "10.99.0.102", "10.99.0.103"];
      for (const address of silent) {
        network.at("c", ["ip", "neigh", "add", address, "lladdr", "02:00:00:00:00:63", "dev", "e0"]);
      }
      const lookUp = async (): Promise<readonly string[]> => [...silent, ADDRESS.server];
      const started = performance.now();
      const reach = reachOf("alpha.example", { lookUp, connectSeconds: 60 });
      expect(await said(await sessionOf(reach), serverAddress)).toBe(ADDRESS.server);
      expect(performance.now() - started).toBeLessThan(50_000);
      await reach.close();
      expect(await network.strangers()).toEqual([]);
    });

    it("does not take another machine at an old address for the host, and goes on to the next", async () => {
      network.know({ "alpha.example": "server" });
      const lookUp = async (): Promise<readonly string[]> => [ADDRESS.jump];
      const reach = reachOf("alpha.example", { lookUp, addressesOf: () => [ADDRESS.server] });
      expect(await said(await sessionOf(reach), serverAddress)).toBe(ADDRESS.server);
      expect(
        await refusalOf(reachOf("alpha.example", { lookUp, addressesOf: () => [ADDRESS.nobody] })),
      ).toMatchObject({
        kind: "host-key",
        why: expect.stringMatching(
          /has changed\. At `10\.99\.0\.99`: .*`alpha` (?:timed out|is unreachable)/,
        ),
      });
    });

    it("names the configured address first, even if another is more informative", async () => {
      network.know({ "alpha.example": "server" });
      const lookUp = async (): Promise<readonly string[]> => [ADDRESS.nobody];
      expect(
        await refusalOf(reachOf("alpha.example", { lookUp, addressesOf: () => [ADDRESS.jump] })),
      ).toMatchObject({
        kind: "host-key",
        why: expect.stringMatching(
          /^[^.]*(?:timed out|is unreachable): .*10\.99\.0\.99.* At `.*has changed\.$/,
        ),
      });
    });

    it("is a connection of its own for each session, whatever the user's configuration shares", async () => {
      network.configure(["ControlMaster auto", `ControlPath ${network.path("master")}`, "ControlPersist 60"]);
      const reach = reachOf(ADDRESS.server);
      const ports = [await sessionOf(reach, "change"), await sessionOf(reach, "change")].map((session) =>
        said(session, "echo $SSH_CONNECTION | cut -d' ' -f2"),
      );
      expect(new Set(await Promise.all(ports)).size).toBe(2);
      expect(existsSync(network.path("master"))).toBe(false);
    });
  });

  describe("a host without a session", () => {
    it.each([
      [
        "nobody at the address",
        ADDRESS.nobody,
        /^(?:timed-out|unreachable)$/,
        /`alpha`.* `ssh: connect to host 10\.99\.0\.99 port \d+: (?:No route to host|Connection timed out)`/,
      ],
      [
        "a port where nobody listens",
        `ssh://root@${ADDRESS.server}:9`,
        /^refused$/,
        /`alpha` refused the SSH connection: `ssh: connect to host 10\.99\.0\.2 port 9: Connection refused`/,
      ],
      [
        "a user who may not log in",
        `no-such-user@${ADDRESS.server}`,
        /^refused$/,
        /Cannot log in to `alpha` without a password: `no-such-user@10\.99\.0\.2: Permission denied \(publickey\)\.`/,
      ],
      [
        "a name without an address",
        "no.such.name.invalid",
        /^unreachable$/,
        /Cannot resolve the host name of `alpha`: `ssh: Could not resolve hostname no\.such\.name\.invalid/,
      ],
    ])("says why: %s", async (_, destination, kind, why) => {
      const refusal = await refusalOf(reachOf(destination));
      expect(refusal.kind).toMatch(kind);
      expect(refusal.why).toMatch(why);
      expect(refusal.hint).not.toBe("");
    });

    it.each(["-oProxyCommand=false", "root@-x", "a$(touch /tmp/tr-hostile)", "a b", "a'b", "a;b", "a\nb"])(
      "never passes on the destination %j",
      async (destination) => {
        network.configure(['Match exec "touch /tmp/tr-hostile; false # %h"']);
        expect((await refusalOf(reachOf(destination))).why).toBe(
          `Invalid SSH destination for \`alpha\`: \`${destination}\`.`,
        );
        expect(existsSync("/tmp/tr-hostile")).toBe(false);
      },
    );

    it("says why: a configuration that OpenSSH does not read, and none at all", async () => {
      network.configure(["NoSuchOption yes"]);
      expect(await refusalOf(reachOf(ADDRESS.server))).toMatchObject({
        why: expect.stringMatching(/^Cannot read the SSH config for `alpha`: `.*nosuchoption/i),
      });
      expect(await refusalOf(reachOf(ADDRESS.server, { configFile: network.path("none") }))).toMatchObject({
        why: expect.stringMatching(/^Cannot read the SSH config for `alpha`: `Can't open/),
      });
      expect(await refusalOf(reachOf("", { destinationOf: () => null }))).toMatchObject({
        why: "`alpha` has no `ssh:` in the fleet file.",
      });
    });

    it("fails once at a jump host that refuses all logins, however many hosts are behind it", async () => {
      network.configure([
        "Host behind-*",
        `  HostName ${ADDRESS.serverBehindJump}`,
        `  ProxyJump no-such-user@${ADDRESS.jump}:${network.port}`,
      ]);
      const failed = (): number => [...network.log("j").matchAll(/^Invalid user no-such-user /gm)].length;
      const before = failed();
      const reach = reachOf("", { ...PATIENT, destinationOf: (host) => `behind-${host}` });
      const hosts = ["a", "b", "c", "d"].map((name) => hostId(name));
      for (const opened of await Promise.all(hosts.map((host) => reach.open(host, "probe"))))
        expect(opened).toMatchObject({
          ok: false,
          error: { why: expect.stringContaining("denied"), jump: expect.stringContaining(ADDRESS.jump) },
        });
      expect(failed() - before).toBe(1);
    });

    it("says why: a loop of jump hosts", async () => {
      network.configure(["Host a", "  ProxyJump b", "Host b", "  ProxyJump a"]);
      expect(await refusalOf(reachOf("a"))).toMatchObject({
        why: expect.stringContaining("more than 8 jump hosts"),
      });
    });
  });

  describe("a host that goes down", () => {
    it("is lost within the alive interval, and has a session again when it is back", async () => {
      const reach = reachOf(ADDRESS.server);
      const session = await sessionOf(reach, "change");
      const running = session.run({ words: ["sleep", "300"], timeoutMs: 300_000 });
      await sleep(500);
      network.at("s", ["ip", "link", "set", "e0", "down"]);
      const started = performance.now();
      try {
        expect(await running).toEqual({
          kind: "lost",
          why: `The session ended before the command finished: \`Timeout, server ${ADDRESS.server} not responding\`.`,
        });
        expect(performance.now() - started).toBeLessThan(100_000);
      } finally {
        network.at("s", ["ip", "link", "set", "e0", "up"]);
      }
      await session.close();
      expect(await said(await sessionOf(reach, "change"), "echo back")).toBe("back");
    });

    it("times a command out when it cannot be told to end it", async () => {
      const session = await sessionOf(reachOf(ADDRESS.server, { aliveSeconds: 30 }), "change");
      network.at("s", ["ip", "link", "set", "e0", "down"]);
      const started = performance.now();
      try {
        const answer = await session.run({ words: ["true"], timeoutMs: 1000 });
        expect(answer).toEqual({ kind: "timed-out", afterMs: 1000 });
        expect(performance.now() - started).toBeLessThan(25_000);
        expect(await session.run({ words: ["true"], timeoutMs: 1000 })).toEqual({
          kind: "unreachable",
          why: expect.stringContaining("timed out after 1 s and may still be running"),
        });
        await session.close();
      } finally {
        network.at("s", ["ip", "link", "set", "e0", "up"]);
      }
    });
  });

  it("lets a command use up its time when the controller is gone, and ends it then", async () => {
    const reach = reachOf(ADDRESS.server);
    const [watching, left] = [await sessionOf(reach), await sessionOf(reach, "change")];
    const shell = await shellPid(left);
    const file = network.path("pids");
    const running = left.run({ words: ["sh", "-c", `echo $$ >${file}; sleep 324`], timeoutMs: 10_000 });
    await expect.poll(() => pidsIn(watching, file)).toHaveLength(1);
    process.kill(youngestClient(), "SIGKILL");
    expect(await running).toMatchObject({ kind: "lost" });
    const pids = await pidsIn(watching, file);
    expect(await livingOf(pids)).toEqual(pids);
    await expect.poll(() => livingOf([shell, ...pids])).toEqual([]);
  });

  describe("a user who is not root", () => {
    const sudoers = sudoersFor(USER);

    it("has a probe session, but no change session without a sudoers rule", async () => {
      const reach = reachOf(`${USER}@${ADDRESS.server}`);
      expect(await said(await sessionOf(reach), "id -un")).toBe(USER);
      expect(await refusalOf(reach, "change")).toEqual({
        login: "not-root",
        kind: "refused",
        why: `Cannot run the host program as root on \`alpha\`: the user is not root and sudo failed: \`sudo: ${WITHOUT_RULE}\`.`,
        hint: expect.stringContaining("--sudoers USER"),
      });
    });

    it("has a sudoers file that visudo accepts", () => {
      const file = network.path("sudoers-to-check");
      writeFileSync(file, sudoers.ok ? sudoers.value : "", { mode: 0o440 });
      const checked = spawnSync("visudo", ["-c", "-s", "-f", file], { encoding: "utf8" });
      expect([checked.status, checked.stdout]).toEqual([0, `${file}: parsed OK\n`]);
    });

    describe("with the sudoers file", () => {
      let change: HostSession;

      beforeAll(async () => {
        await network.stopServers();
        const text = sudoers.ok ? sudoers.value : "";
        const defaults = IS_SUDO_RS ? "" : "Defaults listpw=always\n";
        await network.serve("s", "server", { sudoers: defaults + text });
        await network.serve("j", "jump");
        const root = await sessionOf(reachOf(ADDRESS.server), "change");
        // The real program up to its time limit, which it has before it looks at the subcommand.
        const [start] = readHostProgram().text.split(/^case \$S in$/m);
        const program = `${start}echo "$(id -u) $*"; [ "$1" != stage ] || cat; if [ "$1" = switch ]; then sleep 300 & echo $$ $! >"$2"; wait; fi`;
        await root.run({
          words: [
            "sh",
            "-c",
            "umask 077; cat >/var/lib/pointsman/pointsman-host; chmod 700 /var/lib/pointsman/pointsman-host; chmod 755 /var/lib",
          ],
          input: program,
          timeoutMs: TIMEOUT_MS,
        });
        chmodSync(network.folder, 0o777);
      });

      const host = (...args: readonly string[]): Parameters<HostSession["run"]>[0] => ({
        words: ["sh", "/var/lib/pointsman/pointsman-host", ...args],
        timeoutMs: TIMEOUT_MS,
      });

      it("runs the host program as root, with its arguments and input unchanged", async () => {
        change = await sessionOf(reachOf(`${USER}@${ADDRESS.server}`), "change");
        expect(await change.run(host("version"))).toEqual({
          kind: "ended",
          code: 0,
          stdout: "0 version\n",
          stderr: "",
        });
        const hostile = "$(id) ; * ' \" \\ \n -rf";
        expect(await change.run({ ...host("stage", "run-p1", hostile), input: "in\nput" })).toMatchObject({
          code: 0,
          stdout: `0 stage run-p1 ${hostile}\nin\nput`,
        });
      });

      it.each([
        [["sh", "-c", "id"]],
        [["id"]],
        [["sh", "/var/lib/pointsman/../pointsman/pointsman-host", "version"]],
        [["sh", "-x", "/var/lib/pointsman/pointsman-host", "version"]],
        [["sh", "/tmp/evil", "/var/lib/pointsman/pointsman-host", "version"]],
        [["/bin/bash", "/var/lib/pointsman/pointsman-host", "version"]],
      ] as const)("may not run %j", async (words) => {
        change = await sessionOf(reachOf(`${USER}@${ADDRESS.server}`), "change");
        expect(await change.run({ words, timeoutMs: TIMEOUT_MS })).toMatchObject({
          kind: "ended",
          code: 1,
          stdout: "",
          stderr: expect.stringContaining("sudo:"),
        });
      });

      // sudo-rs has never accepted its patterns.
      it.skipIf(IS_SUDO_RS)("runs it by a sudoers file that was printed before, too", async () => {
        writeFileSync(network.path("sudoers-s/pointsman"), PRINTED_BEFORE, { mode: 0o440 });
        change = await sessionOf(reachOf(`${USER}@${ADDRESS.server}`), "change");
        expect(await change.run(host("claim", "run"))).toMatchObject({ code: 0, stdout: "0 claim run\n" });
        writeFileSync(network.path("sudoers-s/pointsman"), sudoers.ok ? sudoers.value : "", { mode: 0o440 });
      });

      it("has no change session if a later rule requires a password", async () => {
        const later = network.path("sudoers-s/staff");
        writeFileSync(later, `${USER} ALL=(ALL) ALL\n`, { mode: 0o440 });
        const refusal = await refusalOf(reachOf(`${USER}@${ADDRESS.server}`), "change");
        rmSync(later);
        expect(refusal.why).toContain(`sudo failed: \`sudo: ${WITHOUT_PASSWORD}\``);
      });

      it("kills a command running as root in time, with its children", async () => {
        change = await sessionOf(reachOf(`${USER}@${ADDRESS.server}`), "change");
        const root = await sessionOf(reachOf(ADDRESS.server), "change");
        const file = network.path("root-pids");
        const started = performance.now();
        expect(await change.run({ ...host("switch", file), timeoutMs: 1000 })).toEqual({
          kind: "timed-out",
          afterMs: 1000,
        });
        expect(performance.now() - started).toBeLessThan(100_000);
        const pids = await pidsIn(root, file);
        expect(pids).toHaveLength(2);
        expect(await livingOf(pids)).toEqual([]);
        expect(await change.run(host("version"))).toMatchObject({ kind: "ended", code: 0 });
      });
    });
  });

  it("retries if the server drops logins because too many are pending", async () => {
    await network.stopServers();
    await network.serve("s", "server", { options: ["MaxStartups 1:100:1"] });
    // A client that never logs in takes the only place. On a busy machine, parallel logins need not overlap.
    const hold = `exec 3<>/dev/tcp/${ADDRESS.server}/${network.port} && read -r <&3 && echo held && exec cat`;
    const holder = spawn("nsenter", [`--net=/run/netns/${network.namespace("c")}`, "bash", "-c", hold]);
    await once(holder.stdout, "data");
    const opening = reachOf(ADDRESS.server, PATIENT).open(HOST, "change");
    await expect.poll(() => network.log("s"), { interval: 10 }).toMatch(/past MaxStartups|drop connection/);
    holder.kill();
    expect(await opening).toMatchObject({ ok: true });
  });
});

/** Two of the subcommands. */
const PRINTED_BEFORE = `Cmnd_Alias POINTSMAN = \\
  /usr/bin/timeout -s KILL [0-9][0-9][0-9][0-9][0-9] /bin/sh /var/lib/pointsman/pointsman-host version, \\
  /usr/bin/timeout -s KILL [0-9][0-9][0-9][0-9][0-9] /bin/sh /var/lib/pointsman/pointsman-host claim *
Defaults!POINTSMAN !requiretty, !use_pty
${USER} ALL=(root) NOPASSWD: POINTSMAN
`;

/** The ssh that this process started last. */
function youngestClient(): number {
  const clients = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((name) => ({
      pid: Number(name),
      words: proc(name, "cmdline"),
      fields: proc(name, "stat")
        .replace(/^.*\) /s, "")
        .split(" "),
    }))
    .filter(({ words, fields }) => fields[1] === String(process.pid) && words.includes("exec sh"))
    .toSorted((a, b) => Number(a.fields[19]) - Number(b.fields[19]) || a.pid - b.pid);
  const last = clients.at(-1);
  if (last === undefined) throw new Error("There is no client.");
  return last.pid;
}

function proc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, "utf8");
  } catch {
    return "";
  }
}
