/**
 * The change file: the requested changes to a fleet's network, in the operator's terms.
 *
 * For: reading it into a `Change` with a location for each request and each error, and its JSON Schema for editors.
 * Not for: resolving names in a fleet, or finding the files to edit (`commands` does both).
 * Law: never throws on any text; a change is returned only if the whole file is understood.
 */
export type {
  ChangeEntry,
  ChangeScope,
  ForwardedNetwork,
  HostSelector,
  LinkRequest,
  MasterRequest,
  NewAddress,
  NewRoute,
  RequestedChange,
  StatedRouter,
  Wish,
} from "./change.js";
export { isMeantAsChange } from "./is-change.js";
export { changeJsonSchema } from "./json-schema.js";
export { parseChange } from "./parse.js";
export { changeSchema } from "./schema.js";
