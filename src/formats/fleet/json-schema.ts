import { schemaForEditors } from "#formats/document/index.js";
import { fleetSchema } from "./schema.js";

/** The JSON Schema of `pointsman.yaml`, as published in schemas/pointsman.schema.json. */
export function fleetJsonSchema(): Readonly<Record<string, unknown>> {
  return schemaForEditors(fleetSchema);
}
