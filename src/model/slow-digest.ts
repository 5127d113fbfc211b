import { scryptSync } from "node:crypto";
import { sha256Of } from "./digest.js";
import { memoized } from "./memoized.js";

const SLOW = "scrypt:";

/**
 * The digest for a text with a secret. Whoever knows the rest of the text can try passwords against it, so each try
 * costs 16 MiB and tens of milliseconds (RFC 7914).
 *
 * The salt is fixed on purpose: with a random one, each plan of the same change would have another digest. The rest of
 * the text does the work of a salt, because it is hashed together with the secret.
 */
export const slowDigestOf = memoized(
  (text: string): string =>
    SLOW + scryptSync(text, "pointsman", 32, { N: 16384, r: 8, p: 1 }).toString("hex"),
);

/** Whether a digest is one of those. No host can compute it. */
export function isSlowDigest(digest: string | null | undefined): digest is `scrypt:${string}` {
  return digest?.startsWith(SLOW) === true;
}

/** Whether a text has a digest of either kind. null stands for a missing file on both sides. */
export function hasDigest(text: string | null, digest: string | null): boolean {
  if (text === null || digest === null) return text === digest;
  return (isSlowDigest(digest) ? slowDigestOf(text) : sha256Of(text)) === digest;
}
