import { spawn } from "node:child_process";
import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { Site } from "../everyday/site.js";
import { APPLY, Desk, ROLLBACK } from "./desk.js";
import { HOSTS, MIXED } from "./site.js";

const site = new Site(MIXED, "/dev/null");
const desk = new Desk(site, HOSTS);

/** Behind the router, until `db` takes their subnet for its own. */
const PUBLIC = "203.0.113.5";
const MANY = Array.from({ length: 40 }, (_, index) => `10.7.1.${index + 101}`);

const taking = (cidr: string): string => `hosts: db, addresses: { add: [${cidr}] }`;
const accepting = (addresses: readonly string[]): string =>
  addresses.map((address) => `--accept db-to-${address}`).join(" ");

/** Does the work while the `fstab` of `db` names these servers, as a new snapshot knows. */
function whileMounted(servers: readonly string[], work: () => Promise<unknown>): Promise<unknown> {
  const lines = servers.map((server) => `${server}:/data /mnt/${server} nfs noauto 0 0`).join("\n");
  const scripts = [`cp /etc/fstab /root; echo '${lines}' >>/etc/fstab`, "mv /root/fstab /etc"] as const;
  return desk.while("db", scripts, () => desk.run("pointsman collect").then(work));
}

/** Does the work while `db` has a connection to each of these servers. */
async function whileConnected(servers: readonly string[], work: () => Promise<unknown>): Promise<unknown> {
  const serve = 'net.createServer((socket) => socket.on("error", () => {})).listen(2049, console.log)';
  const [program, ...words] = site.wordsAt("gw", [
    process.execPath,
    "-e",
    `${serve}; process.stdin.on("end", process.exit).resume()`,
  ]);
  const server = spawn(program, words);
  await once(server.stdout, "data");
  const each = (verb: string): string => servers.map((one) => `ip addr ${verb} ${one} dev lo`).join("; ");
  const opened = servers.map((one) => `exec {fd}<>/dev/tcp/${one}/2049`).join("; ");
  const client = [
    `systemd-run -q -u client -p Type=forking bash -ec '${opened}; sleep 900 &'`,
    "systemctl stop client; ss -K dport = 2049",
  ] as const;
  try {
    return await desk.while("gw", [each("add"), each("del")], () => desk.while("db", client, work));
  } finally {
    server.stdin.end();
  }
}

describe("A server that a file names", () => {
  it("stops the plan that cuts it off, also at a public address", () =>
    whileMounted([PUBLIC], async () => {
      const plan = desk.change(taking("203.0.113.21/24"));
      await desk.stops(plan, `db-to-${PUBLIC}`);
      await desk.run(`${plan} ${accepting([PUBLIC])} && ${APPLY} --check`);
      await desk.plan(taking("203.0.113.21/28"));
    }));

  it("counts as the fortieth of its file, and one name covers them all", () =>
    whileMounted(MANY, async () => {
      const plan = desk.change(taking("10.7.1.21/24"));
      await desk.stops(plan, "file:/etc/fstab");
      await desk.stops(`${plan} ${accepting(MANY.slice(0, -1))}`, `db-to-${MANY.at(-1)}`);
      await desk.run(`${plan} --accept file:/etc/fstab && ${APPLY} --check`);
    }));
});

describe("A connection that is opened after `plan`", () => {
  it("stops the run that cuts it, also to a public address", async () => {
    await desk.plan(taking("203.0.113.21/24"));
    await whileConnected(["198.51.100.5"], () => desk.run(`${APPLY} --check`));
    await whileConnected([PUBLIC], async () => {
      await desk.stops(APPLY, `db-to-${PUBLIC}`);
      await desk.run(`${APPLY} --check ${accepting([PUBLIC])}`);
    });
  });

  it("counts as the fortieth of its host", async () => {
    await desk.plan(taking("10.7.1.21/24"));
    await whileConnected(MANY, async () => {
      await desk.stops(`${APPLY} ${accepting(MANY.slice(0, -1))}`, `db-to-${MANY.at(-1)}`);
      await desk.run(`${APPLY} --check ${accepting(MANY)}`);
    });
  });
});

describe("In a terminal, `apply` asks", () => {
  const OPTIONS = "--no-sync --log-watch 0";

  it("about an objection of the plan, and goes on only after `yes`", () =>
    whileMounted(["10.7.2.5"], async () => {
      desk.change(taking("10.7.2.21/24"));
      const apply = `pointsman apply --change change.yaml ${OPTIONS}`;
      await desk.leavesAlone(() => desk.inTerminal(`${apply} --yes`, [], 3));
      const asked = await desk.leavesAlone(() => desk.inTerminal(apply, ["no"], 3));
      expect(asked).toMatch(/Objection .?db-to-10\.7\.2\.5.*Accept this objection\?/);
      await desk.leavesAlone(async () => {
        await desk.inTerminal(apply, ["yes", "yes"]);
        expect(await site.on("db", "ip -br addr")).toContain("10.7.2.21/24");
        await desk.run(ROLLBACK);
      });
    }));

  it("about a stop of pre-flight, and then about the plan", async () => {
    await desk.plan(taking("10.7.0.60/24"));
    const apply = `pointsman apply plan.json ${OPTIONS}`;
    await desk.leavesAlone(async () => {
      await desk.inTerminal(`${apply} --yes`, [], 3);
      await desk.inTerminal(apply, ["no"], 3);
      expect(await desk.inTerminal(apply, ["yes", "no"], 3)).toMatch(
        /Objection .?address-in-use:10\.7\.0\.60.*Accept this objection\?.*digits of the digest/,
      );
    });
  });
});

describe("An interruption", () => {
  it("of the whole cluster is planned only on request", async () => {
    const lower = desk.change("hosts: all, segment: lan, mtu: 1400");
    const apply = "pointsman apply --change change.yaml --yes --guarded";
    for (const command of [lower, apply]) expect(await desk.stops(command)).toContain("--strategy full-stop");
    expect(await desk.run(`${lower} --strategy full-stop`)).toContain("Interrupts");
  });

  /** Plans and applies an entry for `nm`, and rolls it back. Says whether the plan declares a pause, and whether the kernel saw one. */
  async function watchIpv6(entry: string): Promise<{ isDeclared: boolean; isSeen: boolean }> {
    const isDeclared = /Interrupts.*IPv6/.test(await desk.plan(`hosts: nm, ${entry}`));
    const monitor = [
      "systemd-run -q -u monitor -p Type=exec -p StandardOutput=truncate:/run/monitor ip -6 monitor address",
      "systemctl stop monitor",
    ] as const;
    await desk.leavesAlone(async () => {
      await desk.while("nm", monitor, () => desk.run(APPLY));
      await desk.run(ROLLBACK);
    });
    return { isDeclared, isSeen: /^Deleted .* fd00:7::22/m.test(await site.on("nm", "cat /run/monitor")) };
  }

  it("of IPv6 by NetworkManager is declared if it happens, and only then", async () => {
    expect(await watchIpv6("dns: { search: [lan] }")).toEqual({ isDeclared: true, isSeen: true });
    expect(await watchIpv6("routes: { add: [10.20.0.0/16 via 10.7.0.1] }")).toEqual({
      isDeclared: false,
      isSeen: false,
    });
  });
});
