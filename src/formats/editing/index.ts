/**
 * Code shared by the editors of all config formats: the type `Edit`, splices of text, sections and YAML, and re-reading an edited file
 * to prove that it has exactly the requested effect.
 *
 * For: each format's editor, which proposes splices, new files or deletions for one edit at a time. Each edit is
 * looked up and compared in the view of its family.
 * Not for: the syntax or meaning of any format; an editor supplies its own reader.
 * Law: a proposal is kept only if the format's reader finds the requested fact and all others unchanged; otherwise nothing is changed.
 */

export { changeEditor, type EditorRequest, type Proposed } from "./change-editor.js";
export { compareEdited } from "./compare-edited.js";
export { bootLinks, compareLinks, formatVlans } from "./compare-links.js";
export { withoutSysctls } from "./compare-settings.js";
export {
  type ConfigurationFacts,
  configurationFacts,
  type FactDifference,
  fingerprint,
} from "./configuration-facts.js";
export type { DesiredDns, DnsSettings, LinkDns } from "./desired-dns.js";
export {
  type DnsWriter,
  renumberDnsServers,
  replaceEntries,
} from "./dns.js";
export {
  ADDRESS_FLAGS,
  type AddressEdit,
  type AddressFlag,
  type ConfigurationEditor,
  type DhcpEdit,
  type Edit,
  type EditedRoute,
  type EditRefusal,
  editedRoute,
  type FlagEdit,
  type GatewayEdit,
  isFlagEdit,
  isItemEdit,
  isSettingEdit,
  type MtuEdit,
  type RouteEdit,
  type SettingEdit,
  type SysctlEdit,
  type ValueEdit,
} from "./edit.js";
export { editFlags } from "./edit-flags.js";
export { editLinks } from "./edit-links.js";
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
export { isRouteToGateway, mentionsLink, mtuSteps, stepsOf, stepsOfLink } from "./facts.js";
export { familyOfEdit, familyOfLease, familyOfRoute } from "./family.js";
export { flagsOf, isAddressFlag, namesOfFlag } from "./flags.js";
export type { FormatCode } from "./format-code.js";
export { replaceDefault } from "./gateway.js";
export { type FileVersions, keepComments } from "./keep-comments.js";
export {
  asGatewayKey,
  changedKeys,
  type EditedKeys,
  formatDestination,
  formatEdit,
  formatGateway,
  formatRoute,
  givenKeys,
  statedMetric,
} from "./keys.js";
export {
  formatLinkEdit,
  type LinkEdit,
  type LinkEditOf,
  type LinkWays,
  type LinkWriter,
  linkWriter,
} from "./link-edit.js";
export { type AddressWays, networkEditor, type Old, type RouteWays } from "./network-editor.js";
export { newFile, sectionLines } from "./new-file.js";
export { changedFiles, overlayOf, type TreeOverlay, withProposal } from "./overlay.js";
export { halvesOf, splitEdits } from "./pairs.js";
export { keyOf, linesOfPair, patchYaml, valueOfNode, type YamlPatch, yamlWord } from "./patch-yaml.js";
export { refuseEdits } from "./refuse-edits.js";
export { type EditObstacle, joinRewrites, proposeFiles, type Rewrites } from "./rewrites.js";
export { bareEntries, followBroadcast, formatLength, replaceAddress } from "./section-address.js";
export {
  type Anchor,
  addEntries,
  addSection,
  countingEntry,
  dropEntry,
  dropSection,
  dropWritten,
  entriesOf,
  findEntry,
  type PlacedEntry,
  type Section,
  type SectionEntry,
  setEntry,
  setKeys,
  writtenLines,
} from "./sections.js";
export { separatingAliases } from "./separate-aliases.js";
export { type StepwiseWays, stepwiseWriter } from "./stepwise-writer.js";
export {
  applySplices,
  commentsAbove,
  type EditedFile,
  indentOf,
  insertAt,
  insertLines,
  lineAt,
  lineCount,
  lineOf,
  linesOf,
  offsetOf,
  type Proposal,
  removeLines,
  replaceAt,
  type Splice,
  type TextFile,
} from "./text.js";
