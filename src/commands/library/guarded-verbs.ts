import { err, type Failure, failure, type Result } from "#model/index.js";
import { HELPER_KINDS } from "#plan/search/index.js";
import { type EditRequest, edit as editFiles, type FleetSource } from "#workspace/index.js";
import { check as checkSource } from "../check/check.js";
import { type CollectRequest, collect as collectHosts } from "../collect/collect.js";
import { type DiagnoseRequest, diagnose as diagnosePastes } from "../diagnose/diagnose.js";
import { matrix as judgeMatrix, type MatrixRequest } from "../matrix/matrix.js";
import { plan as planEnds } from "../plan/plan.js";
import { type PlanChangeRequest, planChange as planChangeFile } from "../plan/plan-change.js";
import type { PlanRequest } from "../plan/plan-request.js";
import { prove as proveFile } from "../prove/prove.js";
import { type TraceRequest, trace as traceFlow } from "../trace/trace.js";
import { type VerifyRequest, verify as verifyHosts } from "../verify/verify.js";
import {
  byKind,
  type Expectation,
  listOf,
  nullable,
  ofType,
  oneOf,
  optional,
  withKeys,
} from "./expectations.js";
import { OPTIONS } from "./option-names.js";

const text = ofType("string");
const flag = optional(nullable(ofType("boolean")));
const object = ofType("object");
const textOrNumber = optional(nullable(ofType("string", "number")));

const fleet = withKeys<Omit<FleetSource, "kind">>(
  {
    file: text,
    tree: optional(nullable(text)),
    isInTree: flag,
    nix: optional(oneOf("auto", "never")),
    state: optional(object),
  },
  OPTIONS.check,
);
const live = withKeys({ directory: text, fleet }, OPTIONS.check);
const source = byKind({
  fleet,
  live,
  snapshot: withKeys({ directory: text }, OPTIONS.check),
  open: withKeys({ network: object }, OPTIONS.check),
});
const reach = byKind({
  ssh: withKeys({ configFile: nullable(text), acceptsNewHostKeys: flag }),
  lab: withKeys({ name: text }),
});
const packets = { size: textOrNumber, tcp: textOrNumber, udp: textOrNumber };
const change = { change: text, text: optional(text) };
const choices = {
  names: optional(withKeys({ from: text, to: text })),
  commits: optional(object),
  strategy: optional(oneOf("auto", "live", "rolling-stop", "full-stop")),
  helpers: optional(listOf(oneOf(...HELPER_KINDS))),
  version: optional(text),
  overridesChecks: flag,
  observe: optional(ofType("function")),
};

/** The other functions take their source under a key. */
const bareSource: Expectation = (value, place) =>
  "source" in Object(value) && !("kind" in Object(value))
    ? "Expected the source itself, found it under the key `source`: call `check(source)`, not `check({ source })`."
    : source(value, place);

/** Runs every rule on the network. */
export const check = guard(checkSource, bareSource, "source");

/** Follows one packet there and back, hop by hop, with the kernel rule that decided each hop. */
export const trace = guard(
  traceFlow,
  withKeys<TraceRequest>({ source, from: text, to: text, ...packets }, OPTIONS.trace),
);

/** Judges every host of the network to every address owned in it, and to each one asked for. */
export const matrix = guard(
  judgeMatrix,
  withKeys<MatrixRequest>({ source, to: optional(listOf(text)), isBrief: flag, ...packets }, OPTIONS.matrix),
);

/** Reads a change file and finds the edits of the configuration that it needs; nothing is written. */
export const edit = guard(
  editFiles,
  withKeys<EditRequest>({ from: fleet, ...change, live: optional(object), isRulesOnly: flag }, OPTIONS.edit),
);

/** Reads both networks, checks the target, finds the way with its proof, and makes the plan file. */
export const plan = guard(
  planEnds,
  withKeys<PlanRequest>({ from: source, to: source, inputs: optional(object), ...choices }, OPTIONS.plan),
);

/** Finds the edits of a change file, and the way to them from the files or from live state; nothing is written. */
export const planChange = guard(
  planChangeFile,
  withKeys<PlanChangeRequest>({ from: byKind({ fleet, live }), ...change, ...choices }, OPTIONS.plan),
);

/** Judges a plan file again from nothing but its own text. With a fleet file, its files are compared with that checkout. */
export const prove = guard(proveFile, text, "path");

/** Says what output and log lines show to be wrong. It reaches no host. */
export const diagnose = guard(
  diagnosePastes,
  withKeys<DiagnoseRequest>({ paths: optional(listOf(text)), text: optional(text) }, OPTIONS.diagnose),
);

/** Collects the live state of all hosts of a fleet but its devices. Nothing is written, here or on the hosts. */
export async function collect(request: CollectRequest): ReturnType<typeof collectHosts> {
  const expected = withKeys<CollectRequest>({ fleetPath: text, reach }, OPTIONS.collect);
  return findSlip(request, expected) ?? (await collectHosts(request));
}

/** Measures the pairs of a network on its hosts, and compares them with the model. */
export async function verify(request: VerifyRequest): ReturnType<typeof verifyHosts> {
  const keys = { source, reach, hosts: nullable(listOf(text)), hasPorts: flag, hasFullSize: flag };
  return findSlip(request, withKeys<VerifyRequest>(keys, OPTIONS.verify)) ?? (await verifyHosts(request));
}

/** No compiler looks at a call from plain JavaScript, so the first argument is looked at here. */
function guard<Given extends readonly unknown[], Value>(
  verb: (...given: Given) => Result<Value, Failure>,
  expected: Expectation,
  name?: string,
): (...given: Given) => Result<Value, Failure> {
  return (...given) => findSlip(given[0], expected, name) ?? verb(...given);
}

function findSlip(argument: unknown, expected: Expectation, name = "request"): Result<never, Failure> | null {
  const problem = expected(argument, name);
  const hint = "Correct the call: docs/library.md of the package has the arguments of each function.";
  return problem === null ? null : err(failure("usage", problem, { hint }));
}
