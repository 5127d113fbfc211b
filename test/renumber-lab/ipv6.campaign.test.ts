import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { FlowWatch } from "../../src/commands/rehearse/flow-watch.js";
import { testPlaces } from "../lab-hosts/places.js";
import type { Tree } from "./fleet.js";
import { announcedAddresses, memberList, watchHosts, watchPods } from "./inspection.js";
import { type Ipv6Case, ipv6Files, ipv6Of, NEW_PREFIX } from "./ipv6-fleet.js";
import { planEntry } from "./plan-entry.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectSuccess, hurry } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("prefix");
afterAll(remove);

const CASES: Readonly<Record<string, Ipv6Case>> = {
  "IPv6 first, host-gw": { families: [6, 4], backend: "host-gw" },
  "IPv4 first, vxlan, no node-ip": { families: [4, 6], backend: "vxlan", isPinned: false },
  "IPv6 only, vxlan": { families: [6], backend: "vxlan" },
};

describe("A cluster gets a new IPv6 prefix from a change file, and gives it back", () => {
  it.each(Object.entries(CASES))("%s", async (name, each) => {
    const given = { agents: 1, ...each };
    const lab = await RenumberLab.boot({ ...given, name: "prefix", places, alter: () => ipv6Files(given) });
    try {
      const writers = await startWriters(lab, given.families[0] === 6 ? "::1" : "127.0.0.1");
      const snapshot = join(lab.folder, "snapshot");
      expectSuccess(
        await lab.pointsman(
          "collect",
          "--fleet",
          lab.fleetFile,
          "--ssh-config",
          lab.sshConfig,
          "--out",
          snapshot,
        ).ended,
      );
      const { path } = await planEntry(lab, NEW_PREFIX, "hosts: all", "--snapshot", snapshot);
      for (const tree of ["after", "before"] as const) {
        const watches = watchAll(lab, given);
        const run = tree === "after" ? lab.apply(hurry(path), "--log-watch", "0") : lab.rollback();
        const ended = await run.ended;
        const pings = (await Promise.all(watches.map((watch) => watch.stop()))).flat();
        const writes = await writers.verdict();
        console.log(name, tree, JSON.stringify({ pings, writes }));

        expectSuccess(ended);
        await expectAt(lab, given, tree);
        expect.soft(writes.lost).toEqual([]);
        // flannel recreates a tunnel whose address changes, and the plan has a caveat for that moment.
        const promised = pings.filter(({ to }) => given.backend === "host-gw" || !to.startsWith("fd00:42:"));
        expect.soft(promised.filter(({ gaps }) => gaps?.lost !== 0)).toEqual([]);
      }
    } finally {
      await lab.remove();
    }
  });
});

/** From pod to pod, and from each node through the router, in each family. */
function watchAll(lab: RenumberLab, { families }: Ipv6Case): readonly FlowWatch[] {
  return families.flatMap((family) => {
    const inFamily = (address: string): string => (family === 4 ? address : ipv6Of(address));
    const flows = lab.nodes.map(({ name }) => ({
      from: hostId(name),
      to: inFamily("10.30.0.90"),
      owner: hostId("operator"),
    }));
    return [watchPods(lab, ({ pod }) => inFamily(pod)), watchHosts(lab, flows)];
  });
}

async function expectAt(lab: RenumberLab, { families }: Ipv6Case, tree: Tree): Promise<void> {
  const gone = tree === "after" ? "2001:db8:10:" : "2001:db8:20:";
  const announced = await announcedAddresses(lab);
  for (const node of lab.nodes) {
    const own = ipv6Of(node[tree]);
    expect
      .soft(await lab.sh(node.name, "ip -6 -br addr show dev eth0 scope global -deprecated"))
      .toContain(`${own}/64`);
    expect.soft(announced[node.name]).toBe(own);
    // The hidden files are the copies that a rollback needs.
    const state =
      "ip -6 addr; ip -6 route; bridge fdb; grep -rs --exclude='.pointsman-*' . /etc/rancher /etc/netplan /etc/network/interfaces /etc/systemd/network || true";
    expect
      .soft((await lab.sh(node.name, state)).split("\n").filter((line) => line.includes(gone)))
      .toEqual([]);
    await lab.sh(
      node.name,
      'ip netns exec standin-pod fping "$@"',
      ...lab.nodes.map(({ pod }) => ipv6Of(pod)),
    );
  }
  expect.soft(await lab.isEtcdWhole()).toBe(true);
  expect
    .soft(await memberList(lab))
    .toMatchObject(
      lab.servers.map((node) => ({ addresses: [families[0] === 6 ? ipv6Of(node[tree]) : node.before] })),
    );
}
