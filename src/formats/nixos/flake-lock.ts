import { z } from "zod";
import { tryParseJson } from "#model/index.js";

/** An input of a flake whose content differs between two lock files. */
export interface ChangedInput {
  readonly name: string;
  /** The start of its revision or hash; `nothing` if it is not locked. */
  readonly from: string;
  readonly to: string;
}

const locked = z.object({
  narHash: z.string().optional(),
  rev: z.string().optional(),
});

const lock = z.object({ nodes: z.record(z.string(), z.object({ locked: locked.optional() })) });

type Locked = z.infer<typeof locked>;

/** Compares two texts of a `flake.lock`; null stands for no file. A text that cannot be read counts as one that locks nothing. */
export function listChangedInputs(before: string | null, after: string | null): readonly ChangedInput[] {
  const [old, young] = [parseLock(before), parseLock(after)];
  const contentOf = (input: Locked | undefined): string | undefined =>
    input && `${input.narHash} ${input.rev}`;
  return [...new Set([...old.keys(), ...young.keys()])]
    .filter((name) => contentOf(old.get(name)) !== contentOf(young.get(name)))
    .map((name) => ({ name, from: describe(old.get(name)), to: describe(young.get(name)) }));
}

function parseLock(text: string | null): ReadonlyMap<string, Locked> {
  const nodes = Object.entries(lock.safeParse(tryParseJson(text ?? "")).data?.nodes ?? {});
  return new Map(nodes.flatMap(([name, node]) => (node.locked === undefined ? [] : [[name, node.locked]])));
}

function describe(input: Locked | undefined): string {
  if (input === undefined) return "nothing";
  return (input.rev ?? input.narHash ?? "").replace(/^sha256-/, "").slice(0, 7);
}
