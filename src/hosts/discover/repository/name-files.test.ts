import { expect, it } from "vitest";
import { homeOf } from "./name-files.js";

it.each(["ifupdown", "uci", "netplan", "networkd", "NetworkManager", "nixos"])(
  "A directory that is named after the config format %s is not taken for a host",
  (format) => {
    expect(homeOf(`n1/${format}/lan`)).toBe("n1/");
  },
);

it("A host may be called proxmox", () => {
  expect(homeOf("site/proxmox/interfaces")).toBe("site/proxmox/");
});
