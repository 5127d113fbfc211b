/**
 * What the configuration editors of all dialects share: which change of the facts an edit asks for, splices of a text, and the
 * proof by reading again that an edited file means exactly what was asked.
 *
 * For: the editor of each dialect, which proposes splices for one change at a time.
 * Not for: the syntax or the meaning of any dialect; an editor gives its own reader.
 * Law: a splice is kept only where the dialect's reader finds the asked fact and all others as before; else nothing is changed.
 */
export {
  type AddressChange,
  type Change,
  formatChange,
  formatRoute,
  type MtuChange,
  type RouteChange,
} from "./change.js";
export type {
  ConfigurationEdit,
  ConfigurationEditor,
  EditedFile,
  EditedRoute,
  EditRefusal,
} from "./configuration-edit.js";
export { type ConfigurationFacts, configurationFacts } from "./configuration-facts.js";
export { formatLength, rewriteBroadcast } from "./dotted.js";
export {
  type EditableDialect,
  type EditRequest,
  editConfiguration,
  type Obstacle,
  type Proposal,
} from "./edit.js";
export { editFlags, type FlagChange, type FlagDialect, type FlagEdit, isFlagEdit } from "./edit-flags.js";
export {
  addItem,
  addLines,
  addPair,
  dropItem,
  dropPair,
  mapAt,
  openYaml,
  pairOf,
  setEmptyList,
  setScalar,
  startOf,
  type YamlFile,
  type YamlValue,
} from "./edit-yaml.js";
export { compareEdited, editedRouteText, type FactDifference, matchesRoute } from "./edited-facts.js";
export { type EditHints, type NetworkDialect, networkEditor } from "./network-editor.js";
export { overlayOf } from "./overlay.js";
export {
  applySplices,
  indentOf,
  insertLines,
  lineAt,
  lineCount,
  offsetOf,
  removeLines,
  replaceAt,
  type Splice,
  type TextLine,
} from "./text.js";
