import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { followRunbook } from "../builders/follow-runbook.js";
import { buildPointsman } from "../repository/built.js";
import { HOSTS, SmallHome } from "./small-home.js";

const home = new SmallHome("byhand", {
  "n3/network/10.network":
    "# password: hunter2\n[Match]\nName=eth0\n\n[Network]\nAddress=10.7.0.13/24\nGateway=10.7.0.1\n",
  sysctl: "net.core.somaxconn = 777",
  key: "password = hunter2\n",
});

beforeAll(async () => {
  buildPointsman();
  await home.open();
});
afterAll(() => home.remove());

/** The page of a change, in its two halves. */
async function write(change: string): Promise<{ readonly there: string; readonly back: string }> {
  writeFileSync(join(home.desk, "change.yaml"), `version: 1\nchanges:\n  - ${change}\n`);
  const ends = ["--from", ".", "--change", "change.yaml"];
  const made = await home.run("plan", ...ends, "--runbook", "runbook.md");
  expect(made.code, `${made.stdout}${made.stderr}`).toBe(0);
  const [there = "", back = ""] = readFileSync(join(home.desk, "runbook.md"), "utf8").split(
    "## Rollback procedure",
  );
  expect(there + back).not.toMatch(/hunter2|sed -i|nft list/);
  return { there, back };
}

function follow(page: string): Promise<string> {
  return followRunbook(page, {
    paste: (script) => home.atDesk(["env", "FILE=key", "bash"], script),
    sshConfig: home.sshConfig,
    on: (host, script) => home.on(host, script),
  });
}

/** Address and MTU of each host, and what it has as its default gateway. */
async function stateOf(): Promise<readonly string[]> {
  const script =
    "ip -4 -o addr show dev eth0 | awk '{ print $4 }'; ip route show default | awk '{ print $3 }'; cat /sys/class/net/eth0/mtu";
  return Promise.all(HOSTS.map(async (host) => (await home.on(host, script)).replaceAll("\n", " ")));
}

const OLD = ["10.7.0.11/24 10.7.0.1 1500", "10.7.0.12/24 10.7.0.1 1500", "10.7.0.13/24 10.7.0.1 1500"];

describe("an operator who has only the runbook", () => {
  it.each([
    {
      change: "{ renumber: { n1: 10.7.0.21 } }",
      is: ["10.7.0.21/24 10.7.0.1 1500", "10.7.0.12/24 10.7.0.1 1500", "10.7.0.13/24 10.7.0.1 1500"],
      says: "ok n2 -> 10.7.0.21",
    },
    {
      // In a lab ifupdown2 cannot set the MTU that n1 would boot with: it writes to /sys.
      change: "{ hosts: [n2, n3], mtu: 9000 }",
      is: ["10.7.0.11/24 10.7.0.1 1500", "10.7.0.12/24 10.7.0.1 9000", "10.7.0.13/24 10.7.0.1 9000"],
      says: "ok, 9000 bytes n2 -> 10.7.0.13",
    },
  ])(
    "has the planned network, also after a boot, and the old one again: $change",
    async ({ change, is, says }) => {
      const files = await home.filesOf();
      const { there, back } = await write(change);
      const said = await follow(there);
      expect(said).toContain(says);
      expect(await stateOf()).toEqual(is);
      await home.reboot(HOSTS.filter((host) => change.includes(host)));
      expect(await stateOf()).toEqual(is);
      await follow(back);
      expect(await stateOf()).toEqual(OLD);
      expect(await home.filesOf()).toEqual(files);
    },
  );

  it("rolls back guarded steps after a failed check, tries again, and rolls them back after confirming", async () => {
    const { there, back } = await write(`hosts: n2
    files: [{ from: sysctl, to: /etc/sysctl.d/90-site.conf }]
  - hosts: n2
    files: [{ from: key, to: /etc/site/site.conf }]
    activate: ip route add 10.9.0.0/16 via 10.7.0.1 && printf '%s\\n' "it's on" >/run/site
    undo: rm /run/site
    check: test -e /run/well`);
    const read = () =>
      home.on(
        "n2",
        "sysctl -n net.core.somaxconn; ip route | grep -c ^10.9; stat -c %a /etc/site/*; cat /etc/site/* /run/site; :",
      );
    const old = await read();
    await expect(follow(there)).rejects.toThrow(/note test -e \/run\/well/);
    await follow(back);
    expect(await read()).toBe(old);
    await home.on("n2", "touch /run/well");
    await follow(there);
    expect(await read()).toBe("777\n1\n600\npassword = hunter2\nit's on");
    await follow(back);
    expect(await read()).toBe(old);
  });
});
