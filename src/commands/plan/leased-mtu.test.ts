import { expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { withRules } from "../../../test/builders/firewall-builder.js";
import { writeSite } from "../../../test/builders/written-site.js";

/** Plans a change of host `a`, whose lease has set MTU 1450. */
async function plan(change: string, more = ""): Promise<string> {
  const a = {
    links: { eth0: { on: "lan", addresses: ["10.0.0.2/24"], mtu: 1450 } },
    routes: ["default via 10.0.0.1 proto dhcp metric 100"],
  };
  const gw = { links: { lan: { on: "lan", addresses: ["10.0.0.1/24"], mtu: 1450 } } };
  const state = [...renderSnapshot(withRules({ a, gw }, {}))];
  const { run } = writeSite({
    ...Object.fromEntries(state.map(([path, text]) => [`state/${path}`, text])),
    "a/etc/netplan/50.yaml": `network:\n  version: 2\n  ethernets:\n    eth0:\n      dhcp4: true\n${more}`,
    "change.yaml": `version: 1\nchanges:\n  - { hosts: a, link: eth0, ${change} }\n`,
    "pointsman.yaml": `version: 1
name: cloud
hosts:
  a: { os: ubuntu, configuration: [{ netplan: a/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }] }
`,
  });
  const target = change === "" ? "--from . --to ." : "--change change.yaml";
  const { stdout, stderr } = await run(`plan --fleet pointsman.yaml --snapshot state ${target}`);
  return (stdout + stderr).replace(/\s+/g, " ");
}

it("takes the MTU of a leased NIC for that of its lease", async () => {
  expect(await plan("")).toMatch(/^Nothing to do/);
});

it("reports that MTU as a difference if the files refuse the lease's", async () => {
  expect(await plan("", "      dhcp4-overrides: { use-mtu: false }\n")).toContain("mtu 1450 dev eth0");
});

it("starts a change of the MTU from that of the lease", async () => {
  expect(await plan("mtu: 1400")).toContain("1450 -> 1400");
});

it("does not lose that MTU unseen when the address becomes static", async () => {
  expect(await plan("dhcp: false")).toContain("New warning: eth0 on a has MTU 1500");
});
