/**
 * The fleet file `pointsman.yaml`: the facts that no configuration file contains.
 *
 * For: reading it into a `Fleet` with a location for each fact and each error, and its JSON Schema for editors.
 * Not for: reading the configuration files that it names, or checking the network (`checks`).
 * Law: never throws on any text; a fleet is returned only if the whole file is understood.
 */
export { deviceConfiguration } from "./device-configuration.js";
export { fleetJsonSchema } from "./json-schema.js";
export { parseFleet } from "./parse.js";
export { GUESSED_SEGMENTS } from "./released-guess.js";
export { renderDevice } from "./render-device.js";
export { fleetSchema } from "./schema.js";
