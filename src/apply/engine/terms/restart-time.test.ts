import { expect, it } from "vitest";
import { answerMsOf, limitAfter, patienceMsOf } from "./restart-time.js";

it.each([
  ["node-restart kubeadm-move kubeadm-certify etcd-urls", 190_000],
  ["node-system kubeadm-cluster", 160_000],
  ["node-pods node-cni lease-renew lease-gateway address-wait", 60_000],
  ["ip node-files", undefined],
])("With 100 s for a start, each of `%s` may take %s ms", (names, expected) => {
  for (const name of names.split(" "))
    expect(patienceMsOf({ steps: [{ forward: [["start-timeout", "100"]], revert: [[name]] }] }), name).toBe(
      expected,
    );
});

it("A phase takes as long as its slowest host, whose waits add up", () => {
  const guarded = { files: [], activations: [], checks: [], timeoutSeconds: 7 };
  const steps = [
    { forward: [["node-pods"], ["address-wait"]], revert: [], guarded },
    { forward: [["node-pods"]], revert: [] },
  ] as const;
  expect(patienceMsOf({ steps })).toBe((60 + 60 + 7 + 30) * 1000);
});

it("A limit is three times the last duration, unless that was over an hour", () => {
  expect([100, 3600, 3601].map(limitAfter)).toEqual([300, 1800, 0]);
});

it("A step at the switch adds two minutes to the usual start", () => {
  expect(
    patienceMsOf({
      steps: [{ forward: [["node-system", "5"]], revert: [], atSwitch: { there: [], back: [] } }],
    }),
  ).toBe((180 + 60 + 120) * 1000);
});

it.each([
  [5, 45_000],
  [120, 60_000],
  [1000, 90_000],
])(
  "With 45 s for a request, each of %i hosts has %i ms to answer that it has applied",
  (length, expected) => {
    const steps = Array.from({ length }, () => ({ forward: [], revert: [] }));
    expect(answerMsOf({ steps }, 45_000)).toBe(expected);
  },
);
