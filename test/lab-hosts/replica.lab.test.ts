import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { collectSnapshot, readCollected } from "#hosts/collect/index.js";
import { type LabPlaces, labReach, labUp } from "#hosts/lab/index.js";
import { err, type Host, type Link, type Snapshot, writeOutSnapshot } from "#model/index.js";
import { openWholeNetwork } from "#workspace/index.js";
import { specifyLab } from "../../src/commands/lab/lab.js";
import { differences } from "../lab-operations/comparable.js";
import { ROOT } from "../repository/root.js";
import { testPlaces } from "./places.js";

const { places, remove } = testPlaces("ltw");
afterAll(remove);

/** The state of a lab's hosts as they report it. */
async function collectLab(name: string, wanted: Snapshot, at: LabPlaces): Promise<Snapshot> {
  const reach = labReach(name, at);
  try {
    const collected = await collectSnapshot({
      sessionOf: (host) => reach.open(host, "probe"),
      hosts: [...wanted.hosts.keys()],
      segments: [],
    });
    const reading = readCollected(collected, "lab");
    if (!reading.ok) throw new Error(reading.error.message);
    return reading.value.snapshot;
  } finally {
    await reach.close();
  }
}

/** A snapshot derived from files has no pod links; in the replica a bridge without a port has no carrier. */
function withoutPods(host: Host): Host {
  const hasPort = (link: Link): boolean => host.links.some(({ master }) => master === link.name);
  const links = host.links.map((link) =>
    link.type.kind === "bridge" && !hasPort(link) ? { ...link, hasCarrier: false } : link,
  );
  return { ...host, links };
}

describe("A replica in namespaces", () => {
  it.each(["before", "fixed", "transitional"])(
    "of the incident's `%s` has the state of each host",
    async (tree) => {
      const file = join(ROOT, "examples/inc-0004/pointsman.yaml");
      const source = {
        kind: "fleet",
        file,
        tree: join(ROOT, "examples/inc-0004", tree),
        nix: "never",
      } as const;
      const network = openWholeNetwork(source);
      const name = `twin-${tree}`;
      const specification = await specifyLab({ name, source, kind: "netns", operator: null });
      if (!network.ok || !specification.ok) throw new Error(JSON.stringify([network, specification]));
      await labUp(specification.value, places);
      const snapshot = writeOutSnapshot(network.value.snapshot);
      const live = await collectLab(name, snapshot, places);
      for (const [id, host] of snapshot.hosts) {
        const replica = live.hosts.get(id);
        expect(replica === undefined ? err("lost") : differences(withoutPods(host), replica), id).toEqual([]);
      }
    },
  );
});
