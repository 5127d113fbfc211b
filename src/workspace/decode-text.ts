import { findUndecodedUtf16 } from "#formats/reading/index.js";
import { err, type Failure, ok, type Result, UTF_16_MARK } from "#model/index.js";
import { say } from "./messages.js";

const ENCODINGS: Readonly<Record<string, string>> = { fffe: "utf-16le", feff: "utf-16be" };

/** The text of a file as a shell or an editor has saved it: UTF-8, or UTF-16 with a byte-order mark. A mark stays as U+FEFF. */
export function decodeText(bytes: Buffer, path: string): Result<string, Failure> {
  const text = decode(bytes);
  const encoding = findUndecodedUtf16(text);
  return encoding === null ? ok(text) : err(say.unmarkedUtf16(path, encoding));
}

/** The text of a host's file. Its reader reports an encoding that the host's tool does not take. */
export function decodeHostFile(bytes: Buffer): string {
  return encodingOf(bytes) === "utf-8" ? decode(bytes) : UTF_16_MARK + decode(bytes).slice(1);
}

/** Invalid bytes become U+FFFD. */
function decode(bytes: Buffer): string {
  return new TextDecoder(encodingOf(bytes), { ignoreBOM: true }).decode(bytes);
}

function encodingOf(bytes: Buffer): string {
  return ENCODINGS[bytes.toString("hex", 0, 2)] ?? "utf-8";
}
