/**
 * The places beside a host's network configuration that name addresses, and `pins.json`, which keeps what was found there.
 *
 * For: which files and objects are looked at, how their addresses are found, and the file in a host's snapshot.
 * Not for: the script that looks on a host (`hosts/discover`), or which of the addresses a change takes away (`edit/pins`).
 * Law: of a text only addresses and keys of a fixed list are kept; no text makes a reader throw.
 */
export { FILE_SOURCES, type FileSource, kindOfKey, sourceOfPath } from "./files.js";
export {
  type Look,
  type LookedPlace,
  lookJsonSchema,
  type NamingLine,
  PIN_KINDS,
  PINS_FILE,
  type PinKind,
  parseLook,
  renderLook,
  type UnreadPlace,
} from "./look.js";
export { kindOfObject, OBJECT_RESOURCES, OBJECT_SYNTAX } from "./objects.js";
export { type AddressNaming, PATTERNS, type Syntax, scanText } from "./scan.js";
