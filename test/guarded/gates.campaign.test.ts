import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { designOffice, parseFormats } from "../everyday/office.js";
import { Site } from "../everyday/site.js";
import { buildPointsman } from "../repository/built.js";

const OFFICE = designOffice(parseFormats("netplan,netplan,netplan,netplan"));
const site = new Site(OFFICE, join(tmpdir(), "pointsman-gates.log"));

beforeAll(async () => {
  buildPointsman();
  await site.boot();
  await site.init();
});
afterAll(() => site.remove());

/** Plans and applies one entry of a change file, and returns the report on one line. */
async function apply(entry: object, code: number): Promise<string> {
  site.write("change.yaml", JSON.stringify({ version: 1, changes: [{ hosts: "role=node", ...entry }] }));
  await site.sh("pointsman plan --change change.yaml -o plan.json");
  return applyPlan(code);
}

async function applyPlan(code: number): Promise<string> {
  const line = "pointsman apply plan.json --yes --guarded --log-watch 0 --skip-check etcd-snapshot 2>&1";
  return (await site.sh(line, code)).replaceAll(/\s+/g, " ");
}

function firewall(chains: Readonly<Record<string, string>>): object {
  const texts = Object.entries(chains).map(
    ([hook, rules]) =>
      `chain ${hook} { type filter hook ${hook} priority 0; ct state established accept; ${rules}; }`,
  );
  site.write("site.nft", `table inet site {\n${texts.join("\n")}\n}\n`);
  return {
    files: [{ from: "site.nft", to: "/etc/site.rules" }],
    activate: "nft -f /etc/site.rules",
    undo: "true",
  };
}

describe("A dead DNS server", () => {
  it("is found by `verify`, and by `check` in the next snapshot", async () => {
    await site.sh("pointsman verify && pointsman check");
    await site.on("s2", "resolvectl dns eth0 10.7.0.53");
    expect(JSON.parse(await site.sh("pointsman verify --json", 3))).toMatchObject({
      counts: { differs: 0 },
      dns: expect.arrayContaining([
        { from: "s1", address: "10.7.0.1", answers: true },
        { from: "s2", address: "10.7.0.53", answers: false },
      ]),
    });
    expect(await site.sh("pointsman verify", 3)).toContain("10.7.0.53 does not answer s2");
    expect(await site.sh("pointsman collect && pointsman check", 3)).toContain("dns-server-dead");
    await site.on("s2", "resolvectl dns eth0 10.7.0.1");
    await site.sh("pointsman collect");
  });
});

describe("The gate of a guarded change", () => {
  it("stops at the agent if the rules would break only the servers", async () => {
    expect(await apply(firewall({ input: "tcp dport 2380 drop" }), 4)).toMatch(
      /Phase 1 failed.*hosts that follow.*tcp dport 2380/,
    );
  });

  it("measures a closed UDP 8472 and names its rule", async () => {
    expect(await apply(firewall({ input: "udp dport 8472 drop" }), 4)).toMatch(
      /Phase 1 failed.*udp dport 8472.*a pod on .?a1/,
    );
  });

  it("finds what ordinary pings miss", async () => {
    const input = "icmpv6 type echo-request drop; ip protocol icmp meta length 1500 drop";
    const report = await apply(
      firewall({ input, forward: "iifname cni0 drop", output: "oifname eth0 udp dport 53 drop" }),
      4,
    );
    for (const lost of [/fd00:7::14/, /1500 bytes/, /from a pod/, /no reply from .?10\.7\.0\.1/])
      expect(report).toMatch(lost);
  });

  it("does not begin with a dead DNS server", async () => {
    site.write("dns.conf", "[Resolve]\nDNS=10.7.0.53\n");
    const files = [{ from: "dns.conf", to: "/etc/systemd/resolved.conf.d/site.conf" }];
    expect(await apply({ files }, 3)).toMatch(/10\.7\.0\.53.? does not answer/);
  });

  it("passes a harmless firewall", async () => {
    await apply(firewall({ input: "tcp dport 23 drop" }), 0);
    expect(await site.on("s1", "nft list table inet site")).toContain("dport 23");
  });

  it("follows a host from DHCP to other IPv4 and IPv6 addresses", async () => {
    const edits = [
      "s|dhcp4: true|nameservers: { addresses: [10.7.0.2], search: [lan] }|",
      's|"fd00:7::14/64"|10.7.0.44/24, "fd00:7::44/64"|',
      's|"::/0", via: "fd00:7::1"|& }\\n        - { to: default, via: 10.7.0.1|',
    ];
    await site.sh(`pointsman collect && sed -i '${edits.join("; ")}' $(git ls-files '*a1*50-lan.yaml')`);
    await site.sh("pointsman plan --guarded -o plan.json");
    await applyPlan(0);
    expect(await site.on("a1", "ip -br address show eth0")).toContain("10.7.0.44/24");
  });
});
