import { expect, it } from "vitest";
import { ask } from "../../../test/contract/edits.js";
import { treeOf } from "../../../test/contract/files.js";
import { editNetworkManager } from "./edit.js";

it("numbers many new routes in order, after the highest number in the profile", () => {
  const path = "lan.nmconnection";
  const text =
    "[connection]\nid=lan\ntype=ethernet\ninterface-name=eth0\n\n[ipv4]\nmethod=manual\naddress1=10.0.0.2/24\nroute7=10.7.0.0/16,10.0.0.1\n";
  const networks = Array.from({ length: 100 }, (_, n) => `10.64.${n}.0/24`);
  const edits = networks.map((network) => ask.routeAdd(`${network} via 10.0.0.3 dev eth0`));
  const lines = networks.map((network, n) => `route${8 + n}=${network},10.0.0.3\n`);
  expect(editNetworkManager(treeOf({ [path]: text }), path, edits)).toEqual({
    ok: true,
    value: [{ path, text: text + lines.join("") }],
  });
});
