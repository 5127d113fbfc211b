import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { isOfCutover } from "#model/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { renderAction } from "#plan/steps/index.js";
import { filesOf, planLinkChange } from "../../../test/builders/link-changes.js";
import { planFiles } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";

function commandsOf({ file, outcome }: PlanResult, way: "forward" | "back" = "forward"): readonly string[] {
  if (file === null) return ["why" in outcome ? `${outcome.kind}: ${outcome.why}` : outcome.kind];
  const steps = viewOf(file).phases.flatMap((phase) => phase.steps);
  const actions =
    way === "back"
      ? steps.toReversed().flatMap(({ rollback }) => rollback)
      : steps.flatMap(({ forward }) => forward);
  return actions.filter(({ operation }) => !isOfCutover(operation)).map(renderAction);
}

describe("A bond", () => {
  it("is created with its options, and a port is down when it joins.", () => {
    expect(
      commandsOf(planLinkChange("a card with an address becomes a port of a new bond")).slice(0, 5),
    ).toEqual([
      "ip link add name bond0 address 02:00:00:00:00:12 mtu 1500 type bond mode active-backup miimon 100 updelay 200 primary e1",
      "ip link set dev e2 master bond0",
      "ip link set dev e1 down",
      "ip link set dev e1 master bond0",
      "ip link set dev bond0 up",
    ]);
  });

  it("gets another monitor in place, and keeps a delay that the kernel would scale with it.", () => {
    expect(commandsOf(planLinkChange("a bond gets another monitor and primary port"))).toEqual([
      "ip link set dev bond0 type bond primary bond0",
      "ip link set dev bond0 type bond miimon 50",
      "ip link set dev bond0 type bond updelay 200",
    ]);
  });

  it("is down while its LACP rate changes, and what that removes is restored both forward and in rollback.", () => {
    const planned = planLinkChange("a bond under a VLAN gets another LACP rate");
    const around = (rate: string): readonly string[] => [
      "ip link set dev bond0 down",
      `ip link set dev bond0 type bond lacp_rate ${rate}`,
      "ip link set dev bond0 up",
      "ip -6 addr add fd00:30::11/64 dev bond0 nodad",
      "ip -6 addr add fd00:31::11/64 dev bond0.30 nodad",
      expect.stringContaining("ip route add default via 10.0.30.1 dev bond0.30"),
    ];
    expect(commandsOf(planned)).toEqual(around("fast"));
    expect(commandsOf(planned, "back")).toEqual(expect.arrayContaining([...around("slow")]));
  });

  it("is emptied and not deleted for another mode.", () => {
    const commands = commandsOf(planLinkChange("a bond in a bridge gets another mode"));
    expect(commands.join("\n")).toMatch(
      /e1 nomaster\n.*e2 nomaster\n.*lacp_rate slow\n(?:.*\n)*.*mode active-backup\n/,
    );
    expect(commands.filter((command) => / (?:add name|del dev) /.test(command))).toEqual([]);
  });

  it("may take a NIC that only the new files name: no command creates a NIC.", () => {
    const planned = planFiles(filesOf([], ["bond0: bond-slaves e7; bond-mode 1"]));
    expect(commandsOf(planned).slice(1)).toEqual([
      "ip link set dev e7 master bond0",
      "ip link set dev bond0 up",
    ]);
  });
});

describe("A bridge", () => {
  it("filters VLANs only once its ports have them, and stops before they go.", () => {
    const planned = planLinkChange("a bridge under a VLAN becomes VLAN-aware");
    expect(commandsOf(planned).at(-1)).toBe("ip link set dev br0 type bridge vlan_filtering 1");
    expect(commandsOf(planned)).toContain("bridge vlan add dev br0 vid 20 self");
    expect(commandsOf(planLinkChange("a bridge stops filtering VLANs"))).toEqual([
      "ip link set dev br0 type bridge vlan_filtering 0",
      "bridge vlan del dev e1 vid 20-30",
    ]);
  });

  it("gets STP once its only port forwards, so that there is no gap.", () => {
    const planned = planLinkChange("a card becomes the port of a new bridge with STP");
    expect(commandsOf(planned).join("\n")).toMatch(
      /type bridge priority 4096\n(?:.*\n)*.*e1 master br0\n(?:.*\n)*.*stp_state 1\n/,
    );
    expect(planned.file?.gaps?.filter(({ cause }) => cause === "stp-forward-delay") ?? []).toEqual([]);
  });

  it("has STP before it has two ports, and the plan declares the forward delay.", () => {
    const address = "address 10.0.30.11/24";
    const planned = planFiles(
      filesOf([`e1: ${address}`], [`br0: ${address}; bridge-ports e1 e2; bridge-stp on; bridge-fd 4`]),
    );
    expect(commandsOf(planned).find((command) => command.includes(" add name "))).toContain(
      "type bridge forward_delay 400 stp_state 1",
    );
    expect(planned.file?.gaps).toContainEqual(
      expect.objectContaining({ cause: "stp-forward-delay", seconds: 8, phase: 1 }),
    );
  });

  it("gives a new port a cost that the kernel might have chosen, and the plan file holds.", () => {
    const { file } = planFiles(filesOf([], ["br0: bridge-ports e1; bridge-pathcosts e1=100"]));
    const read = parsePlanFile(renderPlanFile(file ?? expect.unreachable()), "plan.json");
    expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
  });

  it("is not deleted on a hypervisor whose guests are not known.", () => {
    const [why] = commandsOf(planFiles(filesOf(["br0: bridge-ports e1"], [], "hypervisor")));
    expect(why).toMatch(/^unknown: .*`br0`.*--snapshot/);
  });
});

it.each([
  ["a value that is none", [], ["bond0: bond-slaves e1; bond-miimon often"], "`miimon often`"],
  [
    "a changed value that is none",
    ["br0: bridge-ports e1"],
    ["br0: bridge-ports e1; bridge-fd x"],
    "forward_delay x",
  ],
  ["too few ports", [], ["bond0: bond-slaves e1; bond-mode 4; bond-min-links 2"], "`min_links 2`"],
  [
    "an option that blocks frames",
    ["br0: bridge-ports e1"],
    ["br0: bridge-ports e1; bridge-unicast-flood e1=off"],
    "`flood off`",
  ],
  [
    "a cost that no rollback resets",
    ["br0: bridge-ports e1"],
    ["br0: bridge-ports e1; bridge-pathcosts e1=7"],
    "`cost auto`",
  ],
  ["a kind that is not modelled", [], ["e1.5: vlan-protocol 802.1ad"], "`802.1ad`"],
])("There is no plan for %s, and the reason names it.", (_, before, after, named) => {
  const planned = planFiles(filesOf(before, after));
  expect(planned.file).toBeNull();
  expect(commandsOf(planned)[0]).toContain(named);
});
