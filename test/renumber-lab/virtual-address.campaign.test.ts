import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { holderFile } from "#plan/steps/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { certifiedAddresses, heldAddresses } from "./inspection.js";
import { planEntry } from "./plan-entry.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, hurry } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("revip");
afterAll(remove);

const VIP = "10.10.0.100";

async function holders(lab: RenumberLab): Promise<readonly string[]> {
  const held = await Promise.all(lab.servers.map(({ name }) => heldAddresses(lab, name)));
  return lab.servers.filter((_, index) => held[index]?.includes(VIP)).map(({ name }) => name);
}

/** Whether it runs, whether it is enabled, and whether it has a config, on all servers alike. */
async function expectKeepalived(lab: RenumberLab, ...states: readonly string[]): Promise<void> {
  const script =
    "set +e; systemctl is-active keepalived; systemctl is-enabled keepalived; find /etc/keepalived -name keepalived.conf -printf %f";
  for (const { name } of lab.servers) expect((await lab.sh(name, script)).split("\n"), name).toEqual(states);
}

it("A cluster gets a virtual address by keepalived, not while two servers hold it, and loses it again", async () => {
  const lab = await RenumberLab.boot({ name: "vip", places, agents: 1 });
  try {
    const path = hurry((await planEntry(lab, `vip: ${VIP}`)).path, { timeoutSeconds: 25 });
    const writers = await startWriters(lab);
    await lab.sh(
      "s3",
      "printf 'vrrp_instance own {\\ninterface eth0\\nvirtual_router_id 7\\nvirtual_ipaddress {\\n10.10.0.99/32\\n}\\n}\\n' >/etc/keepalived/keepalived.conf; systemctl start keepalived",
    );
    expect((await lab.apply(path).ended).stderr).toMatch(/keepalived\s+already\s+runs/);
    await lab.sh("s3", "systemctl stop keepalived; rm /etc/keepalived/keepalived.conf");
    // No server hears the others, so each takes the address.
    const deaf =
      "nft 'table ip deaf { chain in { type filter hook input priority 0; ip protocol 112 drop; }; }'";
    for (const { name } of lab.servers) await lab.sh(name, deaf);
    const split = await lab.apply(path).ended;
    expectSuccess(split, EXIT.rolledBack);
    expect(split.stdout).toMatch(/at\s+the\s+same\s+time/);
    await expectKeepalived(lab, "inactive", "disabled");
    for (const { name } of lab.servers) await lab.sh(name, "nft delete table ip deaf");

    expectSuccess(await lab.apply(path, "--log-watch", "0").ended);
    await expectKeepalived(lab, "active", "enabled", "keepalived.conf");

    expect(await holders(lab)).toHaveLength(1);
    for (const { name } of lab.servers) expect(await certifiedAddresses(lab, name)).toContain(VIP);
    const urls = lab.nodes.map(({ name }) =>
      lab.sh(name, "grep -rh ^server: /etc/rancher/k3s/config.yaml* || true"),
    );
    expect(await Promise.all(urls)).toEqual(["", ...new Array(3).fill(`server: https://${VIP}:6443`)]);

    const [holder = ""] = await holders(lab);
    await lab.sh(holder, "systemctl stop k3s");
    await expect
      .poll(async () => (await holders(lab)).map((host) => host === holder), { timeout: 60_000 })
      .toEqual([false]);
    await lab.restart(holder);
    await lab.waitForEtcd();

    expectSuccess(await lab.rollback().ended);
    await expectKeepalived(lab, "inactive", "disabled");
    expect(await holders(lab)).toEqual([]);
    await expectAt(lab, "before");
    expect((await writers.verdict()).lost).toEqual([]);
  } finally {
    await lab.remove();
  }
});

const CONFIG = "/etc/keepalived/keepalived.conf";

/** One server whose keepalived has the virtual address, and an agent that joins through it. */
async function holdVip(lab: RenumberLab): Promise<string> {
  const own = { own: "10.10.0.1", peers: ["10.10.0.9"], link: "eth0", port: 6443 };
  const text = holderFile({ program: "keepalived", address: VIP, ...own })?.text ?? "";
  await lab.sh("s1", `printf %s "$1" >${CONFIG}; systemctl start keepalived`, text);
  await expect.poll(() => holders(lab), { timeout: 60_000 }).toEqual(["s1"]);
  const path = `${lab.tree("before")}/a1/config.yaml`;
  const joining = readFileSync(path, "utf8").replace("10.10.0.1:", `${VIP}:`);
  writeFileSync(path, joining);
  await lab.sh("a1", 'printf %s "$1" >/etc/rancher/k3s/config.yaml', joining);
  await lab.restart("a1");
  return text.trim();
}

it.each([
  { scope: "cluster: home", entry: "vip: 10.10.0.101", held: ["10.10.0.1", "10.10.0.101"] },
  {
    scope: "hosts: role=node",
    entry: "renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.254",
    held: ["10.20.0.1", "10.20.0.100"],
  },
])("A virtual address moves and comes back: $entry", async ({ scope, entry, held }) => {
  const alter = (files: Readonly<Record<string, string>>) => ({
    ...files,
    "pointsman.yaml": `${files["pointsman.yaml"]}    vip: ${VIP}\n`,
    "before/s1/config.yaml": `${files["before/s1/config.yaml"]}tls-san: [${VIP}]\n`,
  });
  const lab = await RenumberLab.boot({ name: "moved", places, servers: 1, agents: 1, alter });
  try {
    const config = await holdVip(lab);
    const { path } = await planEntry(lab, entry, scope);
    expectSuccess(await lab.apply(hurry(path, { timeoutSeconds: 30 }), "--log-watch", "0").ended);
    expect(await heldAddresses(lab, "s1")).toEqual(held);
    expect(await certifiedAddresses(lab, "s1")).toContain(held[1]);
    expect(await lab.sh("a1", "cat /etc/rancher/k3s/config.yaml")).toContain(`https://${held[1]}:6443`);

    expectSuccess(await lab.rollback().ended);
    expect(await lab.sh("s1", `cat ${CONFIG}`)).toBe(config);
    await expect.poll(() => heldAddresses(lab, "s1"), { timeout: 30_000 }).toEqual(["10.10.0.1", VIP]);
  } finally {
    await lab.remove();
  }
});
