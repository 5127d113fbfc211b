import { describe, expect, it } from "vitest";
import { readK3sFlags } from "#formats/commands/index.js";
import { at } from "../../../test/builders/fleet-builder.js";
import { configure, lines, runRule } from "../../../test/builders/rule-case.js";
import { dualStack } from "./dual-stack.js";

const [PODS, SERVICES] = [
  "--cluster-cidr=10.42.0.0/16,fd00:42::/56",
  "--service-cidr=10.43.0.0/16,fd00:43::/112",
];
const BOTH = `${PODS} ${SERVICES}`;

function check(server: string, agent = "--debug"): readonly string[] {
  const read = (line: string) => ({
    k3s: readK3sFlags(line.split(" ").map((text) => ({ text, source: at("unit", 1) }))).k3s,
  });
  const configurations = configure({ a: read(`server ${server}`), b: read(`agent ${agent}`) });
  return lines(runRule(dualStack, { snapshot: { a: { links: {} }, b: { links: {} } }, configurations }));
}

describe("dual-stack", () => {
  it.each([
    BOTH,
    `${BOTH} --node-ip=10.0.0.1,fd00::1`,
    "--node-ip=fd00::1",
    "--node-ip=10.0.0.1,fd00::1",
    "--cluster-cidr=fd00:1::/56",
  ])("accepts %s", (flags) => {
    expect(check(flags)).toEqual([]);
  });

  it("reports another order as an error on a server, and as a warning on an agent", () => {
    expect(check(`${BOTH} --node-ip=fd00::1,10.0.0.1`, "--node-ip=fd00::2 --node-ip=10.0.0.2")).toEqual([
      "error a: `--node-ip` on `a` has IPv6 before IPv4, but the cluster has IPv4 before IPv6.",
      "warning b: `--node-ip` on `b` has IPv6 before IPv4, but the cluster has IPv4 before IPv6.",
    ]);
  });

  it("reports a family that a node or the Services lack", () => {
    expect(check(PODS, "--node-ip=10.0.0.2")).toEqual([
      "error a: k3s cannot start on `a`: `--cluster-cidr` has IPv4 before IPv6, but `--service-cidr` has only IPv4.",
      "error b: `--node-ip` on `b` has only IPv4, but the cluster has IPv4 before IPv6.",
    ]);
  });
});
