import { wordsOf } from "#formats/systemd/index.js";
import type { LinkDocument } from "./document.js";
import { parseRequiredMatch } from "./parse-match.js";
import { joinedSettings, type OpenFile, takeAll, takeMtu, takeOwnMac, takeText } from "./settings.js";

/** Reads a `.link` file; null if udev ignores it on this host; systemd.link(5). */
export function parseLink(file: OpenFile): LinkDocument | null {
  const match = parseRequiredMatch(file, "OriginalName");
  if (match === null) return null;
  const link = joinedSettings(file, "Link");
  const macPolicy = takeText(link, "MACAddressPolicy")?.value ?? "none";
  return {
    source: file.source,
    match,
    name: takeText(link, "Name"),
    hasNamePolicy: takeText(link, "NamePolicy") !== null,
    alternativeNames: takeAll(link, "AlternativeName").flatMap((entry) =>
      wordsOf(entry).map(({ value }) => value),
    ),
    mtu: takeMtu(link),
    mac: macPolicy === "none" ? takeOwnMac(link) : null,
  };
}
