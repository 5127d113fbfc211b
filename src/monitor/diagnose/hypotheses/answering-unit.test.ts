import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { ArpProgram } from "#model/probes/index.js";
import { findAnsweringUnit } from "./answering-unit.js";

const host = hostId("n1");

function service(
  name: string,
  socket: "arp" | "all" = "arp",
  dependents: readonly string[] = [],
): ArpProgram {
  return { host, name, socket, unit: { name: `${name}.service`, startsAtBoot: true, dependents } };
}

describe("The unit that answers ARP", () => {
  it("is the one with an ARP socket, not a sniffer or keepalived", () => {
    const found = findAnsweringUnit([service("sniffer", "all"), service("keepalived"), service("lb")]);
    expect(found).toMatchObject({ value: { name: "lb.service" } });
  });

  it.each<[string, readonly ArpProgram[]]>([
    ["a name alone", [{ host, name: "speaker" }]],
    ["two candidates", [service("one"), service("other")]],
    ["a second candidate outside any unit", [service("one"), { host, name: "python3", socket: "arp" }]],
    ["a pod", [{ host, name: "speaker", socket: "arp", isInPod: true }]],
    ["a child of sshd", [{ ...service("ssh"), name: "python3" }]],
    ["a child of k3s", [{ ...service("k3s-agent"), name: "speaker" }]],
    ["a unit that others need", [service("lb", "arp", ["k3s.service"])]],
  ])("is not stopped on the evidence of %s", (_, programs) => {
    expect(findAnsweringUnit(programs).ok).toBe(false);
  });
});
