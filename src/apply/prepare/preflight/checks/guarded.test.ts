import { expect, it } from "vitest";
import type { CellReading } from "#model/probes/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import {
  activationBy,
  fleetCluster,
  guardedStep,
  runPhases,
  runStep,
} from "../../../../../test/run/run-parts.js";
import { measuring, sessionsPrinting } from "../../../../../test/run/scripted-sessions.js";
import type { PreflightContext, PreflightFinding } from "./check.js";
import { failed, fine, notApplicable, warning } from "./finding.js";
import { firstHost, newDns } from "./guarded.js";
import { say } from "./messages.js";
import { workloads } from "./workloads.js";

const DNS = guardedStep("a", { newDnsServers: ["10.0.0.53"] });
const SILENT = "The new DNS server `10.0.0.53` does not answer `a`.";
const GUARDED = { isGuarded: true } as const;

it.each<[string, CellReading["observed"], Partial<PreflightContext>, PreflightFinding]>([
  ["passes if it answers", "delivered", {}, fine(say.dnsAnswers)],
  ["fails if it is silent", "lost", {}, failed(SILENT, say.dnsHint, "silent-dns:10.0.0.53")],
  [
    "may wait for a proved phase",
    "lost",
    { program: programWith({ phases: runPhases({}, GUARDED) }) },
    { ...warning(SILENT, say.dnsLater), waiver: "silent-dns:10.0.0.53" },
  ],
  [
    "may wait for a VPN",
    "lost",
    { guardedSteps: [DNS, guardedStep("b", { activations: [activationBy("wg-quick")] })] },
    { ...warning(SILENT, say.dnsLater), waiver: "silent-dns:10.0.0.53" },
  ],
  [
    "is a warning if it cannot be asked",
    "not-measured",
    {},
    warning(expect.stringContaining("10.0.0.53"), ""),
  ],
  [
    "is not asked if there is none",
    "lost",
    { guardedSteps: [], measure: () => expect.unreachable() },
    notApplicable("No changed host gets a new DNS server."),
  ],
])("A new DNS server %s", async (_, observed, given, expected) => {
  expect(
    await runCheck(newDns, [], {
      program: programWith({ phases: runPhases(GUARDED) }),
      guardedSteps: [DNS],
      measure: measuring({ "a DNS server 10.0.0.53": observed }),
      ...given,
    }),
  ).toEqual([expected]);
});

it.each([firstHost, workloads])(
  "The check $name warns of the hosts whose login is not root",
  async (rule) => {
    expect(
      await runCheck(rule, [runStep("a"), runStep("b")], {
        guardedSteps: [DNS, guardedStep("b")],
        clusters: [fleetCluster(["a"], ["b", "far"])],
        sessionOf: sessionsPrinting({ a: "0\n", b: "1000\n" }),
      }),
    ).toMatchObject([{ outcome: "warning", host: "b" }]);
  },
);
