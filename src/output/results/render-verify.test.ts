import { describe, expect, it } from "vitest";
import { type HostId, hostId } from "#model/index.js";
import type { MeasuredPair } from "#model/probes/index.js";
import { type ExpectedPair, evaluatePairs } from "#monitor/verify/index.js";
import { ip } from "../../../test/builders/fleet-builder.js";
import { renderVerifyJUnit } from "./render-verify-junit.js";
import { renderVerifyText } from "./render-verify-text.js";
import type { VerifyView } from "./verify-view.js";

const HOSTS = ["n1", "n2", "n3"];

type Given = Partial<ExpectedPair & MeasuredPair>;

/** Three hosts probe each other. `seen` overrides a pair's result; everything else is as expected. */
function viewOf(seen: (from: string, to: string) => Given, more: readonly Given[] = []): VerifyView {
  const pair = (from: string, owner: string, given: Given): ExpectedPair & MeasuredPair => ({
    from: hostId(from),
    to: ip(`10.0.0.${owner.slice(1)}`),
    probe: { kind: "echo" },
    owners: [hostId(owner)],
    expected: "delivered",
    verdicts: ["delivered"],
    observed: "delivered",
    why: "",
    ...given,
  });
  const matrix = HOSTS.flatMap((from) => HOSTS.map((to) => pair(from, to, seen(from, to))));
  const senders: readonly HostId[] = HOSTS.map(hostId);
  return { senders, ...evaluatePairs([...matrix, ...more.map((given) => pair("n1", "n2", given))]) };
}

const lost: Given = { observed: "lost", why: "no reply" };

describe("A host without a session", () => {
  const textOf = (noSession: NonNullable<Given["noSession"]>, others: Given): string =>
    renderVerifyText(viewOf((from) => (from === "n3" ? { observed: "not-measured", noSession } : others)));

  it("is shown with the address at which it answers pings", () => {
    expect(textOf({ why: "no route" }, {})).toContain("answered:\n  n3 at 10.0.0.3\n  If SSH tried an old");
  });

  it("gets no such advice if it is down or refuses the login", () => {
    expect(textOf({ why: "no route" }, lost)).not.toContain("old address");
    expect(textOf({ why: "denied", login: "denied" }, {})).not.toContain("old address");
  });
});

describe("A failed component", () => {
  it("is no all-clear, although every probe is as expected", () => {
    const components = [{ host: hostId("n2"), name: "kubelet", state: "hung" }] as const;
    const view = { ...viewOf(() => ({})), components };

    expect(renderVerifyText(view)).toMatch(/^Not as expected.*kubelet on .?n2/s);
    expect([...renderVerifyJUnit(view)].join("")).toContain('name="pointsman" tests="10" failures="1"');
  });
});

describe("A verification as text", () => {
  it("is a line and a table if all is as expected", () => {
    expect(renderVerifyText(viewOf(() => ({})))).toBe(`As expected: 9 of 9 probes.

       1 2 3
1  n1  . . .
2  n2  . . .
3  n3  . . .

  .  as expected
`);
  });

  it("names what differs, the host at fault first, above the table", () => {
    const view = viewOf(
      (from, to) => (to === "n3" && from !== "n3" ? lost : {}),
      [
        { probe: { kind: "tcp", port: 6443 }, observed: "lost", why: "the connection was refused" },
        { to: ip("10.9.0.2"), expected: "lost" },
        { probe: { kind: "full-size", bytes: 1500 }, observed: "not-measured", why: "no ping" },
      ],
    );
    expect(renderVerifyText(view)).toBe(`Not as expected: 4 of 12 probes. 1 could not be measured.

Unexpectedly unreachable:
  no host can reach n3 at 10.0.0.3: no reply
  n1 cannot reach n2 at 10.0.0.2 (TCP 6443): the connection was refused

Unexpectedly reachable:
  n1 can reach n2 at 10.9.0.2

Could not be measured:
  1 probe from n1: no ping

       1 2 3
1  n1  . X X
2  n2  . . X
3  n3  . . .

  .  as expected
  X  not as expected
`);
  });

  it("says only that a host reaches no other, if so", () => {
    const view = viewOf((from, to) => (from === "n2" && to !== "n2" ? lost : {}));
    expect(renderVerifyText(view)).toContain("\n  n2 cannot reach any host: no reply\n\n");
  });

  it("names the hosts that only one host fails to reach, and how", () => {
    const view = viewOf(
      (from, to) => (from === "n1" && to === "n3" ? lost : {}),
      [{ ...lost, probe: { kind: "tcp", port: 10250 } }],
    );
    expect(renderVerifyText(view)).toContain(`
  n1 cannot reach these hosts: no reply
    n3 at 10.0.0.3
    n2 at 10.0.0.2 (TCP 10250)
`);
  });

  it("reports no match if nothing is expected", () => {
    const view = viewOf((from) => ({ expected: "any", ...(from === "n1" ? lost : {}) }));
    expect(renderVerifyText(view)).toContain(
      "Nothing to compare: 9 probes. The model has no prediction for 9: 6 got a reply, 3 did not.\n",
    );
    expect(renderVerifyText(view)).toContain("1  n1  x x x\n2  n2  o o o\n");
  });

  it("lists only hosts with something to report in a large fleet", () => {
    const many = Array.from({ length: 70 }, (_, index) => hostId(`h${index}`));
    const pairs = viewOf(() => ({})).pairs.map((pair, index) => ({
      ...pair,
      from: many[0] ?? pair.from,
      owners: [many[index] ?? pair.from],
      ...(index === 5 ? lost : {}),
    }));
    const text = renderVerifyText({ senders: many, ...evaluatePairs(pairs) });
    expect(text).toContain("\nh0: 8 . as expected; 1 X not as expected\n\n");
    expect(text).not.toContain("h1:");
  });
});

describe("A verification as JUnit XML", () => {
  it("has failed, errored and skipped cases in one suite per probe type, with names escaped", () => {
    const view = viewOf(
      (from, to) => (`${from} ${to}` === "n1 n3" ? { observed: "lost", why: "<no> & `x`" } : {}),
      [
        { probe: { kind: "tcp", port: 6443 }, expected: "any" },
        { probe: { kind: "tcp", port: 2380 }, observed: "not-measured", why: "no session" },
      ],
    );
    const xml = [...renderVerifyJUnit(view)].join("");
    expect(xml).toContain('<testsuites name="pointsman" tests="11" failures="1" errors="1">');
    expect(xml).toContain('  <testsuite name="echo" tests="9" failures="1" errors="0" skipped="0">');
    expect(xml).toContain(
      'name="n1 -&gt; 10.0.0.3 (n3)"><failure type="differs" message="Expected delivered, found lost: &lt;no&gt; &amp; `x`"/></testcase>',
    );
    expect(xml).toContain(
      'name="n1 -&gt; 10.0.0.2:6443 (n2)"><skipped message="No prediction; measured as delivered"/></testcase>',
    );
    expect(xml).toContain('<error type="not-measured" message="no session"/>');
  });
});
