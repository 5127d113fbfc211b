import { expect, it } from "vitest";
import { hostId, linkName } from "#model/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import {
  buildHost,
  buildSnapshot,
  type HostSketch,
  type LinkSketch,
} from "../../../../test/builders/fleet-builder.js";
import { guardedStep, lanOf, onLan, withFields } from "../../../../test/run/run-parts.js";
import { followEndpoints } from "./endpoints.js";

const e0 = (more: LinkSketch = {}, others: HostSketch["links"] = {}): HostSketch => ({
  links: { e0: { addresses: ["10.0.0.1/24"], ...more }, ...others },
});
const moves = (removed: string[], ...added: string[]) => ({ step: { addresses: { removed, added } } });
const PODS = { cni0: { addresses: ["10.42.0.1/24"] } };

interface Change {
  readonly live?: HostSketch;
  readonly proved?: HostSketch;
  readonly step?: Partial<GuardedStep>;
}

it.each<[string, Change, string]>([
  [
    "none of containers",
    { live: e0({}, { docker0: { addresses: ["172.17.0.1/16"] }, veth1: { addresses: ["10.7.0.1/32"] } }) },
    "10.0.0.1",
  ],
  [
    "only lasting IPv6 ones",
    { live: e0({ ipv6: ["fd00::1/64", "fd00::2/64 temporary", "fd00::3/64 deprecated"] }) },
    "10.0.0.1, fd00::1",
  ],
  [
    "those of the proved phases",
    { proved: e0({ addresses: ["10.1.0.1/24"], mtu: 1400 }) },
    "10.1.0.1 for 10.0.0.1 at 1400",
  ],
  ["not tested at a larger MTU", { proved: e0({ mtu: 9000 }) }, "10.0.0.1"],
  [
    "tested at a lowered MTU, less a tunnel",
    { live: e0({}, PODS), step: { loweredMtu: 1400 } },
    "10.0.0.1 at 1400, 10.42.0.1 at 1320",
  ],
  [
    "one successor each",
    moves(["10.0.0.1/24"], "10.1.0.1/24", "10.2.0.1/24"),
    "10.1.0.1 for 10.0.0.1, 10.2.0.1 for none",
  ],
  [
    "a successor in the same network",
    moves(["10.0.0.1/24"], "10.1.0.1/24", "10.0.0.2/24"),
    "10.1.0.1 for none, 10.0.0.2 for 10.0.0.1",
  ],
  ["no successor of another family", moves(["10.0.0.1/24"], "fd00::1/64", "fe80::1/64"), "fd00::1 for none"],
  [
    "no successor for that of the pods",
    { live: e0({}, PODS), ...moves(["10.42.0.1/24"], "10.1.0.1/24") },
    "10.0.0.1, 10.1.0.1 for none",
  ],
  [
    "a static one instead of an advertised one",
    { live: e0({ ipv6: ["fd00::9/64 dynamic"] }), ...moves([], "fd00::1/64") },
    "10.0.0.1, fd00::1 for fd00::9",
  ],
  [
    "unplanned ones besides a new one",
    { live: e0({ addresses: ["10.5.0.1/24"], ipv6: ["fd00::9/64"] }), ...moves([], "10.1.0.1/24") },
    "10.5.0.1, fd00::9, 10.1.0.1 for none",
  ],
])("A host's addresses after its guarded step are %s", (_, { live, proved = e0(), step }, expected) => {
  const { changed } = followEndpoints(
    { states: [buildSnapshot({ a: e0() }), buildSnapshot({ a: proved })] },
    hostId("a"),
    {
      live: live && { state: buildHost("a", live), resolver: null },
      step: { host: "a", files: [], activations: [], checks: [], ...step },
    },
  );
  const texts = changed.map(({ address, origin, mtu }) =>
    [address, origin?.address !== address && `for ${origin?.address ?? "none"}`, mtu !== 1500 && `at ${mtu}`]
      .filter(Boolean)
      .join(" "),
  );
  expect(texts.join(", ")).toBe(expected);
});

it("A static address takes the place of an unknown lease, but not of the pods' address or of IPv6", () => {
  const lease = { link: linkName("e0"), kind: "wired", routes: [] } as const;
  const planned = withFields(lanOf({ a: "" }), {
    a: {
      unmodelled: [{ code: "t/lease", severity: "unmodelled", message: "", source: null, hint: "", lease }],
    },
  });
  const live = { state: buildHost("a", e0({ ipv6: ["fd00::1/64"] }, PODS)), resolver: null };
  const follow = (...added: string[]) =>
    followEndpoints({ states: [planned] }, hostId("a"), {
      live,
      step: guardedStep("a", moves([], ...added).step),
    }).changed.map(({ address }) => address);
  expect(follow("10.0.0.9/24")).toEqual(["10.42.0.1", "fd00::1", "10.0.0.9"]);
  expect(follow("10.0.0.9/24", "fd00::9/64")).toEqual(["10.42.0.1", "10.0.0.9", "fd00::9"]);
});

it("Each of two replaced addresses has its own successor, also on a host that the plan lacks", () => {
  const live = { state: buildHost("a", onLan("10.0.0.1/24 169.254.0.1/16")), resolver: null };
  const step = guardedStep("a", moves(["10.0.0.1/24", "169.254.0.1/16"], "10.2.0.1/24", "10.3.0.1/24").step);
  expect(
    followEndpoints({ states: [lanOf({})] }, hostId("a"), { live, step }).changed.map(
      ({ origin }) => origin?.address,
    ),
  ).toEqual(["10.0.0.1", "169.254.0.1"]);
});
