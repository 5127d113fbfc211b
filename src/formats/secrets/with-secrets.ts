import { maskSecrets } from "./mask.js";
import { matchCopy, placeSecrets } from "./place-secrets.js";

/** Puts the secrets of a file into an edited, masked copy of it; null if one has no clear place. `masked` is that copy before the edit. */
export function withSecretsOf(
  path: string,
  own: string,
  edited: string,
  masked = maskSecrets(path, own),
): string | null {
  const copy = matchCopy(path, own, masked);
  const parts = copy === null ? null : placeSecrets(copy, edited);
  return parts?.map((part) => (typeof part === "string" ? part : own.slice(...part))).join("") ?? null;
}
