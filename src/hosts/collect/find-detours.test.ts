import { describe, expect, it } from "vitest";
import { hostId, mapHosts } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { buildSnapshot } from "../../../test/builders/fleet-builder.js";
import { findDetours } from "./find-detours.js";

const MAC = "54:e1:ad:a5:1d:0f";
const at = (address: string) => ({ links: { e0: { on: "lan", addresses: [address] } } });
const now = buildSnapshot({ far: at("10.1.0.1/24"), near: at("10.0.0.1/24"), me: at("10.0.0.9/24") });
const earlier = mapHosts(buildSnapshot({ lost: at("10.0.0.2/24") }), (host) => ({
  ...host,
  links: host.links.map((link) => ({ ...link, mac: parseMac(MAC) })),
}));

describe("A lost host is looked for", () => {
  it("from its own subnet first, where its link-local address and a pin may work", () => {
    expect(findDetours(hostId("lost"), [now, earlier], hostId("me"))).toEqual([
      { via: "near", addresses: ["10.0.0.2", "fe80::56e1:adff:fea5:1d0f%e0"] },
      { via: "near", addresses: ["10.0.0.2"], pin: { link: "e0", address: "10.0.0.2", mac: MAC } },
      { via: "far", addresses: ["10.0.0.2"] },
    ]);
  });

  it("nowhere if nothing is known of it", () => {
    expect(findDetours(hostId("lost"), [now], null)).toEqual([]);
  });
});
