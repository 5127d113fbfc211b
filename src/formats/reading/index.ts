/**
 * Code shared by the readers of all config formats: building issues, finding files, remembering what was read, and values that
 * every tool spells alike.
 *
 * For: a reader that meets a scope, a table, a mark, a netmask or a shell pattern, or has something to report.
 * Not for: the syntax of a file, or the meaning of any key.
 * Law: never throws; an invalid value returns null.
 */

export {
  type AttributeKeys,
  attributeSteps,
  hundredths,
  optionsFor,
  statedAttributes,
} from "./attributes.js";
export { type ConfigurationDraft, newDraft } from "./draft.js";
export {
  bootOperation,
  familyOfText,
  habitStep,
  ipv6Sysctl,
  issueIn,
  onlyIn,
  parseIpOf,
  readIn,
} from "./families.js";
export { allFilesIn, baseName, filesIn } from "./files.js";
export { isPattern, matchesGlob } from "./glob.js";
export { cutIssues, MAX_ISSUES, printable, startOf } from "./issues.js";
export { matchPorts, type PortMatch } from "./match-ports.js";
export { isPlaceholderText, isTooLarge, openInput } from "./other-input.js";
export { buildPositions, type Positions } from "./positions.js";
export { type KeptReading, readOnce, recallReading } from "./remembered-reads.js";
export {
  findMergeConflict,
  findSavedError,
  findUndecodedUtf16,
  watchSavedFiles,
  withoutMark,
} from "./saved-text.js";
export {
  effectTable,
  type FileStatement,
  IDLE_COMMAND,
  OFF,
  parseLineStatements,
  plainLine,
  type ReadStatement,
  replaceLines,
  type StatementEffect,
  type StatementParser,
  WHOLE_LINE,
  type WrittenStatement,
} from "./statements.js";
export { findSysctlMistake } from "./sysctl-mistake.js";
export {
  dottedSysctl,
  FOLLOWED_SYSCTLS,
  isFollowedSysctl,
  reportIpv6Sysctl,
  splitSysctl,
} from "./sysctl-names.js";
export {
  hasNoLink,
  MAX_U32,
  parseAddressText,
  parseLength,
  parseMark,
  parseNetworkText,
  parseRouteType,
  parseScope,
  parseTableName,
  parseUnsigned,
  wordSet,
} from "./values.js";
