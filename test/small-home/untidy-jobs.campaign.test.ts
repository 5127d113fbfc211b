import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { readAcceptOptions } from "../builders/accept-all.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";
import { SmallHome } from "./small-home.js";

const leg = (link: string, address: string): string =>
  `auto ${link}\niface ${link} inet static\n  address ${address}/24\n`;

/** The desk is in an office, and reaches `n2` and `n3` through `n1`. The router has a login, and the NAS behind it has none. */
const home = new SmallHome("untidy", {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
  n1: { role: other, os: debian, ssh: root@n1, configuration: [{ ifupdown: n1/uplink, at: /etc/network/interfaces.d/10-uplink }] }
  n2: { role: node, os: ubuntu, ssh: ops@n2, configuration: [{ netplan: n2/netplan }] }
  n3: { role: node, os: debian, ssh: root@n3, configuration: [{ networkd: n3/network }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, os: debian, ssh: root@gw, sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ ifupdown: gw/interfaces }] }
  nas: { role: other, device: { links: { lan: [10.10.0.5/24] }, routes: { default: 10.10.0.1 } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: gw, link: eth0 }] }
  office: { ports: [{ host: desk, link: eth0 }, { host: gw, link: eth1 }] }
  storage: { ports: [{ host: nas, link: lan }, { host: gw, link: eth2 }] }
`,
  "desk/interfaces": `${leg("eth0", "10.9.0.90")}  gateway 10.9.0.1\n`,
  "gw/interfaces": leg("eth0", "10.7.0.1") + leg("eth1", "10.9.0.1") + leg("eth2", "10.10.0.1"),
});

const PLAN = ["plan", "--change", "route.yaml", "-o", "plan.json"];
const APPLY = ["apply", "plan.json", "--yes", "--guarded", "--sync", "--log-watch", "0"];
const NETWORK = "/etc/systemd/network/10.network";
const GIT = "git -c user.name=ops -c user.email=ops@example.com";

beforeAll(async () => {
  await home.open();
  await home.on("n3", "systemctl start systemd-resolved; ping -c 1 -w 10 10.10.0.5");
  const lab = readFileSync(home.sshConfig, "utf8");
  writeFiles(home.desk, { "ssh.conf": `Host n2 n3\n  ProxyJump n1\n${lab}` });
}, 900_000);
afterAll(() => home.remove(), 300_000);

async function expectRun(folder: string, code: number, ...words: readonly string[]): Promise<string> {
  const ended = await home.runIn(folder, ...words);
  const text = ended.stdout + ended.stderr;
  console.log(`${folder}$ pointsman ${words.join(" ")}\n${text}`);
  expect(ended.code, text).toBe(code);
  return text.replace(/\s+/g, " ");
}

function init(folder: string): Promise<string> {
  const logins = ["root@n1", "ops@n2", "root@n3", "root@gw"];
  return expectRun(folder, 0, "init", ...logins, "--ssh-config", join(home.desk, "ssh.conf"));
}

function writeRoute(folder: string, hosts: string, network: string): void {
  const change = `version: 1\nchanges: [{ hosts: [${hosts}], routes: { add: [${network} via 10.7.0.1] } }]\n`;
  writeFiles(join(home.desk, folder), { "route.yaml": change });
}

async function atDesk(script: string): Promise<void> {
  expect(await home.atDesk(["sh", "-ec", script])).toMatchObject({ code: 0 });
}

it("A route needs no edit of what `init` wrote, and neither does the next one in a checkout that has pulled it", async () => {
  await init("first");
  expect(readFileSync(join(home.desk, "first/pointsman.yaml"), "utf8")).toContain("10.10.0.5");
  await atDesk(`cd first; git init -q; git add .; ${GIT} commit -qm init; git clone -q . ../second`);
  await init("second");
  writeRoute("first", "n2, n3", "10.20.0.0/24");
  await expectRun("first", 0, ...PLAN);
  // A colleague's journal is on another machine.
  await expectRun("first", 0, ...APPLY, "--state", "../colleague");
  await atDesk(`cd first; ${GIT} commit -qam route; cd ../second; git checkout -q .; git pull -q`);
  writeRoute("second", "n2, n3", "10.21.0.0/24");
  await home.on("n3", "systemctl stop ssh");
  const withoutHost = await expectRun("second", 3, ...PLAN).finally(() =>
    home.on("n3", "systemctl start ssh"),
  );
  expect(withoutHost).toMatch(/^Refused: .*--leave-out n3/);
  await expectRun("second", 0, ...PLAN);
  await expectRun("second", 0, ...APPLY);
  expect(await home.on("n3", "ip route")).toMatch(/10\.20\.0\.0.*10\.21\.0\.0/s);
});

it.each([
  { folder: "dns", key: "[Network]\nDNS", value: "10.7.0.53" },
  // That is the jump host, so the entry would cost the login.
  { folder: "neighbour", key: "[Neighbor]\nAddress=10.7.0.11\nLinkLayerAddress", value: "02:00:00:00:77:77" },
])("Neither a route nor its rollback loads an unloaded line: $folder", async ({ folder, key, value }) => {
  const lines = `\n${key}=${value}\n`;
  const readState = () => home.on("n3", "resolvectl dns eth0; ip neigh show nud permanent; ip route");
  const before = await readState();
  await home.on("n3", `cp ${NETWORK} /root/clean; cat >>${NETWORK}`, lines);
  await init(folder);
  writeRoute(folder, "n3", "10.30.0.0/24");
  await expectRun(folder, 0, ...PLAN);
  const refusal = await expectRun(folder, 3, ...APPLY);
  expect(refusal).toContain(value);
  expect(await expectRun(folder, 4, ...APPLY, ...readAcceptOptions(refusal))).toContain(value);
  expect(await readState()).toBe(before);

  await home.on("n3", `cat /root/clean >${NETWORK}`);
  await init(folder);
  await expectRun(folder, 0, ...PLAN);
  await expectRun(folder, 0, ...APPLY);
  // An edit of the file that the run wrote would stop the rollback anyway.
  await home.on("n3", `mkdir ${NETWORK}.d; cat >${NETWORK}.d/later.conf`, lines);
  expect(await expectRun(folder, 3, "rollback", "--yes")).toContain(value);
  await home.on("n3", `rm -r ${NETWORK}.d`);
  await expectRun(folder, 0, "rollback", "--yes");
  expect(await readState()).toBe(before);
});

it("`apply --wait-confirm` exits after its report if `ifdown; ifup` undoes its step", async () => {
  await init("wait");
  writeRoute("wait", "n1", "10.40.0.0/24");
  await expectRun("wait", 0, ...PLAN);
  // Its input stays open, and is no terminal.
  const script = 'cd wait; mkfifo input; exec timeout -s KILL 300 "$@" <>input >log 2>&1';
  const program = [process.execPath, join(ROOT, "bin/pointsman"), ...APPLY, "--wait-confirm"];
  const running = home.atDesk(["sh", "-c", script, "sh", ...program]);
  const log = join(home.desk, "wait/log");
  const readLog = (): string => (existsSync(log) ? readFileSync(log, "utf8") : "");
  await expect.poll(readLog, { timeout: 240_000, interval: 500 }).toContain("`pointsman confirm` when ready");
  await home.on("n1", "ifdown eth0; ifup eth0");
  const { code } = await running;
  console.log(readLog());
  expect(code, readLog()).toBe(4);
  expect(await home.on("n1", "ip route")).not.toContain("10.40.0.0");
});
