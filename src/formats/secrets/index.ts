/**
 * Finds and masks the secrets in text that enters the program: configuration files, the state of hosts, pastes and output.
 *
 * For: the places where such text enters, and `apply`, which has a host put its own secrets back.
 * Not for: renderers. What they get is masked already.
 * Law: masking keeps every line, changes no fact of the network, changes nothing the second time, and takes linear time.
 */
export { carryMarks } from "./carry-marks.js";
export { findSecretInCommand, holdsSecret, maskForReview } from "./for-review.js";
export { maskAsConfig, maskOptions, maskOutput, maskSecrets, maskState } from "./mask.js";
export { type MaskedTree, maskTree, originalColumn, originalTree } from "./masked-tree.js";
export { type MatchedCopy, matchCopy, placeSecrets } from "./place-secrets.js";
export { SECRET_MARK } from "./spans.js";
export { withSecretsOf } from "./with-secrets.js";
