import { expect, it } from "vitest";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { buildChooser } from "../walk/chooser.js";
import { reverse, type Tuple } from "../walk/header.js";
import type { TrackedConnection } from "../walk/held.js";
import { startWalk } from "../walk/walk.js";
import { buildWorld } from "../walk/world.js";
import { bindConnection } from "./nat.js";

const TUPLE: Tuple = {
  protocol: 6,
  source: ip("10.0.0.1"),
  sourcePort: 1000,
  destination: ip("10.0.0.2"),
  destinationPort: 80,
};

function connection(original: Tuple, host = 0): TrackedConnection {
  const isBound = { source: false, destination: false };
  return {
    host,
    original,
    reply: reverse(original),
    status: 0,
    mark: 0,
    isBound,
    masqueradedOn: null,
    isBalanced: false,
    isHandshake: false,
  };
}

it.each<[string, "source" | "destination", readonly TrackedConnection[], number]>([
  ["another port", "source", [connection({ ...TUPLE, sourcePort: 7 })], 1000],
  ["the same replies", "source", [connection(TUPLE)], 1001],
  ["requests like its replies", "source", [connection(reverse(TUPLE))], 1001],
  ["the next port too", "source", [connection(TUPLE), connection({ ...TUPLE, sourcePort: 1001 })], 1002],
  ["the same replies on another host", "source", [connection(TUPLE, 1)], 1000],
  ["the same replies", "destination", [connection(TUPLE)], 1000],
])("Beside connections with %s, binding the %s gives a free source port", (_, side, others, port) => {
  const [walk, own] = [startWalk(buildWorld([], []), buildChooser(), false), connection(TUPLE)];
  walk.connections.push(...others, own);
  bindConnection(walk, own, side, { address: null, port: null });
  expect([own.reply.destinationPort, own.isBound[side], walk.version > 0]).toEqual([
    port,
    true,
    port !== 1000,
  ]);
});
