import { expect, it } from "vitest";
import { controlPlane } from "../../../../test/builders/control-plane.js";
import { planLiveChange } from "../../../../test/builders/plan-change-file.js";

/** The remarks of a plan that moves the agent from 10.0.0.12, whose snapshot has this connection. */
function remarksWith(protocol: string, number: number, server = "10.0.0.50", more = {}): readonly string[] {
  const connections = [
    { direction: "out", client: "10.0.0.12", server, port: { protocol, number }, ...more },
  ];
  const result = planLiveChange({
    ...controlPlane({ servers: 1 }),
    "change.yaml": "version: 1\nchanges:\n  - renumber: { a1: 10.0.0.30 }\n",
    "state/hosts/a1/traffic.json": JSON.stringify({ connections }),
  });
  if (typeof result === "string") throw new Error(result);
  expect(result.outcome.kind).toBe("proved");
  return result.caveats.flatMap(({ isRemark, message }) => (isRemark ? message : []));
}

it("A plan that moves a node names the connection for which its run would pause", () => {
  expect(remarksWith("tcp", 2049)).toEqual([expect.stringContaining("`a1` to 10.0.0.50 port 2049")]);
});

it("It names none that the restart ends, and no UDP traffic", () => {
  expect(remarksWith("tcp", 6443, "10.0.0.11")).toEqual([]);
  expect(remarksWith("udp", 123)).toEqual([]);
});

it.each([
  ["MetalLB's speakers", 7946],
  ["Calico's Typha", 5473],
  ["Cilium's health checks", 4240],
])("It names none of %s, whose pods the run replaces", (_, port) => {
  expect(remarksWith("tcp", port, "10.0.0.11")).toEqual([]);
});

it("It names none that had ended when the host was read", () => {
  expect(remarksWith("tcp", 2049, "10.0.0.50", { hasEnded: true })).toEqual([]);
});
