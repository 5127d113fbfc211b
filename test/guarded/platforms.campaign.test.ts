import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { buildPointsman } from "../repository/built.js";
import { GuardedSite } from "./site.js";
import { findChanges } from "./trials.js";

const site = new GuardedSite("gplat");
const SSH = ["--ssh-config", site.sshConfig];
const APPLY = ["apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...SSH];
const ROLLBACK = ["rollback", "--yes", ...SSH];

const MODULE = `{
  networking.useDHCP = false;
  networking.interfaces.eth0.ipv4.addresses = [ { address = "10.7.0.14"; prefixLength = 24; } ];
}
`;

/** The login on `n2` uses sudo, and a NixOS host joins the site. */
beforeAll(async () => {
  buildPointsman();
  const fleet = readFileSync(join(site.desk, "pointsman.yaml"), "utf8")
    .replace("root@n2", "ops@n2")
    .replace(
      "  desk:",
      "  nix: { role: other, os: nixos, ssh: root@nix, configuration: [{ nixos: nix/network.nix }] }\n$&",
    )
    .replace("ports: [", "$&{ host: nix, link: eth0 }, ");
  writeFiles(site.desk, { "pointsman.yaml": fleet, "nix/network.nix": MODULE });
  await site.open();
});
afterAll(() => site.remove());

async function expectRun(code: number, ...words: readonly string[]): Promise<string> {
  const ended = await site.run(...words);
  expect(ended.code, ended.stdout + ended.stderr).toBe(code);
  return ended.stdout;
}

async function plan(entry: string): Promise<void> {
  writeFiles(site.desk, { "change.yaml": `version: 1\nchanges:\n  - ${entry}\n` });
  await expectRun(0, "collect", ...SSH);
  expect(await expectRun(0, "plan", "--change", "change.yaml", "-o", "plan.json")).toMatch(/^Guarded/m);
}

async function installRules(...options: readonly string[]): Promise<void> {
  const rules = await expectRun(0, "init", "--sudoers", "ops", ...options);
  await site.on("n2", "cat >/etc/sudoers.d/ops", rules);
}

describe("A guarded plan", () => {
  it("changes no host without the second sudo rule, and is applied and rolled back with it", async () => {
    const install =
      "umask 77; mkdir -p /var/lib/pointsman; cd /var/lib/pointsman; cat >pointsman-host; chmod 700 pointsman-host";
    await site.on("n2", install, await expectRun(0, "init", "--host-program"));
    await installRules();
    await plan("{ hosts: [n2, n3], sysctls: { net.core.somaxconn: 999 } }");
    const untouched = await site.state();
    expect(await site.run(...APPLY)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("--sudoers ops --guarded"),
    });
    expect(await findChanges(site, untouched)).toEqual([]);

    await installRules("--guarded");
    const before = await site.state();
    await expectRun(0, ...APPLY);
    expect(await findChanges(site, before)).toContain("+ n2: net.core.somaxconn = 999");
    await expectRun(0, ...ROLLBACK);
    expect(await findChanges(site, before)).toEqual([]);
  });

  it("activates a NixOS system and makes it the boot default, and `rollback` undoes both", async () => {
    const systems = async () =>
      (await site.on("nix", "readlink -f /run/current-system /boot/standin-default-system")).split("\n");
    const before = await systems();
    await plan("{ hosts: nix, dns: { servers: [10.7.0.11] } }");
    const add = "NIX_REMOTE= nix-store --add /tmp/next";
    const idle = await site.on("nix", `cp -rL /run/current-system /tmp/next && ${add}`);
    const step =
      "dns.service\\tcontinue\\techo nameserver 10.7.0.11 >/etc/resolv.conf\\t: >/etc/resolv.conf\\n";
    const system = await site.on("nix", `printf '${step}' >>/tmp/next/network/steps && ${add}`);
    await expectRun(3, ...APPLY);
    // A system that leaves the resolver as it was is rolled back.
    await expectRun(4, ...APPLY, "--system", `nix=${idle}`);
    await expectRun(0, ...APPLY, "--system", `nix=${system}`);
    expect(await systems()).toEqual([system, system]);
    await expectRun(0, ...ROLLBACK);
    expect(await systems()).toEqual(before);
  });

  it("sets the DNS servers of ifupdown and networkd hosts, also for the next boot", async () => {
    await site.on(
      "nix",
      "systemd-run -q -p Type=forking dnsmasq -R --local=/#/ --host-record=new.lan,10.7.0.77",
    );
    await site.on("n1", "rm /etc/resolv.conf; cp /run/resolv.conf /etc");
    await site.on(
      "n3",
      "systemctl -q enable --now systemd-resolved; ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf",
    );
    await plan("{ hosts: [n1, n3], dns: { servers: [10.7.0.14], search: [lan] } }");
    await expectRun(0, ...APPLY, "--sync");
    for (const host of ["n1", "n3"]) {
      const resolve = () => site.on(host, "getent hosts new");
      expect(await resolve()).toContain("10.7.0.77");
      await site.reboot([host]);
      await expect.poll(resolve, { timeout: 60_000, interval: 1000 }).toContain("10.7.0.77");
      await site.on(host, `systemctl start ${host === "n1" ? "k3s" : "k3s-agent"}`);
    }
  });

  it("switches a networkd host to DHCP, and then makes its lease static", async () => {
    await site.on(
      "nix",
      "systemd-run -q -p Type=forking dnsmasq -p 0 -x /run/dhcp.pid --no-ping -F 10.7.0.13,10.7.0.13,1h -O 3,10.7.0.1 -O 6,10.7.0.14",
    );
    for (const isOn of [true, false]) {
      await plan(`{ hosts: n3, dhcp: ${isOn} }`);
      await expectRun(0, ...APPLY, "--sync");
      expect(await site.on("n3", `ip -4 addr show eth0 ${isOn ? "dynamic" : "permanent"}`)).toContain(
        "10.7.0.13/24",
      );
      expect(await site.on("n3", "ip route show default")).toContain("via 10.7.0.1 ");
    }
  });
});
