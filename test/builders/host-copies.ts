import { gunzipSync } from "node:zlib";

/** All that a host's copies of runs say, as plain text. */
export function unpackCopies(text: string): string {
  return [...text.matchAll(/^\w+ (\S+)$/gm)]
    .map(([, packed = ""]) => gunzipSync(Buffer.from(packed, "base64")).toString("utf8"))
    .join("\n");
}
