import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { labDown, labExec } from "#hosts/lab/index.js";
import { pointsman } from "../cli/command-line.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

const NAME = "alone";
const folder = mkdtempSync(join(tmpdir(), "pointsman-ipv6-"));
const PLACES = { label: "alone", base: join(folder, "labs"), registry: "/run/pointsman-lab/alone" };
const LABS = { POINTSMAN_LAB_LABEL: PLACES.label, POINTSMAN_LAB_FOLDER: PLACES.base };
const RESTARTS = {
  deb: "ifreload -a",
  net: "systemctl restart systemd-networkd",
  ubu: "netplan generate && systemctl restart systemd-networkd",
  nm: "systemctl restart NetworkManager",
};
let ssh = "";

async function tell(host: string, script: string, code = 0): Promise<string> {
  const done = await labExec(NAME, host, ["sh", "-c", script], { places: PLACES, timeoutMs: 300_000 });
  expect(done.code, `${script}\n${done.stdout}${done.stderr}`).toBe(code);
  return `${done.stdout}${done.stderr}`.trim();
}

function atDesk(words: string, code = 0): Promise<string> {
  return tell("desk", `cd ${folder} && ${process.execPath} ${ROOT}/bin/pointsman ${words}`, code);
}

/** Each daemon must agree with the kernel, also after a restart. */
async function expectNetwork(network: string): Promise<void> {
  const show =
    "ip -o addr show dev eth0 scope global | grep -oE 'fd00[^ ]*|deprecated'; ip -6 route show default | cut -d ' ' -f 3";
  const found = await Promise.all(
    Object.entries(RESTARTS).map(([host, restart]) =>
      tell(host, `(${restart}) >/dev/null 2>&1 && sleep 3 && ${show}`),
    ),
  );
  expect(found).toEqual([
    `${network}::1/64`,
    ...[2, 3, 4].map((host) => `${network}::${host}/64\n${network}::1`),
  ]);
}

beforeAll(() => {
  buildPointsman();
  cpSync(join(import.meta.dirname, "alone"), folder, { recursive: true });
  cpSync(join(folder, "old"), join(folder, "new"), { recursive: true });
  for (const host of Object.keys(RESTARTS)) {
    const path = join(folder, "new", host, String(readdirSync(join(folder, "new", host))));
    writeFileSync(path, readFileSync(path, "utf8").replaceAll("fd00:9:", "fd00:10:"));
  }
  const up = pointsman(
    folder,
    ["lab", "up", "--fleet", "pointsman.yaml", "--tree", "old", "--systemd", "--name", NAME],
    LABS,
  );
  expect(up.code, up.stderr).toBe(0);
  ssh = `--ssh-config ${/\/\S*ssh\S*config/.exec(up.stdout)}`;
}, 600_000);

afterAll(async () => {
  await labDown(NAME, PLACES);
  rmSync(folder, { recursive: true, force: true });
}, 120_000);

it("gives hosts without IPv4 a new prefix over SSH to their old addresses, and rolls it back", async () => {
  await atDesk(`collect --fleet pointsman.yaml --out live ${ssh}`);
  await atDesk("plan --fleet pointsman.yaml --snapshot live --from old --to new -o plan.json");
  await atDesk(`apply plan.json --fleet pointsman.yaml --yes --state state --log-watch 0 ${ssh}`);
  await expectNetwork("fd00:10");
  await atDesk("rollback --yes --state state");
  await expectNetwork("fd00:9");
});
