/**
 * `measured.json`: the measured connectivity between the hosts of a snapshot. `arp.json`: which hosts answered ARP at that time.
 *
 * For: writing and reading it next to the snapshot, and its JSON Schema.
 * Not for: measuring (`hosts/probe`), or expected results (`monitor/verify`).
 * Law: no text makes the reader throw; a file is understood completely or not at all; parse(render(measurement)) = measurement.
 */
export { arpAnswersSchema, parseArpAnswers, renderArpAnswers } from "./arp-answers.js";
export { measurementJsonSchema } from "./json-schema.js";
export { parseMeasurement } from "./parse.js";
export { renderMeasurement } from "./render.js";
export { measurementSchema } from "./schema.js";
