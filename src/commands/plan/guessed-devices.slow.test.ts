import { expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { eth0, planSite } from "../../../test/builders/loss-site.js";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";

/** `vpn` is what `init` writes for the next hop of a static route. */
const SITE = {
  "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: debian, configuration: [{ ifupdown: a/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
  vpn: { role: router, device: { links: { lan: [10.0.0.2/24], wan: [] }, routes: { default: 10.0.0.1, 10.90.0.0/16: wan } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: gw, link: lan }, { host: vpn, link: lan }] }
`,
  "a/interfaces": "auto eth0\niface eth0 inet static\n address 10.0.0.9/24\n gateway 10.0.0.1\n",
};

function lossesOf(files: Readonly<Record<string, string>>, entry: string): readonly string[] {
  const result = planChangeFile({ ...files, "change.yaml": `version: 1\nchanges: [{ ${entry} }]\n` });
  if (typeof result === "string") throw new Error(result);
  expect(result.outcome.kind).toBe("proved");
  return result.caveats.flatMap(({ packets, message }) => (packets ? message : []));
}

it.each([
  ["gateway: 10.0.0.2", [expect.stringMatching(/to the internet may be lost: it will go to `vpn`/)]],
  ["routes: { add: [10.91.0.0/16 via 10.0.0.2] }", []],
  ["routes: { add: [10.90.0.0/16 via 10.0.0.2] }", []],
])("A VPN box's own gateway neither refuses nor proves `%s`", (entry, losses) => {
  expect(lossesOf(SITE, `hosts: a, ${entry}`)).toEqual(losses);
});

it("A box that is only known as the next hop of one network neither refuses nor proves a default route", () => {
  const fleet = SITE["pointsman.yaml"].replace("default: 10.0.0.1, ", "");
  const change = "version: 1\nchanges: [{ hosts: a, gateway: 10.0.0.2 }]\n";
  const planFor = (text: string) =>
    planChangeFile({ ...SITE, "pointsman.yaml": text, "change.yaml": change });
  expect(planFor(fleet)).toMatchObject({
    outcome: { kind: "proved" },
    caveats: expect.arrayContaining([
      expect.objectContaining({ notCovered: expect.stringContaining("internet") }),
    ]),
  });
  expect(planFor(fleet.replace("16: wan }", "$&, forwards: false"))).toMatchObject({
    outcome: { kind: "refused" },
  });
});

it.each([
  ["remove: [10.8.0.254]", true],
  ["add: [10.8.0.9/24]", false],
])("Machines may use any address of their router as a gateway: `%s` says so: %s", (edit, isSaid) => {
  const lan =
    "auto lan\niface lan inet static\n address 10.8.0.1/24\niface lan inet static\n address 10.8.0.254/24\n";
  const files = {
    "pointsman.yaml": SITE["pointsman.yaml"].replace(
      "os: debian,",
      "$& role: router, sysctls: { net.ipv4.ip_forward: 1 },",
    ),
    "a/interfaces": SITE["a/interfaces"] + lan,
  };
  const losses = lossesOf(files, `hosts: a, link: lan, addresses: { ${edit} }`);
  expect(losses.some((message) => message.includes("use `10.8.0.254` as their gateway"))).toBe(isSaid);
});

const takenBy = ({ caveats }: PlanResult): readonly string[] =>
  caveats.flatMap(({ uses = [] }) => uses).map(({ effect, name }) => `${effect} ${name}`);

it.each([
  ["dnsmasq.conf", "dhcp-range=10.0.0.100,10.0.0.199,255.255.255.0,12h", ["takes-over 10.0.0.160"]],
  ["dnsmasq.conf", "dhcp-range=10.0.0.100,10.0.0.159,12h", []],
  ["dnsmasq.conf", "dhcp-range=10.0.0.0,static", []],
  [
    "dhcp/dhcpd.conf",
    "subnet 10.0.0.0 netmask 255.255.255.0 { range 10.0.0.100 10.0.0.199; }",
    ["takes-over 10.0.0.160"],
  ],
  ["kea/kea-dhcp4.conf", '{ "pools": [{ "pool": "10.0.0.128/26" }] }', ["takes-over 10.0.0.160"]],
])("A new static address beside /etc/%s with `%s` gives %j", (path, text, taken) => {
  const spare = eth0("iface eth0 inet static;address 10.0.0.160/24");
  expect(takenBy(planSite(eth0(), spare, { files: [{ [`b/etc/${path}`]: `${text}\n` }] }))).toEqual(taken);
});
