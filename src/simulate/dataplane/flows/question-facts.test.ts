import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { buildHost, ip } from "../../../../test/builders/fleet-builder.js";
import { compileHost } from "../routing/compiled-host.js";
import { describeQuestion } from "./question-facts.js";

/** A request from far away comes in by `e0`, for the address of `e1`. */
function asked(address: string, route: string): string {
  const links = { e0: { addresses: [address] }, e1: { addresses: ["10.1.0.1/24"] } };
  const state = compileHost(buildHost("a", { links, routes: [route] }));
  return describeQuestion({
    host: 0,
    state,
    hook: "in",
    carrying: "request",
    source: ip("10.9.0.5"),
    destination: ip("10.1.0.1"),
    incoming: state.linkByName.get(linkName("e0")) ?? null,
    outgoing: null,
    nextHop: null,
    ports: [],
    offered: null,
    isTranslated: false,
    reason: "rules",
  });
}

describe("A question to an unknown firewall", () => {
  it.each([
    ["stays with another gateway", "10.0.0.1/24", "default via 10.0.0.8", true],
    ["stays with other prefixes", "10.0.0.1/16", "10.9.0.0/16 via 10.0.0.9", true],
    [
      "is new where the host has another address towards the sender",
      "10.0.0.2/24",
      "default via 10.0.0.9",
      false,
    ],
    ["is new where the way back leaves by another link", "10.0.0.1/24", "default via 10.1.0.9", false],
    ["is new where there is no way back", "10.0.0.1/24", "unreachable default", false],
  ])("%s", (_, address, route, isSame) => {
    expect(asked(address, route) === asked("10.0.0.1/24", "default via 10.0.0.9")).toBe(isSame);
  });
});
