import { schemaForEditors } from "#formats/document/index.js";
import { changeSchema } from "./schema.js";

/** The JSON Schema of a change file, as published in schemas/change.schema.json. */
export function changeJsonSchema(): Readonly<Record<string, unknown>> {
  return schemaForEditors(changeSchema);
}
