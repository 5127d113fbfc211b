import { afterAll, beforeAll, expect, it } from "vitest";
import { testPlaces } from "../lab-hosts/places.js";
import { planEntry } from "./plan-entry.js";
import { RenumberLab } from "./renumber-lab.js";
import { controlUntil, expectAt, expectSuccess, hurry } from "./trials.js";

const { places, remove } = testPlaces("remtu");
let lab: RenumberLab;

/** As under Docker, only a process holds its namespace. */
const UNNAMED_POD = `systemd-run -q -u unnamed -p Type=exec -p PrivateNetwork=yes sleep 900
ip link add veth-unnamed mtu 1450 master cni0 type veth peer name eth0 mtu 1450 netns "$(systemctl show -p MainPID --value unnamed)"`;

beforeAll(async () => {
  lab = await RenumberLab.boot({ name: "mtu", places, agents: 1 });
  await lab.sh("a1", UNNAMED_POD);
});
afterAll(async () => {
  await lab?.remove();
  await remove();
});

async function planMtu(mtu: number): Promise<string> {
  const strategy = ["--strategy", mtu < 1500 ? "full-stop" : "live"];
  return hurry((await planEntry(lab, `mtu: ${mtu}`, "hosts: all, segment: main", ...strategy)).path);
}

/** Every link of the pod network fits the nodes' MTU, and each pod's largest packet reaches all others. */
async function expectMtu(mtu: number): Promise<void> {
  for (const { name } of lab.nodes) {
    const links = await lab.sh(
      name,
      "cd /sys/class/net; cat eth0/mtu flannel.1/mtu cni0/mtu veth*/mtu; ip netns exec standin-pod cat /sys/class/net/eth0/mtu",
    );
    const [own, ...ofPods] = links.split("\n").map(Number);
    expect([own, ...new Set(ofPods)], name).toEqual([mtu, mtu - 50]);
    await lab.sh(
      name,
      `ip netns exec standin-pod fping -M -b ${mtu - 78} "$@"`,
      ...lab.nodes.map(({ pod }) => pod),
    );
  }
}

it.each([1400, 9000])("MTU %i reaches nodes and running pods, and is rolled back", async (mtu) => {
  const applied = await lab.apply(await planMtu(mtu), "--log-watch", "3").ended;
  expectSuccess(applied);
  expect(applied.stderr).toContain("No etcd errors");
  await expectMtu(mtu);
  expectSuccess(await lab.rollback().ended);
  await expectMtu(1500);
  await expectAt(lab, "before");
});

it("A full stop is resumed before and after its decision, and so is its rollback", async () => {
  const after = (verb: string) =>
    ({ entry: "result", like: `"verb":"${verb}","record":"[^"]*-p1`, when: "after" }) as const;
  expect(await controlUntil(lab, { planPath: await planMtu(1400) }, after("switch"))).toEqual({
    kind: "killed",
  });
  expect(await controlUntil(lab, "resume", after("confirm"))).toEqual({ kind: "killed" });
  expectSuccess(await lab.resume().ended);
  await expectMtu(1400);
  expect(await controlUntil(lab, "rollback", after("revert"))).toEqual({ kind: "killed" });
  expectSuccess(await lab.resume().ended);
  await expectMtu(1500);
});
