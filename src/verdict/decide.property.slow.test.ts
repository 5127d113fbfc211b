import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { PLAIN, renderPlanText } from "#output/results/index.js";
import type { Files } from "../../test/builders/plan-files.js";
import { viewOf } from "../../test/builders/plan-view.js";
import { runs } from "../../test/builders/property-runs.js";
import { planAsChange, planAsDiff, SITE_FORMATS, type SiteChange } from "../../test/builders/two-states.js";

/** From the worst to the best. */
const VERDICTS = ["Refused", "Unknown", "Guarded", "Proved", "Proved safe", "Nothing to do"];

function verdictOf(result: PlanResult | null): string {
  if (result === null) return "Refused";
  if (result.file === null)
    return ["refused", "impossible"].includes(result.outcome.kind) ? "Refused" : "Unknown";
  const text = renderPlanText(viewOf(result.file), PLAIN, {});
  const verdict = /^[\w ]+/.exec(text)?.[0] ?? "";
  expect(VERDICTS).toContain(verdict);
  return verdict;
}

const NO_EDIT = ["hosts: a, prefix: 24"];
const BOND = "bond: { name: bond0, ports: [eth0, eth1] }";

/** `.1` is the gateway, `.2` leads only to 10.50.0.0/16, and nothing has `.7`. */
const hop = fc.constantFrom("10.0.0.1", "10.0.0.2", "10.0.0.7");
const network = fc.constantFrom("10.60.0.0/16", "10.50.1.0/24", "10.0.1.0/24", "10.0.0.0/25", "10.42.0.0/16");
const request = fc.oneof(
  // The formats treat a gateway outside the subnet differently.
  fc.integer({ min: 22, max: 28 }).map((length) => `prefix: ${length}`),
  hop.map((ip) => `gateway: ${ip}`),
  fc.tuple(network, hop).map(([to, via]) => `routes: { add: [${to} via ${via}] }`),
  fc.constantFrom("routes: { remove: [10.50.0.0/16] }", "mtu: 1400", "mtu: 9000"),
  fc.constantFrom(BOND, "bridge: { name: br0, ports: [eth0] }", "vlan: { id: 20, move: true }"),
  fc.constantFrom(
    "vlan: 30, network: 10.30.0.0/24",
    "vlan: 30, network: 10.50.0.0/24",
    "vlan: 30, mtu: 9000",
  ),
  fc.constantFrom(
    "dhcp: true",
    "dns: [10.0.0.1]",
    "sysctls: { net.ipv4.conf.all.rp_filter: 1 }",
    "sysctls: { net.core.somaxconn: 8192 }",
  ),
);
const entry = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .tuple(fc.constantFrom("a", "[a, b]"), request)
      .map(([hosts, what]) => `hosts: ${hosts}, ${what}`),
  },
  fc.constantFrom(2, 12, 31).map((number) => `renumber: { a: 10.0.0.${number} }`),
);

const firewall = (rule: string): Files => ({
  "a/etc/nftables.conf": `table inet f {\n chain i {\n  type filter hook input priority 0;\n  ${rule}\n }\n}\n`,
});
const KEEPALIVED = { "a/etc/keepalived/keepalived.conf": "vrrp_instance a {\n  interface eth0\n}\n" };
const EXPORTS = { "b/etc/exports": "/srv 10.0.0.11(rw)\n" };

const change: fc.Arbitrary<SiteChange> = fc.record({
  format: fc.constantFrom(...SITE_FORMATS),
  entries: fc.array(entry, { minLength: 1, maxLength: 2 }),
  files: fc.constantFrom<Files>(
    {},
    KEEPALIVED,
    EXPORTS,
    { "a/etc/samba/smb.conf": "interfaces = eth0\n" },
    firewall('iifname "eth0" tcp dport 111 drop'),
  ),
  state: fc.constantFrom(undefined, {}),
  hasCluster: fc.boolean(),
  guarded: fc.boolean(),
});

describe("The verdict", () => {
  it("is the same for a change file and its own diff, except that a change file may imply --guarded", async () => {
    const examples: [SiteChange][] = [
      [{ entries: [`hosts: a, ${BOND}`], files: KEEPALIVED }],
      [{ entries: ["hosts: a, sysctls: { net.ipv4.ip_forward: 0 }"], hasCluster: true, guarded: true }],
    ];
    await fc.assert(
      fc.property(change, (given) => {
        const diff = planAsDiff(given);
        fc.pre(diff !== null);
        const verdict = verdictOf(planAsChange(given));
        const isImplied = verdictOf(diff) === "Unknown" && verdict !== "Unknown";
        expect(verdict).toBe(verdictOf(isImplied ? planAsDiff({ ...given, guarded: true }) : diff));
      }),
      { numRuns: runs(5), examples },
    );
  });

  it("is the same in each format", async () => {
    await fc.assert(
      fc.property(change, (given) => {
        fc.pre(given.format !== "netplan");
        const own = planAsDiff(given);
        const other = planAsDiff({ ...given, format: "netplan" });
        fc.pre(own !== null && other !== null);
        // netifd really interrupts interfaces that the other tools leave alone.
        const reloads = own.file?.gaps?.some(({ cause }) => cause === "netifd-reload");
        const expected = verdictOf(other);
        expect(verdictOf(own)).toBe(reloads && expected === "Proved safe" ? "Proved" : expected);
      }),
      { numRuns: runs(5) },
    );
  });

  it("never improves when a harmless route is added", async () => {
    const edits = fc.constantFrom<Partial<SiteChange>>(
      {},
      { files: EXPORTS, rewritten: { "b/etc/exports": "/srv 10.0.0.99(rw)\n" } },
      { rewritten: { "a/etc/sysctl.d/tcp.conf": "net.ipv4.tcp_sack = 0\n" } },
      ...["tcp dport 2049 drop", "tcp dport 22 drop", "tcp dprot 80 drop"].map((rule) => ({
        files: firewall("accept"),
        rewritten: firewall(rule),
      })),
    );
    const unchanged = change.map((given) => ({ ...given, entries: NO_EDIT }));
    await fc.assert(
      fc.property(fc.oneof(change, unchanged), edits, fc.constantFrom("a", "b"), (base, more, host) => {
        const given = { ...base, ...more };
        const route = `hosts: ${host}, routes: { add: [10.99.0.0/16 via 10.0.0.1] }`;
        const alone = planAsDiff(given);
        const beside = planAsDiff({ ...given, entries: [route, ...given.entries] });
        fc.pre(alone !== null && beside !== null);
        expect(VERDICTS.indexOf(verdictOf(beside))).toBeLessThanOrEqual(VERDICTS.indexOf(verdictOf(alone)));
      }),
      {
        numRuns: runs(5),
        examples: [
          [
            { entries: NO_EDIT },
            { files: firewall("accept"), rewritten: firewall("tcp dprot 80 drop") },
            "a",
          ],
        ],
      },
    );
  });
});
