import type { Host } from "#model/index.js";
import { parseJson, type Reading, readText } from "./reading.js";
import { listeningSchema } from "./schema.js";

/** The ports of a cluster that the host listens on, as listening.json has them; no file says nothing. */
export function readListening(reading: Reading, folder: string): Pick<Host, "listening"> {
  const file = `${folder}/listening.json`;
  const text = readText(reading, file);
  const listening =
    text === "missing" || text === null ? undefined : parseJson(reading, file, text, listeningSchema)?.tcp;
  return listening === undefined ? {} : { listening };
}
