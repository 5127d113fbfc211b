import { describe, expect, it } from "vitest";
import { type Host, linkName, type Traffic } from "#model/index.js";
import { mac } from "#model/ip/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { listConnections } from "../../../../test/builders/traffic.js";
import { indexAddresses } from "./fleet-addresses.js";
import { parseTables } from "./parse-tables.js";
import { summarizeTraffic } from "./summarize-traffic.js";

const GUEST = mac([2, 9, 9, 9, 9, 9]);
const NODE: Host = {
  ...buildHost("n1", {
    links: { e0: { addresses: ["10.0.0.1/24"] }, cni0: { addresses: ["10.42.0.1/24"] } },
  }),
  dnsServers: [{ address: "10.0.0.53", answers: true }],
  fdb: [
    {
      mac: GUEST,
      link: linkName("tap100i0"),
      master: linkName("vmbr0"),
      remote: null,
      vlan: null,
      isPermanent: false,
    },
  ],
};
const OTHER: Host = {
  ...buildHost("n2", { links: { e0: { addresses: ["10.0.0.2/24"] } } }),
  neighbours: [{ ip: ip("10.0.0.77"), mac: GUEST, link: linkName("e0"), state: "stale", isProxy: false }],
};

function summarize(...lines: readonly string[]): Traffic {
  const tables = parseTables([...lines, "end"].join("\n"));
  if (tables === null) throw new Error("cut off");
  return summarizeTraffic(tables, NODE, indexAddresses([NODE, OTHER]));
}

function tracked(head: string, client: string, server: string, port: number): string {
  return `tracked ${head} src=${client} dst=${server} sport=40000 dport=${port} src=${server} dst=${client} sport=${port} dport=40000 [ASSURED] use=1`;
}

const OPEN = "tcp      6 431999 ESTABLISHED";
const CLOSED = "tcp      6 110 TIME_WAIT";
const UDP = "udp      17 25";

describe("The traffic of a host", () => {
  it.each([
    [
      "a socket on a big-endian router",
      "order b\nsocket tcp 0A000001:9C40 0A000005:0801 01 0",
      "out 10.0.0.1 10.0.0.5 tcp/2049 1",
    ],
    [
      "a client of a server that has stopped listening",
      "socket tcp 0100000A:1F90 0500000A:9C40 01 0",
      "in 10.0.0.5 10.0.0.1 tcp/8080 1",
    ],
    [
      "an RPC server on a high port",
      "socket tcp 0100000A:0300 0500000A:9C40 01 0",
      "out 10.0.0.1 10.0.0.5 tcp/40000 1",
    ],
    [
      "a closed connection to another machine",
      tracked(CLOSED, "10.0.0.1", "10.0.0.5", 5432),
      "out 10.0.0.1 10.0.0.5 tcp/5432 1",
    ],
    ["a pod's peer", tracked(OPEN, "10.42.0.9", "10.0.0.5", 5432), "through 10.42.0.9 10.0.0.5 tcp/5432 1"],
    [
      "a bridged guest's client",
      tracked(UDP, "10.0.0.5", "10.0.0.77", 53),
      "through 10.0.0.5 10.0.0.77 udp/53 1",
    ],
    [
      "a connection once whose ends tracking has swapped",
      `socket tcp 0100000A:9C41 0500000A:9C40 01 0\n${tracked(OPEN, "10.0.0.5", "10.0.0.1", 40_001)}`,
      "out 10.0.0.1 10.0.0.5 tcp/40000 1",
    ],
  ])("lists %s", (_, rows, expected) => {
    expect(listConnections(summarize(rows))).toEqual([expected]);
  });

  it.each([
    ["a probe of another host", tracked(CLOSED, "10.0.0.1", "10.0.0.2", 30_080)],
    ["a probe from another host", tracked(CLOSED, "10.0.0.2", "10.42.0.9", 80)],
    ["a probe of a former node address", tracked(CLOSED, "10.0.0.1", "10.0.0.9", 6443)],
    ["a query to its own DNS server", tracked(UDP, "10.0.0.1", "10.0.0.53", 53)],
    ["a question for its lease", tracked(UDP, "10.0.0.1", "10.0.0.9", 67).replaceAll("=40000", "=68")],
    ["a tracked connection whose socket is gone", tracked(OPEN, "10.0.0.1", "10.0.0.5", 2049)],
    ["a socket whose address is gone", "socket tcp 0900000A:9C40 0500000A:0801 01 0"],
    ["a socket whose peer has stopped answering", "socket tcp 0100000A:9C40 0500000A:0801 01 0000000A"],
    ["a link-local peer", tracked(UDP, "10.0.0.1", "169.254.0.5", 123)],
    ["rows that are cut off", "socket tcp 0100\ntracked udp 17 src=10.0.0.1"],
  ])("leaves out %s", (_, rows) => {
    expect(summarize(rows)).toMatchObject({ connections: [], unlisted: { public: 0 } });
  });

  it("marks connections that have ended, unless another one to that port is open", () => {
    const ended = tracked(CLOSED, "10.0.0.1", "10.0.0.5", 2049);
    const marksOf = (...rows: readonly string[]) =>
      summarize(...rows).connections.map(({ hasEnded }) => hasEnded);
    expect(marksOf(ended)).toEqual([true]);
    expect(marksOf(ended, "socket tcp 0100000A:9C41 0500000A:0801 01 0")).toEqual([undefined]);
  });

  it("only counts public peers, and what it forwards between other machines", () => {
    const traffic = summarize(
      tracked(OPEN, "10.42.0.9", "203.0.113.5", 443),
      tracked(OPEN, "10.0.0.8", "10.1.0.8", 445),
    );
    expect(traffic).toMatchObject({ connections: [], unlisted: { public: 2, overLimit: 0 } });
  });

  it("keeps outside peers at the limit, and counts the rest unless it is between pods", () => {
    const pods = Array.from({ length: 600 }, (_, at) => tracked(OPEN, "10.42.0.8", "10.42.0.9", at + 1));
    const traffic = summarize(...pods, tracked(UDP, "10.0.0.5", "10.0.0.1", 5000), "more 7");
    expect(listConnections(traffic)[0]).toBe("in 10.0.0.5 10.0.0.1 udp/5000 1");
    expect(traffic.connections).toHaveLength(500);
    expect(traffic.unlisted.overLimit).toBe(7);
    const peers = Array.from({ length: 503 }, (_, at) => tracked(UDP, "10.0.0.5", "10.0.0.1", at + 5000));
    expect(summarize(...pods, ...peers).unlisted.overLimit).toBe(3);
  });

  it("is not read from output that is cut off", () => {
    expect(parseTables("order l\n")).toBeNull();
  });
});

it.each([
  ["a probe of a node port", tracked(CLOSED, "10.0.0.1", "10.20.0.2", 30080), 0],
  ["a DNS query", tracked(UDP, "10.0.0.1", "10.20.0.2", 53), 0],
  ["a request from such an address", tracked(CLOSED, "10.20.0.2", "10.0.0.1", 9100), 0],
  ["an open connection", "socket tcp 0100000A:9C40 0200140A:0801 01 0", 1],
  ["a query to an address that stays", tracked(UDP, "10.0.0.1", "10.0.0.2", 53), 1],
  ["a request to another machine", tracked(CLOSED, "10.0.0.1", "10.20.0.5", 30080), 1],
])("An address that a run has just removed is not in use, unless it is connected: %s", (_, row, count) => {
  const tables = parseTables(`${row}\nend`) ?? expect.unreachable();
  const run = { peers: [], addresses: new Set(["10.0.0.2", "10.20.0.2"]) };
  expect(summarize(row).connections).toHaveLength(1);
  expect(summarizeTraffic(tables, NODE, indexAddresses([NODE, OTHER]), run).connections).toHaveLength(count);
});

describe("The address that a client has dialled", () => {
  const dial = (client: string, address: string) =>
    summarize(
      `tracked ${OPEN} src=${client} dst=${address} sport=40000 dport=8080 src=10.42.0.5 dst=${client} sport=80 dport=40000 [ASSURED] use=1`,
    ).connections.map(({ dialled }) => dialled);

  it("is kept for a published port, but not for a pod or another machine's public address", () => {
    expect(dial("10.0.0.50", "10.0.0.1")).toEqual([{ ip: ip("10.0.0.1"), port: 8080 }]);
    expect(dial("10.42.0.6", "10.43.0.9")).toEqual([undefined]);
    expect(dial("10.0.0.50", "93.184.216.10")).toEqual([undefined]);
  });
});
