import { expect, it } from "vitest";
import type { Host } from "#model/index.js";
import { type RulesSketch, saved, withRules } from "../../../../test/builders/firewall-builder.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { hostIn } from "../../../../test/run/run-parts.js";
import { carryRules, carrySettings } from "./carry-effect.js";

it("A later host gets the sysctls and MTUs that changed, as far as it has them", () => {
  const host = (mtus: Record<string, number>, sysctls: Record<string, number>) =>
    buildHost("a", {
      sysctls,
      links: Object.fromEntries(Object.entries(mtus).map(([name, mtu]) => [name, { mtu }])),
    });
  const before = host(
    { e0: 1500, same: 1500, old: 1500, veth1: 1500 },
    { icmp_echo_ignore_all: 0, ip_forward: 0 },
  );
  const after = host(
    { e0: 9000, same: 1500, young: 9000, veth1: 9000 },
    { icmp_echo_ignore_all: 1, ip_forward: 0, "conf.e9.rp_filter": 2 },
  );
  const own = { e0: 1400, same: 1400, old: 1400, young: 1400, veth1: 1400 };
  expect(carrySettings(host(own, { icmp_echo_ignore_all: 0, ip_forward: 1 }), { before, after })).toEqual(
    host({ ...own, e0: 9000 }, { icmp_echo_ignore_all: 1, ip_forward: 1 }),
  );
});

const ruled = (rules: RulesSketch) => hostIn(withRules({ a: {} }, { a: rules }), "a");
const [OLD, NEW] = ["-A INPUT -p udp -j DROP", "-A INPUT -p tcp -j DROP"];
const UNREAD = {
  issue: { code: "t/filter", severity: "unmodelled", message: "", source: null, hint: "" },
  seesBridged: true,
} as const;
const rulesOf = ({ firewall }: Host) =>
  firewall?.tables
    .flatMap((table) =>
      table.chainNames().flatMap((name) => table.chain(name)?.rules.map(({ text }) => text) ?? []),
    )
    .sort();

it.each<[string, Host, Host]>([
  ["had other rules", ruled([]), ruled([NEW])],
  ["had another policy", ruled([OLD, "-P FORWARD DROP"]), ruled([NEW])],
  ["was not read in full", { ...ruled([OLD]), filter: UNREAD }, ruled([NEW])],
  ["follows a step that changed no rule", ruled([OLD]), ruled([OLD, "-A KUBE-X -j DROP"])],
  ["follows a step that left no firewall", ruled([OLD]), buildHost("a", {})],
])("A later host keeps its rules if it %s", (_, host, after) => {
  expect(carryRules(host, { before: ruled([OLD]), after })).toBe(host);
});

it("Otherwise it gets the new rules, and keeps its own chains of Kubernetes in each table", () => {
  const own = ["-t nat -A KUBE-N -j RETURN", "-A KUBE-A -j ACCEPT", "-A KUBE-B -j ACCEPT"];
  const after = ruled([NEW, "-A KUBE-A -j DROP", "-t nat -A KUBE-N -j ACCEPT", "-t raw -A OUTPUT -j DROP"]);
  expect(rulesOf(carryRules(ruled([OLD, ...own]), { before: ruled([OLD]), after }))).toEqual(
    rulesOf(ruled([NEW, ...own, "-t raw -A OUTPUT -j DROP"])),
  );
});

it.each([
  [false, false, false],
  [true, false, true],
  [false, true, true],
])(
  "It has the sets of both, and tracks connections if it did (%s) or the new rules do (%s)",
  (own, carried, expected) => {
    const tracking = (rule: string, set: string, isTracking: boolean): Host => {
      const host = ruled({
        "iptables-nft.txt": saved([rule]),
        "ipset.txt": `create ${set} hash:ip family inet\n`,
      });
      return host.firewall ? { ...host, firewall: { ...host.firewall, isTracking } } : host;
    };
    const { firewall } = carryRules(tracking(OLD, "own", own), {
      before: ruled([OLD]),
      after: tracking(NEW, "new", carried),
    });
    expect([firewall?.isTracking, ...(firewall?.ipsets?.keys() ?? [])]).toEqual([expected, "new", "own"]);
  },
);
