import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { formatIp } from "#model/ip/index.js";
import type { Files } from "../../../test/builders/plan-files.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { corosyncConf, planSite } from "../../../test/quorum/files.js";
import { QUORUM_SCRIPT, readQuorums } from "./index.js";

const { snapshot } = planSite({}, {}).change.before;
const CONF = corosyncConf({ 0: 8 });
const PAIR = CONF.replace(/node \{\nname: n3[^}]*\}/, "");
const HOSTS = "127.0.0.1 localhost\n10.8.0.11 one.lan one # first\n";

function read(files: Files) {
  return readQuorums(
    Object.entries(files).map(([path, text]) => ({ path, text, host: null })),
    snapshot,
    new Set(),
  );
}

function links(files: Files): readonly string[] {
  return read(files).found.flatMap((quorum) =>
    quorum.links.map(
      ({ id, ports, ends }) =>
        `${id} ${ports.map(({ number }) => number)} ${ends.map(({ host, ip }) => `${host}=${ip && formatIp(ip)}`)}`,
    ),
  );
}

describe("corosync.conf", () => {
  it.each([
    ["three nodes", CONF, 1],
    ["two nodes", PAIR, 0],
    ["`two_node`", PAIR.replace("provider", "two_node: 1\nprovider"), 1],
    ["a quorum device", PAIR.replace("provider", "device {\nnet {\nhost: 10.7.0.90\n}\n}\nprovider"), 1],
    ["a node with three votes", CONF.replace("nodeid", "quorum_votes: 3\nnodeid"), 2],
  ])("gives the spare votes of %s", (_, text, votes) => {
    expect(read({ "corosync.conf": text }).found[0]?.spareVotes).toBe(votes);
  });

  it("has names, IPv6 and its own port, also with a byte-order mark and CRLF", () => {
    const text = CONF.replace("10.8.0.11", "one")
      .replace("10.8.0.12", "fd00::2")
      .replace("linknumber", "mcastport: 6000\nlinknumber");
    expect(links({ "corosync.conf": `\ufeff${text.replaceAll("\n", "\r\n")}`, hosts: HOSTS })).toEqual([
      "0 6000 n1=10.8.0.11,n2=null,n3=10.8.0.13",
    ]);
  });

  it("counts in its newest copy", () => {
    expect(links({ "a/corosync.conf": CONF, "b/corosync.conf": corosyncConf({ 1: 7 }, 2) })).toEqual([
      "1 5406 n1=10.7.0.11,n2=10.7.0.12,n3=10.7.0.13",
    ]);
  });

  it.each(["", "}", "totem {", "a {\n".repeat(99), "\0"])("is reported if it is damaged (%#)", (text) => {
    expect(read({ "corosync.conf": text })).toMatchObject({
      found: [],
      unread: [{ source: { file: "corosync.conf" } }],
    });
  });
});

it.each([
  "[global]\nmon host = one, 10.8.0.12 ; two of them",
  "\ufeff[global]\r\n\tmon_host = [v2:10.8.0.11:3300/0,v1:10.8.0.11:6789/0] \\\r\n [v2:10.8.0.12:3300,v1:10.8.0.12:6789]\r\n",
  '[global]\nmon_host = "one;10.8.0.12" # quoted',
  "[mon.a]\npublic_addr = 10.8.0.11\n[mon.b]\nmon addr = 10.8.0.12:6789",
])("ceph.conf names its monitors in several ways (%#)", (text) => {
  expect(links({ "ceph.conf": text, hosts: HOSTS })).toEqual([
    "mon_host 3300,6789 n1=10.8.0.11,n2=10.8.0.12",
  ]);
});

it.each([
  ["ceph", '[global]\nmon_host = "one;10.8.0.12" ; SECRET\n'],
  ["corosync", CONF.replace("10.8.0.11", "one").replace("version: 2", "key: SECRET\n# SECRET")],
  [
    "ceph",
    "[global] ; SECRET\nmon host = one:6789 \\\n 10.8.0.12 ; SECRET\npublic network = 10.8.0.0/24 # SECRET\n[client]\nkey = SECRET\n",
  ],
])("a host's excerpt of %s.conf means the same, and has no key", (kind, text) => {
  const path = `${kind}/${kind}.conf`;
  const script = `${QUORUM_SCRIPT.replaceAll("/etc/", "./")}${kind}_conf`;
  const excerpt = execFileSync("sh", ["-c", script], {
    cwd: saveFiles({ [path]: text, hosts: HOSTS }),
    encoding: "utf8",
  });
  expect(excerpt).not.toContain("SECRET");
  expect(links({ [path]: excerpt })[0]).toContain("n1=10.8.0.11");
  expect(read({ [path]: excerpt })).toEqual(read({ [path]: text, hosts: HOSTS }));
});
