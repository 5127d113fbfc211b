import { expect, it } from "vitest";
import { parsePlainBridge } from "./cni.js";

it.each([
  ['{"type": "bridge"}', { bridge: "cni0" }],
  [
    '{"plugins": [\r\n{"type": "bridge", "bridge": "cni1", "mtu": 1500}, {"type": "portmap"}]}',
    { bridge: "cni1", mtu: 1500 },
  ],
  ['{"plugins": [{"type": "bridge"}, {"type": "tuning", "mtu": 1450}]}', null],
  ['{"type": "flannel", "delegate": {"type": "bridge"}}', null],
  ['{"type": "bridge", "MTU": 1450}', null],
  ['{"type": "bridge"', null],
])("The CNI config %j has the plain bridge %j", (text, bridge) => {
  expect(parsePlainBridge(text)).toEqual(bridge);
});
