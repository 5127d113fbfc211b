import { describe, expect, it } from "vitest";
import { type Host, linkName, type Segment, type StagedHost, segmentId } from "#model/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { collectAges } from "../memory/ages.js";
import { buildPastLayer2 } from "../memory/past-layer2.js";
import { buildWorld } from "../walk/world.js";
import { buildLayer2, type Layer2 } from "./layer2.js";

/** A host whose link joins a bridge and goes down during the change. In one stage all bridges have the same address. */
function bridging(index: number): StagedHost {
  const e0 = { mac: `0e:00:00:00:00:0${index}` };
  const br0 = { type: { kind: "bridge", isVlanAware: false }, mac: `0e:00:00:00:01:0${index}` } as const;
  const port = { ...e0, master: "br0" };
  const stages: readonly Host[] = [
    { e0 },
    { e0, br0 },
    { e0: port, br0 },
    { e0: { ...port, isUp: false }, br0 },
    { e0: port, br0: { ...br0, mac: "0e:00:00:00:02:00" } },
  ].map((links) => buildHost(`h${index}`, { links }));
  return { id: buildHost(`h${index}`, { links: {} }).id, stages };
}

function segmentOf(name: string, hosts: readonly StagedHost[], link = "e0"): Segment {
  return { id: segmentId(name), ports: hosts.map(({ id }) => ({ host: id, link: linkName(link) })) };
}

/** Everything that a walk can query about each link's domain. A domain without legs counts as none. */
function readAll(layer2: Layer2, hosts: readonly number[]): unknown {
  return hosts.flatMap((host) =>
    ["e0", "e1", "br0"].map((link) => {
      const domain = layer2.domainOf(host, linkName(link));
      if (domain === null || domain.legs.length === 0) return null;
      return {
        marks: [domain.unknown, domain.fog, domain.wiring === null, layer2.isInFog(host)],
        legs: domain.legs,
        byHost: hosts.map((other) => domain.byHost.get(other)),
        byMac: domain.legs.map(({ mac }) => domain.byMac.get(mac)),
        ports: domain.legs.map((from) => domain.legs.map((to) => domain.portsBetween(from, to))),
      };
    }),
  );
}

describe("hosts with one wired link", () => {
  it("have the same domains as in the full fleet in every state, even behind a new bridge", () => {
    const br0 = { type: { kind: "bridge", isVlanAware: false }, mac: null } as const;
    const at = (port: object): Host => buildHost("switch", { links: { br0, e0: port, e1: port } });
    const joining = { id: at({}).id, stages: [at({ mac: null }), at({ mac: null, master: "br0" })] };
    const [a, b, c] = [bridging(0), bridging(1), bridging(2)];
    const far = [...segmentOf("far", [c]).ports, ...segmentOf("far", [joining], "e1").ports];
    const segments = [segmentOf("near", [a, b, joining]), { id: segmentId("far"), ports: far }];
    const world = buildWorld([a, b, c, joining], segments);
    for (let state = 0; state < 250; state += 1) {
      const stageOf = (host: number): number => Math.floor(state / 5 ** host) % 5;
      const states = world.hosts.flatMap(({ stages }, host) => stages[stageOf(host)] ?? []);
      const hosts = [...states.keys()];
      expect(JSON.stringify(readAll(world.layer2(stageOf), hosts))).toBe(
        JSON.stringify(readAll(buildLayer2(states, segments), hosts)),
      );
    }
  });

  it("have met if the full fleet's domains joined them in one of their stages", () => {
    const hosts = [0, 1, 2].map(bridging);
    const segments = [segmentOf("near", hosts.slice(0, 2)), segmentOf("far", hosts.slice(2))];
    const ages = collectAges(hosts);
    const { haveMet } = buildPastLayer2(ages, segments);
    const links = ["e0", "br0"].map(linkName);
    const answers = [1, 2].flatMap((other) =>
      links.flatMap((here) =>
        links.flatMap((there) =>
          Array.from({ length: 25 }, (_, state) => {
            const stageOf = (host: number): number => (host === 0 ? state % 5 : Math.floor(state / 5));
            const states = ages.stages.flatMap((stages, host) => stages[stageOf(host)] ?? []);
            const legs = buildLayer2(states, segments).domainOf(0, here)?.byHost.get(other) ?? [];
            const span = { from: stageOf, to: stageOf };
            const met = haveMet({ host: 0, link: here }, { host: other, link: there }, span);
            expect(met, `${here} ${other} ${there} ${state}`).toBe(legs.some(({ link }) => link === there));
            return met;
          }),
        ),
      ),
    );
    expect(new Set(answers).size).toBe(2);
  });

  it("have their stage queried only if their legs are", () => {
    const hosts = [0, 1, 2, 3, 4].map(bridging);
    const asked = new Set<number>();
    const layer2 = buildWorld(hosts, [segmentOf("all", hosts)]).layer2((host) => {
      asked.add(host);
      return 2;
    });
    const [leg] = layer2.domainOf(1, linkName("br0"))?.byHost.get(3) ?? [];
    expect([leg?.link, [...asked]]).toEqual(["br0", [1, 3]]);
  });
});
