import { join } from "node:path";
import { expect, it } from "vitest";
import { openNetwork } from "#commands/index.js";
import { need } from "#model/index.js";
import { controlPlane } from "../../../test/builders/control-plane.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { refuseClusterChange } from "./nodes.js";

/** A dual-stack cluster in which one host may have another IPv6 address. */
function openCluster(servers: number, moved = "") {
  const given = controlPlane({ servers, ofCluster: 'podCidr: "10.42.0.0/16,fd42::/56"' });
  const files = Object.entries(given).map(([path, text]) => {
    const prefix = path === `./${moved}.network` ? "fd00::1" : "fd00::";
    return [path, text.replace(/^Address=10\.0\.0\.(\d+).*/m, `$&\nAddress=${prefix}$1/64\nGateway=fd00::1`)];
  });
  return withFiles(Object.fromEntries(files), (tree) =>
    need(openNetwork({ kind: "fleet", file: join(tree, "pointsman.yaml"), tree })),
  );
}

it.each([
  ["s2", 3, { message: expect.stringMatching(/`s2`.*k3s may exit/), hint: expect.any(String) }],
  ["a1", 3, null],
  ["s1", 1, null],
])(
  "A guarded step may move the second address of %s only if no quorum of %i is at stake",
  (host, servers, expected) => {
    expect(refuseClusterChange(openCluster(servers), openCluster(servers, host))).toEqual(expected);
  },
);
