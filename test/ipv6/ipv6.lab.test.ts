import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { z } from "zod";
import type { Finding } from "#checks/index.js";
import { labDown, labExec, labUp } from "#hosts/lab/index.js";
import { pointsman as runPointsman } from "../cli/command-line.js";
import { platformLab } from "../lab-platforms/platform-lab.js";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";

const NAME = "six";
const folder = mkdtempSync(join(tmpdir(), "pointsman-ipv6-"));
const PLACES = { label: "ipsix", base: join(folder, "labs"), registry: "/run/pointsman-lab/ipsix" };

/** Where each platform keeps its addresses. */
const FILES = {
  deb: "/etc/network/interfaces",
  net: "/etc/systemd/network/10-main.network",
  ubu: "/etc/netplan/01-main.yaml",
} as const;
const HOSTS = Object.keys(FILES) as (keyof typeof FILES)[];

function pointsman(...args: readonly string[]): { readonly code: number | null; readonly output: string } {
  const labs = { POINTSMAN_LAB_LABEL: PLACES.label, POINTSMAN_LAB_FOLDER: PLACES.base };
  const { code, stdout, stderr } = runPointsman(folder, args, labs);
  return { code, output: `${stdout}${stderr}` };
}

async function tell(host: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await labExec(NAME, host, ["sh", "-c", script], { places: PLACES });
  return code === 0 ? stdout.trim() : `ended with ${code}: ${stderr}`;
}

/** The static IPv6 addresses and routes, and the networks that the files mention. */
async function stateOf(host: keyof typeof FILES): Promise<string> {
  return await tell(
    host,
    `ip -o -6 addr show dev eth0 scope global | awk '{print $4}'
     ip -6 route show | grep via | grep -o '^.* via [^ ]* dev eth0'
     grep -o 'fd00:[0-9]*::[1-7]' ${FILES[host]} | sort -u | tr '\\n' ' '`,
  );
}

function expectedState(network: string): Readonly<Record<keyof typeof FILES, string>> {
  const at = (host: number): string => `${network}::${host}`;
  return {
    deb: `${at(1)}/64\ndefault via ${at(3)} dev eth0\n${at(1)} ${at(3)}`,
    net: `${at(2)}/64\ndefault via ${at(3)} dev eth0\n${at(2)} ${at(3)}`,
    ubu: `${at(3)}/64\nfd00:77::/48 via ${at(7)} dev eth0\n${at(3)} ${at(7)}`,
  };
}

async function states(): Promise<Readonly<Record<string, string>>> {
  return Object.fromEntries(await Promise.all(HOSTS.map(async (host) => [host, await stateOf(host)])));
}

beforeAll(async () => {
  buildPointsman();
  cpSync(join(import.meta.dirname, "fleet"), folder, { recursive: true });
  const lab = await platformLab({
    name: NAME,
    fleet: join(folder, "pointsman.yaml"),
    tree: join(folder, "old"),
  });
  await labUp(lab.specification, PLACES);
}, 400_000);

afterAll(async () => {
  await labDown(NAME, PLACES);
  rmSync(folder, { recursive: true, force: true });
});

it("measures IPv6 wherever hosts have it, and reports what their files state and they lack", async () => {
  const fleet = ["--fleet", "pointsman.yaml", "--tree", "old"];
  const verify = (...more: readonly string[]) => pointsman("verify", ...fleet, "--lab", NAME, ...more);
  // After a boot, an address is tentative for a second or two.
  await expect.poll(states).toEqual(expectedState("fd00:9"));
  for (const host of HOSTS)
    await expect.poll(() => tell(host, "ip -6 addr show dev eth0 tentative")).toBe("");
  await tell("deb", "ip addr add 2001:db8::1/64 dev eth0 valid_lft 900 preferred_lft 900 nodad");
  await tell("net", "ip addr add 2001:db8::2/64 dev eth0 valid_lft 900 preferred_lft 900 nodad");
  const healthy = verify("--json");
  const schema = readFileSync(join(ROOT, "schemas/verify.schema.json"), "utf8");
  expect(z.fromJSONSchema(JSON.parse(schema)).parse(JSON.parse(healthy.output))).toMatchObject({
    counts: { asExpected: 9, differs: 0 },
    ipv6: { counts: { asExpected: 13, differs: 0, nothingExpected: 2, notMeasured: 0 } },
  });

  await tell(
    "deb",
    "ip addr del 2001:db8::1/64 dev eth0; ip -6 route del default; ip addr del fd00:9::1/64 dev eth0",
  );
  await tell("net", "ip addr del 2001:db8::2/64 dev eth0");
  const broken = verify();
  const collected = pointsman("collect", "--fleet", "pointsman.yaml", "--lab", NAME, "--out", "broken");
  await tell(
    "deb",
    "ip addr add fd00:9::1/64 dev eth0 nodad; ip route add default via fd00:9::3 dev eth0 onlink",
  );

  expect(broken).toEqual({ code: 3, output: expect.stringMatching(/over IPv6:\n.* deb at fd00:9::1/) });
  expect(collected.code, collected.output).toBe(0);
  const { findings } = JSON.parse(pointsman("check", ...fleet, "--snapshot", "broken", "--json").output);
  expect(findings.filter(({ rule }: Finding) => rule === "configuration-not-in-force")).toMatchObject([
    { host: "deb", message: expect.stringContaining("`fd00:9::1/64 dev eth0`") },
    { host: "deb", message: expect.stringContaining(" via fd00:9::3 dev eth0") },
  ]);
}, 300_000);

it("proves an IPv6-only change, measures it, writes it, and rolls it back", async () => {
  expect(await states()).toEqual(expectedState("fd00:9"));
  const trees = ["--from", "old", "--to", "new", "-o", "plan.json"];
  const planned = pointsman("plan", "--fleet", "pointsman.yaml", ...trees);
  expect(planned.code, planned.output).toBe(0);

  const words = ["--fleet", "pointsman.yaml", "--lab", NAME, "--yes", "--state", "state"];
  const applied = pointsman("apply", "plan.json", ...words, "--log-watch", "0");
  expect(applied.code, applied.output).toBe(0);
  expect(await states()).toEqual(expectedState("fd00:10"));
  expect(await tell("deb", "ping -6 -c 1 -W 2 fd00:10::3 >/dev/null && echo answers")).toBe("answers");

  const again = pointsman("apply", "plan.json", ...words, "--log-watch", "0");
  expect([again.code, again.output]).toEqual([7, expect.stringContaining("is already applied")]);

  const back = pointsman("rollback", "--yes", "--state", "state");
  expect(back.code, back.output).toBe(0);
  expect(await states()).toEqual(expectedState("fd00:9"));
}, 300_000);

it("gives hosts a new address in their current network, then the old one again", async () => {
  cpSync(join(folder, "old"), join(folder, "near"), { recursive: true });
  for (const file of ["deb/interfaces", "net/network/10-main.network", "ubu/netplan/01-main.yaml"]) {
    const path = join(folder, "near", file);
    writeFileSync(path, readFileSync(path, "utf8").replace(/10\.9\.0\.(\d)/, "10.9.0.2$1"));
  }
  const addresses = (): Promise<readonly string[]> =>
    Promise.all(HOSTS.map((host) => tell(host, "ip -o -4 addr show dev eth0 | awk '{print $4}'")));
  const planned = pointsman(
    "plan",
    "--fleet",
    "pointsman.yaml",
    ...["--from", "old", "--to", "near", "-o", "near.json"],
  );
  expect(planned.code, planned.output).toBe(0);
  const words = ["--fleet", "pointsman.yaml", "--lab", NAME, "--yes", "--state", "state", "--log-watch", "0"];
  const applied = pointsman("apply", "near.json", ...words);
  expect(applied.code, applied.output).toBe(0);
  expect(await addresses()).toEqual(["10.9.0.21/16", "10.9.0.22/16", "10.9.0.23/16"]);
  const back = pointsman("rollback", "--yes", "--state", "state");
  expect(back.code, back.output).toBe(0);
  expect(await addresses()).toEqual(["10.9.0.1/16", "10.9.0.2/16", "10.9.0.3/16"]);
}, 300_000);
