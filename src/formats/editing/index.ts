/**
 * What the configuration editors of all dialects share: which change of the facts an edit asks for, splices of a text, of
 * its sections or its YAML, and the proof by reading again that an edited file means exactly what was asked.
 *
 * For: the editor of each dialect, which proposes splices for one change at a time.
 * Not for: the syntax or the meaning of any dialect; an editor gives its own reader.
 * Law: a splice is kept only where the dialect's reader finds the asked fact and all others as before; else nothing is changed.
 */

export { changeEditor, type EditRequest, type Obstacle, type Proposed } from "./change-editor.js";
export { compareEdited, type FactDifference } from "./compare-edited.js";
export { type ConfigurationFacts, configurationFacts, fingerprint } from "./configuration-facts.js";
export type {
  ConfigurationEdit,
  ConfigurationEditor,
  EditedRoute,
  EditRefusal,
} from "./edit.js";
export { ADDRESS_FLAGS } from "./edit.js";
export { editFlags, type FlagChange } from "./edit-flags.js";
export {
  addItem,
  addLines,
  addPair,
  dropItem,
  flowText,
  mapAt,
  openYaml,
  pairOf,
  setEmptyList,
  setScalar,
  startOf,
  type YamlFile,
  type YamlValue,
} from "./edit-yaml.js";
export { isRouteToGateway, matchesRoute, stepsOfLink } from "./facts.js";
export { isFlagEdit, namesOfFlag } from "./flags.js";
export { asGatewayKey, changedKeys, formatDestination, formatGateway, givenKeys, type Keys } from "./keys.js";
export { type AddressWays, networkEditor, type Old, type RouteWays } from "./network-editor.js";
export { changedFiles, overlayOf } from "./overlay.js";
export {
  type AddressChange,
  type Change,
  formatChange,
  formatRoute,
  type MtuChange,
  type RouteChange,
} from "./pairs.js";
export { bareEntries, followBroadcast, formatLength, replaceAddress } from "./section-address.js";
export {
  type Anchor,
  addEntries,
  addSection,
  countingEntry,
  dropEntry,
  dropSection,
  type Entry,
  entriesOf,
  findEntry,
  type PlacedEntry,
  type Section,
  setEntry,
  setKeys,
} from "./sections.js";
export {
  applySplices,
  indentOf,
  insertAt,
  lineAt,
  lineCount,
  offsetOf,
  type Proposal,
  replaceAt,
  type Splice,
  type TextFile,
} from "./text.js";
