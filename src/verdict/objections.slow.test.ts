import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type PlanResult, plan } from "#commands/index.js";
import { need } from "#model/index.js";
import { listAccepted } from "#plan/file/index.js";
import { listWaivable } from "../../test/builders/accept-all.js";
import { eth0, planSite } from "../../test/builders/loss-site.js";
import { type Files, withFiles } from "../../test/builders/plan-files.js";
import { runHere } from "../../test/cli/in-process.js";
import { writeFiles } from "../../test/cli/snapshot-files.js";
import { balancedService, ofMetalLb, POOLS } from "../../test/kubernetes/pool-manifests.js";
import { makeScratch } from "../../test/run/incident-plan.js";
import type { VerdictOptions } from "./request.js";

const lan = (host: string): string => `${host}/etc/network/interfaces`;
const k3s = (host: string): string => `${host}/etc/rancher/k3s/config.yaml`;
const RULES = "s1/etc/nftables.conf";

function stanza(last: number, more = ""): string {
  return `auto eth0\niface eth0 inet static\n address 10.0.0.${last}/24\n gateway 10.0.0.1\n${more}`;
}

function table(rules: string): string {
  return `flush ruleset\ntable ip own {\nchain input {\ntype filter hook input priority 0\n${rules}\n}\n}\n`;
}

function fleetOf(agents: readonly string[], others: readonly string[] = ["lb", "desk"]): string {
  const entry = (host: string, more: string): string =>
    `  ${host}: { os: debian, configuration: [{ ifupdown: ${lan(host)} }${more}] }`;
  const ports = ["s1", ...agents, ...others].map((host) => `{ host: ${host}, link: eth0 }`);
  return `version: 1
name: site
operator: desk
hosts:
${entry("s1", `, { k3s: ${k3s("s1")} }, { netfilter: ${RULES} }`)}
${agents.map((host) => entry(host, `, { k3s: ${k3s(host)} }`)).join("\n")}
${others.map((host) => entry(host, "")).join("\n")}
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { default: wan } } }
segments: { lan: { ports: [${ports}, { host: gw, link: lan }] } }
clusters: { c: { servers: [s1], agents: [${agents}], vip: 10.0.0.50 } }
`;
}

const SERVER = "disable: [servicelb]\n";
const AGENT = "server: https://10.0.0.11:6443\n";
const SITE: Files = {
  [lan("s1")]: stanza(11),
  [lan("a1")]: stanza(12),
  [lan("lb")]: stanza(20),
  [lan("desk")]: stanza(30),
  [k3s("s1")]: SERVER,
  [k3s("a1")]: AGENT,
  [RULES]: table(""),
};

const second = (last: number): string => `iface eth0 inet static\n address 10.0.0.${last}/24\n`;
const TAKES_VIP = { [lan("lb")]: stanza(20, second(50)) };
const OTHER_PODS = { [k3s("s1")]: `${SERVER}cluster-cidr: 10.52.0.0/16\n` };
const ROUTE = { [lan("lb")]: stanza(20, " up ip route add 10.9.0.0/24 via 10.0.0.1\n") };
const POOL = POOLS.metallb("10.0.0.240-10.0.0.250");
const L2 = ofMetalLb("L2Advertisement");
const SHOP = balancedService("shop", "loadBalancerIP: 10.0.0.241");
const vrrp = (host: string): Files => ({
  [`${host}/etc/keepalived/keepalived.conf`]:
    "vrrp_instance api {\n interface eth0\n virtual_router_id 7\n virtual_ipaddress { 10.0.0.60 }\n}\n",
});

/** What both sides have besides the site, and what the target has instead. null removes a file. */
interface Case {
  readonly now?: Files;
  readonly edits: Readonly<Record<string, string | null>>;
  readonly fleet?: string;
  readonly toFleet?: string;
  readonly guarded?: true;
}

function filesOf({ now, edits, fleet = fleetOf(["a1"]), toFleet = fleet }: Case): Files {
  const below = (folder: string, files: Case["edits"]) =>
    Object.entries(files).flatMap(([path, text]) => (text === null ? [] : [[`${folder}/${path}`, text]]));
  return {
    "pointsman.yaml": fleet,
    "new.yaml": toFleet,
    ...Object.fromEntries([
      ...below("now", { ...SITE, ...now }),
      ...below("new", { ...SITE, ...now, ...edits }),
    ]),
  };
}

function planCase(given: Case, options: VerdictOptions = {}): PlanResult {
  return withFiles(filesOf(given), (folder) => {
    const side = (file: string, tree: string) =>
      ({ kind: "fleet", file: join(folder, file), tree: join(folder, tree) }) as const;
    const ends = { from: side("pointsman.yaml", "now"), to: side("new.yaml", "new") };
    return need(plan({ ...ends, guarded: given.guarded === true, ...options }));
  });
}

function standingOf({ objections }: PlanResult): readonly string[] {
  return objections.filter(({ isWaived }) => !isWaived).map(({ name }) => name);
}

const WAIVABLE: Readonly<Record<string, Case>> = {
  "vip-taken:lb": { edits: TAKES_VIP },
  "undone-address:ansible": {
    now: { [lan("a1")]: `# Ansible managed\n${stanza(12)}` },
    edits: { [lan("a1")]: `# Ansible managed\n${stanza(13)}` },
  },
  "lost-pod-network:c": { edits: OTHER_PODS },
  "ended-forwarding:a1": {
    edits: { "a1/etc/sysctl.d/90-own.conf": "net.ipv4.ip_forward = 0\n" },
    guarded: true,
  },
  "bridged-pods:a1": {
    edits: { "a1/etc/sysctl.d/90-own.conf": "net.bridge.bridge-nf-call-iptables = 0\n" },
    guarded: true,
  },
  "k3s-fixed-network:c:cluster-dns": {
    edits: { ...ROUTE, [k3s("s1")]: `${SERVER}cluster-dns: 10.43.0.53\n` },
  },
  "k3s-stale-address:a1:node-external-ip": {
    now: { [k3s("a1")]: `${AGENT}node-external-ip: 10.0.0.13\n`, [lan("a1")]: stanza(12, second(13)) },
    edits: { [lan("a1")]: stanza(12) },
  },
  "k3s-node-ports:a1": {
    now: {
      [k3s("a1")]: `${AGENT}kube-proxy-arg: [nodeport-addresses=10.0.0.128/25]\n`,
      [lan("a1")]: stanza(12, second(130)),
    },
    edits: { [lan("a1")]: stanza(12) },
  },
  "k3s-settings:kube-proxy-arg": {
    edits: { ...ROUTE, [k3s("s1")]: `${SERVER}kube-proxy-arg: [proxy-mode=ipvs]\n` },
  },
  "stranded-service:default/shop": {
    now: { "lb.yaml": POOL + L2 + SHOP },
    edits: { "lb.yaml": POOLS.metallb("10.0.0.200-10.0.0.210") + L2 + SHOP },
    guarded: true,
  },
  "silenced-pool:lan": { now: { "lb.yaml": POOL + L2 }, edits: { "lb.yaml": POOL }, guarded: true },
  "harmed-programs:lb": {
    now: vrrp("lb"),
    edits: {
      [lan("lb")]:
        `iface eth0 inet manual\n${stanza(20, " bridge-ports eth0\n").replace(/(auto|iface) eth0/g, "$1 br0")}`,
    },
  },
  "emptied-firewalld:lb": {
    now: { "lb/etc/firewalld/firewalld.conf": "DefaultZone=trusted\n" },
    edits: { "lb/etc/firewalld/firewalld.conf": null },
    guarded: true,
  },
  "closed-port:s1:tcp-6443": { edits: { [RULES]: table("tcp dport 6443 drop") }, guarded: true },
  "vrrp-blocked:s1": {
    now: { ...vrrp("s1"), ...vrrp("a1") },
    edits: { [RULES]: table("ip protocol 112 drop") },
    guarded: true,
  },
  "dropped-flows:10.0.0.11": {
    edits: { [RULES]: table("ip saddr 10.0.0.20 icmp type echo-request drop") },
    guarded: true,
  },
  "lost-ssh:10.0.0.11": { edits: { [RULES]: table("tcp dport 22 drop") }, guarded: true },
  "unrendered-sources:group_vars/all.yml": {
    now: { [lan("lb")]: `# Ansible managed\n${stanza(20)}`, "group_vars/all.yml": "ntp: 10.0.0.1\n" },
    edits: { "group_vars/all.yml": "ntp: 10.9.9.9\n" },
  },
  "unmodelled-file:lb/etc/own.conf": {
    now: { "lb/etc/own.conf": "a\n" },
    edits: { ...ROUTE, "lb/etc/own.conf": "b\n" },
  },
  "needed-host:lb": {
    now: { [lan("desk")]: stanza(30, " up ip route add 10.9.0.0/24 via 10.0.0.20\n") },
    edits: { [lan("lb")]: null },
    toFleet: fleetOf(["a1"], ["desk"]),
  },
  "new-member:a2": {
    edits: { [lan("a2")]: stanza(14), [k3s("a2")]: "server: https://elsewhere.example:6443\n" },
    toFleet: fleetOf(["a1", "a2"]),
  },
};

describe.each(Object.entries(WAIVABLE))("The objection `%s`", (name, given) => {
  it("stands until it is named, and the first round has all names that a plan needs", () => {
    const names = listWaivable(planCase(given));
    expect(names).toContain(name);
    const { file, objections } = planCase(given, { accepted: names.filter((each) => each !== name) });
    expect(file).toBeNull();
    expect(objections.find((each) => each.name === name)).toMatchObject({ isWaivable: true });
    const made = planCase(given, { accepted: names }).file ?? {};
    expect(listAccepted(made).toSorted()).toEqual(names.toSorted());
    expect(JSON.stringify(made)).not.toMatch(/"why":"[^"]*pointsman-files-/);
  });
});

it("New rules that cut a connection are waived by its name", () => {
  const rules = ["", "chain out {\ntype filter hook output priority 0\ntcp dport 2049 drop\n}"] as const;
  const site = { rules, connections: ["10.0.0.11 10.20.0.5 2049"] };
  const name = "a-to-10.20.0.5";
  expect(standingOf(planSite(eth0(), eth0(), site))).toContain(name);
  expect(planSite(eth0(), eth0(), { ...site, accepted: [name] }).file?.waived).toMatchObject([{ name }]);
});

it.each([
  ["tcp dport 6443 drop", ["closed-port:s1:tcp-6443"]],
  ["tcp dport 10250 drop", ["closed-port:s1:tcp-10250"]],
  ["udp dport 8472 drop", ["closed-port:s1:udp-8472"]],
  ["tcp dport 6444 drop", []],
])(
  "The rule `%s` has the names %j, although the checks, the pings and the pods' needs all show it",
  (rule, names) => {
    expect(standingOf(planCase({ edits: { [RULES]: table(rule) }, guarded: true }))).toEqual(names);
  },
);

it("A line that an objection is about is no second objection", () => {
  expect(standingOf(planCase(WAIVABLE["harmed-programs:lb"] ?? { edits: {} }))).toEqual([
    "harmed-programs:lb",
  ]);
});

describe("What a file names", () => {
  const mounts = (...servers: readonly string[]): Files => ({
    "desk/etc/fstab": servers.map((server) => `${server}:/srv /mnt/${server} nfs defaults 0 0\n`).join(""),
  });
  const WIDER = { [lan("desk")]: stanza(30).replace("/24", "/16") };
  const one = { now: mounts("10.0.7.5"), edits: WIDER };
  const two = { now: mounts("10.0.7.5", "10.0.7.6"), edits: WIDER };

  it("refuses a plan that cuts it off, until its name is accepted", () => {
    expect(planCase(one)).toMatchObject({ file: null, objections: [{ name: "desk-to-10.0.7.5" }] });
    const { file } = planCase(one, { accepted: ["desk-to-10.0.7.5"] });
    expect(file?.lostUses).toMatchObject([{ what: "10.0.7.5", isAccepted: true }]);
  });

  it("stops nothing if the change keeps it", () => {
    expect(planCase({ now: mounts("10.1.7.5"), edits: WIDER }).file).not.toBeNull();
  });

  it("has one name for all lines of the file, and one for each", () => {
    const names = standingOf(planCase(two));
    expect(names).toEqual(["file:/etc/fstab"]);
    const { file } = planCase(two, { accepted: names });
    expect(file?.lostUses?.map(({ isAccepted }) => isAccepted)).toEqual([true, true]);
    expect(standingOf(planCase(two, { accepted: ["desk-to-10.0.7.5"] }))).toEqual(["desk-to-10.0.7.6"]);
  });

  it("shows in the same round as an objection that stops the search", () => {
    const both = { ...one, edits: { ...WIDER, ...TAKES_VIP } };
    expect(standingOf(planCase(both))).toEqual(["vip-taken:lb", "desk-to-10.0.7.5"]);
  });

  it("is accepted for good by the fleet file of the start, and not by that of the target", () => {
    const accepting = `${fleetOf(["a1"])}accept: [desk-to-10.0.7.5, desk-to-10.9.9.9]\n`;
    expect(listAccepted(planCase({ ...one, fleet: accepting }).file ?? {})).toEqual(["desk-to-10.0.7.5"]);
    expect(planCase({ ...one, toFleet: accepting }).file).toBeNull();
  });
});

describe("Of several objections", () => {
  const both = { edits: { ...TAKES_VIP, ...OTHER_PODS } };

  it("all are raised, and a name waives only its own", () => {
    expect(standingOf(planCase(both))).toEqual(["vip-taken:lb", "lost-pod-network:c"]);
    const { outcome } = planCase(both, { accepted: ["vip-taken:lb"] });
    expect(outcome).toMatchObject({ kind: "refused", name: "lost-pod-network", findings: [] });
  });

  it("a new DNS address is not waived with the Service network, unless it only follows that", () => {
    const server = (lines: string): Case => ({ edits: { ...ROUTE, [k3s("s1")]: SERVER + lines } });
    const [moved, accepted] = ["service-cidr: 10.96.0.0/16\n", ["k3s-fixed-network:c:service-cidr"]];
    const dns = "k3s-fixed-network:c:cluster-dns";
    expect(standingOf(planCase(server(`${moved}cluster-dns: 10.96.0.53\n`), { accepted }))).toContain(dns);
    expect(standingOf(planCase(server(moved), { accepted }))).not.toContain(dns);
  });

  it.each(["new-errors", "vip-taken", "vip-taken:desk"])("`%s` waives none", (name) => {
    expect(standingOf(planCase(both, { accepted: [name] }))).toHaveLength(2);
  });

  it("each finding has a name of its own, also on one host", () => {
    const twice = { edits: { [lan("lb")]: stanza(20, second(11) + second(12)) } };
    const all = standingOf(planCase(twice));
    const [first = ""] = all;
    expect(new Set(all.map((name) => name.replace(/:\d+$/, ""))).size).toBeLessThan(all.length);
    expect(standingOf(planCase(twice, { accepted: [first] }))).toEqual(all.slice(1));
  });
});

describe("On the command line,", () => {
  const PLAN = "plan --fleet pointsman.yaml --from now --to new -o plan.json";

  function open(given: Case): (line: string) => ReturnType<typeof runHere> {
    const { path, remove } = makeScratch();
    onTestFinished(remove);
    writeFiles(path, filesOf(given));
    return (line) => runHere(path, line.split(/\s+/));
  }

  it("the printed options give a plan, which `prove` and the report show as waived", async () => {
    const run = open({ edits: { ...TAKES_VIP, ...OTHER_PODS } });
    expect(JSON.parse((await run(`${PLAN} --json`)).stdout).objections).toEqual(
      ["vip-taken:lb", "lost-pod-network:c"].map((name) => ({
        name,
        leadsTo: "refused",
        why: expect.any(String),
        isWaivable: true,
      })),
    );
    const options = /`(--accept [^`]+)`/.exec((await run(PLAN)).stdout)?.[1];
    for (const line of [
      `${PLAN} ${options}`,
      "prove plan.json --fleet pointsman.yaml",
      "report --plan plan.json",
    ]) {
      const { code, stdout } = await run(line);
      expect(code).toBe(0);
      expect(stdout).toMatch(/Accepted.*vip-taken:lb.*Accepted.*lost-pod-network:c/s);
    }
  });

  it("the printed options give a plan, also if that needs `--guarded`", async () => {
    const run = open({ edits: { [k3s("s1")]: `${SERVER}service-cidr: 10.45.0.0/16\n` } });
    const options = /`(--accept [^`]+)`/.exec((await run(PLAN)).stdout)?.[1];
    expect(options).toBe("--accept k3s-fixed-network:c:service-cidr --guarded");
    expect((await run(`${PLAN} ${options}`)).stdout).toMatch(/^Guarded/);
  });

  it("no plan is promised if a doubt remains that cannot be guarded", async () => {
    const { stdout } = await open({
      edits: { ...TAKES_VIP, "lb/etc/sysctl.d/90-own.conf": "net.ipv4.tcp_sack = 0\r\n" },
    })(PLAN);
    expect(stdout).toMatch(/vip-taken:lb.*cannot be waived.*Waivers alone give no plan\./s);
    expect(stdout).not.toMatch(/--guarded|needs a guarded step/);
  });

  it("`prove` makes a guarded plan again with what it has accepted", async () => {
    const run = open({ edits: { [RULES]: table("tcp dport 22 drop") } });
    expect((await run(`${PLAN} --guarded --accept lost-ssh:10.0.0.11`)).stdout).toMatch(/^Guarded/);
    expect((await run("prove plan.json --fleet pointsman.yaml")).code).toBe(0);
  });

  it.each([
    ["lost-ssh:10.0.0.11", "desk-to-10.0.0.11", { [RULES]: table("tcp dport 22 drop") }],
    [
      "broken-flows",
      "desk-to-10.0.0.20",
      { [lan("lb")]: stanza(20, " up ip route add prohibit 10.0.0.30/32\n") },
    ],
  ])("the name of a flow does not waive `%s`", async (objection, flow, edits) => {
    const { code, stdout } = await open({ edits })(`${PLAN} --guarded --json --accept ${flow}`);
    expect(code).toBe(3);
    expect(JSON.parse(stdout).objections).toContainEqual(expect.objectContaining({ name: objection }));
  });

  it("an objection that cannot be waived has a name, and trying says so", async () => {
    const run = open({ edits: { [lan("lb")]: stanza(20, " up ip route add prohibit 10.0.0.30/32\n") } });
    const { code, stdout, stderr } = await run(`${PLAN} --accept black-hole:lb --accept broken-flows`);
    expect(code).toBe(3);
    expect(stdout).toContain("broken-flows, cannot be waived");
    expect(stderr).toContain("has no effect: that objection cannot be waived");
  });

  it("a harmful edit of a change file prints the name that gives a plan", async () => {
    const run = open({
      now: {
        ...vrrp("lb"),
        "change.yaml": "version: 1\nchanges:\n  - { hosts: lb, bridge: { name: br0, ports: [eth0] } }\n",
      },
      edits: {},
    });
    const line = "plan --fleet pointsman.yaml --from now --change now/change.yaml";
    const option = /`(--accept [^`]+)`/.exec((await run(line)).stdout)?.[1];
    expect((await run(`${line} ${option}`)).stdout).toMatch(/^Proved.*Accepted.*harmed-programs:lb/s);
  });
});

it.each<[string, string, Files]>([
  ["is no node", "lb", {}],
  ["gets it in the inventory too", "a1", { "inventory.ini": "a1 address=10.0.0.13\n" }],
])("Ansible's file may get a new address if its host %s", (_, host, sources) => {
  const managed = (last: number): Files => ({ [lan(host)]: `# Ansible managed\n${stanza(last)}` });
  expect(standingOf(planCase({ now: managed(14), edits: { ...managed(13), ...sources } }))).toEqual([]);
});

it.each([
  ["eth0 eth9", "", ["bridge-loop:lb"]],
  ["eth0 eth9", " bridge-stp on\n", []],
])("A bridge gets the ports %s, of which one is in no segment, with %j", (ports, stp, names) => {
  const bridge = (own: string): Files => ({
    [lan("lb")]: stanza(20, ` bridge-ports ${own}\n${stp}`).replace(/(auto|iface) eth0/g, "$1 br0"),
  });
  expect(standingOf(planCase({ now: bridge("eth0"), edits: bridge(ports) }))).toEqual(names);
});
