import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const FLEET = `version: 1
name: site
hosts:
  a: { role: node, os: debian, configuration: [{ ifupdown: a/etc/network/interfaces }] }
  b: { role: node, os: debian, configuration: [{ ifupdown: b/etc/network/interfaces }] }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] }
`;
const SCRIPT = "  post-up /usr/local/bin/routes\n";

function site(line: string, accept = "", others: Readonly<Record<string, string>> = {}) {
  const stanza = (last: number): string => `auto eth0\niface eth0 inet static\n  address 10.0.0.${last}/24\n`;
  return writeSite({
    "pointsman.yaml": FLEET + accept,
    "a/etc/network/interfaces": stanza(1) + line,
    "b/etc/network/interfaces": stanza(2),
    ...others,
  });
}

it("`check` exits 8 if a host has no result, and JUnit shows it", async () => {
  const { run } = site(SCRIPT);
  expect(await run("check")).toMatchObject({ code: 8, stdout: expect.stringContaining("[no-result:a]") });
  expect((await run("check --format junit")).stdout).toMatch(/errors="1".*name="no-result:a"><error /s);
});

it.each([
  [0, "all hosts have a result", "", ""],
  [0, "the fleet file accepts the host", SCRIPT, "accept: [no-result:a]\n"],
  [8, "the fleet file accepts another host", SCRIPT, "accept: [no-result:b]\n"],
])("`check` exits %i if %s", async (code, _, line, accept) => {
  expect(await site(line, accept).run("check")).toMatchObject({ code });
});

/** A snapshot in which `a` has these files besides its addresses, and `b` has only its addresses and routes. */
function checkPartial(ofA: Readonly<Record<string, readonly unknown[]>>, line = "") {
  const addresses = (last: number): string =>
    JSON.stringify([
      {
        ifindex: 2,
        ifname: "eth0",
        flags: ["UP", "LOWER_UP"],
        mtu: 1500,
        link_type: "ether",
        address: `02:00:00:00:00:0${last}`,
        addr_info: [{ family: "inet", local: `10.0.0.${last}`, prefixlen: 24, scope: "global" }],
      },
    ]);
  const own = Object.entries(ofA).map(([file, list]) => [`live/hosts/a/${file}.json`, JSON.stringify(list)]);
  return site(line, "", {
    "live/wiring.json": '{"segments": {}}',
    "live/hosts/a/addr.json": addresses(1),
    "live/hosts/b/addr.json": addresses(2),
    "live/hosts/b/route.json": JSON.stringify([SUBNET]),
    ...Object.fromEntries(own),
  }).run("check --snapshot live --fleet pointsman.yaml");
}

const SUBNET = { dst: "10.0.0.0/24", dev: "eth0", protocol: "kernel", scope: "link", flags: [] };

it.each([
  [0, "the files give the rest", { route: [SUBNET] }, ""],
  [
    3,
    "what was read loses packets",
    { route: [SUBNET, { dst: "10.0.0.2", gateway: "10.0.0.9", dev: "eth0", flags: [] }] },
    "",
  ],
  [8, "the files give no result either", { route: [SUBNET] }, SCRIPT],
  [8, "it shows a table to which no known rule leads", { route: [SUBNET, { ...SUBNET, table: "7" }] }, ""],
  [8, "it lacks a host's routes", {}, ""],
])("`check` of a partial snapshot exits %i if %s", async (code, _, files, line) => {
  const { stdout, ...ended } = await checkPartial(files, line);
  expect(ended, stdout).toMatchObject({ code });
  expect(stdout).toContain("Incomplete");
});
