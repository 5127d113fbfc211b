import { z } from "zod";
import { WRITTEN_FORMATS } from "#model/index.js";

/** SHA-256 in hex, or for a file with a secret its scrypt after `scrypt:`. */
export const fileDigest = z.string().regex(/^(?:scrypt:)?[0-9a-f]{64}$/);

/**
 * A configuration file that differs between the two networks. Only digests are stored, because such files may contain secrets.
 * `at`: its path on the host, or null if unknown; `before` and `after`: its digests, or null if the file does not exist.
 */
export const changedFile = z.strictObject({
  host: z.string().min(1),
  dialect: z.enum(WRITTEN_FORMATS),
  path: z.string().min(1),
  at: z.string().min(1).nullable(),
  before: fileDigest.nullable(),
  after: fileDigest.nullable(),
});
