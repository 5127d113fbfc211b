import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { renderNoPlanText, renderPlanVerdict } from "#output/results/index.js";
import { listLostUses } from "#plan/file/index.js";
import { eth0, planSite, type Site, writeSite } from "../../../test/builders/loss-site.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { viewNoPlan } from "./view-no-plan.js";

const chain = (hook: string, rule: string): string =>
  `chain own { type filter hook ${hook} priority 0; ${rule}; }`;

function lostOf(result: PlanResult): readonly string[] {
  expect(result.outcome.kind).not.toBe("refused");
  return listLostUses(result).map(({ effect, name }) => `${effect} ${name}`);
}

function refusalOf(result: PlanResult): string {
  const { before, after } = result.change;
  const change = {
    before: before.snapshot,
    after: after.snapshot,
    configurations: after.configurations,
    placeOf: after.placeOf,
  };
  return renderNoPlanText(viewNoPlan({ fleet: "pointsman.yaml" }, result), undefined, { change }).replace(
    /\n +/g,
    " ",
  );
}

it.each([
  ["initial-cluster", []],
  ["etcd-servers", ["takes-over 10.0.0.9"]],
])("A host that moves to an address in a static pod's `--%s` gives %j", (flag, lost) => {
  const pod = `kind: Pod\nspec:\n  containers:\n    - command:\n        - --${flag}=https://10.0.0.9:2380\n`;
  const files = { "b/etc/kubernetes/manifests/etcd.yaml": pod };
  expect(lostOf(planSite(eth0(), eth0("", "10.0.0.9/24"), { files: [files, {}] }))).toEqual(lost);
});

describe("A DHCP reservation", () => {
  const MAC = "52:54:00:00:00:0a";
  const planBeside = (mac: string, after: string, more: Site["files"] = [{}]): PlanResult => {
    const server = { "b/etc/leases.conf": `dhcp-range=10.0.0.100,10.0.0.199\ndhcp-host=${mac},10.0.0.9\n` };
    const files: Files = writeSite(eth0(), after, { files: [{ ...server, ...more[0] }, more[1] ?? {}] });
    const fleet = (files["pointsman.yaml"] ?? "")
      .replace("b/etc/network/interfaces }", "$&, { dnsmasq: b/etc/leases.conf }")
      .replace("a: { os: debian,", `$& macs: { eth0: "${MAC}" },`);
    return planFiles({ ...files, "pointsman.yaml": fleet });
  };

  it.each([
    ["00:c0:b7:4a:77:31", ["takes-over 10.0.0.9"]],
    [MAC, []],
  ])("for %s, whose address a host moves to, gives %j", (mac, lost) => {
    expect(lostOf(planBeside(mac, eth0("", "10.0.0.9/24")))).toEqual(lost);
  });

  it.each([
    ["10.0.0.9", [{ effect: "takes-over", line: 2, place: expect.stringContaining("b/etc/leases.conf") }]],
    ["10.0.0.10", []],
  ])("beside the new virtual IP %s gives %j", (vip, lost) => {
    const holder = (addresses: string): Files => ({
      "a/etc/keepalived/keepalived.conf": `vrrp_instance web {\n interface eth0\n virtual_router_id 7\n virtual_ipaddress {\n${addresses}\n }\n}\n`,
    });
    const result = planBeside("00:c0:b7:4a:77:31", eth0(), [holder("10.0.0.8"), holder(`10.0.0.8\n${vip}`)]);
    expect(listLostUses(result)).toMatchObject(lost);
  });
});

it.each([
  ["mtu=9000", "mtu=9000", ["cuts-off a-141-br1-mtu"]],
  ["mtu=9000", "mtu=1500", []],
  ["mtu=1", "mtu=1", []],
])("If only a bridge's port gets MTU 1500, a guest that goes from %s to %s gives %j", (now, then, lost) => {
  const wire = (mtu: number): string =>
    eth0(`auto eth1;iface eth1 inet manual;mtu ${mtu};auto br1;iface br1 inet manual;bridge-ports eth1`);
  const guest = (mtu: string): Files => ({ "a/etc/pve/qemu-server/141.conf": `net0: bridge=br1,${mtu}\n` });
  expect(lostOf(planSite(wire(9000), wire(1500), { files: [guest(now), guest(then)] }))).toEqual(lost);
});

describe("A firewall rule", () => {
  const OBJECTS = {
    EndpointSlice: 'ports: [{ port: 5432 }]\nendpoints:\n  - addresses: ["10.20.0.22", "10.20.0.23"]\n',
    Endpoints: "subsets:\n  - addresses: [{ ip: 10.20.0.22 }]\n    ports: [{ port: 5432, protocol: TCP }]\n",
  };
  const planRule = (rule: string, files: Files): PlanResult =>
    planSite(eth0(), eth0(), {
      rules: ["", chain("output", `ip daddr 10.20.0.22 ${rule} drop`)],
      files: [files],
    });

  describe.each(Object.entries(OBJECTS))("beside an object of kind %s", (kind, body) => {
    it.each([
      ["tcp dport 5432", ["cuts-off any-to-10.20.0.22"]],
      ["tcp dport 5433", []],
      ["udp dport 5432", []],
    ])("that drops %s gives %j", (rule, lost) => {
      expect(lostOf(planRule(rule, { "manifests/db.yaml": `kind: ${kind}\n${body}` }))).toEqual(lost);
    });
  });

  it.each([
    ["a/etc/fstab", "10.20.0.22:/a /a nfs4 defaults", "tcp dport 2049", "tcp dport 445"],
    ["a/etc/fstab", "//10.20.0.22/a /a cifs guest", "tcp dport 445", "tcp dport 2049"],
    ["a/etc/fstab", "10.20.0.22:/a /a nfs port=2050", "meta l4proto { tcp, udp }", "tcp dport 2049"],
    ["a/etc/hosts", "10.20.0.22 nfs nas", "meta l4proto { tcp, udp }", "tcp dport 2049"],
    ["a/etc/chrony/chrony.conf", "server 10.20.0.22 iburst", "udp dport 123", "tcp dport 123"],
    ["a/etc/pve/storage.cfg", "iscsi: san\n portal 10.20.0.22", "tcp dport 3260", "tcp dport 2049"],
  ])("beside %s with %j cuts its server off if it drops %s, but not %s", (path, line, harmful, harmless) => {
    const placesOf = (rule: string) =>
      listLostUses(planRule(rule, { [path]: `${line}\n` })).map(({ place }) => place);
    expect([placesOf(harmful), placesOf(harmless)]).toEqual([[expect.stringContaining(path)], []]);
  });

  it.each([
    ["meta l4proto { tcp, udp }", ["cuts-off a-to-10.20.0.22"]],
    ["tcp dport 23", []],
  ])("that drops %s to a machine that is named without a port gives %j", (rule, lost) => {
    expect(lostOf(planRule(rule, { "a/etc/hosts": "10.20.0.22 db\n" }))).toEqual(lost);
  });
});

describe("The refusal of a lost route", () => {
  const route = (network: string): string => `up ip route add ${network} via 10.0.0.2;`;
  const planLoss = (site: Site): PlanResult => {
    const alone = "auto eth0;iface eth0 inet static;address 10.0.0.N/24;";
    return planSite(
      alone + route("10.50.1.0/24") + route("10.50.2.0/24"),
      alone + route("10.50.2.0/24"),
      site,
    );
  };
  const mount = (server: string): Site => ({ files: [{ "a/etc/fstab": `${server}:/a /a nfs\n` }] });

  it("first names the machine that a file names there", () => {
    expect(refusalOf(planLoss(mount("10.50.1.9")))).toMatch(
      /^Refused: .*\nNo longer reachable: 10\.50\.1\.9 \(\S*a\/etc\/fstab:1`?\); /,
    );
  });

  it("first names a connection there", () => {
    expect(refusalOf(planLoss({ connections: ["10.0.0.11 10.50.1.9 2049"] }))).toMatch(
      /^Refused: .*\nNo longer reachable: the traffic between a and 10\.50\.1\.9 /,
    );
  });

  it("only names the range if nothing is known to use it", () => {
    expect(refusalOf(planLoss(mount("10.50.2.9")))).toMatch(
      /^Refused: The change would [^\n]*\nNo longer reachable: 10\.50\.1\.0\/24 from a\./,
    );
  });
});

it("A cause that lies far from both ends of a flow names that flow", () => {
  const side = "auto eth1;iface eth1 inet static;address 10.50.1.1/24;up sysctl -w net.ipv4.ip_forward=1";
  const router = (way: string): Files => ({
    "b/etc/network/interfaces": `${eth0(`up ip route add 10.50.1.0/24 ${way}`).replaceAll(";", "\n").replace("N", "12")}\n`,
  });
  const result = planSite(eth0(side), eth0(side), {
    files: [router("via 10.0.0.11"), router("via 10.0.0.2")],
  });
  expect(refusalOf(result)).toMatch(/\nCause: b cannot reach 10\.50\.1\.1: /);
});

it("A verdict names a machine once, although it is lost in two ways", () => {
  const side = "auto eth1;iface eth1 inet static;address 10.9.0.N/24";
  const { file } = planSite(eth0(side), eth0(), { files: [{ "a/etc/hosts": "10.9.0.9 tape\n" }] });
  expect(file?.lostUses?.map(({ what }) => what)).toEqual(["10.9.0.9", "10.9.0.9"]);
  expect(
    file &&
      renderPlanVerdict(file)
        .split("\n")[1]
        ?.match(/10\.9\.0\.9/g),
  ).toHaveLength(1);
});

describe("A host whose new DNS server is a host of the fleet", () => {
  const resolver = (...servers: string[]): Files => ({
    "b/etc/resolv.conf": servers.map((server) => `nameserver ${server}\n`).join(""),
  });

  it.each<[string, Site, string[], string[]]>([
    ["does not listen", { listeners: [22] }, [], ["cuts-off b-dns-10.0.0.11"]],
    ["does not listen, beside another", { listeners: [22] }, ["10.0.0.1"], ["may-cut-off b-dns-10.0.0.11"]],
    ["listens", { listeners: [22], udpListeners: [53] }, [], []],
    ["has no known sockets", {}, [], []],
    ["drops queries", { rules: [chain("input", "udp dport 53 drop")] }, [], ["cuts-off b-dns-10.0.0.11"]],
    ["drops another port", { rules: [chain("input", "udp dport 54 drop")] }, [], []],
  ])("that %s", (_, site, others, lost) => {
    const files = [resolver("10.0.0.1"), resolver("10.0.0.11", ...others)] as const;
    expect(lostOf(planSite(eth0(), eth0(), { ...site, files, guarded: true }))).toEqual(lost);
  });
});
