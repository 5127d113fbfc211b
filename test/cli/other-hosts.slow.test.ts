import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { changeBetween, findOtherHosts, keepPodSlices } from "#simulate/boot/index.js";
import { openNetwork } from "#workspace/index.js";
import { runAcceptingAll } from "../builders/accept-all.js";
import { wrapped } from "../builders/wrapped.js";
import { ROOT } from "../repository/root.js";
import { type Answer, runHere } from "./in-process.js";

const FLEET = "pointsman.yaml";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-hosts-"));
  for (const side of ["now", "next"])
    cpSync(join(ROOT, "examples", "control-plane"), join(folder, side), { recursive: true });
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

function plan(...options: readonly string[]): Promise<Answer> {
  const ends = `--fleet now/${FLEET} --from now --to-fleet next/${FLEET} --to next`;
  return runHere(folder, ["plan", ...ends.split(" "), ...options]);
}

function edit(path: string, old: string | RegExp, young: string, sides = ["next"]): void {
  for (const file of sides.map((side) => join(folder, side, path)))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(old, young));
}

/** A copy of a member, with the address 10.10.0.15. */
function copy(old: string, young: string): void {
  cpSync(join(folder, "next", old), join(folder, "next", young), { recursive: true });
  edit(`${young}/10-lan.network`, /Address=[\d.]+/g, "Address=10.10.0.15");
  edit(`${young}/config.yaml`, /node-ip: .*/g, "node-ip: 10.10.0.15");
  const text = readFileSync(join(folder, "next", FLEET), "utf8")
    .replace(new RegExp(`.*${old}(?::|, link).*\n`, "g"), (line) => line + line.replaceAll(old, young))
    .replace(new RegExp(`(?<=s: \\[[^\\]{]*)${old}`), `${old}, ${young}`);
  writeFileSync(join(folder, "next", FLEET), text);
}

function remove(host: string, sides = ["next"]): void {
  edit(FLEET, new RegExp(`.*${host}(?::|, link).*\n|, ${host}\\b|\\b${host}(?:, |(?=\\]))`, "g"), "", sides);
}

function addDevice(address: string, sides = ["next"]): void {
  edit(
    FLEET,
    "segments:",
    `  nas: { role: other, device: { links: { lan: [${address}] } } }\nsegments:`,
    sides,
  );
  edit(FLEET, "clusters:", "      - { host: nas, link: lan }\nclusters:", sides);
}

async function expectNoPlan(words: string): Promise<void> {
  expect(await plan()).toMatchObject({ code: 3, stdout: expect.stringMatching(wrapped(words)) });
}

describe("A change that adds a host", () => {
  it("passes for a valid agent, with a plan file that lists the manual steps and is not applied", async () => {
    copy("a1", "a2");
    const said = { code: 0, stdout: expect.stringMatching(wrapped("Install `a2` yourself")) };
    expect(await plan("--strict", "-o", "plan.json", "--runbook", "runbook.md")).toMatchObject(said);
    for (const verb of ["show", "prove"])
      expect(await runHere(folder, [verb, "plan.json"])).toMatchObject(said);
    expect(await runHere(folder, ["prove", "plan.json", "--fleet", `now/${FLEET}`])).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("current state, desired state"),
    });
    expect(readFileSync(join(folder, "runbook.md"), "utf8")).toContain("- [ ] Install `a2`");
    expect(await runHere(folder, ["apply", "plan.json", "--yes"])).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("no steps to apply"),
    });
  });

  it("lists neither fleet file as unread", async () => {
    copy("a1", "a2");
    cpSync(join(folder, "now", FLEET), join(folder, "now", "base.yaml"));
    const ends = `--fleet now/base.yaml --from now --to-fleet next/${FLEET} --to next`;
    const { code, stdout } = await runHere(folder, ["plan", "--json", ...ends.split(" ")]);
    expect([code, JSON.parse(stdout).unreadFiles]).toEqual([0, undefined]);
  });

  it("is not blamed for a gateway that the fleet file has never named", async () => {
    remove("gw", ["now", "next"]);
    copy("a1", "a2");
    expect((await plan("--strict")).code).toBe(0);
  });

  it.each([
    ["an address that is taken", "10-lan.network", "0.15/", "0.12/", "duplicate-address"],
    ["a wrong gateway", "10-lan.network", "=10.10.0.1\n", "=10.10.0.254\n", "next-hop-unowned"],
    ["a wrong prefix", "10-lan.network", "/24", "/16", "prefix-length-differs"],
    ["a `server` that nobody has", "config.yaml", "0.11:", "0.99:", "join-address-unowned"],
    ["a `server` that is none", "config.yaml", "0.11:", "0.14:", "does not match a server"],
  ])("has no plan with %s", async (...[, file, old, young, words]) => {
    copy("a1", "a2");
    edit(`a2/${file}`, old, young);
    await expectNoPlan(words);
  });

  it("is refused for a member without a cable", async () => {
    copy("a1", "a2");
    edit(FLEET, /.*host: a2.*\n/g, "");
    await expectNoPlan("Refused");
  });

  it("is refused for a server that would begin a cluster of its own", async () => {
    copy("s1", "s4");
    await expectNoPlan("would start a new cluster");
  });

  it("is refused for a server that joins one without etcd", async () => {
    copy("s2", "s4");
    for (const host of ["s2", "s3"]) remove(host, ["now", "next"]);
    edit("s1/config.yaml", "cluster-init: true\n", "", ["now", "next"]);
    await expectNoPlan("has no etcd");
  });

  it("is refused for a server with a different backend", async () => {
    copy("s2", "s4");
    edit("s4/config.yaml", "node-ip:", "flannel-backend: host-gw\nnode-ip:");
    await expectNoPlan("`flannel-backend`");
  });

  it("is refused for a member that has the cluster's virtual address", async () => {
    copy("a1", "a2");
    edit(FLEET, "home: {", "home: { vip: 10.10.0.15,", ["now", "next"]);
    await expectNoPlan("`10.10.0.15` on `a2` is a duplicate address: it is also the virtual IP");
  });

  it("is refused if an invariant does not hold for the new host", async () => {
    addDevice("10.10.0.50/24");
    edit(
      FLEET,
      "clusters:",
      "invariants: [{ flow: { from: nas, to: s1 }, expect: lost, why: apart }]\nclusters:",
    );
    await expectNoPlan("nas to 10.10.0.11");
  });

  it("names the fleet entry that changes too", async () => {
    copy("a1", "a2");
    addDevice("10.10.0.50/24", ["now"]);
    addDevice("10.10.0.51/24");
    expect(await plan()).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(/nas\s+\(\S*pointsman.yaml:\d/),
    });
  });

  it("must be split if another host changes too", async () => {
    copy("a1", "a2");
    edit("s2/config.yaml", "0.11:", "0.13:");
    await expectNoPlan("adds or removes `a2`, and also changes `s2`. Split it");
  });
});

describe("A change that removes a host", () => {
  it("has a report that names the host, unless it is redacted", async () => {
    remove("s2");
    await plan("-o", "plan.json");
    const report = async (...more: string[]) =>
      (await runHere(folder, ["report", "--plan", "plan.json", ...more])).stdout;
    expect((await report()).split("### What is proved")[0]).toContain("`s2`");
    expect(await report("--redact")).toMatch(/^(?!.*\bs2\b).*host-1/s);
  });

  it("is refused for an IPv6 next hop", async () => {
    addDevice('10.10.0.50/24, "fd00::1/64"', ["now"]);
    edit("a1/10-lan.network", "Address=", "Address=fd00::14/64\nGateway=fd00::1\nAddress=", ["now", "next"]);
    await expectNoPlan("its address `fd00::1` is a next hop for `a1`");
  });

  it("passes if no other host needs it", async () => {
    addDevice("10.10.0.50/24", ["now"]);
    remove("s2");
    expect(await plan()).toMatchObject({ code: 0, stdout: expect.stringMatching(wrapped("drain `s2`")) });
  });

  it.each([
    ["a mount", "a1/etc/fstab", "10.10.0.50:/data /data nfs defaults 0 0\n", 3],
    ["a DNS setting", "a1/10-lan.network", "DNS=10.10.0.50\n", 3],
    ["a mount of another server", "a1/etc/fstab", "10.10.0.51:/data /data nfs defaults 0 0\n", 0],
    ["its name in /etc/hosts", "a1/etc/hosts", "10.10.0.50 nas\n", 0],
  ])("stops only for a host that stays and needs it: %s", async (...[, path, line, code]) => {
    addDevice("10.10.0.50/24", ["now"]);
    for (const side of ["now", "next"]) {
      mkdirSync(join(folder, side, "a1/etc"));
      appendFileSync(join(folder, side, path), line);
    }
    const { stdout, ...answer } = await plan();
    expect([answer.code, stdout.includes("a1-to-10.10.0.50")], stdout).toEqual([code, code === 3]);
    if (code === 3) expect((await plan("--accept", "a1-to-10.10.0.50")).code).toBe(0);
  });

  it.each([
    [["gw"], "its address `10.10.0.1` is a next hop for `s1`, `s2`, `s3`, `a1`"],
    [["s1"], "`s1`: it is the `server` of `s2`, `s3`, `a1`"],
    [["s2", "s3"], "1 of the 3 etcd members"],
  ])("is refused for %j", async (hosts, words) => {
    for (const host of hosts) remove(host);
    await expectNoPlan(words);
  });

  it("is refused for the last of the old servers", async () => {
    copy("s1", "s4");
    for (const host of ["s1", "s2", "s3"]) remove(host);
    await expectNoPlan("every current server of cluster `home`");
  });

  it("is unknown if a node replaces it as next hop", async () => {
    copy("a1", "a2");
    edit("a2/10-lan.network", "Address=", "Address=10.10.0.1/24\nAddress=");
    edit("a2/10-lan.network", "Gateway=10.10.0.1", "Gateway=10.10.0.77");
    addDevice("10.10.0.77/24", ["now", "next"]);
    edit(FLEET, "role: other", "role: router", ["now", "next"]);
    remove("gw");
    await expectNoPlan("next hop `10.10.0.1` from `gw`");
  });

  it("is refused for the only DHCP server of a host that stays", async () => {
    const addHost = (name: string, files: string, sides: string[]): void => {
      edit(FLEET, "  gw:", `  ${name}: { role: other, os: debian, configuration: [${files}] }\n  gw:`, sides);
      edit(FLEET, "clusters:", `      - { host: ${name}, link: eth0 }\nclusters:`, sides);
    };
    for (const side of ["now", "next"])
      writeFileSync(join(folder, side, "pc"), "auto eth0\niface eth0 inet dhcp\n");
    writeFileSync(join(folder, "now", "pi"), "auto eth0\niface eth0 inet static\n  address 10.10.0.2/24\n");
    writeFileSync(join(folder, "now", "dnsmasq.conf"), "dhcp-range=10.10.0.100,10.10.0.150\n");
    addHost("pc", "{ ifupdown: pc }", ["now", "next"]);
    addHost("pi", "{ ifupdown: pi }, { dnsmasq: dnsmasq.conf }", ["now"]);
    await expectNoPlan("`pi`: it is the only DHCP server for `pc`");
  });

  it("keeps the pod networks that were guessed for the other hosts", () => {
    remove("s2");
    const [now, next] = ["now", "next"].map((side) =>
      openNetwork({ kind: "fleet", file: join(folder, side, FLEET), tree: null }),
    );
    const change = now?.ok && next?.ok ? findOtherHosts(changeBetween(now.value, next.value)) : null;
    const { addresses = [] } = (change && keepPodSlices(change).hosts.get(hostId("a1"))) ?? {};
    expect(addresses.map(({ ip }) => formatIp(ip))).toContain("10.42.3.1");
  });

  it("is refused for a bridge between hosts that stay", async () => {
    const bridge = "auto br0\niface br0 inet manual\n  bridge_ports eth0 eth1\n";
    writeFileSync(join(folder, "now", "sw"), bridge);
    const far = "  far:\n    ports:\n      - { host: sw, link: eth1 }\n      - { host: a1, link: eth0 }";
    edit(FLEET, "      - { host: a1, link: eth0 }", `      - { host: sw, link: eth0 }\n${far}`, [
      "now",
      "next",
    ]);
    edit(FLEET, "  gw:", "  sw: { role: other, os: debian, configuration: [{ ifupdown: sw }] }\n  gw:", [
      "now",
    ]);
    remove("sw");
    expect(await runAcceptingAll((more) => plan(...more, "--verbose"))).toMatchObject({
      code: 3,
      stdout: expect.stringContaining("a1 to 10.10.0.11: delivered now, lost after"),
    });
  });
});
