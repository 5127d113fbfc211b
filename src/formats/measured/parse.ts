import { parseChecked } from "#formats/document/index.js";
import { withoutMark } from "#formats/reading/index.js";
import { err, hostId, type Issue, ok, type Result, tryParseJson } from "#model/index.js";
import { type Ip, parseIPv4, parseIPv6 } from "#model/ip/index.js";
import type { MeasuredPair, Measurement, Probe } from "#model/probes/index.js";
import { say } from "./messages.js";
import { measurementSchema, type PairDocument } from "./schema.js";

/** Reads the text of `measured.json`; `file` is the name used in locations. Never throws on any text. */
export function parseMeasurement(text: string, file: string): Result<Measurement, readonly Issue[]> {
  const source = { file, line: 1, column: 1 };
  const value = tryParseJson(withoutMark(text));
  if (value === undefined) return err([say.notJson(source)]);
  const parsed = measurementSchema.safeParse(value);
  if (parsed.success) {
    const { at, pairs, ipv6 } = parsed.data;
    const six = ipv6 && { ipv6: ipv6.map((pair) => readPair(pair, parseIPv6)) };
    return ok({ at, pairs: pairs.map((pair) => readPair(pair, parseIPv4)), ...six });
  }
  const { version }: { readonly version?: unknown } = Object(value);
  if (typeof version === "number" && version > 1) return err([say.newerFormat(source, version)]);
  const [problem] = parsed.error.issues;
  const where = (problem?.path ?? []).map(String).join(".");
  return err([
    say.wrongShape(source, where === "" ? "the top level" : where, problem?.message ?? "unexpected format"),
  ]);
}

function readPair<To extends Ip>(pair: PairDocument, parse: (text: string) => To | null): MeasuredPair<To> {
  const { from, to, observed, why = "" } = pair;
  return { from: hostId(from), to: parseChecked(parse, to), probe: readProbe(pair), observed, why };
}

const ECHO: Probe = { kind: "echo" };

function readProbe(pair: PairDocument): Probe {
  switch (pair.probe) {
    case "echo":
      return ECHO;
    case "full-size":
      return { kind: "full-size", bytes: pair.bytes };
    case "tcp":
      return { kind: "tcp", port: pair.port };
  }
}
