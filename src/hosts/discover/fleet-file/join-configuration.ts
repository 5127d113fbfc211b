import { FORMAT_FACTS, FORMAT_NAMES } from "#model/index.js";
import { mapOf, type Tree } from "./described.js";

/** A host's `configuration` if the operator has files for it: those, and the copies that describe something else, such as k3s. */
export function joinConfiguration(own: readonly Tree[], copies: readonly Tree[]): readonly Tree[] {
  const covered = FORMAT_NAMES.filter(
    (format) => FORMAT_FACTS[format].setsInterfaces || own.some((entry) => format in mapOf(entry)),
  );
  return [...own, ...copies.filter((entry) => !covered.some((format) => format in mapOf(entry)))];
}
