import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { parseChange } from "#formats/change/index.js";
import { ROOT } from "../repository/root.js";
import { listProgramTexts } from "./program-texts.js";

/** The schemas of each key of a change file or a fleet file, wherever it stands. */
const SCHEMAS = new Map<string, z.core.$ZodType[]>();

function gather(part: unknown): void {
  if (typeof part !== "object" || part === null) return;
  const { properties = {} } = part as { properties?: Record<string, z.core.JSONSchema.JSONSchema> };
  for (const [key, schema] of Object.entries(properties))
    SCHEMAS.set(key, [...(SCHEMAS.get(key) ?? []), z.fromJSONSchema(schema)]);
  Object.values(part).forEach(gather);
}

for (const name of ["change", "pointsman"])
  gather(JSON.parse(readFileSync(join(ROOT, "schemas", `${name}.schema.json`), "utf8")));

/** These directories advise on the files of other software. */
const OF_OTHER_FILES = /^src\/formats\/(?!change|fleet)/;

/** Keys of cloud-init, k3s and corosync, and the name of a device's interface. */
const FOREIGN = /^`(?:network: \{config|disable:|transport:|linknumber:|wan:)/;

/** The `key: value` in a text that neither file would accept. Of a value that is still to be filled in, only the key is checked. */
function findWrongKeys(text: string): readonly string[] {
  return [...text.matchAll(/`([a-z][A-Za-z0-9]*):(?: ([^`]+))?`/g)].flatMap(([whole, key = "", value]) => {
    const schemas = SCHEMAS.get(key);
    if (FOREIGN.test(whole) || isOtherSpelling(whole.slice(1, -1))) return [];
    if (schemas === undefined) return whole;
    if (value === undefined || /[A-Z]{2}|\.\.\./.test(value)) return [];
    return schemas.some((schema) => z.safeParse(schema, parse(value)).success) ? [] : whole;
  });
}

function isOtherSpelling(line: string): boolean {
  const entry = ["hosts: n1", "files: [{ from: a, to: /a }]", line].join("\n    ");
  return parseChange(`version: 1\nchanges:\n  - ${entry}\n`, "change.yaml").ok;
}

describe("A key that a message names", () => {
  it("belongs to the change file or the fleet file, with a value that it takes", () => {
    const texts = listProgramTexts().filter(({ path }) => !OF_OTHER_FILES.test(path));
    expect(texts.filter(({ text }) => text.includes("`expect: free`"))).not.toEqual([]);
    expect(texts.flatMap(({ path, text }) => findWrongKeys(text).map((key) => `${path}: ${key}`))).toEqual(
      [],
    );
  });

  it.each(["`vipholder: other`", "`expect: allowed`", "`addresses: { add: 10.0.0.9 }`", "`subnet:`"])(
    "would be caught if it were %s",
    (key) => expect(findWrongKeys(`Write ${key}.`)).toEqual([key]),
  );
});
