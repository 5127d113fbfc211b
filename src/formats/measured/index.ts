/**
 * `measured.json`: what worked between the hosts of a snapshot when it was measured. `arp.json`: who answered ARP then.
 *
 * For: writing and reading it beside the snapshot, and its JSON Schema.
 * Not for: measuring (`hosts/probe`), or what is expected (`monitor/verify`).
 * Law: no text makes the reader throw; a file is understood whole or not at all; parse(render(measurement)) = measurement.
 */
export { parseArpAnswers, renderArpAnswers } from "./arp-answers.js";
export { measurementJsonSchema } from "./json-schema.js";
export { parseMeasurement } from "./parse.js";
export { renderMeasurement } from "./render.js";
