import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { check, type PlanResult } from "#commands/index.js";
import { renderPlanText } from "#output/results/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import type { FleetSource } from "#workspace/index.js";
import { edit } from "#workspace/index.js";
import { runbookOf } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { wrapped } from "../../../test/builders/wrapped.js";
import { planOpened } from "../../commands/plan/plan.js";

/** A cluster on a home network. Its two routers and its NAS allow no login, and only the address of the first router is known. */
const FLEET = `version: 1
name: home
hosts:
${[1, 2, 3].map((n) => `  n${n}: { role: node, os: ubuntu, ssh: root@n${n}, configuration: [{ netplan: n${n}.yaml }] }`).join("\n")}
  gw: { role: router, macs: { lan: "52:54:00:00:00:01" }, device: { links: { lan: [10.0.0.1/24] } } }
  gw2: { role: router, device: { links: { lan: [10.0.0.3/24], wan: [203.0.113.2/30] }, routes: { default: 203.0.113.1 } } }
  nas: { device: { links: { lan: [10.0.0.9/24] } } }
segments:
  main:
    ports: [${["n1 eth0", "n2 eth0", "n3 eth0", "gw lan", "gw2 lan", "nas lan"].map((port) => `{ host: ${port.replace(" ", ", link: ")} }`).join(", ")}]
clusters:
  home: { servers: [n1, n2, n3] }
`;

const folder = mkdtempSync(join(tmpdir(), "pointsman-devices-"));

function write(path: string, text: string): string {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

let from: FleetSource;

beforeAll(() => {
  for (const n of [1, 2, 3])
    write(
      `n${n}.yaml`,
      `network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.1${n}/24], routes: [{ to: default, via: 10.0.0.1 }] } } }\n`,
    );
  from = { kind: "fleet", file: write("pointsman.yaml", FLEET), tree: folder, nix: "never" };
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

function planFor(change: string): PlanResult & { readonly notes: readonly string[] } {
  const edited = edit({ from, change: write("change.yaml", `version: 1\nchanges:\n${change}`) });
  if (!edited.ok) throw new Error(JSON.stringify(edited.error));
  const { before, after, details, notes, refusals } = edited.value;
  expect(refusals).toEqual([]);
  const made = planOpened(
    { ...details, before, after: after ?? before },
    {
      names: { from: ".", to: "change.yaml" },
      strategy: "auto",
      version: "0.0.0",
    },
  );
  if (!made.ok) throw new Error(JSON.stringify(made.error));
  return { ...made.value, notes };
}

/** The steps of each host in each phase. */
function stepsOf({ file, outcome }: PlanResult): unknown {
  if (file === null) throw new Error(JSON.stringify(outcome));
  return file.phases.map(({ steps }) =>
    Object.fromEntries(steps.map(({ host, operations }) => [host, operations.map(({ command }) => command)])),
  );
}

describe("A cluster behind a router that allows no login", () => {
  it("has no findings for it", () => {
    const checked = check(from);
    expect(checked.ok && checked.value.findings).toEqual([]);
  });

  it("gets a new gateway through commands for the nodes and instructions for the routers, in an order that keeps it running", () => {
    const made = planFor(
      "  - { hosts: gw2, link: lan, renumber: { from: 10.0.0.3/32, to: 10.0.0.2/32 } }\n  - { hosts: role=node, gateway: 10.0.0.2 }\n",
    );
    const route = ["ip route replace default via 10.0.0.2 dev eth0 proto static"];
    expect(stepsOf(made)).toEqual([
      {
        gw2: [
          "# by hand: on `gw2`: add the address `10.0.0.2/24` to `lan`",
          "# by hand: on `gw2`: remove the address `10.0.0.3/24` from `lan`",
        ],
      },
      { n1: route, n2: route, n3: route },
    ]);
    expect(made.notes).toEqual([
      "gw2: change this device manually, then update the fleet file: `device: { links: { lan: [ 10.0.0.2/24 ], wan: [ 203.0.113.2/30 ] }, routes: { default: 203.0.113.1 }, forwards: true, answers: true }`.",
    ]);
    if (made.file === null) throw new Error("no plan");
    const text = renderPlanText(viewOf(made.file));
    expect(text).toMatch(
      wrapped("Manual steps (2):\n  - Phase 1: On `gw2`: add the address `10.0.0.2/24` to `lan`.\n"),
    );
    const runbook = runbookOf(made.file);
    expect(runbook).toContain("- [ ] On `gw2`: add the address `10.0.0.2/24` to `lan`.");
    expect(runbook).toContain("- [ ] On `gw2`: add the address `10.0.0.3/24` to `lan`.");
    // The second address is the device's own, so no neighbour asks for it.
    expect(runbook.match(/n\d .*address-probe eth0,[\d.]+/g)).toEqual([
      expect.stringMatching(/,10\.0\.0\.2$/),
    ]);
    expect(runbook).not.toMatch(/ssh (?:\S+ )*(?:gw|nas)/);
    const read = parsePlanFile(renderPlanFile(made.file), "plan.json");
    expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
  });

  it("gets a new prefix length through manual steps, with what to record afterwards", () => {
    const made = planFor("  - { hosts: segment=main, segment: main, prefix: 16 }\n");
    expect(stepsOf(made)).toMatchObject([
      {
        gw: [
          "# by hand: on `gw`: change the prefix length of `10.0.0.1` on `lan` from /24 to /16",
          "# by hand: on `gw`: make sure that `10.0.0.1` on `lan` has only the prefix length /16, not /24",
        ],
        nas: [expect.stringContaining("/24 to /16"), expect.stringContaining("only the prefix length /16")],
      },
    ]);
    expect(made.notes).toHaveLength(3);
  });

  it("gets a note about an MTU that a device should have and that no fact states", () => {
    const made = planFor("  - { hosts: nas, gateway: 10.0.0.1, mtu: 9000 }\n");
    expect(stepsOf(made)).toEqual([{ nas: ["# by hand: on `nas`: add the default route via `10.0.0.1`"] }]);
    expect(made.notes).toContain(
      "nas: make sure that `lan` supports MTU 9000. The MTU of a device without a login is not checked.",
    );
  });
});
