import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type GuardedStep, guardedStepsOf, openingStepsOf } from "#plan/file/index.js";
import { openNetwork } from "#workspace/index.js";
import type { Files } from "../builders/plan-files.js";
import { need, saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const fleet = (entry: string): string => `version: 1
name: site
hosts:
  s1: { role: node, os: debian, configuration: [{ ${entry} }] }
  a1: { role: node, os: ubuntu, configuration: [{ netplan: a1/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.9/24, 10.1.0.9/24] } } }
segments:
  lan: { ports: [{ host: s1, link: eth0 }, { host: a1, link: eth0 }, { host: gw, link: lan }] }
clusters:
  c: { servers: [s1], agents: [a1] }
`;

const netplan = (n: number, net = 0): string =>
  `network: { version: 2, ethernets: { eth0: { addresses: [10.${net}.0.${n}/24], gateway4: 10.${net}.0.9 } } }\n`;
const under = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
const zone = (name: string, ...lines: readonly string[]): Files => ({
  [`firewalld/zones/${name}.xml`]: `<zone${name === "trusted" ? ' target="ACCEPT"' : ""}>\n${lines.map((line) => `  ${line}\n`).join("")}</zone>\n`,
});
const source = (address: string): string => `<source address="${address}"/>`;

const SSH = '<service name="ssh"/>';
const API = '<service name="kube-apiserver"/><port port="10250" protocol="tcp"/>';
const VXLAN = '<port port="8472" protocol="udp"/>';
const PODS = source("10.42.0.0/16");
const CONF = { "firewalld/firewalld.conf": "DefaultZone=public\n" };
const BY_PORT = { ...CONF, ...zone("public", SSH, API, VXLAN), ...zone("trusted", PODS) };
const BY_SOURCE = { ...CONF, ...zone("trusted", PODS, source("10.0.0.0/24")) };
const BY_LINK = { ...CONF, ...zone("trusted", PODS, '<interface name="eth0"/>') };
const PROFILES = "NetworkManager/system-connections";

/** Two config directories that differ in /etc of s1, and a snapshot of the first. `change` replaces the copying of those files. */
function save(now: Files, next: Files, change?: string): string {
  const hasProfile = `${PROFILES}/eth0.nmconnection` in now;
  const tree = (files: Files): Files => ({
    "a1/etc/netplan/50.yaml": netplan(2),
    ...under("s1/etc", { ...(!hasProfile && { "netplan/50.yaml": netplan(1) }), ...files }),
  });
  const files = Object.keys(next).map((name) => ({ from: `next/s1/etc/${name}`, to: `/etc/${name}` }));
  const folder = saveFiles({
    "pointsman.yaml": fleet(hasProfile ? `networkmanager: s1/etc/${PROFILES}` : "netplan: s1/etc/netplan"),
    "change.yaml": `version: 1\nchanges:\n  - ${change ?? JSON.stringify({ hosts: "s1", files })}\n`,
    ...under("now", tree(now)),
    ...under("next", tree({ ...now, ...next })),
  });
  const start = need(
    openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, "now") }),
  );
  writeFiles(join(folder, "state"), Object.fromEntries(renderSnapshot(start.snapshot)));
  return folder;
}

async function plan(folder: string, target: string) {
  const words = `plan --fleet pointsman.yaml --from now --json ${target}`.split(" ");
  const { stdout, stderr } = await runHere(folder, words);
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

const changedLines = (steps: readonly GuardedStep[]): readonly string[] =>
  steps.flatMap(({ files }) => files.flatMap(({ diff }) => diff.filter((line) => /^[-+]/.test(line))));

describe.each(["--to next --guarded", "--change change.yaml", "--change change.yaml --snapshot state"])(
  "With %s, firewalld",
  (target) => {
    it.each([
      ["is switched on with its stock zone", {}, CONF, /6443/],
      ["loses a port", BY_PORT, zone("public", SSH, API), /8472.*public\.xml:1/],
      ["loses SSH", BY_PORT, zone("public", API, VXLAN), /:22\b/],
      ["loses the nodes' subnet", BY_SOURCE, zone("trusted", PODS), /6443/],
      ["loses its interface", BY_LINK, zone("trusted", PODS), /6443/],
      ["does not trust the pods", BY_PORT, zone("trusted"), /8080|10\.42\./],
      ["gets another default zone", BY_PORT, { "firewalld/firewalld.conf": "DefaultZone=work\n" }, /6443/],
    ])("is refused if it %s", async (_, now, next, cause) => {
      const result = await plan(save(now, next), target);
      expect(result.result).toBe("refused");
      expect(JSON.stringify(result)).toMatch(cause);
    });

    it.each([
      ["is switched on with the cluster's ports", {}, BY_PORT],
      ["gets one more port", BY_PORT, zone("public", SSH, API, VXLAN, '<service name="https"/>')],
      ["trusts the subnet in place of the interface", BY_LINK, BY_SOURCE],
    ])("is guarded without a warning if it %s", async (_, now, next) => {
      const result = await plan(save(now, next), target);
      expect(result.result, result.why).toBe("guarded");
      expect(guardedStepsOf(result)).toMatchObject([{ host: "s1", activations: [{ tool: "firewalld" }] }]);
      expect(result.findings ?? []).toEqual([]);
      expect(JSON.stringify(result.caveats)).not.toMatch(/6443|8472|10250/);
    });
  },
);

describe.each(["--change change.yaml", "--change change.yaml --snapshot state"])("With %s", (target) => {
  const RENUMBER =
    "{ hosts: role=node, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }, gateway: 10.1.0.9 }";
  const rule = (address: string): string => `<rule family="ipv4">${source(address)}<accept/></rule>`;
  const ofSet = {
    ...zone("trusted", PODS, '<source ipset="nodes"/>'),
    "firewalld/ipsets/nodes.xml": '<ipset type="hash:ip">\n  <entry>10.0.0.2</entry>\n</ipset>\n',
  };

  it.each([
    ["a source", BY_SOURCE, source("10.1.0.0/24"), source("10.0.0.0/24")],
    [
      "a rich rule",
      { ...zone("public", rule("10.0.0.0/24")), ...zone("trusted", PODS) },
      rule("10.1.0.0/24"),
      rule("10.0.0.0/24"),
    ],
    ["an IP set", ofSet, "<entry>10.1.0.2</entry>", "<entry>10.0.0.2</entry>"],
  ])("a renumbering extends %s first, and narrows it last", async (_, now, added, removed) => {
    const folder = save(now, {}, RENUMBER);
    const result = await plan(folder, `${target} -o plan.json`);
    expect(result.result, JSON.stringify(result).slice(0, 2000)).toBe("guarded");
    expect(changedLines(result.guarded.first.flat())).toEqual([`+  ${added}`]);
    expect(result.phases[0].steps).toEqual([]);
    expect(changedLines(result.guarded.batches.at(-1))).toEqual([`-  ${removed}`]);
    expect(JSON.stringify(result.caveats)).not.toMatch(/trusted\.xml|nodes\.xml|load the rules/);
    const proof = await runHere(folder, ["prove", "plan.json", "--fleet", "pointsman.yaml"]);
    expect(proof.stdout + proof.stderr).toMatch(/^Guarded/);
  });

  it("a renumbering extends a zone that has a masked comment", async () => {
    const comment = "<!-- from commit 3f2a9c41d07be5566a18c0de94b7712ab3c8e0f5 -->";
    const now = { ...CONF, ...zone("trusted", comment, PODS, source("10.0.0.0/24")) };
    const result = await plan(save(now, {}, RENUMBER), target);
    expect(result.result, result.why).toBe("guarded");
    expect(changedLines(result.guarded.first.flat())).toContain(`+  ${source("10.1.0.0/24")}`);
  });

  it("a subnet that one host leaves stays trusted", async () => {
    const change = "{ hosts: a1, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }, gateway: 10.1.0.9 }";
    const result = await plan(save(BY_SOURCE, {}, change), target);
    expect(changedLines(openingStepsOf(result))).toEqual([`+  ${source("10.1.0.0/24")}`]);
    expect(changedLines(guardedStepsOf(result))).toEqual([]);
  });

  const BRIDGE = "{ hosts: s1, bridge: { name: br0, ports: [eth0] } }";
  const profile = (line: string): Files => ({
    ...BY_LINK,
    [`${PROFILES}/eth0.nmconnection`]: `[connection]\nid=eth0\ntype=ethernet\ninterface-name=eth0\n${line}\n[ipv4]\nmethod=manual\naddress1=10.0.0.1/24,10.0.0.9\n[ipv6]\nmethod=disabled\n`,
  });

  it("a NIC must not move into a bridge that is in no zone", async () => {
    const result = await plan(save(BY_LINK, {}, BRIDGE), target);
    expect(result.result).toBe("refused");
    expect(result.objections).toContainEqual(
      expect.objectContaining({
        name: "harmed-programs:s1",
        why: expect.stringContaining("zones/trusted.xml"),
      }),
    );
  });

  it("the bridge gets the zone of the NIC's profile, and NetworkManager creates it", async () => {
    const result = await plan(save(profile("zone=trusted"), {}, BRIDGE), `${target} --guarded`);
    expect(result.result, JSON.stringify(result).slice(0, 2000)).toBe("guarded");
    expect(result.phases).toEqual([]);
  });

  it("a NIC of the default zone may move into a bridge", async () => {
    const result = await plan(save({ ...profile(""), ...BY_PORT }, {}, BRIDGE), target);
    expect(result.result, JSON.stringify(result).slice(0, 2000)).toBe("proved");
  });

  it("a new interface in the default zone needs no guarded step", async () => {
    const change = "{ hosts: s1, link: eth0, vlan: { id: 5 }, network: 10.5.0.0/24 }";
    const result = await plan(save({ ...profile(""), ...BY_PORT }, {}, change), target);
    expect(result.result, JSON.stringify(result).slice(0, 2000)).toBe("proved");
  });
});

describe("Between two config directories", () => {
  const moved = { "netplan/50.yaml": netplan(1, 1) };
  const saveMoved = (next: Files): string => {
    const folder = save(BY_SOURCE, { ...moved, ...next });
    writeFiles(folder, { "next/a1/etc/netplan/50.yaml": netplan(2, 1) });
    return folder;
  };

  it("a renumbering that forgets the zone is refused", async () => {
    expect((await plan(saveMoved({}), "--to next --guarded")).result).toBe("refused");
  });

  it("a replaced source is added first, and the runbook has both texts", async () => {
    const folder = saveMoved(zone("trusted", PODS, source("10.1.0.0/24")));
    expect((await plan(folder, "--to next --runbook runbook.md")).result).toBe("guarded");
    const texts = readFileSync(join(folder, "runbook.md"), "utf8").match(
      /# The new \S*trusted.xml.*?<\/zone>/gs,
    );
    expect(texts?.map((text) => text.match(/10\.[01]\.0\.0/g))).toEqual([
      ["10.0.0.0", "10.1.0.0"],
      ["10.1.0.0"],
    ]);
  });

  it("files do not stand in for loaded rules that the cluster needs, and that they lack", async () => {
    const zones = (...lines: readonly string[]): Files => zone("public", SSH, API, ...lines);
    const vxlan = `<rule family="ipv4">${source("10.0.0.0/24")}${VXLAN}<accept/></rule>`;
    const folder = save({ ...BY_PORT, ...zones(vxlan) }, { ...moved, ...zones('<service name="https"/>') });
    writeFiles(folder, { "next/a1/etc/netplan/50.yaml": netplan(2, 1), ...under("now/s1/etc", zones()) });
    const result = await plan(folder, "--to next --guarded --snapshot state");
    expect(result.result, JSON.stringify(result).slice(0, 2000)).toBe("refused");
  });

  it("a bridge that is in no zone is refused, and gets its zone first if it has one", async () => {
    const bridged = {
      "netplan/50.yaml": `network: { version: 2, ethernets: { eth0: {} },
        bridges: { br0: { interfaces: [eth0], addresses: [10.0.0.1/24], gateway4: 10.0.0.9 } } }\n`,
    };
    const refused = await plan(save(BY_LINK, bridged), "--to next --guarded");
    expect(refused.result).toBe("refused");
    expect(JSON.stringify(refused)).toMatch(/6443/);
    const zoned = { ...bridged, ...zone("trusted", PODS, '<interface name="br0"/>') };
    const result = await plan(save(BY_LINK, zoned), "--to next --guarded -o plan.json");
    expect(changedLines(openingStepsOf(result))).toEqual(['+  <interface name="br0"/>']);
    expect(changedLines(guardedStepsOf(result))).toContain('-  <interface name="eth0"/>');
  });

  it("an edit of a zone that is not modelled on either side is said to be unchecked, once that is accepted", async () => {
    const unread = (...lines: readonly string[]): Files => ({
      "firewalld/zones/public.xml": `<zone ingress-priority="100">${lines.join("")}</zone>\n`,
    });
    const resultOf = async (now: Files, next: Files) => {
      const folder = save({ ...BY_PORT, ...now }, next);
      const first = await plan(folder, "--to next --guarded");
      const names = (first.objections ?? []).map(({ name }: { name: string }) => ` --accept ${name}`);
      return names.length === 0 ? first : plan(folder, `--to next --guarded${names.join("")}`);
    };
    const closed = await resultOf(unread(SSH, API, VXLAN), unread(VXLAN));
    expect(closed.result).toBe("guarded");
    expect(closed.notCovered).toContainEqual(expect.stringContaining("new firewall rules"));
    const read = await resultOf({}, zone("public", SSH, API, VXLAN, '<service name="https"/>'));
    expect(read.notCovered ?? []).not.toContainEqual(expect.stringContaining("new firewall rules"));
  });

  it("removing all files does not pass for switching firewalld off", async () => {
    const folder = save(BY_SOURCE, {});
    writeFiles(folder, {
      "bare/a1/etc/netplan/50.yaml": netplan(2),
      "bare/s1/etc/netplan/50.yaml": netplan(1),
    });
    expect(await plan(folder, "--to bare --guarded")).toMatchObject({
      result: "refused",
      why: expect.stringContaining("does not stop"),
    });
  });
});
