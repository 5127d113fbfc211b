import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const INTERFACES = "source /etc/network/interfaces.d/*\n";
const STATIC = "auto eth0\niface eth0 inet static\n address 10.0.0.3/24\n gateway 10.0.0.1\n";

it("keeps a host whose address is in dhcpcd.conf, as unknown and without false errors", async () => {
  const { run, check } = writeSite({
    "pi/etc/network/interfaces": INTERFACES,
    "pi/etc/rancher/k3s/config.yaml": "node-ip: 10.0.0.2\n",
    "pi/etc/dhcpcd.conf": "interface eth0\nstatic ip_address=10.0.0.2/24\nstatic routers=10.0.0.1\n",
    "b/etc/network/interfaces": STATIC,
    "c.yaml": "version: 1\nchanges:\n  - { hosts: b, prefix: 25 }\n",
  });
  expect((await run("init")).stdout).toMatch(/Found 2 hosts.*pi\/etc\/dhcpcd\.conf/s);
  const findings = (await check()).join("\n");
  expect(findings).toMatch(/^note unmodelled pi: `dhcpcd.conf`/m);
  expect(findings).not.toMatch(/^error/m);
  expect(JSON.parse((await run("trace pi 10.0.0.3 --json")).stdout).verdict).toBe("unknown");
  expect((await run("plan --change c.yaml")).stdout).toMatch(/^(?:Unknown|Proved:.*Not covered).*dhcpcd/s);
});

it("says nothing of a dhcpcd.conf that sets no address", async () => {
  const { run, check } = writeSite({ "b/etc/network/interfaces": STATIC, "b/etc/dhcpcd.conf": "duid\n" });
  expect((await run("init")).stdout).not.toContain("dhcpcd");
  expect(await check()).toEqual([]);
});

it("names the ifcfg file of a host that has no other", async () => {
  const { run } = writeSite({ "c/etc/sysconfig/network-scripts/ifcfg-eth0": "IPADDR=10.0.0.4\n" });
  expect((await run("init")).stderr).toContain("c/etc/sysconfig/network-scripts/ifcfg-eth0");
});
