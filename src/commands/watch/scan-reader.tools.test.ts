import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import { askHost, type SessionOf } from "#hosts/probe/index.js";
import { hostId, sha256Of, tellOwners } from "#model/index.js";
import { findDifferences, networkSightOf, type Sight } from "#monitor/watch/index.js";
import { openNetwork, type TestNetwork } from "../../../test/observe/namespaces.js";
import { ScanReader } from "./scan-reader.js";
import { SCAN_SCRIPT } from "./scan-script.js";

/** Tests the script with real tools in namespaces, which needs root. */
const LENS = { plugged: ["e0"], uplinks: [], stated: [] };
const CONNTRACK_MAX = "/proc/sys/net/netfilter/nf_conntrack_max";
const reader = new ScanReader([]);
let network: TestNetwork;
const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");

beforeAll(() => {
  network = openNetwork({
    full: { addresses: ["10.0.0.1/24"] },
    small: { addresses: ["10.0.0.2/24"], kind: "busybox" },
  });
});

afterAll(() => network.close());

async function print(host: string): Promise<string> {
  const answer = await askHost(sessionOf, hostId(host), {
    script: SCAN_SCRIPT,
    words: ["etcd"],
    timeoutMs: 60_000,
  });
  if (!answer.ok) throw new Error(answer.error.why);
  return answer.value.stdout;
}

async function scan(host: string): Promise<Sight> {
  const sight = reader.read(hostId(host), LENS, await print(host));
  if (!sight.ok) throw new Error(sight.error);
  return sight.value;
}

describe.each(["full", "small"])("An inspection of the %s host", (host) => {
  it("returns the same facts as `collect`, detects changes, and parses again only then", async () => {
    const script = `ip link add br0 up type bridge; ip route add default via 10.0.0.254; ip rule add from 10.0.0.9 lookup 7
      ip address add 10.7.0.1/24 dev br0 valid_lft 900 preferred_lft 900; ip neigh add 10.0.0.8 lladdr 02:00:00:00:00:08 dev e0`;
    network.run(
      host,
      "sh",
      "-ec",
      `sysctl -qw net.ipv6.conf.all.disable_ipv6=1 net.ipv6.conf.default.disable_ipv6=1 || :; ${script}`,
    );
    const read = readCollected(await collectSnapshot({ sessionOf, hosts: [hostId(host)], segments: [] }), "");
    const [collected] = read.ok ? tellOwners(read.value.snapshot, []).hosts.values() : [];
    const first = await scan(host);

    expect(first.network).toEqual(collected && networkSightOf(collected, LENS));
    expect(first).toMatchObject({ bootId: expect.stringMatching(/^[0-9a-f-]{36}$/), etcd: null });
    expect(first.connections?.limit).toBe(Number(readFileSync(CONNTRACK_MAX, "utf8")));
    expect((await scan(host)).network).toBe(first.network);
    network.run(host, "sysctl", "-w", "net.ipv4.conf.e0.proxy_arp=1");
    expect(findDifferences(first.network.facts, (await scan(host)).network.facts)).toEqual([
      { subject: "setting net.ipv4.conf.e0.proxy_arp", wanted: "0", found: "1" },
    ]);
  });
});

it("A network file has a stamp that follows its text, and that is no digest if the file is private", async () => {
  const script = `mkdir -p /etc/netplan; cd /etc/netplan; echo a >open.yaml; echo a >closed.yaml; chmod 600 closed.yaml; touch -d @7 closed.yaml`;
  const inRoot = (text: string) =>
    askHost(sessionOf, hostId("small"), { script: text, words: [], timeoutMs: 60_000 });
  await inRoot(script);
  const { files } = await scan("small");
  expect(files).toEqual({
    "/etc/netplan/open.yaml": sha256Of("a\n"),
    "/etc/netplan/closed.yaml": "7",
  });
  await inRoot("echo bb >/etc/netplan/closed.yaml; touch -d '2001-01-01 00:00' /etc/netplan/open.yaml");
  expect((await scan("small")).files).toEqual({
    ...files,
    "/etc/netplan/closed.yaml": expect.stringMatching(/^\d{10}$/),
  });
});

describe("A host's output", () => {
  const read = async (edit: (text: string) => string) =>
    reader.read(hostId("full"), LENS, edit(await print("full")));

  it("says how full its table of connections is", async () => {
    expect(
      await read((text) => text.replace(/^file connections\n(?: .*\n)*/m, "file connections\n 9\n 10\n")),
    ).toMatchObject({
      value: { connections: { count: 9, limit: 10 } },
    });
  });

  it("is rejected if a part or the end is missing", async () => {
    expect(await read((text) => `missing route.json\n${text}`)).toMatchObject({
      error: expect.stringContaining("route.json"),
    });
    expect(await read((text) => text.slice(0, -10))).toMatchObject({ error: "its output is incomplete" });
  });
});
