import { expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { renderScan } from "#formats/pins/index.js";
import { writeSite } from "../../../../test/builders/written-site.js";
import { open } from "../../../../test/rule-files/fleets.js";

const NO_LIMIT = { public: 0, overLimit: 0 };

/** Plans a change of `a` from a snapshot that has these files too. Its gateway has this prefix length. */
async function plan(entry: string, length: number, own: Readonly<Record<string, string>>) {
  const stanza = (last: number): string =>
    `auto eth0\niface eth0 inet static\n  address 10.7.0.${last}/24\n  gateway 10.7.0.1\n`;
  const files = {
    "pointsman.yaml": `version: 1
name: site
hosts:
  a: { os: debian, configuration: [{ ifupdown: a/etc/network/interfaces }] }
  b: { os: debian, configuration: [{ ifupdown: b/etc/network/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/${length}], wan: [] }, routes: { default: wan } } }
  vpn: { role: router, device: { links: { lan: [10.7.0.2/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: gw, link: lan }, { host: vpn, link: lan }] }
`,
    "a/etc/network/interfaces": stanza(11),
    "b/etc/network/interfaces": stanza(12),
  };
  const read = renderScan({ found: [], unread: [] });
  const state = [...renderSnapshot(open(files).network.snapshot)].filter(([path]) =>
    /^hosts\/[ab]\//.test(path),
  );
  const all = {
    "wiring.json": '{"segments": {}}',
    ...Object.fromEntries(state),
    "hosts/a/pins.json": read,
    "hosts/a/traffic.json": JSON.stringify({ connections: [], listeners: [], unlisted: NO_LIMIT }),
    "hosts/b/pins.json": read,
    ...own,
  };
  const { code, stdout, stderr } = await writeSite({
    ...files,
    ...Object.fromEntries(Object.entries(all).map(([path, text]) => [`live/${path}`, text])),
    "change.yaml": `version: 1\nchanges: [{ hosts: a, ${entry} }]\n`,
  }).run("plan --snapshot live --fleet pointsman.yaml --change change.yaml");
  return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
}

function unreadOn(host: string): Readonly<Record<string, string>> {
  return {
    [`hosts/${host}/pins.json`]: renderScan({ found: [], unread: [{ place: "/etc/fstab", why: "failed" }] }),
    [`hosts/${host}/traffic.json`]: JSON.stringify({
      connections: [],
      listeners: [],
      unlisted: { ...NO_LIMIT, unread: 3 },
    }),
  };
}

it.each([
  ["prefix: 16", 16, "a", false],
  ["prefix: 16", 24, "b", false],
  ["prefix: 16", 24, "a", true],
  ["routes: { add: [10.9.0.0/24 via 10.7.0.1] }", 24, "a", false],
  ["routes: { add: [10.9.0.0/24 via 10.7.0.2] }", 24, "a", true],
])(
  "`%s` behind a gateway with a /%i needs what was not read on `%s`: %s",
  async (entry, length, host, needs) => {
    const { code, text } = await plan(entry, length, unreadOn(host));
    const names = ["scan", "connections"].map((input) => text.includes(`--accept not-read:${input}:${host}`));
    expect([code, ...names], text).toEqual([needs ? 3 : 0, needs, needs]);
  },
);

it("A wider prefix does cut a connection into what it takes from the gateway", async () => {
  const port = { protocol: "tcp", number: 2049 };
  const connections = [{ direction: "out", client: "10.7.0.11", server: "10.7.5.5", port, count: 1 }];
  const own = { "hosts/a/traffic.json": JSON.stringify({ connections, listeners: [], unlisted: NO_LIMIT }) };
  expect(await plan("prefix: 16", 24, own)).toEqual({
    code: 3,
    text: expect.stringContaining("a-to-10.7.5.5"),
  });
  expect((await plan("prefix: 16", 16, own)).code).toBe(0);
});
