import { describe, expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const interfaces = (address: string, more = ""): string =>
  `auto eth0\niface eth0 inet static\n  address 10.0.0.${address}/24\n${more}`;
const host = (address: string): string => interfaces(address, "  gateway 10.0.0.1\n");
const router = (...routes: readonly string[]): string =>
  `${interfaces("1", routes.map((each) => `  up ip route add ${each}\n`).join(""))}auto eth1\niface eth1 inet static\n  address 203.0.113.10/29\n  gateway 203.0.113.9\n`;
const tunnel = (allowed: string): string =>
  `[Interface]\nAddress = 10.8.0.1/24\n[Peer]\nAllowedIPs = 10.8.0.3/32${allowed}\n`;
const dnsmasq = (more = "", server = "1"): string =>
  `dhcp-range=10.0.0.100,10.0.0.150,12h\ndhcp-option=6,10.0.0.${server}\n${more}`;

const [OFFSITE, UNUSED] = ["10.77.0.0/24 via 10.0.0.5", "10.78.0.0/24 via 10.0.0.5"];
const [GW, VPN, TUNNEL] = [
  "gw/etc/network/interfaces",
  "vpn/etc/network/interfaces",
  "vpn/etc/wireguard/wg0.conf",
];
const [DNSMASQ, EXPORTS] = ["gw/etc/dnsmasq.conf", "nas/etc/exports"];

const NOW: Readonly<Record<string, string>> = {
  [GW]: router(OFFSITE),
  [DNSMASQ]: dnsmasq(),
  "gw/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\n",
  [VPN]: host("5"),
  [TUNNEL]: tunnel(", 10.77.0.0/24, 10.79.0.0/24"),
  "vpn/etc/sysctl.d/50.conf": "net.ipv4.ip_forward=1\n",
  "vpn/etc/fstab": "10.0.0.20:/tank/a /mnt nfs4 defaults 0 0\n",
  "nas/etc/network/interfaces": host("20"),
  "nas/etc/cron.d/offsite": "30 2 * * * root rsync -a /tank/ backup@10.77.0.10:/srv/\n",
  [EXPORTS]: "/tank/a 10.0.0.0/24(rw)\n/tank/b 10.0.0.0/25(ro)\n",
};

const FLEET = `version: 1
name: t
hosts:
  gw: { role: router, os: debian, configuration: [{ ifupdown: ${GW} }, { dnsmasq: ${DNSMASQ} }] }
  vpn: { os: debian, configuration: [{ ifupdown: ${VPN} }] }
  nas: { os: debian, macs: { eth0: "52:54:00:00:00:20" }, configuration: [{ ifupdown: nas/etc/network/interfaces }] }
  isp: { role: router, device: { links: { lan: [203.0.113.9/29], up: [] }, routes: { default: up } } }
segments:
  lan: { ports: [{ host: gw, link: eth0 }, { host: vpn, link: eth0 }, { host: nas, link: eth0 }] }
  wan: { ports: [{ host: gw, link: eth1 }, { host: isp, link: lan }] }
`;

function open(edits: typeof NOW, start: typeof NOW = {}) {
  const under = (folder: string, files: typeof NOW) =>
    Object.entries({ ...NOW, ...start, ...files }).map(([path, text]) => [`${folder}/${path}`, text]);
  const { run } = writeSite({
    "pointsman.yaml": FLEET,
    "exports.yaml": `version: 1\nchanges:\n  - { hosts: nas, files: [{ from: next/${EXPORTS}, to: /etc/exports }], activate: exportfs -ra }\n`,
    ...Object.fromEntries([...under("now", {}), ...under("next", edits)]),
  });
  return {
    plan: async (more = "", target = "--to next") => {
      const { code, stdout, stderr } = await run(
        `plan --fleet pointsman.yaml --from now ${target} ${more}`.trim(),
      );
      return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
    },
    check: async (): Promise<readonly string[]> =>
      JSON.parse((await run("check --fleet pointsman.yaml --tree next --json")).stdout).findings.map(
        ({ severity, rule }: Record<string, string>) => `${severity} ${rule}`,
      ),
  };
}

describe("a harm that the fleet's own packets do not show", () => {
  it.each<[string, string, typeof NOW, typeof NOW]>([
    [
      "a lost route into a tunnel",
      "nas-to-10.77.0.10",
      { [GW]: router() },
      { "nas/etc/network/interfaces": `${host("20")}  up ip route add ${OFFSITE}\n` },
    ],
    [
      "a next hop that moves alone",
      "next-hop:10.0.0.5",
      { [VPN]: host("6") },
      { [VPN]: host("6"), [GW]: router("10.77.0.0/24 via 10.0.0.6") },
    ],
    [
      "a network that leaves `AllowedIPs`",
      "nas-to-10.77.0.10",
      { [TUNNEL]: tunnel(", 10.79.0.0/24") },
      { [TUNNEL]: tunnel(", 10.77.0.0/24") },
    ],
    [
      "a reservation of a host's address",
      "reservation-over-static:vpn",
      { [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,tv,10.0.0.5\n") },
      { [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,vpn,10.0.0.5\n") },
    ],
  ])("stops %s, but not its twin", async (_, name, harmful, harmless) => {
    expect(await open(harmful).plan("--guarded")).toEqual({
      code: 3,
      text: expect.stringContaining(`--accept ${name}`),
    });
    expect(await open(harmless).plan("--guarded")).toEqual({
      code: 0,
      text: expect.not.stringContaining("No longer reachable: 10.77"),
    });
  });

  it.each([
    ["/tank/a 10.3.0.0/24(rw)\n/tank/b 10.0.0.0/25(ro)\n", true],
    ["/tank/a 10.0.0.5(rw)\n", false],
    ["/tank *.example.org(rw)\n", false],
  ])("knows whether the exports %j drop a client: %s", async (exports, isDropped) => {
    const { code, text } = await open({ [EXPORTS]: exports }).plan("", "--change exports.yaml");
    expect([code, text.includes("--accept export:nas:/tank/a")]).toEqual([isDropped ? 3 : 0, isDropped]);
  });

  it("lets a next hop go once that is accepted", async () => {
    const start = { [GW]: router(UNUSED) };
    const { plan } = open({ [VPN]: host("6") }, start);
    expect((await plan()).code).toBe(3);
    expect((await plan("--accept next-hop:10.0.0.5")).code).toBe(0);
  });

  it("does not call a name idle if another one covers the same loss", async () => {
    const both = (first: string, second: string): string =>
      `${host(first)}iface eth0 inet static\n  address 10.0.0.${second}/24\n`;
    const { plan } = open(
      { [VPN]: both("6", "5") },
      { [VPN]: both("5", "6"), [EXPORTS]: "/tank/a 10.0.0.5(rw)\n" },
    );
    const { code, text } = await plan("--accept 10.0.0.5 --accept vpn-to-10.0.0.20 --accept 10.0.0.9");
    expect([code, text.match(/--accept [\d.]+(?=`? has no effect)/g)]).toEqual([0, ["--accept 10.0.0.9"]]);
  });

  it("shows an accepted loss as such while another objection stands", async () => {
    const { code, text } = await open({ [EXPORTS]: "/tank/b 10.0.0.0/25(ro)\n" }).plan(
      "--accept export:nas:/tank/a",
    );
    expect([code, text]).toEqual([3, expect.stringContaining("Accepted: cuts off the mounts")]);
    expect(text).not.toContain("No longer reachable");
  });
});

describe("check", () => {
  it("finds a loop only for a network that no tunnel takes", async () => {
    expect(await open({}).check()).not.toContain("error loop");
    expect(await open({ [GW]: router(UNUSED) }).check()).toContain("error loop");
  });

  it.each([
    ["a8:23:fe:01:02:03,tv,10.0.0.20", ["error reservation-over-static"]],
    ["a8:23:fe:01:02:03,tv,10.0.0.5", ["warning reservation-over-static"]],
    ["52:54:00:00:00:20,storage,10.0.0.20", []],
    ["a8:23:fe:01:02:03,10.0.0.5", []],
  ])("rates the reservation %s", async (line, found) => {
    const findings = await open({ [DNSMASQ]: dnsmasq(`dhcp-host=${line}\n`) }).check();
    expect(findings.filter((each) => each.endsWith("over-static"))).toEqual(found);
  });
});

describe("an edit of dnsmasq alone", () => {
  it("is not called the same state", async () => {
    const { code, text } = await open({
      [DNSMASQ]: dnsmasq("dhcp-host=a8:23:fe:01:02:03,tv,10.0.0.41\n"),
    }).plan();
    expect([code, text]).toEqual([0, expect.stringMatching(/DHCP settings differ.*deploy them yourself/)]);
  });

  it("names an address that nobody has", async () => {
    expect((await open({ [DNSMASQ]: dnsmasq("", "11") }).plan()).text).toMatch(
      /Not covered: [^.]*10\.0\.0\.11/,
    );
    expect((await open({ [DNSMASQ]: dnsmasq("", "20") }).plan()).text).not.toContain("Not covered");
  });
});
