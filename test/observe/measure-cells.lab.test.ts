import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { askAddresses, measureCells, type SessionOf } from "#hosts/probe/index.js";
import { type HostId, hostId, ok } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { openNetwork, type TestNetwork } from "./namespaces.js";

let network: TestNetwork;

beforeAll(() => {
  network = openNetwork({
    a: { addresses: ["10.0.0.1/24"] },
    b: { addresses: ["10.0.0.2/24", "10.0.0.100/32"] },
    // Nothing but busybox on it.
    c: { addresses: ["10.0.0.3/24"], kind: "busybox" },
    // Answers ARP requests but not pings.
    d: { addresses: ["10.0.0.4/24"], mac: "02:0b:00:00:00:44" },
  });
  network.run("a", "ip", "route", "add", "blackhole", "10.66.0.0/24");
  network.run("a", "ip", "route", "add", "prohibit", "10.67.0.0/24");
  network.run("d", "sh", "-c", "echo 1 > /proc/sys/net/ipv4/icmp_echo_ignore_all");
});

afterAll(async () => {
  await network.close();
});

const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");

function cells(from: string, ...to: readonly string[]): readonly Cell[] {
  return to.map((address) => ({ from: hostId(from), to: address, expected: "any" }));
}

async function observed(asked: readonly Cell[]): Promise<readonly string[]> {
  const readings = await measureCells(sessionOf, asked);
  return readings.map((reading) => [reading.observed, reading.why].join(" ").trim());
}

const ADDRESSES = [
  "10.0.0.1",
  "10.0.0.2",
  "10.0.0.4",
  "10.0.0.9",
  "10.66.0.1",
  "10.67.0.1",
  "192.0.2.1",
  "127.0.0.1",
];
const SEEN = ["delivered", "delivered", "lost", "lost", "lost", "lost", "lost", "delivered"];

describe("Cells of real hosts", () => {
  it("are measured by fping", async () => {
    expect(await observed(cells("a", ...ADDRESSES))).toEqual(SEEN);
  });

  it("are measured by busybox's ping if there is nothing else", async () => {
    expect(await observed(cells("c", ...ADDRESSES))).toEqual(SEEN);
  });

  it("are measured of many destinations by busybox's ping, in batches", async () => {
    const many = Array.from({ length: 150 }, (_, index) => `127.0.1.${index + 1}`);
    expect(new Set(await observed(cells("c", ...many)))).toEqual(new Set(["delivered"]));
  });

  it("are measured of all hosts at once, and follow a cable that is cut", async () => {
    const all = network.hosts.flatMap((from: HostId) => cells(from, "10.0.0.1", "10.0.0.2", "10.0.0.3"));
    expect(new Set(await observed(all))).toEqual(new Set(["delivered"]));
    network.run("switch", "ip", "link", "set", "p1", "down");
    const cut = await measureCells(sessionOf, all);
    network.run("switch", "ip", "link", "set", "p1", "up");
    const differing = cut.filter((reading) => reading.observed === "lost");
    expect(differing.map(({ cell }) => `${cell.from} ${cell.to}`).sort()).toEqual(
      ["a 10.0.0.2", "b 10.0.0.1", "b 10.0.0.3", "c 10.0.0.2", "d 10.0.0.2"].sort(),
    );
  });
});

describe("A virtual address on real hosts", () => {
  const [VIP, FREE, B, D] = ["10.0.0.100", "10.0.0.77", "02:0b:00:00:00:02", "02:0b:00:00:00:44"];
  const ask = (sessions: SessionOf, hosts: string, ...addresses: readonly string[]) =>
    askAddresses(sessions, new Map([...hosts].map((host) => [hostId(host), addresses])));
  const withoutArping: SessionOf = async (host) => {
    const opened = await sessionOf(host);
    if (!opened.ok) return opened;
    const hide = (word: string): string => word.replace("command -v arping", "false");
    return ok({
      close: () => opened.value.close(),
      run: ({ words: [first, ...rest], ...command }) =>
        opened.value.run({ ...command, words: [first, ...rest.map(hide)] }),
    });
  };

  it("has one holder, whose MAC address is seen; a free one has none, and a remote one is not asked for", async () => {
    network.run("a", "ip", "route", "add", "10.5.0.0/24", "via", "10.0.0.2", "proto", "bird");
    const answers = await ask(sessionOf, "abc", VIP, FREE, "10.5.0.1");
    expect(answers.filter(({ address }) => address === VIP)).toMatchObject([
      { isHolder: false, macs: [B], hasLearntRoute: false },
      { isHolder: true, macs: [], ownMacs: [B] },
      { isHolder: false, macs: [B] },
    ]);
    expect(answers.slice(1, 3)).toMatchObject([{ macs: [] }, { macs: null, hasLearntRoute: true }]);
  });

  it("has two answers if two hosts have it, also for a holder", async () => {
    network.run("d", "ip", "addr", "add", `${VIP}/32`, "dev", "e0");
    const answers = await ask(sessionOf, "abc", VIP);
    network.run("d", "ip", "addr", "del", `${VIP}/32`, "dev", "e0");
    expect(answers.map(({ macs }) => macs?.toSorted())).toEqual([[B, D], [D], [B, D]]);
  });

  it("is asked for afresh without arping, also behind IPVS, and an entry in use is left alone", async () => {
    const entry = (host: string, address: string, state: string) =>
      network.run(host, "ip", "neigh", "replace", address, "lladdr", D, "nud", state, "dev", "e0");
    for (const host of ["a", "c"]) for (const address of [VIP, FREE]) entry(host, address, "stale");
    entry("d", FREE, "reachable");
    network.run("d", "ip", "neigh", "flush", "to", VIP);
    network.run("d", "ip", "link", "add", "kube-ipvs0", "type", "veth");
    network.run("d", "ip", "addr", "add", `${VIP}/32`, "dev", "kube-ipvs0");
    network.run("d", "sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1");
    const answers = await ask(withoutArping, "acd", VIP, FREE);
    expect(answers.map(({ macs }) => macs)).toEqual([[B], [], [B], [], [B], null]);
    expect(answers.some(({ isHolder }) => isHolder)).toBe(false);
    for (const host of "acd") expect(network.run(host, "ip", "neigh", "show", VIP)).not.toContain("lladdr");
    expect(network.run("d", "ip", "neigh", "show", FREE)).toContain(D);
  });
});
