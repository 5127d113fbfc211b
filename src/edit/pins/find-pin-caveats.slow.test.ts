import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { type PinKind, renderScan, type Scan } from "#formats/pins/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { controlPlane } from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";
import { runbookOf } from "../../../test/builders/plan-files.js";

const link = (name: string, address: string): string =>
  `auto ${name}\niface ${name} inet static\n\taddress ${address}\n`;

/** Two hosts leave `10.0.0.0/24`, and their router stays there. */
const FLEET: Files = {
  "pointsman.yaml": `version: 1
name: pve
hosts:
  a: { role: hypervisor, os: debian, configuration: [{ ifupdown: a/interfaces }] }
  b: { role: hypervisor, os: debian, configuration: [{ ifupdown: b/interfaces }] }
  rt: { role: router, os: debian, configuration: [{ ifupdown: rt/interfaces }], sysctls: { net.ipv4.ip_forward: 1 } }
segments: { lan: { ports: [{ host: a, link: e0 }, { host: b, link: e0 }, { host: rt, link: e0 }] } }
`,
  "a/interfaces": `${link("e0", "10.0.0.1/24")}\tgateway 10.0.0.254\n`,
  "b/interfaces": `${link("e0", "10.0.0.2/24")}\tgateway 10.0.0.254\n`,
  "rt/interfaces": `${link("e0", "10.0.0.254/24")}iface e0 inet static\n\taddress 10.1.0.254/24\n`,
  "change.yaml":
    "version: 1\nchanges:\n  - { hosts: role=hypervisor, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }, gateway: 10.1.0.254 }\n",
};

const ALL_MOVE: Files = {
  "rt/interfaces": link("e0", "10.0.0.254/24"),
  "change.yaml":
    "version: 1\nchanges:\n  - { hosts: all, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 } }\n",
};

const NOTHING: Scan = { found: [], unread: [] };

function naming(kind: PinKind, ...words: readonly string[]): Scan {
  const lines = words.map((word, index) => ({ kind, line: index + 1, addresses: [word] }));
  return { found: [{ place: "/etc/file", lines }], unread: [] };
}

function planned(result: PlanResult | string): PlanResult {
  if (typeof result === "string") throw new Error(result);
  expect(result.outcome.kind).toBe("proved");
  return result;
}

function planLive(
  scans: Readonly<Record<string, Scan>>,
  files: Files = {},
  accepted: readonly string[] = [],
): PlanResult {
  const stored = Object.entries(scans).map(([host, scan]) => [
    `state/hosts/${host}/pins.json`,
    renderScan(scan),
  ]);
  const fleet = accepted.length > 0 && {
    "pointsman.yaml": `${FLEET["pointsman.yaml"]}accept: ${JSON.stringify(accepted)}\n`,
  };
  const all = { ...FLEET, ...Object.fromEntries(stored), ...files, ...fleet };
  // A test that accepts missing scans keeps them missing.
  return planned(planLiveChange(all, [], {}, fleet ? () => {} : undefined));
}

const messagesOf = ({ caveats }: PlanResult): readonly string[] =>
  caveats.filter(({ kind }) => kind === "pins").map(({ message }) => message);
const placesOf = ({ caveats }: PlanResult) => caveats.flatMap(({ pins }) => pins?.places ?? []);
const namedBy = (result: PlanResult): readonly string[] =>
  placesOf(result).flatMap(({ names }) => names.map(({ old }) => old));

describe("A DNS server in a host's network files", () => {
  const netplan = (servers: string): Files => ({
    "pointsman.yaml": FLEET["pointsman.yaml"]?.replace("ifupdown: b/interfaces", "netplan: b/lan.yaml") ?? "",
    "b/lan.yaml": `network:\n  ethernets:\n    e0:\n      nameservers:${servers}\n      addresses:\n        - 10.0.0.2/24\n`,
  });

  it.each([
    [
      "in interfaces",
      { "b/interfaces": `${link("e0", "10.0.0.2/24")}\tdns-nameservers 9.9.9.9 10.0.0.1\n` },
      4,
    ],
    ["in a list of netplan", netplan("\n        addresses:\n        - 9.9.9.9\n        - 10.0.0.1"), 7],
    ["on one line of netplan", netplan(" { addresses: [10.0.0.1] } # not 10.0.0.2"), 4],
  ])("is reported if its address is removed, unless it is renumbered: %s", (_, files, line) => {
    const change =
      "version: 1\nchanges: [{ hosts: a, link: e0, addresses: { remove: [10.0.0.1], add: [10.0.0.9/24] } }]\n";
    const removed = planLive({ a: NOTHING }, { ...files, "change.yaml": change });
    expect(placesOf(removed)).toMatchObject([{ line, names: [{ old: "10.0.0.1" }] }]);
    const renumbered = planLiveChange({ ...FLEET, ...files });
    expect(typeof renumbered === "string" ? renumbered : placesOf(renumbered)).toEqual([]);
  });

  it("is reported if it stays in the subnet that the host leaves", () => {
    const files = { "b/interfaces": `${link("e0", "10.0.0.2/24")}\tdns-nameservers 9.9.9.9 10.0.0.254\n` };
    expect(messagesOf(planLive({ a: NOTHING }, files))).toContain(
      "DNS servers are still in the old subnet: `10.0.0.254`, in `b/interfaces`. The plan does not change them. Replace them before you retire that subnet.",
    );
  });
});

describe("A plan from a snapshot", () => {
  const WORDS = [
    "10.0.0.1",
    "10.0.0.12",
    "10.0.0.254",
    "10.0.0.0/24",
    "10.0.0.0/8",
    "10.0.0.2-10.0.0.9",
    "10.0.1.1",
  ];

  it("reports the removed addresses, and the networks and ranges that they leave", () => {
    expect(namedBy(planLive({ rt: naming("dns", ...WORDS) }))).toEqual([
      "10.0.0.1",
      "10.0.0.0/24",
      "10.0.0.2-10.0.0.9",
    ]);
  });

  it("reports every address of a subnet in which no host remains", () => {
    expect(namedBy(planLive({ rt: naming("dns", ...WORDS) }, ALL_MOVE))).toEqual([
      ...["10.0.0.1", "10.0.0.12", "10.0.0.254"],
      ...["10.0.0.0/24", "10.0.0.2-10.0.0.9"],
    ]);
  });

  it("names a virtual address only on hosts that leave its subnet, and a pool for the cluster", () => {
    const virtual = naming("keepalived", "10.0.0.9/24");
    const pool = { kind: "metallb" as const, addresses: ["10.0.0.240/29", "10.7.0.0/24"] };
    const found = [{ place: "IPAddressPool lb/lan", isOfCluster: true as const, lines: [pool] }];
    expect(placesOf(planLive({ a: virtual, rt: virtual, b: { found, unread: [] } }))).toEqual([
      { hosts: ["a"], place: "/etc/file", line: 1, names: [{ old: "10.0.0.9/24" }] },
      { hosts: [], place: "IPAddressPool lb/lan", names: [{ old: "10.0.0.240/29" }] },
    ]);
  });

  it("keeps its text short, and lists every location in its file and runbook", () => {
    const scan = naming("nfs-export", "10.0.0.1", "10.0.0.2", "10.0.0.0/24", "10.0.0.0/28");
    const result = planLive({ a: scan, b: scan, rt: NOTHING });
    expect(messagesOf(result)).toEqual([
      "NFS exports use addresses that the change removes: `/etc/file:1` on `a`, `b` has `10.0.0.1` (new: `10.1.0.1`); `/etc/file:2` on `a`, `b` has `10.0.0.2` (new: `10.1.0.2`); `/etc/file:3` on `a`, `b` has `10.0.0.0/24`; 1 more in the plan file and the runbook. Before the change: export to the new addresses too, and run `exportfs -ra`. Remove the old ones afterwards.",
    ]);
    const read = result.file === null ? null : parsePlanFile(renderPlanFile(result.file), "plan.json");
    if (read?.ok !== true || result.file === null) throw new Error("no plan file");
    expect(placesOf(result)).toHaveLength(4);
    expect(runbookOf(result.file)).toMatch(
      /^### Before the change\n\n\*\*NFS exports\*\*: export .*\n\n(?:- \[ \] .*\n){3}- \[ \] `\/etc\/file:4` on `a`, `b` has `10.0.0.0\/28`$/m,
    );
  });

  it("reports what was not read, including a damaged scan file and hosts that were not scanned", () => {
    const denied: Scan = { found: [], unread: [{ place: "/etc/pve", why: "denied" }] };
    const result = planLive({ a: denied }, { "state/hosts/b/pins.json": "{" }, [
      "not-read:scan:a",
      "not-read:scan:b",
      "not-read:scan:rt",
    ]);
    expect(result.caveats).toContainEqual(
      expect.objectContaining({ notCovered: "hard-coded addresses (not read)" }),
    );
    expect(messagesOf(result)).toEqual([
      "The scan for hard-coded old addresses is incomplete: only root can read `/etc/pve` on `a`.",
      "The scan for hard-coded old addresses did not cover `rt`. Run `pointsman collect` as root, and plan from that snapshot.",
    ]);
  });

  it("reports nothing if everything was read and no reference was found, or if no address is removed", () => {
    expect(messagesOf(planLive({ a: NOTHING, b: NOTHING, rt: NOTHING }))).toEqual([]);
    const change = "version: 1\nchanges:\n  - { hosts: all, mtu: 1400 }\n";
    expect(messagesOf(planLive({}, { "change.yaml": change }))).toEqual([]);
  });

  it("reports whether both addresses are ever assigned at the same time", () => {
    const scans = { a: naming("hosts", "10.0.0.1"), b: NOTHING, rt: NOTHING };
    expect(messagesOf(planLive(scans)).at(-1)).toMatch(
      /^This plan has no pause in which all hosts have both/,
    );
    expect(messagesOf(planLive(scans, ALL_MOVE)).at(-1)).toMatch(
      /^Hosts have both addresses from the end of phase 1 until phase \d begins\. `pointsman apply --wait-confirm` waits for you at the end of phase 1,/,
    );
  });
});

describe("A plan from files alone", () => {
  const placesIn = (result: PlanResult): readonly string[] =>
    placesOf(result).map(
      ({ place, line, key }) => `${place.replace(/^.*pointsman-files-\w+\//, "")}:${line} ${key}`,
    );

  it("reports references in the config directory, and says in one line that the hosts were not scanned", () => {
    const result = planned(
      planChangeFile({
        ...FLEET,
        "apps/lb.yaml":
          "kind: Secret\nstringData: { url: 10.0.0.1 }\n---\nkind: IPAddressPool\nspec:\n  addresses: [10.0.0.240/29]\napiVersion: metallb.io/v1beta1\nmetadata: { name: lan }\n",
        "snapshots/old/etc/hosts": "10.0.0.1 a\n",
        "notes.txt": "10.0.0.1\n",
      }),
    );
    expect(placesIn(result)).toEqual(["apps/lb.yaml:6 addresses"]);
    expect(messagesOf(result).at(-1)).toBe(
      "The hosts were not scanned for hard-coded old addresses (DNS, DHCP, storage, load balancers). Run `pointsman collect` as root, and plan from that snapshot. Also `grep` this directory.",
    );
  });

  it("leaves out what the plan edits itself", () => {
    const fleet = `${FLEET["pointsman.yaml"]?.replace("a/interfaces }", "a/interfaces }, { k3s: a/k3s.yaml }")}clusters: { c: { servers: [a] } }\n`;
    const k3s = "node-ip: 10.0.0.1\nflannel-backend: none\netcd-s3-endpoint: 10.0.0.2:9000\n";
    const files = { "pointsman.yaml": fleet, "a/k3s.yaml": k3s };
    expect(placesIn(planned(planChangeFile({ ...FLEET, ...files })))).toEqual([
      "a/k3s.yaml:3 etcd-s3-endpoint",
    ]);
    const lines = [
      { kind: "cluster-config" as const, line: 1, key: "node-ip", addresses: ["10.0.0.1"] },
      { kind: "cluster-config" as const, line: 3, key: "etcd-s3-endpoint", addresses: ["10.0.0.2"] },
    ];
    const scan = { found: [{ place: "/etc/rancher/k3s/config.yaml", lines }], unread: [] };
    expect(placesIn(planLive({ a: scan }, files))).toEqual([
      "/etc/rancher/k3s/config.yaml:3 etcd-s3-endpoint",
    ]);
  });
});

describe("A new IPv6 prefix", () => {
  const files: Files = {
    ...Object.fromEntries(
      ["a", "b"].map((id) => [
        `${id}/interfaces`,
        `${FLEET[`${id}/interfaces`]}iface e0 inet6 static\n\taddress fd00:1::${id}/64\n`,
      ]),
    ),
    "change.yaml": 'version: 1\nchanges: [{ hosts: all, renumber: "fd00:1::/64 -> fd00:2::/64" }]\n',
  };

  it("is refused while corosync uses the old one", () => {
    const nodes = ["a", "b"].map((id) => `node {\nname: ${id}\nring0_addr: FD00:1::${id}\n}\n`).join("");
    const result = planChangeFile({
      ...FLEET,
      ...files,
      "a/corosync.conf": `totem {\ncluster_name: pve\n}\nnodelist {\n${nodes}}\n`,
    });
    expect(result).toMatchObject({ outcome: { why: expect.stringContaining("uses fd00:1::a on `a`") } });
  });

  it("names old addresses and pools in any spelling, and scans that lack IPv6", () => {
    const scan = naming("metallb", "FD00:1:0::A", "fd00:1::100/120", "fd00::/16", "fd00:3::a", "10.0.0.1");
    const older = { "state/hosts/b/pins.json": '{"version": 1, "found": [], "unread": []}' };
    const result = planLive({ a: scan }, { ...files, ...older });
    expect(placesOf(result).flatMap(({ names }) => names)).toEqual([
      { old: "FD00:1:0::A", new: "fd00:2::a" },
      { old: "fd00:1::100/120" },
    ]);
    expect(messagesOf(result).join()).toMatch(/The scan of `b` .* did not cover IPv6/);
  });
});

it("The operator replaces Calico's pods if the plan moves no node, and hears of no ServiceLB without k3s", () => {
  const told = messagesOf(
    planLive({ a: naming("calico", "10.0.0.1"), b: naming("service", "10.0.0.2") }),
  ).join();
  expect(told).toContain("delete the typha pods");
  expect(told).toContain("Services and their endpoints");
  expect(told).not.toContain("svclb");
});

it("MetalLB's speaker needs no advice on a node whose pods `apply` replaces, unlike another program", () => {
  const bound = (address: string): Scan => ({
    found: ["speaker", "postgres"].map((key, at) => ({
      place: `tcp port ${at + 1}`,
      lines: [{ kind: "socket", key, addresses: [address] }],
    })),
    unread: [],
  });
  const onNode = planLiveChange({
    ...controlPlane(),
    "state/hosts/a1/pins.json": renderScan(bound("10.0.0.14")),
    "change.yaml": "version: 1\nchanges:\n  - { renumber: { a1: 10.0.0.24 } }\n",
  });
  expect(placesOf(planned(onNode)).map(({ key }) => key)).toEqual(["postgres"]);
  const onOther = planLive({ b: bound("10.0.0.2") });
  expect(placesOf(onOther).map(({ key }) => key)).toEqual(["speaker", "postgres"]);
});
