import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { holderFile } from "#plan/steps/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { certifiedAddresses, heldAddresses } from "./inspection.js";
import { ipv6Files, ipv6Of } from "./ipv6-fleet.js";
import { planEntry } from "./plan-entry.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, hurry } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("revip");
afterAll(remove);

const VIP = "10.10.0.100";

async function holders(lab: RenumberLab, vip = VIP): Promise<readonly string[]> {
  const held = await Promise.all(
    lab.servers.map(({ name }) => heldAddresses(lab, name, vip === VIP ? 4 : 6)),
  );
  return lab.servers.filter((_, index) => held[index]?.includes(vip)).map(({ name }) => name);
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
    expect((await lab.apply(path).ended).stdout).toMatch(/keepalived\s+already\s+runs/);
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

    expectSuccess(await lab.rollback().ended, EXIT.rolledBack);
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
async function holdVip(lab: RenumberLab, family: 4 | 6): Promise<string> {
  const own = { own: "10.10.0.1", peers: ["10.10.0.9"], link: "eth0", port: 6443 };
  const text = inFamily(holderFile({ program: "keepalived", address: VIP, ...own })?.text ?? "", family);
  await lab.sh("s1", `printf %s "$1" >${CONFIG}; systemctl start keepalived`, text);
  await expect.poll(() => holders(lab, inFamily(VIP, family)), { timeout: 60_000 }).toEqual(["s1"]);
  const path = `${lab.tree("before")}/a1/config.yaml`;
  const joining = readFileSync(path, "utf8").replace(/https:.*/, inFamily(`https://${VIP}:6443`, family));
  writeFileSync(path, joining);
  await lab.sh("a1", 'printf %s "$1" >/etc/rancher/k3s/config.yaml', joining);
  await lab.restart("a1");
  return text.trim();
}

/** A text with the IPv6 twins of its addresses. */
function inFamily(text: string, family: 4 | 6): string {
  if (family === 4) return text;
  const bracketed = text.replace(/\/\/([\d.]+)/g, "//[$1]");
  return bracketed
    .replace(/10(?:\.\d+){3}/g, ipv6Of)
    .replaceAll("/24", "/64")
    .replace("/32", "/128");
}

const MOVES = [
  { scope: "cluster: home", entry: 'vip: "10.10.0.101"', held: ["10.10.0.1", "10.10.0.101"] },
  {
    scope: "hosts: role=node",
    entry: 'renumber: { from: "10.10.0.0/24", to: "10.20.0.0/24" }, gateway: "10.20.0.254"',
    held: ["10.20.0.1", "10.20.0.100"],
  },
];

describe.each([4, 6] as const)("A virtual address of IPv%i", (family) => {
  const own = (text: string): string => inFamily(text, family);
  const size = { servers: 1, agents: 1 } as const;
  const alter = (usual: Readonly<Record<string, string>>) => {
    const files =
      family === 4 ? usual : ipv6Files({ ...size, families: [6], backend: "vxlan", isPinned: true });
    const router = family === 4 ? "" : "iface lan inet6 static\n  address 2001:db8:20::254/64\n";
    return {
      ...files,
      "pointsman.yaml": `${files["pointsman.yaml"]}    vip: ${own(VIP)}\n`,
      "before/s1/config.yaml": `${files["before/s1/config.yaml"]}tls-san: ["${own(VIP)}"]\n`,
      "before/gw/interfaces": `${files["before/gw/interfaces"]}${router}`,
    };
  };

  it.each(MOVES)("moves and comes back: $entry", async ({ scope, entry, held }) => {
    const lab = await RenumberLab.boot({ name: "moved", places, ...size, alter });
    try {
      const config = await holdVip(lab, family);
      const { path } = await planEntry(lab, own(entry), scope);
      expectSuccess(await lab.apply(hurry(path, { timeoutSeconds: 30 }), "--log-watch", "0").ended);
      expect(await heldAddresses(lab, "s1", family)).toEqual(held.map(own));
      expect(await certifiedAddresses(lab, "s1")).toContain(held.map(own)[1]);
      expect(await lab.sh("a1", "cat /etc/rancher/k3s/config.yaml")).toContain(
        own(`https://${held[1]}:6443`),
      );

      expectSuccess(await lab.rollback().ended, EXIT.rolledBack);
      expect(await lab.sh("s1", `cat ${CONFIG}`)).toBe(config);
      await expect
        .poll(() => heldAddresses(lab, "s1", family), { timeout: 30_000 })
        .toEqual(["10.10.0.1", VIP].map(own));
    } finally {
      await lab.remove();
    }
  });
});
