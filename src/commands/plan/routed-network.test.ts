import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

/** Two hosts that `init` has found, with a gateway that is on-link. */
async function site(lengths: readonly [number, number], via = "10.0.0.3") {
  const netplan = (address: string): string =>
    `network:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address}]\n      routes:\n        - { to: default, via: 10.0.0.1, on-link: true }\n`;
  const made = writeSite({
    "a/etc/netplan/50.yaml": netplan(`10.0.0.2/${lengths[0]}`),
    "b/etc/netplan/50.yaml": netplan(`10.0.0.3/${lengths[1]}`),
    "b/etc/sysctl.d/90-forward.conf": "net.ipv4.ip_forward = 1\n",
    "c.yaml": `version: 1\nchanges:\n  - { hosts: a, link: eth0, routes: { add: [10.9.0.0/24 via ${via} onlink] } }\n`,
  });
  await made.run("init");
  return made;
}

it.each([
  ["names the guess for a route through a peer among /32 addresses", 32, "10.0.0.3", true],
  ["does not for one through their gateway", 32, "10.0.0.1", false],
  ["does not for one through a peer in the subnet", 24, "10.0.0.3", false],
])("plan %s", async (_, length, via, isNamed) => {
  const { stdout } = await (await site([length, length], via)).run("plan --change c.yaml");
  expect(stdout).toMatch(/^Proved/);
  expect(stdout.includes("the guessed segment of a")).toBe(isNamed);
});

it("check advises a direct route only if a host on the segment has a subnet", async () => {
  expect((await (await site([32, 32])).check()).join()).not.toContain("redirects-expected");
  expect((await (await site([32, 24])).check()).join()).toContain("redirects-expected");
});
