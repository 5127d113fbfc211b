import { z } from "zod";
import { planFileSchema } from "#plan/file/index.js";

type JsonSchema = Readonly<Record<string, unknown>>;

/** The JSON Schema of a plan file, as published in schemas/plan.schema.json. */
export function planJsonSchema(): JsonSchema {
  return publish(
    planFileSchema,
    "plan",
    "The plan file, and what `plan --json` and `show --json` print of a plan.",
  );
}

/** The JSON Schema for `renderNoPlanJson`, as published in schemas/no-plan.schema.json. */
export function noPlanJsonSchema(): JsonSchema {
  const broken = flow().extend({
    guest: z
      .string()
      .optional()
      .describe("The port of the unlisted guest that sends; `to` is in words then."),
    before: z.array(verdict()),
    after: z.array(verdict()),
    rule: z.string().optional().describe("What drops it after the change, or what is not known there."),
    why: z
      .string()
      .nullable()
      .describe(
        "The reason of its invariant; null for the default one. Of an unknown flow: the cause, unless `rule` has it.",
      ),
  });
  const tried = z.object({
    strategy: planFileSchema.shape.strategy.unwrap(),
    outcome: z.enum(["proved", "refused", "impossible", "unknown", "gave-up"]),
    why: z.string().nullable(),
    witnesses: z.array(counterexample()),
    witnessesIpv6: z.array(counterexample()).optional(),
    helped: z.object({ kinds: texts(), sets: z.int(), proposals: z.int() }).nullable(),
  });
  const objection = z.object({
    name: z.string(),
    leadsTo: z.enum(["refused", "unknown", "guardable"]),
    why: z.string(),
    isWaivable: z.boolean().describe("`--accept` takes its name."),
  });
  const step = z.object({
    title: z.string(),
    text: z.string(),
    commands: texts(),
    standsStill: z.string(),
    wayBack: z.string(),
  });
  const document = z.object({
    schemaVersion: z.literal(1),
    result: z.enum(["refused", "impossible", "unknown", "gave-up"]),
    from: z.string(),
    to: z.string(),
    why: z.string(),
    objections: z
      .array(objection)
      .optional()
      .describe(
        "Every reason why there is no plan. `why`, `findings` and `flows` have the first kind in full.",
      ),
    findings: z.array(finding()).describe("What refuses the target, as `check` has it."),
    otherFindings: z
      .array(finding().extend({ isNew: z.boolean().describe("The change brings it.") }))
      .describe("What else `check` says of the target: a new warning may be the cause."),
    measured: z.array(finding()).describe("Where the network of today was measured, and is not as modelled."),
    flows: z.array(broken).describe("The flows that the target breaks, or of which that is unknown."),
    flowsIpv6: z.array(broken).optional().describe("The same for IPv6; missing if there are none."),
    tried: z.array(tried),
    caveats: planFileSchema.shape.caveats,
    unmodelledLines: z.array(changedLine()).optional().describe("The changed lines that are not modelled."),
    isGuardable: z.literal(true).optional().describe("`--guarded` would give a plan."),
    missingTools: texts().optional().describe("The programs without which firewalls were not read."),
    wayOut: z.string().optional().describe("Lines for the fleet file with which there is a plan."),
    guide: z.object({ title: z.string(), warning: z.string(), steps: z.array(step) }).optional(),
  });
  return publish(document, "no plan", "What `plan --json` prints where there is no plan.");
}

/** The JSON Schema for `renderEditJson`, as published in schemas/edit.schema.json. */
export function editJsonSchema(): JsonSchema {
  const document = z.object({
    schemaVersion: z.literal(1),
    result: z.enum(["proved", "guarded", "nothing-to-do", "refused"]),
    why: z.string().optional().describe("With `refused`: the first of `refusals`, in one line."),
    from: z.string(),
    change: z.string(),
    hosts: z.array(z.object({ host: z.string(), edits: texts().describe("In words.") })),
    files: z.array(
      z.object({
        path: z.string(),
        status: z.enum(["created", "deleted"]).optional().describe("Missing if the file is only changed."),
        diff: z.string().describe("For `git apply`."),
      }),
    ),
    guarded: z.array(z.object({ host: z.string(), work: texts().describe("In words.") })).optional(),
    refusals: z.array(
      z.object({ host: z.string(), message: z.string(), hint: z.string(), source: source().nullable() }),
    ),
    notes: texts(),
  });
  return publish(
    document,
    "edit",
    "What `edit --json` prints, and `plan --change --json` if an edit is refused.",
  );
}

/** The JSON Schema for `prove --json`, as published in schemas/prove.schema.json. */
export function proofJsonSchema(): JsonSchema {
  const { digest, phases, caveats, gaps, waived } = planFileSchema.shape;
  const always = z.object({
    schemaVersion: z.literal(1),
    digest,
    witness: counterexample().nullable(),
    witnessIpv6: counterexample().optional(),
  });
  const document = z.union([
    always.extend({
      result: z.enum(["proved", "guarded"]).describe("`guarded`: only `phases` are proved."),
      phases: z.array(phases.element.shape.proof),
      wayBack: texts().describe("What is not proved of the way back."),
      caveats: caveats.unwrap(),
      omitted: texts().describe("The kinds of those caveats that the file does not list."),
      gaps,
      waived,
      staleFiles: z
        .array(z.object({ host: z.string(), path: z.string() }))
        .optional()
        .describe("With `--fleet`: the files of which the checkout has another text."),
      fit: fleetFit().optional().describe("With `--fleet`: whether the plan is about that checkout."),
    }),
    always.extend({ result: z.enum(["refuted", "unknown"]), problem: z.string(), phase: z.int().nullable() }),
    always.extend({ result: z.literal("gave-up"), problem: z.string() }),
    always.extend({ result: z.literal("altered") }),
  ]);
  return publish(document, "prove", "What `prove --json` prints.");
}

function changedLine(): z.ZodObject {
  return z.object({
    hosts: texts(),
    dialect: z.string(),
    file: z.string().describe("From the top of the tree."),
    line: z.int().describe("In the target; of a line that is `removed`, in the start."),
    key: z.string(),
    change: z.enum(["added", "changed", "removed", "affected"]),
  });
}

function fleetFit(): z.ZodObject {
  const part = z.enum(["fleet", "invariants", "start", "target", "files"]);
  return z.object({
    compared: z.array(part),
    differences: z
      .array(z.object({ part, names: texts() }))
      .describe("Empty where all that was compared fits."),
    notCompared: z.string().nullable().describe("Why the networks were not compared."),
    commit: z.string().nullable().describe("The commit that is checked out."),
  });
}

/** Later releases may add keys, so every object allows unknown ones. */
function publish(schema: z.ZodType, name: string, description: string): JsonSchema {
  return z.toJSONSchema(schema.meta({ title: `Pointsman ${name}`, description }), {
    io: "input",
    override: ({ jsonSchema }) => {
      if (jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
      if (jsonSchema.minimum === Number.MIN_SAFE_INTEGER) delete jsonSchema.minimum;
    },
  });
}

function finding(): z.ZodObject {
  const place = source().extend({
    path: z.string().describe("`file` without the mark ` (edited)`."),
    isEdited: z.boolean().describe("Line and column are those of the text with the change."),
  });
  return z.object({
    rule: z.string(),
    severity: z.enum(["error", "warning", "note"]),
    message: z.string(),
    host: z.string().nullable(),
    source: place.nullable(),
    evidence: texts(),
    wayOut: z.string(),
  });
}

function counterexample(): z.ZodObject {
  const hop = z.object({
    host: z.string(),
    link: z.string().nullable(),
    decision: z.string(),
    rule: z.string(),
    why: z.string(),
  });
  return z.object({
    stages: z
      .array(z.object({ host: z.string(), stage: z.int() }))
      .describe("How many operations these hosts have done; the others may be anywhere."),
    flow: flow(),
    verdict: verdict(),
    path: texts(),
    back: texts(),
    hops: z.array(hop).describe("As `trace` has them."),
  });
}

function flow(): z.ZodObject {
  return z.object({
    from: z.string(),
    to: z.string(),
    size: z.literal("full").optional(),
    port: z.object({ protocol: z.enum(["tcp", "udp", "ipip", "esp"]), number: z.int() }).optional(),
    pod: z.string().optional().describe("The pod of that host which sends."),
    keptMtus: z
      .object({ from: z.int().nullable(), to: z.int().nullable() })
      .optional()
      .describe("The MTUs of the running pods at its ends; null for an end that is a host."),
    isService: z.literal(true).optional().describe("The sender needs a route to this Service address."),
    follows: z
      .object({ host: z.string(), addresses: texts() })
      .optional()
      .describe("The flow is for this host at any of these addresses, the old one first."),
  });
}

function verdict(): z.ZodType {
  return planFileSchema.shape.phases.element.shape.expected.element.shape.after.element;
}

function source(): z.ZodObject {
  return z.object({ file: z.string(), line: z.int(), column: z.int() });
}

function texts(): z.ZodType {
  return z.array(z.string());
}
