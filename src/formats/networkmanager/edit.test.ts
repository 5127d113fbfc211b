import { expect, it } from "vitest";
import { ask, showEdit } from "../../../test/contract/edits.js";
import { editNetworkManager } from "./edit.js";

const HEAD = "[connection]\ntype=ethernet\ninterface-name=eth0\n\n[ipv4]\nmethod=manual\n";
const BEHIND = "address1=10.1.0.2/24,10.1.0.1\n";
const ROUTE = `${BEHIND}route1=10.5.0.0/16,10.1.0.9\nroute1_options=src=10.1.0.2\n`;

it.each([
  ["a length", BEHIND, [ask.length("eth0", "10.1.0.2/24", 16)], ["+address1=10.1.0.2/16,10.1.0.1"]],
  ["a gateway", BEHIND, [ask.gateway("eth0", "10.1.0.9")], ["+address1=10.1.0.2/24,10.1.0.9"]],
  ["no gateway", BEHIND, [ask.gateway("eth0", null)], ["+address1=10.1.0.2/24"]],
  ["a first gateway", "address1=10.1.0.2/24\n", [ask.gateway("eth0", "10.1.0.1")], ["+gateway=10.1.0.1"]],
  [
    "a gateway on the link",
    BEHIND,
    [ask.gateway("eth0", "10.9.0.1", true)],
    ["+address1=10.1.0.2/24", "+route1=0.0.0.0/0,10.9.0.1,100", "+route1_options=onlink=true"],
  ],
  ["one more address", BEHIND, [ask.add("eth0", "10.2.0.2/24")], ["+address2=10.2.0.2/24"]],
  [
    "the gateway of an address that goes",
    `${BEHIND}address2=10.1.0.3/24\n`,
    [ask.remove("eth0", "10.1.0.2/24")],
    ["+gateway=10.1.0.1"],
  ],
  [
    "the end of the last address",
    "address1=10.1.0.2/24\n",
    [ask.remove("eth0", "10.1.0.2/24")],
    ["+method=disabled"],
  ],
  [
    "another next hop",
    ROUTE,
    [ask.routeRemove("10.5.0.0/16 via 10.1.0.9 dev eth0"), ask.routeAdd("10.5.0.0/16 via 10.1.0.8 dev eth0")],
    ["+route1=10.5.0.0/16,10.1.0.8"],
  ],
  [
    "a direct route",
    ROUTE,
    [ask.routeAdd("10.6.0.0/16 dev eth0 metric 5")],
    ["+route2=10.6.0.0/16,0.0.0.0,5"],
  ],
  ["an MTU", BEHIND, [ask.mtu("eth0", 9000)], ["+", "+[ethernet]", "+mtu=9000"]],
])("A keyfile gets %s as NetworkManager writes it", (_, lines, edits, added) => {
  const shown = showEdit(editNetworkManager, { files: { a: `${HEAD}${lines}` }, path: "a" }, edits);
  expect(shown.filter((line) => !line.startsWith("-"))).toEqual(added);
});
