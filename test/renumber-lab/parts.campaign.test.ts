import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { testPlaces } from "../lab-hosts/places.js";
import { announcedAddresses, podLinks, silentPods, watchPods } from "./inspection.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, hurry } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("parts");
afterAll(remove);

/** A node that had lost the others would be silent for whole phases. A cutover lasts until its k3s has restarted. */
const LONGEST_GAP_MS = { restart: 3000, cutover: 60_000 };

it.each([
  {
    name: "Jumbo frames, host-gw and a server's address",
    entries: [
      "hosts: all, segment: main, mtu: 9000",
      "cluster: home, flannelBackend: host-gw",
      "hosts: all, renumber: { from: 10.10.0.1, to: 10.10.0.101 }",
    ],
    expected: { podLink: "eth0", address: "eth0 10.10.0.101", mtu: "9000" },
    gapMs: LONGEST_GAP_MS.restart,
  },
  {
    name: "A bridge and a new subnet",
    entries: [
      "hosts: role=node, bridge: { name: br0, ports: [eth0] }",
      "hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.254",
    ],
    expected: { podLink: "flannel.1", address: "br0 10.20.0.1", mtu: "1500" },
    gapMs: LONGEST_GAP_MS.cutover,
  },
])("$name are one live plan, and go back", async ({ entries, expected, gapMs }) => {
  const lab = await RenumberLab.boot({ name: "parts", places, agents: 1 });
  try {
    await expect.poll(() => silentPods(lab)).toEqual([]);
    const [change, path] = [join(lab.folder, "change.yaml"), join(lab.folder, "plan.json")];
    writeFileSync(change, `version: 1\nchanges:\n${entries.map((each) => `  - { ${each} }\n`).join("")}`);
    const ends = ["--fleet", lab.fleetFile, "--from", lab.tree("before"), "--change", change];
    expectSuccess(await lab.pointsman("plan", ...ends, "--strategy", "live", "-o", path).ended);
    const [writers, pods] = [await startWriters(lab), watchPods(lab)];

    expectSuccess(await lab.apply(hurry(path), "--log-watch", "0").ended);
    const address = await lab.sh(
      "s1",
      `ip -4 -o addr show to 10.0.0.0/11 | awk -F '[ /]+' '{ print $2, $4 }'`,
    );
    const mtu = await lab.sh("s1", "cat /sys/class/net/eth0/mtu");
    expect({ podLink: (await podLinks(lab)).join(), address, mtu }).toEqual(expected);
    expect(address).toContain((await announcedAddresses(lab))["s1"]);
    expect([await silentPods(lab), await lab.isEtcdWhole()]).toEqual([[], true]);
    for (const { name } of lab.nodes)
      expect(await lab.sh(name, "find /etc/rancher -name '*-pointsman.yaml'"), name).toBe("");
    // The files alone must now give the same cluster.
    await lab.restart("s2");
    await lab.waitForEtcd();
    expect(await podLinks(lab)).toEqual([expected.podLink]);

    expectSuccess(await lab.rollback().ended);
    await expect.poll(() => podLinks(lab)).toEqual(["flannel.1"]);
    const gaps = (await pods.stop()).map((flow) => flow.gaps?.longestGapMs ?? Number.POSITIVE_INFINITY);
    process.stdout.write(`The longest gaps between pods, in ms: ${gaps}\n`);
    expect(Math.max(...gaps)).toBeLessThan(gapMs);
    await expectAt(lab, "before");
    expect((await writers.verdict()).lost).toEqual([]);
  } finally {
    await lab.remove();
  }
});
