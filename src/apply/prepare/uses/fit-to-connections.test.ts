import { describe, expect, it } from "vitest";
import { type HostId, hostId, type Snapshot, type Traffic, type UsedConnection } from "#model/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { withRules } from "../../../../test/builders/firewall-builder.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import {
  changeBy,
  guardedBy,
  guardedStep,
  hostIn,
  lanOf,
  onLan,
  partOf,
  readyFrom,
} from "../../../../test/run/run-parts.js";
import { probePeers } from "../gate-probes/peer-cells.js";
import { fitToConnections } from "./fit-to-connections.js";

const A = onLan("10.0.0.2/24", "default via 10.0.0.1");
const B = onLan("10.0.0.3/24", "default via 10.0.0.1");
const LAN = lanOf({ a: A, b: B });
const WITH_DOCKER = lanOf({
  a: { ...A, links: { ...A.links, docker0: { addresses: ["172.17.0.1/16"] } } },
  b: B,
});

const SWALLOW = "route add 10.0.1.0/24 dev e0";
const NEW_GATEWAY = "route replace default via 10.0.0.254 dev e0";

function connection(client: string, server: string, number = 2049): UsedConnection {
  const inward = server === "10.0.0.2" ? "in" : "through";
  const direction = client === "10.0.0.2" ? "out" : inward;
  return { direction, client: ip(client), server: ip(server), port: { protocol: "tcp", number }, count: 1 };
}

const NFS = connection("10.0.0.2", "10.0.1.5");

interface Scene {
  readonly commands?: readonly string[];
  readonly plan?: Partial<PlanFile>;
  readonly live?: Snapshot;
  readonly unlisted?: Traffic["unlisted"];
  readonly accepted?: readonly string[];
  readonly withPublic?: Traffic["withPublic"];
}

/** `a` runs the commands and has the connections. */
function compare(
  connections: readonly UsedConnection[],
  {
    commands = [SWALLOW],
    plan = {},
    live = LAN,
    accepted = [],
    withPublic,
    unlisted = { public: 0, overLimit: 0 },
  }: Scene = {},
): ReturnType<typeof fitToConnections> {
  const ready = readyFrom(LAN, plan, [partOf(changeBy(hostIn(LAN, "a"), ...commands))]);
  const none = { connections: [], listeners: [], unlisted: { public: 0, overLimit: 0 } };
  const listeners = [22, 2049].map(
    (number) => ({ address: null, port: { protocol: "tcp", number } }) as const,
  );
  const traffic = new Map<HostId, Traffic>([
    [hostId("a"), { ...none, connections, listeners, unlisted, withPublic }],
    [hostId("b"), none],
  ]);
  return fitToConnections(ready, { live, traffic, accepted });
}

function outcomes({ findings }: ReturnType<typeof compare>): readonly string[] {
  return findings.map(({ outcome, waiver = "" }) => `${outcome} ${waiver}`.trim());
}

it.each([{ overLimit: 40 }, { unread: 40 }])(
  "Connections that are not listed stop a plan that can cut them: %j",
  (own) => {
    const unlisted = { public: 0, overLimit: 0, ...own };
    expect(outcomes(compare([], { unlisted }))).toEqual(["failed not-read:connections:a"]);
    expect(outcomes(compare([], { unlisted, commands: ["link set eth0 mtu 1400"] }))).toEqual(["ok"]);
  },
);

describe("A connection with a public machine", () => {
  const PEER = "203.0.113.5";
  const withPublic = [connection("10.0.0.2", PEER), connection(PEER, "10.0.0.2")].map((each) => ({
    ...each,
    peer: ip(PEER),
  }));

  it.each([
    ["addr add 203.0.113.21/24 dev e0", `failed a-to-${PEER}`],
    ["route add 203.0.113.0/24 dev e0", `failed a-to-${PEER}`],
    ["addr add 203.0.113.21/28 dev e0", "ok"],
    ["route add 203.0.113.0/24 via 10.0.0.254 dev e0", "ok"],
    [NEW_GATEWAY, "ok"],
  ])("after `%s` is %s", (command, outcome) => {
    for (const each of withPublic)
      expect(outcomes(compare([], { commands: [command], withPublic: [each] }))).toEqual([outcome]);
  });
});

describe("The way in", () => {
  const ssh = connection("10.0.1.5", "10.0.0.2", 22);
  const [login, session] = [
    { ...ssh, wayIn: "login" },
    { ...ssh, wayIn: "session" },
  ] as const;

  it.each([
    [login, "Pointsman logs in this way"],
    [session, "The SSH session in which Pointsman runs"],
    [ssh, "An SSH login comes this way"],
  ])("stops a run that would lose it, and is named as such (%#)", (used, words) => {
    expect(compare([used]).findings).toMatchObject([
      { outcome: "failed", waiver: "a-ssh-from-10.0.1.5", detail: expect.stringContaining(words) },
    ]);
  });

  it("may take a router that is not known to work only if the gates' logins test that", () => {
    expect(outcomes(compare([login], { commands: [NEW_GATEWAY] }))).toEqual(["ok"]);
    expect(outcomes(compare([session], { commands: [NEW_GATEWAY] }))).toEqual(["failed a-ssh-from-10.0.1.5"]);
  });

  it.each([
    ["a-to-10.0.1.5", "a-ssh-from-10.0.1.5"],
    ["a-ssh-from-10.0.1.5", "a-to-10.0.1.5"],
  ])("and other traffic are waived apart: a plan that accepts `%s` still stops for `%s`", (name, other) => {
    const to = { kind: "prefix", prefix: "10.0.1.5/32" } as const;
    const plan = {
      invariants: [
        { from: { kind: "host", host: "a" }, to, expect: "free", why: `--accept ${name}` } as const,
      ],
      waived: [{ name, why: "." }],
    };
    expect(outcomes(compare([ssh, NFS], { plan }))).toEqual([`failed ${other}`]);
  });

  describe("to a host with a guarded step", () => {
    const unread = { "iptables-nft.txt": null, "iptables-legacy.txt": null, "nft.json": null };
    const scene = {
      commands: ["route add 10.9.0.0/24 dev e0"],
      plan: guardedBy(guardedStep("a")),
      live: withRules({ a: A, b: B }, { a: unread }),
    };
    const to = { kind: "prefix", prefix: "10.0.1.0/24" } as const;
    const invariants = [{ from: { kind: "any" }, to, expect: "free", why: "closed" } as const];
    const clientsInUse = [
      { host: "a", client: "10.0.1.5", server: "10.0.0.2", port: ssh.port, wayIn: "login" } as const,
    ];

    it.each<[string, UsedConnection[], Scene]>([
      ["a colleague is logged in", [ssh], {}],
      ["the plan was made at another machine", [], { plan: { ...scene.plan, clientsInUse } }],
    ])("stops the run if the rules cannot be read, and %s", (_, used, more) => {
      expect(outcomes(compare(used, { ...scene, ...more }))).toEqual(["failed a-ssh-from-10.0.1.5"]);
    });

    it.each<[string, UsedConnection, Scene]>([
      ["the rules can be read", ssh, { live: withRules({ a: A, b: B }, {}) }],
      ["it is Pointsman's own login", login, { plan: { ...scene.plan, clientsInUse } }],
      ["it is no login", connection("10.0.1.5", "10.0.0.2"), {}],
      ["the step is another host's", ssh, { plan: guardedBy(guardedStep("b")) }],
      ["an invariant frees it", ssh, { plan: { ...scene.plan, invariants } }],
    ])("does not stop it if %s", (_, used, more) => {
      expect(outcomes(compare([used], { ...scene, ...more }))).toEqual(["ok"]);
    });
  });

  it("follows its host to a new address, with a warning if the operator's own session will hang", () => {
    const commands = [
      "addr add 10.0.0.22/32 dev e0",
      "addr del 10.0.0.2/24 dev e0",
      "addr add 10.0.0.22/24 dev e0",
      "addr del 10.0.0.22/32 dev e0",
      "route replace default via 10.0.0.1 dev e0",
    ];
    expect(outcomes(compare([login], { commands }))).toEqual(["ok"]);
    expect(outcomes(compare([session], { commands }))).toEqual(["warning"]);
  });
});

describe("A connection that the plan did not know", () => {
  it.each<[string, UsedConnection, Scene]>([
    ["its server becomes on-link", NFS, {}],
    ["its client becomes on-link", connection("10.0.1.5", "10.0.0.2"), {}],
    ["it is a client of the host's DNS server", connection("10.0.1.5", "10.0.0.2", 53), {}],
    ["it goes to another router", NFS, { commands: [NEW_GATEWAY] }],
    [
      "it is lost only in between",
      NFS,
      { commands: [SWALLOW, SWALLOW.replace("add", "del"), "route add 10.9.0.0/24 dev e0"] },
    ],
    ["it is of a container that the plan lacks", connection("172.17.0.2", "10.0.1.5"), { live: WITH_DOCKER }],
  ])("stops the run if %s", (_, used, scene) => {
    expect(outcomes(compare([used], scene))).toEqual(["failed a-to-10.0.1.5"]);
  });

  const to = { kind: "prefix", prefix: "10.0.1.0/24" } as const;
  const invariants = [{ from: { kind: "any" }, to, expect: "free", why: "closed" } as const];
  const gap = {
    cause: "vip-moves",
    hosts: [],
    addresses: ["10.0.1.5"],
    phase: 1,
    seconds: null,
    message: ".",
  };

  it.each<[string, UsedConnection, Scene]>([
    ["it keeps its route", connection("10.0.0.2", "10.0.2.5"), {}],
    ["an invariant allows the loss", NFS, { plan: { invariants } }],
    ["the plan declares the end of its server", NFS, { plan: { gaps: [{ ...gap, kind: "interruption" }] } }],
    ["it is a DNS query of the host", connection("10.0.0.2", "10.0.1.5", 53), {}],
    [
      "it leads to a container that the plan lacks",
      connection("10.0.0.2", "172.17.0.2"),
      { live: WITH_DOCKER, commands: [NEW_GATEWAY] },
    ],
    [
      "it stays on the LAN, from a container that the plan lacks",
      connection("172.17.0.2", "10.0.0.9"),
      { live: WITH_DOCKER, commands: [NEW_GATEWAY] },
    ],
  ])("does not stop it if %s", (_, used, scene) => {
    expect(outcomes(compare([used], scene))).toEqual(["ok"]);
  });
});

it("A host whose connections were not read stops a plan that changes it", () => {
  const ready = readyFrom(LAN, {}, [partOf(changeBy(hostIn(LAN, "a"), SWALLOW))]);
  expect(fitToConnections(ready, { live: LAN, traffic: new Map(), accepted: [] }).findings).toMatchObject([
    { outcome: "failed", waiver: "not-read:connections:a" },
  ]);
});

describe("The gates", () => {
  const plan = { peersInUse: [{ host: "a", address: "10.0.3.5", port: 5432 }] };
  const connections = [NFS, connection("10.0.0.2", "10.0.2.5")];
  const program = programWith({ hosts: [hostId("a"), hostId("b")] });
  const probed = ({ ready }: ReturnType<typeof compare>): readonly string[] =>
    (probePeers(ready, program)?.baseline ?? []).map(({ from, to }) => `${from} ${to}`);

  it("test new peers from their users alone, and leave out an accepted connection", () => {
    expect(probed(compare(connections, { plan, accepted: ["a-to-10.0.1.5"] }))).toEqual([
      "a 10.0.3.5:5432",
      "b 10.0.3.5:5432",
      "a 10.0.2.5:2049",
    ]);
  });

  it("leave out an accepted peer of the plan, with a warning", () => {
    const fitted = compare([], { plan, accepted: ["a-to-10.0.3.5"] });
    expect(probed(fitted)).toEqual([]);
    expect(outcomes(fitted)).toEqual(["warning a-to-10.0.3.5"]);
  });
});
