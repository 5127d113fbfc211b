import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { Site } from "../everyday/site.js";
import { type ControllerOrder, startController } from "./kill-controller.js";

const HOUR = 3_600_000;
const TIMER_SECONDS = 30;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const ROUTE = "10.60.0.0/16";

const network = (number: number): string => `[Match]\nName=eth0\n[Network]\nAddress=10.10.0.${number}/24\n`;
const host = (name: string) => ({ role: "other", os: "debian", configuration: [{ networkd: name }] });
const FLEET = {
  ...{ version: 1, name: "boots", operator: "desk" },
  hosts: {
    a: host("a"),
    b: host("b"),
    desk: host("desk"),
    gw: { ...host("gw"), sysctls: { "net.ipv4.ip_forward": 1 } },
  },
  segments: { lan: { ports: ["a", "b", "desk", "gw"].map((name) => ({ host: name, link: "eth0" })) } },
};

const log = join(mkdtempSync(join(tmpdir(), "trial-boot-")), "commands.log");
const site = new Site(
  {
    name: "tb",
    source: (tree) => {
      const files = {
        "a/lan.network": network(11),
        "b/lan.network": network(12),
        "desk/lan.network": network(10),
        "gw/lan.network": network(1),
      };
      writeFiles(tree, { "lab.yaml": JSON.stringify(FLEET), ...files });
      return { file: join(tree, "lab.yaml"), tree };
    },
    filesOf: () => [],
    units: {},
    discover: (own) =>
      own.sh('pointsman init root@10.10.0.11 root@10.10.0.12 root@10.10.0.1 --ssh-config "$SSH_CONFIG"'),
  },
  log,
);

beforeAll(async () => {
  process.stdout.write(`Commands and their output are in ${log}\n`);
  await site.boot();
  await site.init();
}, HOUR);
afterAll(() => site.remove(), HOUR);

it("`--reboot first` tries each distinct change, also one that writes a typed route, and says so", async () => {
  const route = "10.61.0.0/16 via 10.10.0.1";
  await site.on("a", `ip route add ${route}`);
  const changes = `{ hosts: [a, b], routes: { add: [${route}] } }, { hosts: b, prefix: 23 }`;
  site.write("change.yaml", `{ version: 1, changes: [${changes}] }`);
  const said = (await site.sh(`pointsman apply --change change.yaml --reboot first ${RUN} 2>&1`)).replace(
    /\s+/g,
    " ",
  );
  expect(said).toContain("plus the time of its reboots");
  expect(said).toContain("its present files, which lack the route");
  expect(said.match(/\w+(?=`? has booted from the new files)/g)).toEqual(expect.arrayContaining(["a", "b"]));
  expect(await site.on("a", "ip route")).toContain(route);
  await site.sh(`pointsman rollback ${RUN}`);
  await site.on("a", `ip route del ${route}`);
});

const KILLS = (["begun", "passed"] as const).flatMap((step) =>
  (["before", "after"] as const).map((when) => ({ step, when })),
);

describe.each(KILLS)("A controller that is killed $when it notes that a boot has $step", ({ step, when }) => {
  it("is followed by one that completes the run", async () => {
    await applyUntil(step, when);
    await site.sh(`pointsman resume ${RUN}`);
    await expectHosts("new");
    await site.sh(`pointsman rollback ${RUN}`);
    await expectHosts("old");
  });

  it("is followed by one that rolls it back", async () => {
    await applyUntil(step, when);
    await site.sh(`pointsman rollback ${RUN}`);
    await expectHosts("old");
  });
});

describe("A host whose boot nobody confirms", () => {
  it.each(["resume", "rollback"])(
    "boots from its old files, and `%s` rolls back the other",
    async (command) => {
      const run = await start(null);
      await vi.waitFor(
        () => site.feed("a", "test -e /var/lib/pointsman/trial-boot/state.switched"),
        PATIENCE,
      );
      run.kill();
      await vi.waitFor(
        () => site.feed("a", "test -e /var/lib/pointsman/trial-boot/state.reverted"),
        PATIENCE,
      );
      await sleep(2000);
      await vi.waitFor(async () => expect(await readHost("a")).toBe("old"), PATIENCE);
      await site.sh(`pointsman ${command} ${RUN}`, command === "resume" ? EXIT.rolledBack : EXIT.done);
      await expectHosts("old");
    },
  );
});

describe("A host that comes up without its new route", () => {
  beforeAll(async () => {
    const unit = `[Unit]\nAfter=systemd-networkd.service\nBefore=ssh.service\n[Service]\nType=oneshot
ExecStart=-sh -c 'sleep 3; ip route del ${ROUTE}'\n[Install]\nWantedBy=multi-user.target\n`;
    await site.feed("b", "cat >/etc/systemd/system/spoil.service && systemctl enable spoil", unit);
  });

  it("has the whole run rolled back", async () => {
    const end = await (await start(null)).end;
    expect(end).toMatchObject({
      outcome: { kind: "rolled-back", why: expect.stringContaining(`lacks route ${ROUTE}`) },
    });
    await expectHosts("old");
  });

  it.each(["before", "after"] as const)("also if the controller is killed %s it gives up", async (when) => {
    await applyUntil("given-up", when);
    await site.sh(`pointsman resume ${RUN}`, EXIT.rolledBack);
    await expectHosts("old");
  });
});

const PATIENCE = { timeout: 300_000, interval: 100 };

async function start(kill: ControllerOrder["kill"]) {
  site.write(
    "change.yaml",
    `{ version: 1, changes: [{ hosts: [a, b], routes: { add: [${ROUTE} via 10.10.0.1] } }] }`,
  );
  await site.sh(
    'rm -rf ../state; pointsman plan --refresh --ssh-config "$SSH_CONFIG" --change change.yaml -o plan.json',
  );
  const request = {
    planPath: join(site.desk, "plan.json"),
    fleetPath: join(site.desk, "pointsman.yaml"),
    stateFolder: join(site.desk, "../state"),
    policy: { reboots: "all", rebootSeconds: TIMER_SECONDS, logWatchSeconds: 0 },
    reach: { kind: "ssh", configFile: site.sshConfig },
    ...{ configuration: null, skippedChecks: [], window: null, systems: {} },
  } as const;
  return startController({ verb: "apply", request, kill }, site.wordsAtDesk(["env"]));
}

async function applyUntil(step: string, when: "before" | "after"): Promise<void> {
  const run = await start({ entry: "note", like: `"step":"${step}"`, when });
  expect(await run.end).toEqual({ kind: "killed" });
}

/** Whether the kernel and the files have the route; anything else is neither. */
async function readHost(name: string): Promise<string> {
  const script = `ip route show ${ROUTE} | wc -l; cat /etc/systemd/network/*.network | grep -c ${ROUTE} || true`;
  const counts = (await site.feed(name, script)).split("\n").join("");
  return { "00": "old", "11": "new" }[counts] ?? counts;
}

/** No lock and no timer is left either. */
async function expectHosts(state: "old" | "new"): Promise<void> {
  for (const name of ["a", "b"]) {
    expect(await readHost(name), name).toBe(state);
    const left = await site.on(name, "ls /var/lib/pointsman /etc/systemd/system");
    expect(left, name).not.toMatch(/^claim$|trial-boot/m);
  }
}
