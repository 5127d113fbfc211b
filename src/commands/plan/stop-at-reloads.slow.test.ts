import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { hostId, type Result } from "#model/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive, loadLive, openWholeNetwork } from "#workspace/index.js";
import { type Files, withFiles } from "../../../test/builders/plan-files.js";
import { snapshotFiles } from "../../../test/cli/snapshot-files.js";
import { planOpened } from "./plan.js";
import type { PlanChoices } from "./plan-request.js";

/** The files of `h1`, which has 10.0.0.1/24 and a default route via 10.0.0.3, with room for more lines. */
const FORMATS = {
  netplan: {
    entry: "os: ubuntu, configuration: [{ netplan: h1/netplan }]",
    path: "h1/netplan/50.yaml",
    text: "network:\n  ethernets:\n    e0:\n      addresses: [10.0.0.1/24]\n      routes:\n        - { to: default, via: 10.0.0.3 }\n",
    route: (to: string) => `        - { to: "${to}", via: 10.0.0.3 }\n`,
  },
  networkd: {
    entry: "os: debian, configuration: [{ networkd: h1/network }]",
    path: "h1/network/10.network",
    text: "[Match]\nName=e0\n[Network]\nAddress=10.0.0.1/24\nGateway=10.0.0.3\n",
    route: (to: string) => `[Route]\nDestination=${to}\nGateway=10.0.0.3\n`,
  },
  uci: {
    entry: "os: openwrt, configuration: [{ uci: h1/network }]",
    path: "h1/network",
    text: "config interface lan\n option device e0\n option proto static\n option ipaddr 10.0.0.1/24\n option gateway 10.0.0.3\n",
    route: (to: string) =>
      `config route\n option interface lan\n option target ${to}\n option gateway 10.0.0.3\n`,
  },
  ifupdown: {
    entry: "os: debian, configuration: [{ ifupdown: h1/interfaces }]",
    path: "h1/interfaces",
    text: "auto e0\niface e0 inet static\n address 10.0.0.1/24\n gateway 10.0.0.3\n",
    route: (to: string) => ` up ip route add ${to} via 10.0.0.3\n`,
  },
} as const;

interface Format {
  readonly entry: string;
  readonly path: string;
  readonly text: string;
  readonly route: (to: string) => string;
}

const PLANNED = "10.9.0.0/24";
const UNLOADED = "10.8.0.0/24";
const NAME = "configuration-not-in-force:h1:route:10.8.0.0/24-via-10.0.0.3-dev-e0";

function siteOf({ entry, path, text }: Format, before: string, after: string): Files {
  const state = Object.entries(snapshotFiles()).map(([name, content]) => [`state/${name}`, content]);
  return {
    ...Object.fromEntries(state),
    "pointsman.yaml": `version: 1
name: site
hosts:
  h1: { ${entry} }
  h2: { os: debian }
  r1: { role: router, os: debian }
segments:
  main: { ports: [{ host: h1, link: e0 }, { host: h2, link: e0 }, { host: r1, link: e0 }] }
  far: { ports: [{ host: r1, link: e1 }] }
`,
    [`before/${path}`]: text + before,
    [`after/${path}`]: text + after,
  };
}

function orThrow<T>(result: Result<T, { readonly message: string }>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

function planLive(files: Files, choices: PlanChoices & { readonly load?: string } = {}): PlanResult {
  return withFiles(files, (folder) => {
    const open = (tree: string) =>
      orThrow(
        openWholeNetwork({
          kind: "fleet",
          file: join(folder, "pointsman.yaml"),
          tree: join(folder, tree),
          nix: "never",
        }),
      );
    const state = join(folder, "state");
    const ends =
      choices.load === undefined
        ? changeLive(state, changeBetween(open("before"), open("after")))
        : loadLive(state, changeBetween(open("before"), open("before")), [hostId(choices.load)]);
    return orThrow(planOpened(orThrow(ends), choices));
  });
}

/** Plans a route beside these lines, which are in the files on both sides. */
function planBeside(format: Format, lines: string, choices: PlanChoices = {}): PlanResult {
  const route = format.route(PLANNED);
  return planLive(siteOf(format, lines, route + lines), choices);
}

function findingsOf({ outcome }: PlanResult): readonly string[] {
  return outcome.kind === "refused"
    ? outcome.findings.map(({ message, source }) => `${source?.line}: ${message}`)
    : [];
}

describe("A plan that reloads config files", () => {
  const reloaded = [FORMATS.netplan, FORMATS.networkd, FORMATS.uci];

  it.each(reloaded)("is proved if $path has nothing that is not active", (format) => {
    expect(planBeside(format, "").outcome.kind).toBe("proved");
  });

  it.each(reloaded)("is refused, with the line, if $path has a route that is not active", (format) => {
    expect(findingsOf(planBeside(format, format.route(UNLOADED)))).toEqual([
      expect.stringMatching(/^\d+: .*the route `10\.8\.0\.0\/24 via 10\.0\.0\.3 dev e0`/),
    ]);
  });

  it.each([
    [FORMATS.netplan, "      nameservers: { addresses: [10.0.0.53] }\n"],
    [FORMATS.networkd, "[Network]\nDNS=10.0.0.53\n"],
    [{ ...FORMATS.uci, text: `${FORMATS.uci.text} list dns 10.0.0.53\n` }, ""],
  ])("is refused for a DNS server that a generated resolv.conf lacks: %#", (format, lines) => {
    const planWith = (isGenerated: boolean, server: string): PlanResult =>
      planLive({
        ...siteOf(format, lines, format.route(PLANNED) + lines),
        "state/hosts/h1/resolver.json": JSON.stringify({ isGenerated, text: `nameserver ${server}\n` }),
      });
    const refused = planWith(true, "10.0.0.3");
    expect(findingsOf(refused)).toEqual([expect.stringMatching(/^\d+: .*the DNS server `10\.0\.0\.53`/)]);
    expect(refused.outcome).toMatchObject({ findings: [{ wayOut: expect.stringContaining("--refresh") }] });
    const twins = [planWith(true, "10.0.0.53"), planWith(false, "10.0.0.3"), planWith(true, "127.0.0.53")];
    expect(twins.map(({ outcome }) => outcome.kind)).toEqual(["proved", "proved", "proved"]);
  });

  const VPN = "wg0";
  it.each<[string, string, string, string?]>([
    ["Domains=~corp", "10.0.0.3", "proved"],
    ["Domains=lan ~corp", "10.0.0.3", "proved"],
    ["Domains=corp", "10.0.0.3", "refused"],
    ["Domains=~.", "10.0.0.3", "refused"],
    ["", "10.64.0.1", "proved", VPN],
    ["DNS=10.0.0.3", "10.0.0.3", "refused", VPN],
  ])("with a DNS server and %j, beside a resolv.conf with only %s, is %s", (line, used, result, link) => {
    const lines = `[Network]\nDNS=10.0.0.53\n${line}\n`;
    const files = siteOf(FORMATS.networkd, lines, FORMATS.networkd.route(PLANNED) + lines);
    const links = JSON.parse(files["state/hosts/h1/addr.json"] ?? "");
    const tunnel = { ifindex: 9, ifname: link, flags: ["UP", "LOWER_UP"], mtu: 1420, addr_info: [] };
    const { outcome } = planLive({
      ...files,
      "state/hosts/h1/addr.json": JSON.stringify(link ? [...links, tunnel] : links),
      "state/hosts/h1/resolver.json": JSON.stringify({ isGenerated: true, text: `nameserver ${used}\n` }),
    });
    expect(outcome.kind).toBe(result);
  });

  it.each([
    ["[Address]\nAddress=10.7.0.1/24\n", "the address `10.7.0.1/24"],
    ["[Route]\nDestination=10.8.0.0/24\nType=blackhole\n", "the route `blackhole 10.8.0.0/24"],
    ["[Route]\nDestination=10.8.0.0/24\nGateway=10.0.0.3\nTable=100\n", "table 100"],
    ["[RoutingPolicyRule]\nFrom=10.0.0.1/32\nTable=100\nPriority=100\n", "the rule `from 10.0.0.1/32"],
    ["[Route]\nGateway=10.0.0.3\nMetric=300\n", "metric 300"],
    ["[Link]\nMTUBytes=1400\n", "MTU 1400 on `e0`"],
  ])("is refused for %j", (lines, named) => {
    expect(findingsOf(planBeside(FORMATS.networkd, lines))).toEqual([expect.stringContaining(named)]);
  });

  it("is refused for an interface that was never created", () => {
    const vlan = "  vlans:\n    v7: { id: 7, link: e0 }\n";
    expect(findingsOf(planBeside(FORMATS.netplan, vlan))).toContainEqual(
      expect.stringContaining("the interface `v7`"),
    );
  });

  it("is refused for an interface that is up, but disabled in its file", () => {
    const planWith = (disabled: number): PlanResult => {
      const wan = `config interface wan\n option device e1\n option proto static\n option ipaddr 10.7.0.1/24\n option disabled ${disabled}\n`;
      const site = siteOf(FORMATS.uci, wan, FORMATS.uci.route(PLANNED) + wan);
      const address = { family: "inet", local: "10.7.0.1", prefixlen: 24, scope: "global" };
      const link = {
        ifname: "e1",
        flags: ["UP", "LOWER_UP"],
        mtu: 1500,
        link_type: "ether",
        addr_info: [address],
      };
      const route = { dst: "10.7.0.0/24", dev: "e1", protocol: "kernel", scope: "link", prefsrc: "10.7.0.1" };
      const add = (path: string, entry: object): Files => ({
        [path]: JSON.stringify([...JSON.parse(site[path] ?? ""), entry]),
      });
      return planLive({
        ...site,
        "pointsman.yaml": `${site["pointsman.yaml"]}  wan: { ports: [{ host: h1, link: e1 }] }\n`,
        ...add("state/hosts/h1/addr.json", link),
        ...add("state/hosts/h1/route.json", route),
      });
    };
    expect(findingsOf(planWith(1))).toEqual([expect.stringMatching(/`e1` down/)]);
    expect(planWith(0).outcome.kind).toBe("proved");
  });

  it("ignores the settings of a NIC that the host does not have", () => {
    expect(planBeside(FORMATS.netplan, "    usb0: { addresses: [10.7.0.1/24] }\n").outcome.kind).toBe(
      "proved",
    );
  });

  describe.each([".nmconnection", ""])("with profiles whose names end in %j", (ending) => {
    const keyfiles: Format = {
      entry: "os: debian, configuration: [{ networkmanager: h1/profiles }]",
      path: `h1/profiles/lan${ending}`,
      text: "[connection]\ntype=ethernet\ninterface-name=e0\n[ipv4]\nmethod=manual\naddress1=10.0.0.1/24,10.0.0.3\nroute-metric=0\n",
      route: (to) => `route${to === PLANNED ? 1 : 2}=${to},10.0.0.3\n`,
    };
    const unloaded = keyfiles.route(UNLOADED);
    const bridgeIn = (tree: string): Files => ({
      [`${tree}/h1/profiles/br7${ending}`]:
        "[connection]\ntype=bridge\ninterface-name=br7\n[bridge]\nstp=false\n[ipv4]\nmethod=manual\naddress1=10.7.0.1/24\n",
    });

    it("is refused for a line of a profile that it writes", () => {
      expect(findingsOf(planBeside(keyfiles, unloaded))).toEqual([expect.stringContaining(UNLOADED)]);
    });

    it("is proved beside a line of an active profile that it does not write", () => {
      expect(planLive({ ...siteOf(keyfiles, unloaded, unloaded), ...bridgeIn("after") }).outcome.kind).toBe(
        "proved",
      );
    });

    it("is refused for a profile that the reload would start", () => {
      const site = {
        ...siteOf(keyfiles, "", keyfiles.route(PLANNED)),
        ...bridgeIn("before"),
        ...bridgeIn("after"),
      };
      expect(findingsOf(planLive(site))).toContainEqual(expect.stringContaining("the interface `br7`"));
    });
  });

  it("is proved under ifupdown, which a proved step does not reload", () => {
    expect(planBeside(FORMATS.ifupdown, FORMATS.ifupdown.route(UNLOADED)).outcome.kind).toBe("proved");
  });

  it("is refused under ifupdown if a guarded step reloads it", () => {
    const line = FORMATS.ifupdown.route(UNLOADED);
    const site = siteOf(FORMATS.ifupdown, line, `${line} post-up /usr/local/bin/tune\n`);
    expect(findingsOf(planLive(site, { guarded: true }))).toEqual([expect.stringContaining(UNLOADED)]);
  });

  it("names what a guarded reload may remove because it is in no file", () => {
    const site = siteOf(FORMATS.netplan, "", "      nameservers: { addresses: [10.0.0.3] }\n");
    const rule = { priority: 100, src: "10.0.0.1", table: "100" };
    const rules = JSON.stringify([...JSON.parse(site["state/hosts/h1/rule.json"] ?? ""), rule]);
    const caveatsOf = (files: Files) => planLive(files, { guarded: true }).file?.caveats;
    const named = expect.objectContaining({ message: expect.stringContaining("from 10.0.0.1/32") });
    expect(caveatsOf({ ...site, "state/hosts/h1/rule.json": rules })).toContainEqual(named);
    expect(caveatsOf(site)).not.toContainEqual(named);
  });

  it("names the setting in the plan file if the refusal is accepted", () => {
    const { file } = planBeside(FORMATS.netplan, FORMATS.netplan.route(UNLOADED), {
      accepted: [NAME],
    });
    expect(file?.caveats).toContainEqual({ kind: "request", message: expect.stringContaining(UNLOADED) });
  });

  it("passes with the name of that setting's objection, and lists it", () => {
    const { netplan } = FORMATS;
    const accepted = planBeside(netplan, netplan.route(UNLOADED)).objections.map(({ name }) => name);
    expect(accepted).toEqual([NAME]);
    const { file } = planBeside(netplan, netplan.route(UNLOADED), { accepted });
    expect(file?.waived).toEqual([{ name: accepted[0], why: expect.stringContaining(UNLOADED) }]);
  });

  it("does not pass with that name once another line turns up, or the line gets another value", () => {
    const { netplan } = FORMATS;
    const other = netplan.route("10.7.0.0/24");
    for (const lines of [other, netplan.route(UNLOADED) + other])
      expect(findingsOf(planBeside(netplan, lines, { accepted: [NAME] }))).toEqual([
        expect.stringContaining("10.7.0.0/24"),
      ]);
  });

  it("is proved if it removes the line, and says what a rollback does", () => {
    const { netplan } = FORMATS;
    const { file } = planLive(siteOf(netplan, netplan.route(UNLOADED), netplan.route(PLANNED)));
    expect(file?.caveats).toContainEqual({ kind: "way-back", message: expect.stringContaining(UNLOADED) });
  });
});

describe("Files that ask for DHCP", () => {
  const LEASING = { ...FORMATS.networkd, text: "[Match]\nName=e0\n[Network]\nDHCP=ipv4\n" };

  /** The live default route has this protocol. */
  function siteWith(format: Format, protocol: string): Files {
    const site = siteOf(format, "", format.route(PLANNED));
    const path = "state/hosts/h1/route.json";
    const routes: readonly { readonly dst: string }[] = JSON.parse(site[path] ?? "");
    const signed = routes.map((route) => (route.dst === "default" ? { ...route, protocol } : route));
    return { ...site, [path]: JSON.stringify(signed) };
  }

  it("are not reloaded while the daemon still has static settings", () => {
    expect(findingsOf(planLive(siteWith(LEASING, "static")))).toEqual([
      expect.stringMatching(/^4: .*DHCP on `e0`/),
    ]);
    expect(() => planLive(siteWith(LEASING, "static"), { load: "h1" })).toThrow("cannot prove");
  });

  it.each([
    ["the host has its lease", LEASING, "dhcp"],
    ["they set the gateway themselves", { ...LEASING, text: `${LEASING.text}Gateway=10.0.0.3\n` }, "static"],
    [
      "netifd has the lease",
      { ...FORMATS.uci, text: "config interface lan\n option device e0\n option proto dhcp\n" },
      "static",
    ],
  ])("are reloaded if %s", (_, format, protocol) => {
    expect(planLive(siteWith(format, protocol)).outcome.kind).toBe("proved");
  });
});

describe("`plan --load`", () => {
  it.each(Object.values(FORMATS))("plans the route that $path has, and keeps the file's text", (format) => {
    const { file } = planLive(siteOf(format, format.route(PLANNED), ""), { load: "h1" });
    expect(file?.result).toBe("proved");
    expect(
      file?.phases.flatMap(({ steps }) =>
        steps.flatMap(({ operations }) => operations.map(({ command }) => command)),
      ),
    ).toEqual([expect.stringMatching(/^ip route add 10\.9\.0\.0\/24 via 10\.0\.0\.3/)]);
    expect(file?.files.map(({ path, before, after }) => [path, before === after])).toEqual([
      [format.path, true],
    ]);
  });

  it("moves the address of a NIC to the bridge that the files put it in", () => {
    const text = `network:
  ethernets: { e0: {} }
  bridges: { br0: { interfaces: [e0], addresses: [10.0.0.1/24], routes: [{ to: default, via: 10.0.0.3 }] } }
`;
    const {
      outcome,
      change: { after },
    } = planLive(siteOf({ ...FORMATS.netplan, text }, "", ""), { load: "h1" });
    expect(outcome.kind).toBe("proved");
    expect(after.snapshot.hosts.get(hostId("h1"))?.addresses.map(({ link }) => link)).toEqual(["lo", "br0"]);
  });

  it("names an address that stays although the files have another one", () => {
    const text = FORMATS.networkd.text.replace("10.0.0.1/", "10.0.0.9/");
    const { caveats } = planLive(siteOf({ ...FORMATS.networkd, text }, "", ""), { load: "h1" });
    expect(caveats).toContainEqual({ kind: "request", message: expect.stringContaining("10.0.0.1/24") });
  });

  it("refuses a line that would break traffic", () => {
    const capture = "[Route]\nDestination=10.0.0.2/32\nType=blackhole\n";
    expect(planLive(siteOf(FORMATS.networkd, capture, ""), { load: "h1" }).outcome.kind).toBe("refused");
  });

  it("has nothing to do for a host that is as its files say", () => {
    expect(planLive(siteOf(FORMATS.netplan, "", ""), { load: "h1" }).outcome.kind).toBe("nothing-to-do");
  });
});
