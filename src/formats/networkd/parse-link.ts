import { type Placed, readSize } from "#formats/systemd/index.js";
import { parseMac } from "#ip/index.js";
import type { LinkDocument } from "./document.js";
import { networkdIssue } from "./messages.js";
import { joinedSettings, type NetworkdFile, takeParsed, takeText, takeWords } from "./settings.js";

/** Reads a `.link` file; null where it sets nothing of weight, or neither gives a name nor matches one (reported); systemd.link(5). */
export function parseLink(file: NetworkdFile): LinkDocument | null {
  const link = joinedSettings(file, "Link");
  const newName = takeText(link, "Name");
  const name = newName ?? matchedName(file);
  if (name === null) {
    for (const key of ["MTUBytes", "MACAddress"]) {
      const text = takeText(link, key);
      if (text !== null) file.issues.push(networkdIssue("link-file", text.source, key, text.value));
    }
    return null;
  }
  const mtu = takeParsed(link, "MTUBytes", "a number of bytes", readSize);
  const mac = takeParsed(link, "MACAddress", "an Ethernet address", parseMac);
  return (newName ?? mtu ?? mac) === null ? null : { name, isRenamed: newName !== null, mtu, mac };
}

function matchedName(file: NetworkdFile): Placed<string> | null {
  const [name, ...others] = takeWords(joinedSettings(file, "Match"), "OriginalName");
  return name === undefined || others.length > 0 || /[*?[!]/.test(name.value) ? null : name;
}
