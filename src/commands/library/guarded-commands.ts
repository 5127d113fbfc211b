import { z } from "zod";
import type { EditResult } from "#edit/change-file/index.js";
import { err, type Failure, failure, ok, type Result } from "#model/index.js";
import { TEMPORARY_KINDS } from "#plan/search/index.js";
import { type EditRequest, edit as editFiles, type FleetSource } from "#workspace/index.js";
import { check as checkSource } from "../check/check.js";
import { type CollectRequest, collect as collectHosts } from "../collect/collect.js";
import { type DiagnoseRequest, diagnose as diagnosePastes } from "../diagnose/diagnose.js";
import { toEditResult } from "../edit/edit-view.js";
import { matrix as evaluateMatrix, type MatrixRequest } from "../matrix/matrix.js";
import { plan as planEnds } from "../plan/plan.js";
import { type PlanChangeRequest, planChange as planChangeFile } from "../plan/plan-change.js";
import type { PlanRequest } from "../plan/plan-request.js";
import { prove as proveFile } from "../prove/prove.js";
import { type TraceRequest, trace as traceFlow } from "../trace/trace.js";
import { type VerifyRequest, verify as verifyHosts } from "../verify/verify.js";
import { findProblem, withKeys } from "./expectations.js";
import { OPTIONS } from "./option-names.js";

const text = z.string();
const flag = z.boolean().nullish();
const object = z.object({}, "of type object");
const textOrNumber = z.union([text, z.number()], "of type string or number").nullish();

const fleet = withKeys<Omit<FleetSource, "kind" | "standIn" | "held">>(
  {
    file: text,
    tree: text.nullish(),
    isInTree: flag,
    nix: z.enum(["auto", "never"]).optional(),
    state: object.optional(),
  },
  OPTIONS.check,
);
const ofFleet = [
  fleet.safeExtend({ kind: z.literal("fleet") }),
  withKeys({ kind: z.literal("live"), directory: text, fleet }, OPTIONS.check),
] as const;
const source = z.discriminatedUnion("kind", [
  ...ofFleet,
  withKeys({ kind: z.literal("snapshot"), directory: text }, OPTIONS.check),
  withKeys({ kind: z.literal("open"), network: object }, OPTIONS.check),
]);
const reach = z.discriminatedUnion("kind", [
  withKeys({ kind: z.literal("ssh"), configFile: text.nullable(), acceptsNewHostKeys: flag }),
  withKeys({ kind: z.literal("lab"), name: text }),
]);
const packets = { size: textOrNumber, tcp: textOrNumber, udp: textOrNumber, ipv6: flag };
const change = { change: text, text: text.optional() };
const choices = {
  names: withKeys({ from: text, to: text }).optional(),
  commits: object.optional(),
  strategy: z.enum(["auto", "live", "rolling-stop", "full-stop"]).optional(),
  helpers: z.array(z.enum(TEMPORARY_KINDS)).optional(),
  version: text.optional(),
  accepted: z.array(text).optional(),
  guarded: flag,
  observe: z.function().optional(),
};

/** Runs every rule on the network. */
export const check = guard(checkSource, source, "source");

/** Follows one packet there and back, hop by hop, with the kernel rule that decided each hop. */
export const trace = guard(
  traceFlow,
  withKeys<TraceRequest>({ source, from: text, to: text, ...packets }, OPTIONS.trace),
);

/** Evaluates the flows from every host to every address owned in the network, and to each requested one. */
export const matrix = guard(
  evaluateMatrix,
  withKeys<MatrixRequest>(
    { source, to: z.array(text).optional(), isBrief: flag, ...packets },
    OPTIONS.matrix,
  ),
);

const hostNames = z.array(z.string()).optional();

/** Reads a change file and finds the edits of the configuration that it needs; nothing is written. */
export const edit = guard(
  (request: Omit<EditRequest, "isPlanned">): Result<EditResult, Failure> => {
    const edited = editFiles(request);
    return edited.ok ? ok(toEditResult(edited.value)) : edited;
  },
  withKeys<Omit<EditRequest, "isPlanned">>(
    {
      from: fleet,
      ...change,
      live: object.optional(),
      directory: text.optional(),
      isRulesOnly: flag,
      leaveOut: hostNames,
    },
    OPTIONS.edit,
  ),
);

/** Reads both networks, checks the target, finds and proves a plan, and builds the plan file. */
export const plan = guard(
  planEnds,
  withKeys<PlanRequest>({ from: source, to: source, ...choices }, OPTIONS.plan),
);

/** Finds the edits for a change file and plans them, starting from the files or from live state. Writes nothing. */
export const planChange = guard(
  planChangeFile,
  withKeys<PlanChangeRequest>(
    { from: z.discriminatedUnion("kind", ofFleet), ...change, ...choices, leaveOut: hostNames },
    OPTIONS.plan,
  ),
);

/** Proves a plan file again from its own text alone. Given a fleet file, also compares the plan's files with that checkout. */
export const prove = guard(proveFile, text, "path");

/** Diagnoses faults from command output and log lines. Contacts no host. */
export const diagnose = guard(
  diagnosePastes,
  withKeys<DiagnoseRequest>({ paths: z.array(text).optional(), text: text.optional() }, OPTIONS.diagnose),
);

/** Collects the live state of all hosts of a fleet except devices. Writes nothing, locally or on the hosts. */
export async function collect(request: CollectRequest): ReturnType<typeof collectHosts> {
  const expected = withKeys<CollectRequest>({ fleetPath: text, reach }, OPTIONS.collect);
  return findSlip(request, expected) ?? (await collectHosts(request));
}

/** Measures the pairs of a network on its hosts, and compares them with the model. */
export async function verify(request: VerifyRequest): ReturnType<typeof verifyHosts> {
  const keys = { source, reach, hosts: z.array(text).nullable(), hasPorts: flag, hasFullSize: flag };
  return findSlip(request, withKeys<VerifyRequest>(keys, OPTIONS.verify)) ?? (await verifyHosts(request));
}

/** Calls from plain JavaScript are not type-checked, so the first argument is validated here. */
function guard<Given extends readonly unknown[], Value>(
  command: (...given: Given) => Result<Value, Failure>,
  expected: z.ZodType,
  name?: string,
): (...given: Given) => Result<Value, Failure> {
  return (...given) => findSlip(given[0], expected, name) ?? command(...given);
}

function findSlip(argument: unknown, expected: z.ZodType, name = "request"): Result<never, Failure> | null {
  // All functions but `check` take their source under a key.
  const isWrapped = expected === source && "source" in Object(argument) && !("kind" in Object(argument));
  const problem = isWrapped
    ? "Pass the source directly: call `check(source)`, not `check({ source })`."
    : findProblem(argument, expected, name);
  const hint = "See `pointsman docs library` for the arguments of each function.";
  return problem === null ? null : err(failure("usage", problem, { hint }));
}
