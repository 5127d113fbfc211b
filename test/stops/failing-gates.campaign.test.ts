import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { Site } from "../everyday/site.js";
import { APPLY, Desk, ROLLBACK } from "./desk.js";
import { HOSTS, MIXED } from "./site.js";

const site = new Site(MIXED, "/dev/null");
const desk = new Desk(site, HOSTS);

const NAS = "10.7.0.60";
const MOVE = "renumber: { s3: 10.7.0.33 }, link: eth0";

/** Does the work while `s3` has a connection to a server without a login, which admits these addresses. */
async function whileMounted(admitted: string, work: () => Promise<unknown>): Promise<unknown> {
  const serve = 'net.createServer((socket) => socket.on("error", () => {})).listen(2049, console.log)';
  const words = [process.execPath, "-e", `${serve}; process.stdin.on("end", process.exit).resume()`] as const;
  const [program, ...rest] = site.wordsAt("printer", words);
  const server = spawn(program, rest);
  await once(server.stdout, "data");
  const chain = `type filter hook input priority 0; tcp dport 2049 ip saddr != { ${admitted} } drop;`;
  const rules = [`nft 'table ip nas { chain input { ${chain} }; }'`, "nft delete table ip nas"] as const;
  // A run does not remove an address from under an open connection.
  const untilMoved = 'timeout 900 sh -c "until ip address | grep -q 10.7.0.33; do sleep 1; done"';
  const client = [
    `systemd-run -q -u client -p Type=forking bash -ec 'exec 5<>/dev/tcp/${NAS}/2049; ${untilMoved} &'`,
    "systemctl stop client; ss -K dport = 2049",
  ] as const;
  try {
    return await desk.while("printer", rules, () => desk.while("s3", client, work));
  } finally {
    server.stdin.end();
  }
}

/** Does the work while the switch impairs the cable of `db`. */
async function whileImpaired(how: string, work: () => Promise<unknown>): Promise<unknown> {
  await site.sh(`pointsman lab ${how.replace(" ", ' "$LAB" db eth0 ')}`);
  try {
    return await work();
  } finally {
    await site.sh('pointsman lab heal "$LAB" db eth0');
  }
}

describe("A node's new address", () => {
  it("is rolled back early if a NAS admits only the old one, and the report names both", () =>
    whileMounted("10.7.0.13", async () => {
      await desk.plan(MOVE);
      const text = await desk.leavesAlone(() => desk.run(APPLY, 4));
      expect(text).toContain("nothing was on its way to mend it");
      expect(text).toMatch(
        /Likely cause: .*now comes from `?10\.7\.0\.33`?, and no longer from `?10\.7\.0\.13/,
      );
    }));

  it("stays if it admits the new one too", () =>
    whileMounted("10.7.0.13, 10.7.0.33", async () => {
      await desk.plan(MOVE);
      await desk.run(APPLY);
      await desk.run(ROLLBACK);
    }));
});

describe("A good change passes", () => {
  it("with the default limits if k3s takes over two minutes to start, although its last start was quick", async () => {
    const delay = "/etc/pointsman-lab/import-seconds";
    await desk.plan(MOVE);
    await desk.while("s3", [`echo 125 >${delay}`, `rm ${delay}`], async () => {
      await desk.run("pointsman apply plan.json --yes");
      // The stand-in says this at the end of the delay, so the run has not ended before.
      const log = await site.on(
        "s3",
        "journalctl -q -o cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID k3s)",
      );
      expect(log).toMatch(/Running kubelet/);
      const startedAt = await site.on("s3", 'date +%s -d "$(systemctl show -P ExecMainStartTimestamp k3s)"');
      expect(Date.now() / 1000 - Number(startedAt)).toBeGreaterThan(125);
    });
    await desk.run(ROLLBACK);
  });

  it("if the switch blocks its resized link for 30 s", async () => {
    await desk.plan("hosts: db, link: eth0, mtu: 1400");
    const applying = desk.run(`${APPLY} --events events.json`);
    await site.on("db", "timeout 120 sh -c 'until grep -q 1400 /sys/class/net/eth0/mtu; do sleep 0.1; done'");
    await whileImpaired("cut --direction in", () => sleep(30_000));
    await applying;
    expect(site.read("events.json")).toContain("which a switch may block for STP");
    await desk.run(ROLLBACK);
  });

  it("over a link that loses a tenth of its packets", async () => {
    await desk.plan("hosts: db, addresses: { add: [10.7.0.121/24] }");
    await whileImpaired("loss 10", () => desk.run(APPLY));
    await desk.run(ROLLBACK);
  });
});
