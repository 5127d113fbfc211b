import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { renderQuorumSteps } from "#plan/steps/index.js";
import type { Files } from "../builders/plan-files.js";
import { runbookOf } from "../builders/plan-files.js";
import { need } from "../builders/saved-fleet.js";
import { corosyncConf, FLEET, NODES, networkFiles, planSite, stanza } from "./files.js";

const HA = { "pve/ha/resources.cfg": "vm: 100\n\tstate started\n" };
const ONE_LINK = { ...HA, "corosync.conf": corosyncConf({ 0: 8 }) };
const TWO_LINKS = { ...HA, "corosync.conf": corosyncConf({ 0: 8, 1: 7 }) };
const CEPH = "[global]\npublic_network = 10.8.0.11/24\nmon_host = 10.8.0.11 10.8.0.12 10.8.0.13\n";
const JUMBO = networkFiles(stanza("eth1", 8, "mtu 9000"));
const RENUMBERED = networkFiles(stanza("eth1", 9));
const FREE = `${FLEET}invariants:\n  - { flow: { from: any, to: 10.8.0.0/24 }, expect: free, why: test }\n`;

/** The plan as `apply` reads it. */
function stored({ file, outcome }: PlanResult) {
  if (file === null) throw new Error(JSON.stringify(outcome).slice(0, 900));
  const read = need(parsePlanFile(renderPlanFile(file), "plan.json"));
  expect(reprovePlan(read).kind).toBe("proved");
  const [quorum] = read.plan.quorums ?? [];
  return { ...read, quorum, steps: quorum ? renderQuorumSteps(quorum, "forward").join("\n") : "" };
}

function refusal(why: string): object {
  return { kind: "refused", why: expect.stringContaining(why) };
}

describe("Proxmox HA", () => {
  const vlans = (...options: string[]) => networkFiles(stanza("eth1.8", 8, ...options) + stanza("eth1.9", 9));

  it.each<[string, Files, Files, true | undefined]>([
    ["stops if the only link is touched", ONE_LINK, JUMBO, true],
    ["stops if it may be active", { "corosync.conf": ONE_LINK["corosync.conf"] }, JUMBO, true],
    [
      "stops if the second link shares the NIC",
      { ...HA, ...vlans(), "corosync.conf": corosyncConf({ 0: 8, 1: 9 }) },
      vlans("mtu 1400"),
      true,
    ],
    ["runs if a second link is left alone", TWO_LINKS, JUMBO, undefined],
    ["runs if it has no resources", { ...ONE_LINK, "pve/ha/resources.cfg": "" }, JUMBO, undefined],
    ["runs if another NIC changes", { ...HA, "corosync.conf": corosyncConf({ 0: 7 }) }, JUMBO, undefined],
    [
      "runs if the link's NIC gets a VLAN",
      ONE_LINK,
      networkFiles(stanza("eth1", 8) + stanza("eth1.9", 9)),
      undefined,
    ],
  ])("%s", (_, files, edits, stopsHa) => {
    const { quorum } = stored(planSite(files, edits));
    expect([quorum?.kind, quorum?.stopsHa]).toEqual(["corosync", stopsHa]);
  });

  it("refuses a plan if it cannot be stopped on a node outside the fleet", () => {
    const conf = ONE_LINK["corosync.conf"].replace("n3", "far").replace(".13", ".14");
    expect(planSite({ ...HA, "corosync.conf": conf }, JUMBO).outcome).toMatchObject(refusal("`far`"));
  });

  it("is stopped and started around the steps of a runbook", () => {
    const read = stored(planSite(ONE_LINK, RENUMBERED));
    const marks = runbookOf(read.plan).match(/st\w+ pve-ha-\w+|### Phase \d|Add corosync/g);
    expect([...new Set(marks)].join()).toBe(
      "stop pve-ha-lrm,stop pve-ha-crm,### Phase 1,### Phase 2,Add corosync,start pve-ha-crm,start pve-ha-lrm",
    );
  });
});

describe("The links of a quorum", () => {
  it.each([
    ["udp", 5405, ONE_LINK],
    ["tcp", 3300, { "ceph.conf": CEPH }],
    ["tcp", 6800, { "ceph.conf": CEPH }],
  ])("keep %s port %i, whatever an invariant says", (protocol, number, files) => {
    const closed = networkFiles(
      stanza("eth1", 8, `up iptables -A INPUT -p ${protocol} --dport ${number} -j DROP`),
    );
    expect(planSite({}, closed, FREE).outcome.kind).not.toBe("refused");
    expect(planSite(files, closed, FREE).outcome).toMatchObject({
      kind: "refused",
      broken: expect.arrayContaining([expect.objectContaining({ port: { protocol, number } })]),
    });
  });

  it.each([
    [5406, "refused"],
    [5499, "guarded"],
  ])("that are added under new rules which drop UDP %i are %s", (port, kind) => {
    const added = stanza("eth1.9", 9, `up iptables -A INPUT -p udp --dport ${port} -j DROP`);
    const edits = {
      ...networkFiles(stanza("eth1", 8) + added),
      "corosync.conf": corosyncConf({ 0: 8, 1: 9 }),
    };
    const { outcome, objections } = planSite(ONE_LINK, edits);
    expect([outcome.kind, objections.some(({ row }) => row === "lost-quorum")]).toEqual([
      kind,
      kind === "refused",
    ]);
  });

  it("cannot move to where existing rules drop them", () => {
    const files = {
      ...ONE_LINK,
      ...networkFiles(stanza("eth1", 8, "up iptables -A INPUT -i eth1.8 -p udp -j DROP")),
    };
    const tagged = networkFiles(stanza("eth1.8", 8, "up iptables -A INPUT -i eth1.8 -p udp -j DROP"));
    expect(planSite(files, tagged, FREE).outcome).toMatchObject(refusal("cuts a link of corosync"));
  });

  it("are not taken from a backup, or from a file with none of the hosts' addresses", () => {
    const files = { "backup/corosync.conf": corosyncConf({ 0: 8 }), "corosync.conf": corosyncConf({ 0: 5 }) };
    expect(stored(planSite(files, JUMBO)).quorum).toBeUndefined();
  });

  it("stop the plan if their file is damaged", () => {
    const { objections } = planSite({ "corosync.conf": "totem {\n" }, JUMBO);
    expect(objections).toMatchObject([
      { name: expect.stringMatching(/^not-read:.*corosync\.conf$/), isWaivable: true },
    ]);
  });
});

describe("An obstacle is named at once", () => {
  const ROUTED = `version: 1
name: routed
hosts:
${NODES.map((host) => `  ${host}: { role: hypervisor, os: proxmox, configuration: [{ ifupdown: ${host}/interfaces }] }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.8.0.1/24], admin: [10.9.0.1/24] } } }
segments:
  lan: { ports: [${NODES.map((host) => `{ host: ${host}, link: eth1 }`)}, { host: gw, link: lan }, { host: gw, link: admin, vlan: 9 }] }
`;
  const onBridge = (subnet: number, port: string, hosts: readonly string[] = NODES): Files => {
    const text = stanza("br1", subnet, `gateway 10.${subnet}.0.1`, `bridge-ports ${port}`);
    return Object.fromEntries(
      hosts.map((host, at) => [`${host}/interfaces`, text.replace("@", `${11 + at}`)]),
    );
  };
  const [PLAIN, TAGGED] = [onBridge(8, "eth1"), onBridge(9, "eth1.9", ["n1"])];

  it.each<[string, Files]>([
    ["corosync", ONE_LINK],
    ["Ceph", { "ceph.conf": CEPH.replace("/24", "/15") }],
  ])("if the bridge of one member of %s moves to another VLAN", (_, files) => {
    expect(planSite({ ...files, ...PLAIN }, TAGGED, ROUTED).outcome).toMatchObject({
      ...refusal("cannot be in both VLANs"),
      name: "lost-quorum",
    });
  });

  it("if the bridges of all members do", () => {
    expect(planSite({ ...ONE_LINK, ...PLAIN }, onBridge(9, "eth1.9"), ROUTED).outcome).toMatchObject({
      ...refusal("old and new addresses both work"),
      name: "lost-quorum",
    });
  });

  it("but not without a quorum, or if the new address gets a VLAN interface of its own first", () => {
    expect(planSite(PLAIN, TAGGED, ROUTED).outcome.kind).toBe("proved");
    const both = `${PLAIN["n1/interfaces"]}${stanza("br1.9", 9).replace("@", "11")}`;
    expect(planSite({ ...ONE_LINK, ...PLAIN }, { "n1/interfaces": both }, ROUTED).outcome.kind).toBe(
      "proved",
    );
  });

  it("instead of advising `--guarded`, if that would be refused", () => {
    const far = {
      ...HA,
      "corosync.conf": ONE_LINK["corosync.conf"].replace("n3", "far").replace(".13", ".14"),
    };
    const script = networkFiles(stanza("eth1", 8, "up /usr/local/bin/tune"));
    expect(planSite(ONE_LINK, script).isGuardable).toBe(true);
    expect(planSite(far, script)).toMatchObject({
      outcome: { kind: "unknown", why: expect.stringMatching(/cannot be guarded.*`far`/) },
      isGuardable: false,
    });
  });
});

describe("Members", () => {
  it.each<[string, Files, Files, number[]]>([
    ["of corosync raise an MTU in turn", ONE_LINK, JUMBO, [1, 1, 1]],
    ["of Ceph do too", { "ceph.conf": CEPH }, JUMBO, [1, 1, 1]],
    ["lower it together", { ...ONE_LINK, ...JUMBO }, networkFiles(), [3]],
    ["change other NICs together", { "corosync.conf": corosyncConf({ 0: 7 }) }, JUMBO, [3]],
  ])("%s", (_, files, edits, sizes) => {
    expect(stored(planSite(files, edits)).plan.phases.map(({ steps }) => steps.length)).toEqual(sizes);
  });

  it("get guarded steps one by one, whatever their role", () => {
    const resolvers = (server: string) =>
      Object.fromEntries(NODES.map((host) => [`${host}/etc/resolv.conf`, `nameserver ${server}\n`]));
    const sizes = (files: Files) =>
      stored(
        planSite(
          { ...files, ...resolvers("10.7.0.90") },
          resolvers("10.7.0.11"),
          FLEET.replaceAll("hypervisor", "other"),
        ),
      ).plan.guarded?.batches.map(({ length }) => length);
    expect([sizes({}), sizes(ONE_LINK)]).toEqual([
      [1, 2],
      [1, 1, 1],
    ]);
  });

  it("move their NIC into a bridge in turn, with HA stopped", () => {
    const { plan, quorum } = stored(
      planSite(ONE_LINK, networkFiles(stanza("vmbr1", 8, "bridge-ports eth1"))),
    );
    expect(plan.gaps?.flatMap(({ cause, hosts }) => (cause === "cutover" ? hosts.join() : []))).toEqual(
      NODES,
    );
    expect(quorum?.stopsHa).toBe(true);
  });
});

describe("New addresses", () => {
  const edits = (steps: string) =>
    [...steps.matchAll(/(\w+) corosync link (\d)/g)].map(([, verb, id]) => `${verb} ${id}`).join();
  const ONE_HOST = { "n1/interfaces": networkFiles()["n1/interfaces"]?.replace("8.0.11", "8.0.21") ?? "" };

  it.each<[string, Files, Files, number | undefined, string]>([
    ["of the only link need a temporary one", ONE_LINK, RENUMBERED, 2, "Add 1,Remove 0,Add 0,Remove 1"],
    ["of one member do too", ONE_LINK, ONE_HOST, 2, "Add 1,Remove 0,Add 0,Remove 1"],
    ["of one of two links do not", TWO_LINKS, RENUMBERED, 2, "Remove 0,Add 0"],
    ["of a further link follow the run", ONE_LINK, TWO_LINKS, undefined, "Add 1"],
    [
      "are not needed for a link that is dropped",
      TWO_LINKS,
      { ...networkFiles("auto eth1\niface eth1 inet manual\n"), "corosync.conf": corosyncConf({ 1: 7 }) },
      1,
      "Remove 0",
    ],
  ])("%s", (_, files, edited, ...expected) => {
    const { plan, quorum, steps } = stored(planSite(files, edited));
    expect(plan.caveats?.filter(({ pins }) => pins)).toEqual([]);
    expect([quorum?.movesIn, edits(steps)]).toEqual(expected);
  });

  it.each<[string, Files, Files, string]>([
    ["there are none", ONE_LINK, networkFiles("auto eth1\niface eth1 inet manual\n"), "no address replaces"],
    [
      "Ceph's further network has none",
      { "ceph.conf": CEPH },
      { "ceph.conf": `${CEPH}cluster_network = 10.5.0.0/24` },
      "cluster_network",
    ],
    ["no host has them", ONE_LINK, { "corosync.conf": corosyncConf({ 0: 5 }) }, "10.5.0.11"],
    [
      "corosync lacks knet",
      { "corosync.conf": corosyncConf({ 0: 8 }).replace("version: 2", "transport: udpu") },
      RENUMBERED,
      "knet",
    ],
    [
      "Ceph's network has no host",
      { "ceph.conf": CEPH },
      { "ceph.conf": CEPH.replace("8.0.11/", "5.0.0/") },
      "no address replaces",
    ],
  ])("are refused if %s", (_, files, edited, why) => {
    expect(planSite(files, edited).outcome).toMatchObject(refusal(why));
  });

  it.each<[string, Files, number, number | undefined]>([
    ["the hosts are renumbered", RENUMBERED, 9, 2],
    ["their names change too", { ...RENUMBERED, hosts: "10.9.0.11 n1" }, 9, 2],
    ["only its file changes", { "n1/etc/ceph/ceph.conf": CEPH.replace("8.0.11/", "7.0.0/") }, 7, undefined],
  ])("reach Ceph's networks, monitors and OSDs in that order if %s", (_, edited, subnet, phase) => {
    const { quorum, steps } = stored(
      planSite({ "n1/etc/ceph/ceph.conf": CEPH, "n2/etc/ceph/ceph.conf": CEPH }, edited),
    );
    const net = `10.${subnet}.0`;
    expect(quorum?.movesIn).toBe(phase);
    expect(steps.match(/10\.[\d./]+|OSDs/g)?.join(" ")).toBe(
      `${net}.0/24 10.8.0.0/24 ${net}.11 ${net}.12 ${net}.13 ${net}.0/24 OSDs`,
    );
  });

  it("of Ceph's cluster network are the only ones listed when the OSDs restart", () => {
    const conf = `${CEPH.replaceAll("10.8.", "10.7.")}cluster_network = 10.8.0.0/24\n`;
    const { steps } = stored(planSite({ "ceph.conf": conf }, RENUMBERED));
    expect(steps.match(/10\.[\d./]+|OSDs/g)).toEqual(["10.9.0.0/24", "OSDs"]);
  });
});
