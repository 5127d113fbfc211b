import { afterEach, expect, it, vi } from "vitest";
import { collectTraffic } from "#hosts/collect/index.js";
import { formatIp } from "#model/ip/index.js";
import { lanOf } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { type LiveTraffic, readConnections } from "./read-connections.js";

const LAN = lanOf({ a: "10.0.0.2/24" });
const FROM_DESK = "10.0.1.5 49153 10.0.0.2 22";
const FROM_HOME = "8.8.4.4 49153 10.0.0.2 22";

/** `a` at 10.0.0.2 has SSH sessions from 10.0.1.5 and 10.0.1.6, and has opened one to 10.0.1.7. */
function hostsWith(login: string): ReturnType<typeof sessionsAnswering> {
  return sessionsAnswering(
    () => `order b
socket tcp 00000000:0016 00000000:0000 0A 0
socket tcp 0A000002:0016 0A000105:C001 01 0
socket tcp 0A000002:0016 0A000106:C002 01 0
socket tcp 0A000002:C003 0A000107:0016 01 0
login ${login}
end
`,
  );
}

function listClients(traffic: LiveTraffic): readonly string[] {
  return [...traffic.values()]
    .flatMap(({ connections }) => connections.filter(({ direction }) => direction === "in"))
    .map(({ client, wayIn = "" }) => `${formatIp(client)} ${wayIn}`.trim());
}

afterEach(() => vi.unstubAllEnvs());

it.each([
  ["this run's login", FROM_DESK, "", ["10.0.1.5 login", "10.0.1.6"]],
  ["nothing on a host that does not say how it was reached", "", "", ["10.0.1.5", "10.0.1.6"]],
  ["the session that local commands inherit", FROM_DESK, FROM_DESK, ["10.0.1.5 session", "10.0.1.6"]],
  [
    "the session, and no login to itself",
    "10.0.0.2 9 10.0.0.2 22",
    FROM_DESK,
    ["10.0.1.5 session", "10.0.1.6"],
  ],
  ["no session to another machine", "", "10.0.1.5 9 10.0.9.9 22", ["10.0.1.5", "10.0.1.6"]],
  ["a login from a public address", FROM_HOME, "", ["10.0.1.5", "10.0.1.6", "8.8.4.4 login"]],
])("The connections in use mark as the way in %s", async (_, login, session, expected) => {
  vi.stubEnv("SSH_CONNECTION", session);
  const recentRuns = { peers: [], addresses: new Set<string>() };
  expect(listClients(await readConnections(hostsWith(login), LAN, { recentRuns }))).toEqual(expected);
});

it.each([
  ["a session from an address that a run has removed is dead", "10.0.1.6", ["10.0.1.5 login"]],
  ["this run's login from such an address is alive", "10.0.1.5", ["10.0.1.5 login", "10.0.1.6"]],
  ["a session from another address is alive", "10.0.1.7", ["10.0.1.5 login", "10.0.1.6"]],
])("After a jump host has moved, %s", async (_, moved, expected) => {
  vi.stubEnv("SSH_CONNECTION", "");
  const recentRuns = { peers: [], addresses: new Set<string>(), hasMoved: (ip: string) => ip === moved };
  expect(listClients(await readConnections(hostsWith(FROM_DESK), LAN, { recentRuns }))).toEqual(expected);
});

const ENDS =
  "src=10.42.0.9 dst=10.0.1.7 sport=49155 dport=22 src=10.0.1.7 dst=10.42.0.9 sport=22 dport=49155";
const OPEN_ON_GUEST = "socket tcp 0A2A0009:C003 0A000107:0016 01 0";

it.each([
  ["is dead if a run has removed the address", {}, []],
  ["is alive if the host that opened it still has it", { ofGuest: OPEN_ON_GUEST }, ["guest out"]],
  ["counts if that host was not read", { ofGuest: null }, ["router through"]],
  ["counts if it leads to another address", { moved: "10.0.1.8" }, ["router through"]],
  ["counts over UDP, since sockets do not show that", { head: "udp 17 30" }, ["router through"]],
])("A connection that a router tracks %s", async (_, own, expected) => {
  const { head, moved, ofGuest } = { head: "tcp 6 300 ESTABLISHED", moved: "10.0.1.7", ofGuest: "", ...own };
  vi.stubEnv("SSH_CONNECTION", "");
  const live = lanOf({
    guest: "10.42.0.9/24",
    router: { links: { cni0: { on: "lan", addresses: ["10.42.0.1/24"] } } },
  });
  const sessions = sessionsAnswering((host) => {
    const rows = host === "router" ? `tracked ${head} ${ENDS}` : ofGuest;
    return rows === null ? 1 : `order b\n${rows}\nend\n`;
  });
  const recentRuns = { peers: [], addresses: new Set<string>(), hasMoved: (ip: string) => ip === moved };
  const traffic = await readConnections(sessions, live, { recentRuns });
  const listed = [...traffic].flatMap(([host, { connections }]) =>
    connections.map(({ direction }) => `${host} ${direction}`),
  );
  expect(listed).toEqual(expected);
});

it("A snapshot does not get the public address of a login", async () => {
  const traffic = await collectTraffic(hostsWith(FROM_HOME), [...LAN.hosts.values()]);
  expect(listClients(traffic)).toEqual(["10.0.1.5", "10.0.1.6"]);
});

it("A run gets the public machines that a host is connected to, and a snapshot does not", async () => {
  const hosts = sessionsAnswering(() => "order b\nsocket tcp 0A000002:C003 CB007105:0801 01 0\nend\n");
  const recentRuns = { peers: [], addresses: new Set<string>() };
  const [live] = (await readConnections(hosts, LAN, { recentRuns })).values();
  expect(live?.withPublic?.map(({ peer }) => formatIp(peer))).toEqual(["203.0.113.5"]);
  const [stored] = (await collectTraffic(hosts, [...LAN.hosts.values()])).values();
  expect(stored).toEqual({ connections: [], listeners: [], unlisted: { public: 1, overLimit: 0 } });
});
