/**
 * Our own YAML documents with a schema: code shared by the fleet file and the change file.
 *
 * For: validating such a text, locating each value, and reporting errors as issues with locations and suggested names.
 * Not for: the meaning of a document; each has its own directory for that.
 * Law: never throws on any text; a document is returned only if it fully matches its schema.
 */
export { looksLikeIpv6 } from "./advice.js";
export { inlineYaml, showKeys } from "./inline-yaml.js";
export { keySourceAt, nodeAt, type PathStep, plainValue, sourceAt } from "./located-value.js";
export { withLookAlikes } from "./look-alikes.js";
export { withEntries } from "./manual-entry.js";
export {
  choiceList,
  type DocumentMessages,
  didYouMean,
  documentMessages,
  EXPECTED_VALUES,
  showValue,
} from "./messages.js";
export { nearest } from "./nearest.js";
export { parseChecked, parseDestination, parseNetwork } from "./network-text.js";
export { limitIssues, type ParsedDocument, parseDocument } from "./parse-document.js";
export type { DocumentKind } from "./schema-issues.js";
export { CIDR, called, DOTTED_QUAD, optional, schemaForEditors, text, VALUES } from "./schema-values.js";
