import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { renderPlanVerdict } from "#output/results/index.js";
import { digestOf, guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { openNetwork, openPlannedTree } from "#workspace/index.js";
import { need, saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

type Files = Readonly<Record<string, string | Buffer>>;

const NODES = ["s1", "s2", "s3", "a1", "a2", "a3"];
const HOSTS = ["rt", "pve", ...NODES];
const ROLES: Readonly<Record<string, string>> = { rt: "router", pve: "hypervisor" };
const netplanOf = (host: string): string => `${host}/etc/netplan/50.yaml`;
const k3sOf = (host: string): string => `${host}/etc/rancher/k3s/config.yaml`;

const FLEET = `version: 1
name: site
hosts:
${HOSTS.map((host) => `  ${host}: { role: ${ROLES[host] ?? "node"}, os: ubuntu, configuration: [{ netplan: ${host}/etc/netplan }${NODES.includes(host) ? `, { k3s: ${k3sOf(host)} }` : ""}] }`).join("\n")}
  nas: { role: other, device: { links: { eth0: [10.0.0.99/24] } } }
segments:
  lan: { ports: [${[...HOSTS, "nas"].map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}] }
clusters:
  home: { servers: [s1, s2, s3], agents: [a1, a2, a3] }
`;

const link = (...lines: readonly string[]): string =>
  `network:\n  version: 2\n  ethernets:\n    eth0:\n${lines.map((line) => `      ${line}\n`).join("")}`;
const netplan = (host: string, ...lines: readonly string[]): string =>
  link(
    `addresses: [10.0.0.${HOSTS.indexOf(host) + 1}/24]`,
    ...(host === "rt" ? [] : ["gateway4: 10.0.0.1"]),
    ...lines,
  );
const edited = (host: string, ...lines: readonly string[]): Files => ({
  [netplanOf(host)]: netplan(host, ...lines),
});
const k3s = (host: string): string =>
  `${host === "s1" ? "cluster-init: true" : "server: https://10.0.0.3:6443"}\ntoken: first-hunter2\n`;

const NOW: Files = Object.fromEntries([
  ...HOSTS.map((host) => [netplanOf(host), netplan(host)]),
  ...NODES.map((host) => [k3sOf(host), k3s(host)]),
]);
const OFFLOAD = "tcp-segmentation-offload: false";
const ROUTE = "routes: [{ to: 10.9.0.0/16, via: 10.0.0.1 }]";
const BLACKHOLE = "routes: [{ to: 10.0.0.2/32, type: blackhole }]";
const DNS = "nameservers: { addresses: [10.0.0.53] }";
const LEASED = { [netplanOf("a1")]: link("dhcp4: true") };
const KEY = "aPrivateKeyOfThisTestOnly0123456789abcdefgh0=".slice(1);

function site(next: Files, others: Files = {}, now: Files = {}) {
  const under = (name: string, files: Files) =>
    Object.entries({ ...NOW, ...files }).map(([path, text]) => [`${name}/${path}`, text]);
  const folder = saveFiles({
    ...Object.fromEntries([...under("static", {}), ...under("now", now), ...under("next", next)]),
    ...{ "pointsman.yaml": FLEET, ...others },
  });
  const run = (line: string) => runHere(folder, line.trim().split(/ +/));
  const target = "change.yaml" in others ? "--change change.yaml" : "--to next";
  const command = `plan --fleet pointsman.yaml --from now ${target} -o plan.json`;
  const plan = async (
    options = "",
  ): Promise<PlanFile & { readonly why?: string; readonly isGuardable?: true }> => {
    const { stdout, stderr } = await run(`${command} --json ${options}`);
    if (stdout === "") throw new Error(stderr);
    return JSON.parse(stdout);
  };
  const collect = (): string => {
    const { snapshot } = need(
      openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, "static") }),
    );
    writeFiles(join(folder, "state"), Object.fromEntries(renderSnapshot(snapshot)));
    return "--snapshot state";
  };
  return { folder, run, command, plan, collect };
}

function changing(entry: string, sources: Files = {}): ReturnType<typeof site> {
  return site(
    {},
    {
      "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
      x: "net.core.somaxconn = 512\n",
      ...sources,
    },
  );
}

const SYSCTL = "files: [{ from: x, to: /etc/sysctl.d/x.conf }]";
const orderOf = ({ guarded }: PlanFile) =>
  guarded?.batches.map((batch) => batch.map(({ host }) => host).join());
const toolsOf = (plan: PlanFile) =>
  guardedStepsOf(plan).map(({ host, activations }) => `${host} ${activations.map(({ tool }) => tool)}`);
const provedOf = ({ phases }: PlanFile) => phases.flatMap(({ steps }) => steps.map(({ host }) => host));

it.each([
  ["/etc/systemd/network/10-lan.link", true],
  ["/etc/systemd/network/10-lan.link.d/mtu.conf", true],
  ["/etc/modprobe.d/bonding.conf", true],
  ["/etc/default/grub", true],
  ["/etc/site/10-lan.link", false],
  ["/opt/server/manifests/x.yaml", false],
])("A plan that writes %s says that the next boot is not covered: %s", async (path, isAtBoot) => {
  const plan = await changing(`hosts: [a1, a2], files: [{ from: x, to: ${path} }], activate: true`).plan();
  expect(plan.result).toBe("guarded");
  expect(plan.caveats?.some(({ notCovered }) => notCovered?.includes(path)) ?? false).toBe(isAtBoot);
  expect(renderPlanVerdict(plan).includes("One host goes first")).toBe(!isAtBoot);
});

it.each([
  ["pve/etc/pve/sdn/zones.cfg", "cluster-wide"],
  ["a1/etc/cron.d/site", "activate: COMMAND"],
])(
  "A proved plan that leaves out a new %s does not advise `--guarded`, but says: %s",
  async (path, advice) => {
    const plan = await site({ ...edited("a1", ROUTE), [path]: "x\n" }).plan();
    const [caveat] = plan.caveats?.filter(({ notCovered }) => notCovered?.includes(path)) ?? [];
    expect(caveat?.message).toContain(advice);
    expect(caveat?.message).not.toContain("--guarded");
  },
);

describe("A firewall file that the fleet file does not list", () => {
  const nft = (rule: string): string =>
    `table inet site {\n chain in {\n  type filter hook input priority 0;\n  ${rule}\n }\n}\n`;
  const saved = (port: number): string => `*filter\n-A INPUT -p tcp --dport ${port} -j DROP\nCOMMIT\n`;
  const to = (path: string): string => `hosts: [a1, s1], files: [{ from: x, to: ${path} }]`;
  const LOADED = ", activate: systemctl restart site, undo: systemctl stop site";

  it.each([
    [to("/etc/nftables.conf"), nft("tcp dport 10250 drop"), nft("tcp dport 23 drop")],
    [to("/etc/site.nft") + LOADED, nft("udp dport 8472 drop"), nft("udp dport 8472 meta cpu 0 drop")],
    [to("/etc/nftables.d/site.nft"), nft("tcp dport 22 drop"), "define lan = 10.0.0.0/24\n"],
    [to("/etc/iptables/rules.v4") + LOADED, saved(6443), saved(23)],
    [to("/etc/nftables.conf"), nft("policy drop;"), nft("policy accept;")],
  ])("is simulated if a step copies it: %s", async (entry, harmful, harmless) => {
    const resultOf = async (x: string) => (await changing(entry, { x }).plan()).result;
    expect([await resultOf(harmful), await resultOf(harmless)]).toEqual(["refused", "guarded"]);
  });

  it.each([
    ["table inet site {\n  chian input\n", true],
    [`${nft("tcp dport 23 drop")}include "/etc/site.d/*"\n`, true],
    [nft("tcp dport 23 drop"), false],
  ])(
    "with the text %j needs a waiver, and is then said to be unchecked: %s; and the pods keep their masquerading",
    async (x, isUnread) => {
      const { run, command } = changing(to("/etc/nftables.conf"), { x });
      expect((await run(command)).code).toBe(isUnread ? 3 : 0);
      const accepting = `${command} --json --accept not-read:firewall:a1 --accept not-read:firewall:s1`;
      const { notCovered = [], lostUses }: PlanFile = JSON.parse((await run(accepting)).stdout);
      expect(notCovered.some((part) => part.includes("new firewall rules"))).toBe(isUnread);
      expect(lostUses).toBeUndefined();
    },
  );

  it("does not seem to start the masquerading of pods", async () => {
    const { plan, collect } = changing(to("/etc/nftables.conf"), { x: nft("tcp dport 23 drop") });
    const effects = (await plan(collect())).caveats?.flatMap(({ packets = [] }) =>
      packets.map(({ effect }) => effect),
    );
    expect(new Set(effects)).toEqual(new Set(["lost"]));
  });

  it("is simulated if it is edited in a host's directory, and is compared with its old copy", async () => {
    const withRule = (rule: string): Files => ({ "a1/etc/nftables.conf": nft(rule) });
    const resultOf = async (old: string, rule: string) =>
      (await site(withRule(rule), {}, withRule(old)).plan("--guarded")).result;
    expect(await resultOf("tcp dport 23 drop", "tcp dport 10250 drop")).toBe("refused");
    expect(await resultOf("tcp dport 10250 drop", "tcp dport { 23, 10250 } drop")).toBe("guarded");
  });
});

describe("A change file with files", () => {
  it("changes agents in growing batches, then servers, hypervisors and routers alone", async () => {
    const plan = await changing(`hosts: all, ${SYSCTL}`).plan();
    expect(plan).toMatchObject({ result: "guarded", phases: [] });
    expect(orderOf(plan)).toEqual(["a1", "a2,a3", "s1", "s2", "s3", "pve", "rt"]);
  });

  it.each([
    ["activate: nft -f /etc/x", true],
    ["activate: load --file=/etc/x; true", true],
    ["activate: nft -f /etc/x.main", false],
    ["activate: load /etc/x, undo: load /etc/x", false],
    ["activate: nft -f /etc/x, undo: nft delete table x", false],
  ])("asks for `undo` if the rollback needs a file that it removes: %s", async (keys, isRefused) => {
    const { run, command } = changing(`hosts: a1, files: [{ from: x, to: /etc/x }], ${keys}`);
    const { code, stdout, stderr } = await run(command);
    expect([code, /Add\s+`?undo/.test(stdout + stderr)]).toEqual([isRefused ? 3 : 0, isRefused]);
  });

  it.each([
    [`hosts: a1, ${SYSCTL}`, "Guarded: plan.json, now -> change.yaml"],
    ["renumber: { a1: 10.0.0.60 }", "Proved: plan.json, now -> change.yaml, strategy live"],
  ])("`prove` names a strategy only if there are proved steps: %s", async (entry, headline) => {
    const { run, command } = changing(entry);
    await run(command);
    expect((await run("prove plan.json")).stdout.split("\n")[0]).toBe(headline);
  });

  it("is not taken for a plan that only lacks `--yes`", async () => {
    const { code, stderr } = await changing(`hosts: a1, ${SYSCTL}`).run("apply change.yaml");
    expect(code).toBe(64);
    expect(stderr).toContain("not a plan file");
    expect(stderr).not.toContain("--yes");
  });

  it("shows the same work once, and serves its source to apply", async () => {
    const { run, command, folder } = changing(
      "hosts: role=node, files: [{ from: x, to: /etc/x, mode: 0600 }, { remove: /etc/y }], activate: load x, check: true",
    );
    const { code, stdout } = await run(command);
    expect([code, stdout.split("\nDigest")[0]]).toMatchInlineSnapshot(`
      [
        0,
        "Guarded: 6 hosts change without a proof in 5 phases.
      One host goes first, under the rollback timer. If a test fails, every host is rolled back.
      Not fixed by this plan: 1 existing error (next-hop-does-not-forward). See \`pointsman check\`.

      The run takes about 2 min.

      Phases 1 to 5 of 5, guarded: a1; then a2, a3; then s1; then s2; then s3
        a1, a2, a3, s1, s2, s3: /etc/x (new, or replaced in full, mode 0600)
          +net.core.somaxconn = 512
        a1, a2, a3, s1, s2, s3: /etc/y (removed)
        a1, a2, a3, s1, s2, s3: as root
          activate: load x
          check:    true
          rollback: # the same as activate

      Plan:   now -> change.yaml for site",
      ]
    `);
    const tree = openPlannedTree({
      fleetFile: join(folder, "pointsman.yaml"),
      from: join(folder, "now"),
      to: join(folder, "change.yaml"),
    });
    expect(need(tree).read("x")).toBe("net.core.somaxconn = 512\n");
    expect(JSON.parse((await run("edit --from now --change change.yaml --json")).stdout).result).toBe(
      "guarded",
    );
    expect([
      (await run(`${command} --detailed-exitcode`)).code,
      (await run(`${command} --strict`)).code,
    ]).toEqual([2, 3]);
  });

  it.each(["50.yaml", "60-new.yaml"])(
    "is refused like an edit if netplan's %s would break traffic",
    async (name) => {
      const entry = `hosts: a1, files: [{ from: x, to: /etc/netplan/${name} }], activate: netplan apply`;
      expect(await changing(entry, { x: netplan("a1", BLACKHOLE) }).plan()).toMatchObject({
        result: "refused",
        tried: [],
      });
    },
  );

  it.each<[string, string, Files?]>([
    ["hosts: a1, files: [{ from: x, to: /etc/pve/x }], activate: true", "cluster-wide"],
    [
      "hosts: s1, files: [{ from: x, to: /var/lib/rancher/k3s/server/manifests/x.yaml }], activate: true",
      "cluster-wide",
    ],
    ["hosts: s1, files: [{ remove: /data/rke2/server/manifests/x.yaml }], activate: true", "undoes nothing"],
    ["hosts: a1, files: [{ from: x, to: /etc/udev/rules.d/70-x.rules }]", "next boot"],
    [`hosts: nas, ${SYSCTL}`, "without a login"],
    ["hosts: a1, files: [{ from: x, to: etc/x }]", "absolute path"],
    ["hosts: a1, files: [{ remove: /etc/a/../pve/x }]", "absolute path"],
    ["hosts: a1, files: [{ from: x, to: /etc/x }]", "No known tool"],
    ["hosts: a1, files: [{ from: x }]", "either"],
    ["hosts: a1, files: [{ from: x, to: /etc/x, mode: rw }]", "octal"],
    ["hosts: a1, files: [{ from: gone, to: /etc/x }]", "relative to the change file"],
    ["hosts: a1, files: [{ from: x, to: /etc/x }, { remove: /etc/x }], activate: true", "twice"],
    ["hosts: a1, activate: ufw enable", "needs"],
    [`hosts: a1, ${SYSCTL}, check: "a\\rb"`, "one line"],
    [`hosts: a1, ${SYSCTL}, check: "curl -u me:hunter2 https://r.lan"`, "secret"],
    [`hosts: a1, ${SYSCTL}, check: "curl https://me:hunter2@r.lan"`, "secret"],
    [`hosts: a1, ${SYSCTL}, check: "curl -H 'Authorization: Bearer hunter2' r.lan"`, "secret"],
    [`hosts: a1, ${SYSCTL}, check: "PGPASSWORD=hunter2 psql"`, "secret"],
    [`hosts: a1, ${SYSCTL}`, "UTF-8", { x: Buffer.from([0xff, 1]) }],
    [`hosts: a1, ${SYSCTL}`, "CRLF", { x: "a = 1\r\n" }],
    [`hosts: a1, ${SYSCTL}`, "256 KiB", { x: "#\n".repeat(140_000) }],
    [`hosts: a1, ${SYSCTL}`, "Nix store", { "pointsman.yaml": FLEET.replaceAll("ubuntu", "nixos") }],
  ])("rejects `%s`, and says: %s", async (entry, cause, sources = {}) => {
    const { run, command, folder } = changing(entry, sources);
    const { stdout, stderr } = await run(command);
    expect((stdout + stderr).replace(/\s+/g, " ")).toContain(cause);
    expect(stdout + stderr).not.toContain("hunter2");
    expect(existsSync(join(folder, "plan.json"))).toBe(false);
  });

  it.each([
    'curl -H "Authorization: Bearer $(cat /etc/token)" https://r.lan',
    "systemctl -t service && getent passwd root && wg show wg0 public-key",
    "curl --key /etc/ssl/a.key https://[fd00::1]/",
  ])("accepts the check `%s`", async (check) => {
    const plan = await changing(`hosts: a1, ${SYSCTL}, check: ${JSON.stringify(check)}`).plan();
    expect(guardedStepsOf(plan)[0]?.checks).toEqual([check]);
  });

  it("keeps secrets and control characters out of every output", async () => {
    const sources = {
      wg0: `[Interface]\nPrivateKey = ${KEY}\n# \u001b[2Kshown\n`,
      token: "hunter2\n",
      pem: "-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n",
      vrrp: "authentication {\n  auth_pass hunter2\n}\n",
    };
    const files = Object.keys(sources).map((name) => `{ from: ${name}, to: /etc/site/${name} }`);
    const { run, command } = changing(`hosts: a1, files: [${files}], activate: true`, sources);
    for (const line of [
      command,
      "show plan.json --json",
      "show plan.json --runbook",
      "report --plan plan.json --format markdown",
    ]) {
      const { stdout, stderr } = await run(line);
      expect(stdout, stderr).toContain("[2Kshown");
      for (const hidden of [KEY, "hunter2", "\u001b"]) expect(stdout).not.toContain(hidden);
    }
  });

  it("has a report with each command, however many files there are", async () => {
    const files = Array.from({ length: 31 }, (_, index) => `{ from: x, to: /etc/site/${index} }`);
    const { run, command } = changing(`hosts: a1, files: [${files}], activate: load-site`);
    await run(command);
    expect((await run("report --plan plan.json --format markdown")).stdout).toContain("load-site");
  });

  it("has a runbook that leaves timers, backups and restores to the host program", async () => {
    const paths = [
      "nftables.conf",
      "sysctl.d/9.conf",
      "keepalived/keepalived.conf",
      "ufw/user.rules",
      "wireguard/wg0.conf",
    ];
    const files = paths.map((path) => `{ from: y, to: /etc/${path} }`);
    const { run, command } = changing(`hosts: a1, dns: [10.0.0.53], files: [${files}]`, { y: "# empty\n" });
    await run(command);
    const { stdout } = await run("show plan.json --runbook");
    expect(stdout).toMatch(/^activate \d nftables$/m);
    expect(stdout).not.toMatch(/sed -i|nft (?:-\w )*list|route save|trap /);
    expect([...new Set(stdout.match(/(?<=pointsman-host )\w+/g))].join(" ")).toBe(
      "guardable stage arm switch confirm recall revert",
    );
  });
});

describe.each(["files", "live state"])("An edit, planned from %s", (start) => {
  const open = (next: Files, now: Files = {}) => {
    const made = site(next, {}, now);
    const from = start === "files" ? "" : made.collect();
    return { ...made, plan: (options = "") => made.plan(`${from} ${options}`) };
  };

  const TUNNEL = { "a2/etc/wireguard/wg0.conf": "[Interface]\n" };

  const expectGuarded = async ({ plan, run }: ReturnType<typeof open>, options: string, tools: string) => {
    const guarded = await plan(options);
    expect([toolsOf(guarded), provedOf(guarded), guarded.unreadFiles]).toEqual([[tools], [], undefined]);
    expect(JSON.stringify(guarded)).not.toContain("hunter2");
    expect(await run("prove plan.json --fleet pointsman.yaml")).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Guarded/),
    });
  };

  it.each<[string, Files, string]>([
    ["a line that is not modelled", edited("a1", OFFLOAD), "a1 netplan"],
    ["a k3s flag", { [k3sOf("s2")]: `${k3s("s2")}kubelet-arg: [cluster-domain=lan]\n` }, "s2 k3s"],
    ["a k3s token", { [k3sOf("a1")]: k3s("a1").replace("first", "second") }, "a1 k3s"],
    [
      "a network file that no reader reads",
      { "a2/etc/systemd/network/9.network": "[Match]\nName=e9\n" },
      "a2 networkd",
    ],
  ])("needs --guarded for %s", async (_, next, tools) => {
    const made = open(next);
    expect(await made.plan()).toMatchObject({
      result: "unknown",
      isGuardable: true,
      why: expect.stringContaining("--guarded"),
    });
    await expectGuarded(made, "--guarded", tools);
  });

  it.each<[string, Files, string, Files?]>([
    ["another program's file", TUNNEL, "a2 wg-quick"],
    ["the removal of such a file", {}, "a2 keepalived", { "a2/etc/keepalived/keepalived.conf": "\n" }],
    ["a static address that becomes a lease", LEASED, "a1 netplan,k3s"],
    [
      "a lease that becomes a new address",
      { [netplanOf("a1")]: netplan("a1").replace(".6/", ".60/") },
      "a1 netplan,k3s",
      LEASED,
    ],
  ])("guards %s without the option", (_, next, tools, now = {}) => expectGuarded(open(next, now), "", tools));

  it.each([TUNNEL, LEASED])(
    "needs --guarded for a line that is not modelled, whatever else is guarded",
    async (known) => {
      expect(await open({ ...known, ...edited("a3", OFFLOAD) }).plan()).toMatchObject({
        result: "unknown",
        isGuardable: true,
      });
    },
  );

  it("names a new file that its guarded steps leave out", async () => {
    const { result, caveats = [] } = await open({
      ...edited("a3", ROUTE),
      ...TUNNEL,
      "a1/etc/cron.d/site": "x\n",
    }).plan();
    expect([result, caveats.flatMap(({ notCovered }) => notCovered ?? [])]).toEqual([
      "guarded",
      ["`a1/etc/cron.d/site`"],
    ]);
  });

  it("keeps the proved phases of the same change", async () => {
    const { plan } = open({ ...edited("a2", ROUTE), ...edited("a3", ROUTE, OFFLOAD), ...LEASED });
    const guarded = await plan("--guarded");
    expect([provedOf(guarded), orderOf(guarded)]).toEqual([
      ["a2", "a3"],
      ["a1", "a3"],
    ]);
  });

  it.each([[[]], [[ROUTE]]])("guards DNS servers without the option, along with %j", async (lines) => {
    const plan = await open(edited("a1", DNS, ...lines)).plan();
    expect(guardedStepsOf(plan)).toMatchObject([{ host: "a1", newDnsServers: ["10.0.0.53"] }]);
    expect(plan.phases).toHaveLength(lines.length);
  });

  it.each([edited("a1", OFFLOAD), LEASED])("is refused if the known part is harmful", async (unknown) => {
    const { plan } = open({ ...unknown, ...edited("a2", BLACKHOLE) });
    expect((await plan()).why).not.toContain("--guarded");
    expect((await plan("--guarded")).result).toBe("refused");
  });

  it("moves a NIC with IPv6 into a bridge in one step, unless IPv6 is proved", async () => {
    const text = netplan("s2").replace("/24]", '/24, "fd00::4/64"]');
    const bridged = text.replace("eth0:", "eth0: {}\n  bridges:\n    br0:\n      interfaces: [eth0]");
    const plan = await open({ [netplanOf("s2")]: bridged }, { [netplanOf("s2")]: text }).plan("--guarded");
    // The snapshot has no IPv6.
    expect([toolsOf(plan), plan.phases.map(({ expectedIpv6 }) => expectedIpv6 !== undefined)]).toEqual(
      start !== "files" ? [["s2 netplan,k3s"], []] : [[], [true]],
    );
  });

  it("stays proved if it can be", async () => {
    expect((await open(edited("a1", ROUTE)).plan("--guarded")).result).toBe("proved");
  });

  it("is unknown if no tool activates a host's file", async () => {
    const plan = await open({ "a1/etc/site.conf": "x\n" }).plan("--guarded");
    expect(plan).toMatchObject({ result: "unknown", why: expect.stringContaining("`/etc/site.conf`") });
  });
});

describe("Proving a guarded plan", () => {
  type Batches = NonNullable<PlanFile["guarded"]>["batches"];
  it.each<[string, (batches: Batches) => object]>([
    ["is called proved", () => ({ result: "proved" })],
    ["starts with the router", (batches) => ({ guarded: { batches: batches.toReversed() } })],
    ["has no first host", (batches) => ({ guarded: { batches: batches.slice(1) } })],
    [
      "changes two servers at once",
      (batches) => ({ guarded: { batches: [batches[2], batches.slice(3, 5).flat()] } }),
    ],
  ])("fails if it %s", async (_, alter) => {
    const { plan, run, folder } = changing(`hosts: all, ${SYSCTL}`);
    const made = await plan();
    const altered = { ...made, ...alter(made.guarded?.batches ?? []) };
    writeFileSync(join(folder, "plan.json"), JSON.stringify({ ...altered, digest: digestOf(altered) }));
    expect(JSON.parse((await run("prove plan.json --json")).stdout).result).toBe("refuted");
  });

  it("says why it refutes one that writes a manifest of the cluster", async () => {
    const { plan, run, folder } = changing(
      "hosts: s1, files: [{ from: x, to: /opt/x.yaml }], activate: true",
    );
    const manifest = "/var/lib/rancher/k3s/server/manifests/x.yaml";
    const altered = JSON.parse(JSON.stringify(await plan()).replaceAll("/opt/x.yaml", manifest));
    writeFileSync(join(folder, "plan.json"), JSON.stringify({ ...altered, digest: digestOf(altered) }));
    expect((await run("prove plan.json --json")).stdout).toMatch(/"refuted".*deploys its manifests to all/s);
    expect(await run("show plan.json")).toMatchObject({ code: 0 });
  });

  it.each([
    ["x", "512", "1"],
    ["change.yaml", "probe-a", "probe-b"],
    ["plan.json", "probe-a", "probe-b"],
  ])("exits with 7 once %s is edited", async (name, old, young) => {
    const { plan, run, folder } = changing(`hosts: a1, ${SYSCTL}, check: probe-a`);
    await plan();
    writeFileSync(join(folder, name), readFileSync(join(folder, name), "utf8").replace(old, young));
    expect((await run("prove plan.json --fleet pointsman.yaml")).code).toBe(7);
  });
});

describe("A directory written by edit", () => {
  it("keeps the hosts' files that no reader reads, so that a plan does not remove them", async () => {
    const change = "version: 1\nchanges: [{ hosts: a1, routes: { add: [10.9.0.0/16 via 10.0.0.1] } }]\n";
    const { run } = site(
      {},
      { "c.yaml": change },
      { "a2/etc/wireguard/wg0.conf": "[Interface]\n", "a2/etc/site.nft": "\n", "a2/usr/bin/x": "\0" },
    );
    await run("edit --from now --change c.yaml -o out");
    expect(JSON.parse((await run("plan --from now --to out --guarded --json")).stdout).result).toBe("proved");
  });
});

describe("Next to another change", () => {
  it("new DNS servers are not dropped because a host is removed", async () => {
    const fewer = {
      "fewer.yaml": FLEET.replace(/ {2}pve:.*\n/, "").replace("{ host: pve, link: eth0 }, ", ""),
    };
    const line = "--to-fleet fewer.yaml --accept needed-host:pve --accept next-hop-does-not-forward:s1";
    expect((await site({}, fewer).plan(line)).result).toBe("nothing-to-do");
    expect((await site(edited("a1", DNS), fewer).plan(line)).result).toBe("unknown");
  });
});

describe("A plan holds no password", () => {
  it.each([
    ["/etc/haproxy/haproxy.cfg", "  stats auth admin:S3cretAbc\n"],
    ["/etc/frr/frr.conf", " ip ospf message-digest-key 1 md5 S3cretAbc\n"],
    ["/etc/openvpn/login.conf", "site\nS3cretAbc\n"],
  ])("of %s", async (to, x) => {
    const plan = await changing(`hosts: a1, files: [{ from: x, to: ${to} }], activate: load`, { x }).plan();
    expect([plan.result, JSON.stringify(plan).includes("S3cretAbc")]).toEqual(["guarded", false]);
  });
});

describe("A resolv.conf that was not read", () => {
  it("is not replaced", async () => {
    const fleet = FLEET.replace("hypervisor, os: ubuntu", "hypervisor, os: proxmox");
    const { run, command } = changing("hosts: pve, dns: { search: [lan] }", { "pointsman.yaml": fleet });
    expect(await run(command)).toMatchObject({ code: 3, stdout: expect.stringContaining("resolv.conf") });
  });
});
