import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";
import { HOSTS, SmallHome } from "../small-home/small-home.js";

/** The commit of each release. */
const RELEASES = { "0.3.0": "326176ce", "0.4.0": "5d4c6299" };

const home = new SmallHome("upgrade");
const PLACES = ["--state", "state", "--ssh-config", home.sshConfig];

const CHANGES = {
  proved: "{ hosts: role=node, prefix: 23, routes: { add: [10.20.0.0/24 via 10.7.0.1] } }",
  guarded: "{ hosts: role=node, sysctls: { net.core.somaxconn: 8192 } }",
};
const STATE = `ip -o -4 addr; ip route; sysctl net.core.somaxconn; find /etc/sysctl.d /run/netplan -type f 2>/dev/null
systemctl list-timers --no-legend 'pointsman-*'; readlink /var/lib/pointsman/claim || :`;

beforeAll(() => home.open(), 900_000);
afterAll(() => home.remove(), 300_000);

describe.each(Object.entries(RELEASES))("Of release %s, this version rolls back", (_, commit) => {
  let old = "";

  beforeAll(() => {
    old = mkdtempSync(join(tmpdir(), "pointsman-released-"));
    const build = `git -C "$0" archive ${commit} | tar -x && node tools/install.js && node tools/build.js`;
    execFileSync("sh", ["-ec", build, ROOT], { cwd: old, stdio: "inherit" });
  }, 900_000);

  afterAll(() => rmSync(old, { recursive: true, force: true }));

  it.each([
    ["a proved run that it finished", CHANGES.proved, finish],
    ["a guarded run that it finished", CHANGES.guarded, finish],
    ["a proved run that was killed after a host had changed", CHANGES.proved, interrupt],
    ["a guarded run that was killed after a host had changed", CHANGES.guarded, interrupt],
  ])("%s", async (_, change, apply) => {
    const program = programIn(old);
    const before = await readHosts();
    rmSync(join(home.desk, "state"), { recursive: true, force: true });
    writeFiles(home.desk, { "change.yaml": `version: 1\nchanges: [${change}]\n` });
    await expectExit(0, [...program, "collect", "--ssh-config", home.sshConfig]);
    await expectExit(0, [...program, "plan", "--change", "change.yaml", "-o", "plan.json"]);
    await apply(program);
    expect(await readHosts()).not.toEqual(before);

    await expectExit(0, [...programIn(ROOT), "rollback", "--yes", ...PLACES]);
    expect(await readHosts()).toEqual(before);
    await home.reboot(HOSTS);
    await expect.poll(readHosts).toEqual(before);
  });
});

type Program = readonly [string, string];

function programIn(checkout: string): Program {
  return [process.execPath, join(checkout, "bin", "pointsman")];
}

function finish(program: Program): Promise<void> {
  return expectExit(0, [...program, "apply", "plan.json", "--yes", "--log-watch", "0", ...PLACES]);
}

/** The hosts' timers are long, so it is not they that roll back. */
function interrupt(program: Program): Promise<void> {
  const script = `"$@" apply plan.json --yes --wait-confirm --deadline 900 ${PLACES.join(" ")} >apply.log 2>&1 &
for _ in $(seq 600); do grep -rqs asked-to-confirm state && break; sleep 0.5; done
kill -9 $!`;
  return expectExit(0, ["sh", "-c", script, "sh", ...program]);
}

async function expectExit(code: number, words: readonly [string, ...string[]]): Promise<void> {
  const ended = await home.atDesk(words);
  expect(ended.code, ended.stdout + ended.stderr).toBe(code);
}

async function readHosts(): Promise<readonly string[]> {
  return [...(await Promise.all(HOSTS.map((host) => home.on(host, STATE)))), ...(await home.filesOf())];
}
