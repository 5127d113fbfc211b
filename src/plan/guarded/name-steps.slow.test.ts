import { describe, expect, it } from "vitest";
import { buildGuardedStep } from "#apply/prepare/index.js";
import { renderScan } from "#formats/pins/index.js";
import { hasDigest, need } from "#model/index.js";
import { allGuardedStepsOf, type GuardedStep, provedFilesOf, type ReadPlan } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { storedPlan } from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { type Files, planFiles, runbookOf } from "../../../test/builders/plan-files.js";

/** Each format's entry, file and text, for an address, a gateway and a DNS server. */
const FORMATS = {
  netplan: [
    "etc/netplan/10.yaml",
    "network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [ADDRESS]\n      routes: [{ to: default, via: GATEWAY }]\n      nameservers:\n        addresses:\n          - SERVER\n",
  ],
  networkd: [
    "etc/systemd/network/e0.network",
    "[Match]\nName=e0\n[Network]\nAddress=ADDRESS\nGateway=GATEWAY\nDNS=SERVER\n",
  ],
  networkmanager: [
    "etc/NetworkManager/system-connections/e0.nmconnection",
    "[connection]\nid=e0\ntype=ethernet\ninterface-name=e0\n[ipv6]\nmethod=disabled\n[ipv4]\nmethod=manual\naddress1=ADDRESS,GATEWAY\ndns=SERVER;\n",
  ],
  ifupdown: [
    "etc/network/interfaces",
    "auto e0\niface e0 inet static\n address ADDRESS\n gateway GATEWAY\n dns-nameservers SERVER\n",
  ],
} as const;

interface SiteOptions {
  readonly format?: keyof typeof FORMATS;
  /** The addresses begin with this. */
  readonly net?: string;
  readonly server?: string;
  /** More lines of the fleet file. */
  readonly more?: string;
}

/** The clients `a` and `b`, the host `dns` that may run dnsmasq, and a router without a login. */
function site({ format = "netplan", net = "10.0.0.", server = `${net}1`, more = "" }: SiteOptions): Files {
  const [path, text] = FORMATS[format];
  const length = net.includes(":") ? 64 : 24;
  const hosts = Object.entries({ a: 11, b: 12, dns: 53 });
  const entries = (host: string): string =>
    `{ ${format}: ${host}/${path} }${host === "dns" ? ", { dnsmasq: dns/etc/dnsmasq.conf }" : ""}`;
  const textOf = (host: string, number: number): string =>
    text
      .replace("ADDRESS", `${net}${number}/${length}`)
      .replace("GATEWAY", `${net}1`)
      .replace("SERVER", host === "dns" ? "198.51.100.53" : server);
  return {
    "pointsman.yaml": `version: 1\nname: x\nhosts:
${hosts.map(([host]) => `  ${host}: { configuration: [${entries(host)}] }`).join("\n")}
  gw: { role: router, device: { links: { e0: ["${net}1/${length}"], wan: [] }, routes: { default: wan } } }
segments: { lan: { ports: [${["a", "b", "dns", "gw"].map((host) => `{ host: ${host}, link: e0 }`)}] } }\n${more}`,
    "dns/etc/dnsmasq.conf": "no-resolv\n",
    ...Object.fromEntries(hosts.map(([host, number]) => [`${host}/${path}`, textOf(host, number)])),
  };
}

const SUBNET = "hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }";
const ONE_HOST = "renumber: { dns: 10.0.0.54 }";

function plan(files: Files, ...entries: readonly string[]): ReadPlan {
  const change = `version: 1\nchanges:\n${entries.map((entry) => `  - { ${entry} }\n`).join("")}`;
  const read = storedPlan(planChangeFile({ ...files, "change.yaml": change }));
  expect(reprovePlan(read).kind).toBe("proved");
  return read;
}

/** One word for each phase, with its repeats left out: `+` adds addresses, `-` removes some. */
function outline({ plan }: ReadPlan): string {
  const proved = plan.phases.map(({ steps }, index) => {
    const commands = steps.flatMap(({ operations }) => operations.map((each) => JSON.stringify(each))).join();
    const early = plan.guarded?.between?.find(({ inPhase }) => inPhase === index + 1)?.pass ?? "";
    return `${early}${/address-add/.test(commands) ? "+" : ""}${/address-delete/.test(commands) ? "-" : ""}`;
  });
  const words = [...proved, ...(plan.guarded?.batches ?? []).map(() => "last")].filter((word) => word !== "");
  return words.filter((word, index) => word !== words[index - 1]).join(" ");
}

const dnsGapsOf = ({ plan }: ReadPlan): readonly string[] =>
  (plan.gaps ?? []).flatMap(({ cause, hosts }) => (cause === "dns-server-moves" ? hosts : []));

const workOf = ({ plan }: ReadPlan): readonly string[] =>
  allGuardedStepsOf(plan).map(({ host, files, activations }) =>
    [host, ...files.map(({ at }) => at), ...activations.map(({ tool, variant }) => variant ?? tool)].join(
      " ",
    ),
  );

/** The old addresses that dnsmasq's files are said to keep. */
const cutOffIn = ({ plan }: ReadPlan): readonly string[] =>
  (plan.caveats ?? []).flatMap(({ uses = [] }) =>
    uses.flatMap(({ place, what }) => (place?.includes("dnsmasq") ? what : [])),
  );

const addedLines = (step: GuardedStep | undefined): readonly string[] =>
  step?.files.flatMap(({ diff }) => diff.filter((line) => line.startsWith("+"))) ?? [];

describe("a DNS server that moves", () => {
  it.each(["netplan", "networkd", "networkmanager", "ifupdown"] as const)(
    "is exchanged in the running resolver while it has both addresses, and proved steps write the files of %s",
    (format) => {
      const read = plan(site({ format }), SUBNET);
      expect(outline(read)).toBe("+ dns-clients -");
      expect(workOf(read)).toEqual(["a resolver-swap", "b resolver-swap"]);
      expect(dnsGapsOf(read)).toEqual([]);
      expect(provedFilesOf(read.plan).map(({ host }) => host)).toEqual(["a", "b", "dns"]);
    },
  );

  it("is exchanged in IPv6 too", () => {
    const files = site({ format: "networkd", net: "fd00::", server: "fd00::53" });
    const read = plan(files, 'hosts: all, renumber: { from: "fd00::/64", to: "fd01::/64" }');
    expect(outline(read)).toBe("+ dns-clients -");
    expect(allGuardedStepsOf(read.plan)[0]?.activations[0]?.activate).toContain("fd00::53=fd01::53");
  });

  it("needs no guarded step if the clients ask another server", () => {
    expect(plan(site({ server: "198.51.100.53" }), SUBNET).plan.result).toBe("proved");
  });

  it("is exchanged before it goes if a server outside takes its place", () => {
    const read = plan(site({}), SUBNET, "hosts: [a, b], dns: { servers: [198.51.100.53] }");
    expect(outline(read)).toMatch(/^dns-clients \+ -/);
  });

  it("keeps its old address until clients that change nothing else have the new one", () => {
    const read = plan(site({ server: "10.0.0.53" }), ONE_HOST);
    expect(outline(read)).toBe("+ dns-clients - last");
    expect(workOf(read).slice(2)).toEqual(
      ["a", "b"].map((host) => `${host} /etc/netplan/10.yaml netplan-reload resolver-release`),
    );
    expect(dnsGapsOf(read)).toEqual([]);
  });

  it("leaves a network file with other DNS settings to a guarded step at the end", () => {
    const read = plan(site({}), SUBNET, "hosts: a, dns: { search: [lan] }");
    expect(outline(read)).toBe("+ dns-clients - last");
    expect(provedFilesOf(read.plan).map(({ host }) => host)).toEqual(["b", "dns"]);
  });

  it("gets a new resolv.conf while it has both addresses", () => {
    const files = { ...site({ server: "198.51.100.53" }), "a/etc/resolv.conf": "nameserver 10.0.0.53\n" };
    const read = plan(files, ONE_HOST);
    expect(outline(read)).toBe("+ dns-clients -");
    expect(workOf(read)).toEqual(["a /etc/resolv.conf resolver-files"]);
  });

  it("has CoreDNS restart after the nodes, in both directions", () => {
    const files = site({ server: "10.0.0.53", more: "clusters: { c: { servers: [a], agents: [b] } }\n" });
    const { plan: file } = plan(files, ONE_HOST);
    expect(
      file.guarded?.between?.map(({ host, activations }) => `${host} ${activations[0]?.variant}`),
    ).toEqual(["a coredns-restart-on-rollback", "b resolver-swap", "a resolver-swap", "a coredns-restart"]);
    expect(file.caveats?.filter(({ kind }) => kind === "dns")).toEqual([]);
  });
});

describe("two config directories", () => {
  const inFolder = (folder: string, files: Files): Files =>
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
  const more = "clusters: { c: { servers: [dns] } }\n";
  const old = { ...site({ server: "10.0.0.53", more }), "a/etc/hosts": "10.0.0.53 dns\n" };
  const next = Object.fromEntries(
    Object.entries(old).map(([path, text]) => [path, text.replaceAll("0.0.53", "0.0.54")]),
  );
  const files = { ...old, ...inFolder("before", old), ...inFolder("after", next) };

  it("get the steps of the change file", () => {
    expect(workOf(storedPlan(planFiles(files)))).toEqual(workOf(plan(old, ONE_HOST)));
  });

  it("keep the gap if no guarded step can come between the proved phases", () => {
    const read = storedPlan(planFiles(files, "rolling-stop"));
    expect(outline(read)).not.toContain("dns-clients");
    expect(dnsGapsOf(read)).toEqual(["a", "b"]);
  });
});

describe("renumber", () => {
  const outside = site({ server: "198.51.100.53" });

  it("edits /etc/hosts, which is written while both addresses exist", () => {
    const hosts = "127.0.0.1 localhost\n10.0.0.12\tb  # was 10.0.0.12\n10.0.0.120 printer\n";
    const read = plan({ ...outside, "a/etc/hosts": hosts }, SUBNET);
    expect(outline(read)).toBe("+ dns-clients -");
    expect(addedLines(allGuardedStepsOf(read.plan)[0])).toEqual(["+10.1.0.12\tb  # was 10.0.0.12"]);
    const listed = read.plan.caveats?.flatMap(({ pins }) => pins?.places ?? []).flatMap(({ names }) => names);
    expect(listed?.map(({ old }) => old)).not.toContain("10.0.0.12");
  });

  it("leaves an /etc/hosts alone that names no address which moves", () => {
    expect(plan({ ...outside, "a/etc/hosts": "10.9.0.1 far\n" }, SUBNET).plan.result).toBe("proved");
  });

  const DNSMASQ = `listen-address=127.0.0.1,10.0.0.53
address=/apps.lan/10.0.0.11 # not 10.0.0.12
host-record=printer,10.0.0.9
host-record=tv,10.0.0.8
dhcp-host=tv,10.0.0.8
dhcp-range=10.0.0.100,10.0.0.199,255.255.255.0,12h
dhcp-option=option:router,10.0.0.1
txt-record=note,10.0.0.11
`;
  const served: Files = { ...site({ server: "10.0.0.53" }), "dns/etc/dnsmasq.conf": DNSMASQ };

  it("edits the records and DHCP settings of dnsmasq, which listens on both addresses while its clients change", () => {
    const read = plan(served, SUBNET);
    expect(outline(read)).toBe("+ dns-servers dns-clients dns-rest -");
    const steps = allGuardedStepsOf(read.plan);
    expect(addedLines(steps[0])).toEqual([
      "+listen-address=127.0.0.1,10.1.0.53",
      "+address=/apps.lan/10.1.0.11 # not 10.0.0.12",
      "+host-record=tv,10.1.0.8",
      "+dhcp-host=tv,10.1.0.8",
      "+dhcp-range=10.1.0.100,10.1.0.199,255.255.255.0,12h",
      "+dhcp-option=option:router,10.1.0.1",
      "+listen-address=10.0.0.53",
    ]);
    expect(steps.at(-1)?.files[0]?.diff).toContain("-listen-address=10.0.0.53");
    expect(read.plan.caveats?.filter(({ kind }) => kind === "dns")).toEqual([]);
    expect(runbookOf(read.plan)).toContain("The DNS server `10.1.0.53` answers `a`.");
  });

  it.each([
    ["has secrets", "# password=Hunter2Secret9\n# ipmi admin:Otter-Quilt-5521\n", true],
    ["has a secret in a setting", "dhcp-boot=http://pxe:Hunter2Secret9@boot.lan/ipxe\n", true],
    ["has none", "# ours\n", false],
  ])("stores no secret of a temporary file that %s, and sends the working text", (_, lines, isMasked) => {
    const path = "dns/etc/dnsmasq.conf";
    const read = plan({ ...served, [path]: `${lines}listen-address=10.0.0.53\n` }, SUBNET);
    const runbook = runbookOf(read.plan);
    expect(JSON.stringify(read.plan) + runbook).not.toMatch(/Hunter2|Otter/);
    expect(runbook.includes("The temporary `/etc/dnsmasq.conf` has secrets")).toBe(isMasked);
    const target = `${lines}listen-address=10.1.0.53\n`;
    const tree = { read: () => target, list: () => [] };
    const sent = allGuardedStepsOf(read.plan)
      .filter(({ host }) => host === "dns")
      .flatMap((step) => need(buildGuardedStep(step, tree, new Map(), [])).guarded?.files ?? []);
    expect(sent.map(({ text }) => text)).toEqual([`${target}listen-address=10.0.0.53\n`, target]);
    expect(hasDigest(sent[0]?.text ?? null, sent[1]?.before ?? null)).toBe(true);
  });

  it("changes names between the proved phases although the switch needs jumbo frames", () => {
    const read = plan(served, SUBNET, "hosts: [a, b, dns], mtu: 9000");
    expect(read.plan.switchSteps?.map(({ need }) => need)).toEqual(["jumbo"]);
    expect(outline(read)).toBe("+ dns-servers dns-clients dns-rest -");
    expect(dnsGapsOf(read)).toEqual([]);
    expect(cutOffIn(read)).not.toContain("10.0.0.53");
  });

  it("names the files of dnsmasq as cut off if it edits them, but no step can write them", () => {
    const files = {
      ...served,
      "pointsman.yaml": `${served["pointsman.yaml"]}clusters: { c: { servers: [a] } }\n`,
    };
    const change = `version: 1\nchanges: [{ ${SUBNET} }]\n`;
    const read = storedPlan(planChangeFile({ ...files, "change.yaml": change }, "full-stop"));
    expect(outline(read)).not.toContain("dns-servers");
    expect(cutOffIn(read)).toContain("10.0.0.53");
  });

  it("lists a file that dnsmasq names only if it does not rewrite it", () => {
    const lines = [{ kind: "dns" as const, key: "address", line: 1, addresses: ["10.0.0.11"] }];
    const found = ["/etc/lan", "/srv/lan"].map((place) => ({ place, lines }));
    const fleet = outside["pointsman.yaml"] ?? "";
    const { plan } = storedPlan(
      planLiveChange({
        ...outside,
        "pointsman.yaml": fleet.replace("/etc/dnsmasq.conf", "$&, at: /etc/dnsmasq.conf"),
        "dns/etc/dnsmasq.conf": "conf-file=/etc/lan\n",
        "dns/etc/lan": "address=/a/10.0.0.11\n",
        "state/hosts/dns/pins.json": renderScan({ found, unread: [] }),
        "change.yaml": "version: 1\nchanges: [{ renumber: { a: 10.0.0.21 } }]\n",
      }),
    );
    expect(allGuardedStepsOf(plan).flatMap(({ files }) => files.map(({ at }) => at))).toEqual(["/etc/lan"]);
    const listed = plan.caveats?.flatMap(({ pins }) => pins?.places ?? []);
    expect(listed?.flatMap(({ hosts, place }) => (hosts.length > 0 ? place : []))).toEqual(["/srv/lan"]);
  });

  it("leaves the DHCP range alone if only one host moves", () => {
    const read = plan(served, "renumber: { a: 10.0.0.21 }");
    expect(outline(read)).toBe("+ dns-servers -");
    expect(addedLines(allGuardedStepsOf(read.plan)[0])).toEqual([
      "+address=/apps.lan/10.0.0.21 # not 10.0.0.12",
    ]);
  });

  it.each([
    ["bind-interfaces\n", "+ dns-servers dns-clients -"],
    ["bind-dynamic\n", "+ dns-clients -"],
  ])("restarts a dnsmasq with %j only if it would not answer on its new address", (text, phases) => {
    expect(outline(plan({ ...served, "dns/etc/dnsmasq.conf": text }, SUBNET))).toBe(phases);
  });
});

describe("prove", () => {
  it.each<[string, (step: GuardedStep) => GuardedStep]>([
    [
      "reloads the network",
      (step) => ({ ...step, activations: [{ tool: "netplan", activate: ":", undo: ":" }] }),
    ],
    [
      "writes a network file",
      (step) => ({ ...step, files: [{ at: "/etc/netplan/10.yaml", source: null, diff: [] }] }),
    ],
    ["shares its phase with proved steps", (step) => ({ ...step, inPhase: 1 })],
    ["has no first host", (step) => ({ ...step, inPhase: 2 })],
  ])("refutes a step for names that %s", (_, alter) => {
    const read = plan(site({}), SUBNET);
    const guarded = { batches: [], between: (read.plan.guarded?.between ?? []).map(alter) };
    expect(reprovePlan({ ...read, plan: { ...read.plan, guarded } }).kind).toBe("refuted");
  });
});
