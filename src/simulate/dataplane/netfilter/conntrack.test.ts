import { describe, expect, it } from "vitest";
import { CONNECTION_STATE } from "#model/filter/index.js";
import type { VirtualServer } from "#model/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, sure } from "../../../../test/builders/fleet-text.js";
import { changeFirewall, walkIn } from "../../../../test/builders/walk-builder.js";
import { answerTo, ECHO_REQUEST, errorAbout, firstTo, type Header, SOURCE_PORT } from "../walk/header.js";
import type { Held, TrackedConnection } from "../walk/held.js";
import type { Packet } from "../walk/packet.js";
import type { Walk } from "../walk/walk.js";
import { track } from "./conntrack.js";
import { hold, release } from "./hold.js";
import { balance } from "./ipvs.js";
import { bindConnection, rewrite } from "./nat.js";

const SYN = firstTo({ protocol: "tcp", number: 80 });
const there = (header: Header, source = "10.0.0.5"): Packet => ({
  source: ip(source),
  destination: ip("10.1.0.5"),
  isError: false,
  header,
});
const back = (header: Header): Packet => ({
  source: ip("10.1.0.5"),
  destination: ip("10.0.0.5"),
  isError: false,
  header,
});
const PACKETS = {
  syn: there(SYN),
  synAck: back(answerTo(SYN)),
  ack: there({ ...SYN, type: "ack" }),
  ping: there(ECHO_REQUEST),
  pong: back(answerTo(ECHO_REQUEST)),
  udp: there(firstTo({ protocol: "udp", number: 80 })),
  error: back(errorAbout("too-long", there(SYN))),
  solicitation: there({ ...ECHO_REQUEST, type: "neighbour-solicitation" }),
};
const SITE = fleet("a: chain ip input accept; b: chain ip input accept");

function tracked(walk: Walk, packet: Packet, host = 0): Held {
  const held = sure(hold(walk, host, packet));
  track(walk, held);
  return held;
}

it.each<[(keyof typeof PACKETS)[], keyof typeof CONNECTION_STATE, number | undefined]>([
  [["syn"], "new", 0],
  [["udp"], "new", 0],
  [["ack"], "new", 0],
  [["pong"], "invalid", undefined],
  [["error"], "invalid", undefined],
  [["solicitation"], "untracked", undefined],
  [["ping", "synAck"], "invalid", undefined],
  [["ping", "pong"], "established", 2],
  [["syn", "ack"], "invalid", undefined],
  [["syn", "error"], "related", 0],
  [["syn", "synAck", "ack"], "established", 6],
])("The last packet of %j is %s, with the status %s", (names, state, status) => {
  const walk = walkIn(SITE);
  const last = sure(names.map((name) => tracked(walk, PACKETS[name])).at(-1));
  expect([last.tracked, last.connection?.status]).toEqual([CONNECTION_STATE[state], status]);
});

it("Strict tracking picks up no connection from an ACK", () => {
  expect(tracked(walkIn(changeFirewall(SITE, "a", { isLoose: false })), PACKETS.ack).connection).toBeNull();
});

function masquerade(walk: Walk, source: string, host = 0): TrackedConnection {
  const connection = sure(tracked(walk, there(SYN, source), host).connection);
  bindConnection(walk, connection, "source", { address: ip("10.1.0.1"), port: null });
  return connection;
}

describe("A masqueraded connection", () => {
  it("gets the next port if its host has given this one away", () => {
    const walk = walkIn(SITE);
    const made = [
      masquerade(walk, "10.0.0.5"),
      masquerade(walk, "10.0.0.6"),
      masquerade(walk, "10.0.0.5", 1),
    ];
    expect(made.map(({ reply, status }) => [reply.destinationPort - SOURCE_PORT, status])).toEqual([
      [0, 16],
      [1, 16],
      [0, 16],
    ]);
    expect(walk.version).toBe(3);
  });

  it("gets the next port if its replies would look like another connection", () => {
    const walk = walkIn(SITE);
    tracked(walk, { ...back({ ...answerTo(SYN), type: "syn" }), destination: ip("10.1.0.1") });
    expect(masquerade(walk, "10.0.0.5").reply.destinationPort).toBe(SOURCE_PORT + 1);
  });

  it("owns the host's error about the untranslated packet, but no untranslated reply", () => {
    const walk = walkIn(SITE);
    const connection = masquerade(walk, "10.0.0.5");
    expect([PACKETS.error, PACKETS.synAck].map((packet) => tracked(walk, packet).connection)).toEqual([
      connection,
      null,
    ]);
  });

  it("translates an error and the packet that it quotes, once", () => {
    const walk = walkIn(SITE);
    masquerade(walk, "10.0.0.5");
    const held = tracked(walk, {
      ...back(errorAbout("too-long", there(SYN, "10.1.0.1"))),
      destination: ip("10.1.0.1"),
    });
    expect([rewrite(held, "source"), rewrite(held, "destination"), rewrite(held, "destination")]).toEqual([
      false,
      true,
      false,
    ]);
    expect(release(held)).toEqual({ ...PACKETS.error, isError: true });
  });
});

it.each([
  [null, 0],
  [80, 0],
  [81, 32],
])("DNAT to the port %s gives the status %i", (port, status) => {
  const walk = walkIn(SITE);
  tracked(walk, there({ ...SYN, destinationPort: 81 }));
  const held = tracked(walk, PACKETS.syn);
  bindConnection(walk, sure(held.connection), "destination", { address: null, port });
  expect(held.connection).toMatchObject({
    status,
    isBound: { source: false, destination: true },
    reply: { sourcePort: port ?? 80, destinationPort: SOURCE_PORT },
  });
  expect(rewrite(held, "destination")).toBe(status !== 0);
});

it.each<[keyof typeof PACKETS, boolean, number | null]>([
  ["ping", false, 84],
  ["ping", true, null],
  ["syn", false, null],
  ["error", false, null],
  ["solicitation", true, 72],
])("A new %s (fragmented: %s) has the length %s, and no flag or translation", (name, isCut, bytes) => {
  const held = sure(hold({ ...walkIn(SITE), isCut }, 0, PACKETS[name]));
  expect([held.bytes, Object.values(held).includes(true), rewrite(held, "source")]).toEqual([
    bytes,
    false,
    false,
  ]);
});

describe("IPVS", () => {
  const server = { address: ip("10.2.0.5"), port: 8080, isTranslated: true };
  const service: VirtualServer = {
    address: ip("10.1.0.5"),
    port: { protocol: "tcp", number: 80 },
    servers: [server],
    source: { file: "ipvs.txt", line: 4, column: 1 },
  };

  function balanced(virtualServers: VirtualServer[] | null, text = "", more: Partial<Held> = {}): string {
    const walk = walkIn(changeFirewall(fleet("chain ip input accept", text), "a", { virtualServers }));
    const result = balance({
      walk,
      held: { ...tracked(walk, PACKETS.syn), ...more },
      station: { family: "ip", hook: "input", incoming: null, outgoing: null },
    });
    return [result, ...sure(walk.hops).map(({ decision, why }) => `${decision}: ${why}`)].join(", ");
  }

  it.each<[Partial<VirtualServer>, string]>([
    [
      {},
      "balanced, translate: `tcp 10.0.0.5:45678 > 10.1.0.5:80` becomes `tcp 10.0.0.5:45678 > 10.2.0.5:8080`",
    ],
    [{ address: ip("10.1.0.6") }, "passed"],
    [{ port: { protocol: "udp", number: 80 } }, "passed"],
    [{ port: { protocol: "tcp", number: 81 } }, "passed"],
    [{ servers: [] }, "dropped, drop: `tcp 10.0.0.5:45678 > 10.1.0.5:80` is for a service with no backends"],
    [
      { servers: [{ ...server, isTranslated: false }] },
      "passed, unknown: IPVS direct routing and tunnelling are not modelled",
    ],
  ])("handles a SYN for a service with %j", (more, expected) => {
    expect(balanced([{ ...service, ...more }])).toEqual(expected);
  });

  it.each([{ connection: null }, { isReply: true }])("leaves a packet with %j alone", (more) => {
    expect(balanced([service], "", more)).toBe("passed");
  });

  it("is unknown only for a Service's address, and only if its table was not read", () => {
    const link = "kube-ipvs0 dummy 10.1.0.4/32";
    expect(balanced(null, `${link} 10.1.0.5/32`)).toContain("`ipvs.txt` is missing");
    expect([balanced(null, link), balanced([], `${link} 10.1.0.5/32`)]).toEqual(["passed", "passed"]);
  });
});

it("An error about another packet belongs to no connection", () => {
  const walk = walkIn(SITE);
  tracked(walk, PACKETS.udp);
  expect(tracked(walk, PACKETS.error).connection).toBeNull();
});

it("A reply is marked as one, and a packet that is tracked already stays as it is", () => {
  const walk = walkIn(SITE);
  const held = [PACKETS.syn, PACKETS.synAck, PACKETS.ack].map((packet) => tracked(walk, packet));
  track(walk, sure(held[0]));
  expect(held.map(({ isReply, tracked: state }) => [isReply, state])).toEqual([
    [false, 8],
    [true, 2],
    [false, 2],
  ]);
});
