import { expect, it } from "vitest";
import { hostId, linkName, treeOf } from "#model/index.js";
import { parseMac } from "#model/ip/index.js";
import { readMatchedMacs } from "./read.js";

const MAC = "52:54:00:00:00:01";

it.each([
  ["the NIC that it names", "set-name: eth0", "", { eth0: MAC }],
  ["the only NIC", "", "", { eth0: MAC }],
  ["no NIC that is known to have another", "set-name: eth0", "52:54:00:00:00:02", {}],
])("A definition's `macaddress` belongs to %s", (_, rest, known, expected) => {
  const text = `network: { version: 2, ethernets: { lan: { match: { macaddress: "${MAC}" }, ${rest} } } }`;
  const ports = [{ name: linkName("eth0"), mac: parseMac(known), driver: null }];
  const host = { id: hostId("a"), os: "ubuntu", versions: {}, ports } as const;
  expect(Object.fromEntries(readMatchedMacs(treeOf(new Map([["a.yaml", text]])), "a.yaml", host))).toEqual(
    expected,
  );
});
