import {
  baseName,
  effectTable,
  parseLineStatements,
  replaceLines,
  type WrittenStatement,
} from "#formats/reading/index.js";
import { parseKeyfile } from "./keyfile.js";
import { settingOf, shortName, textOf } from "./settings.js";

/** `nmcli` writes the empty keys and the defaults of IPv6 into every profile; nm-settings-keyfile(5). */
const effectOf = effectTable({
  none: [
    String.raw`connection\.(?:id|uuid|timestamp)`,
    String.raw`user\.\S+`,
    String.raw`(?:connection\.permissions|ethernet\.mac-address-blacklist)=`,
    String.raw`ipv6\.addr-gen-mode=default`,
    String.raw`ipv6\.method=auto`,
    // The group of that name says the same.
    String.raw`connection\.type=(?:ethernet|vlan|bond|bridge)`,
    // So does the profile of the controller.
    String.raw`connection\.(?:slave|port)-type=(?:bond|bridge)`,
  ],
  dns: [String.raw`ipv[46]\.(?:dns(?:-search|-options|-priority|-data)?|ignore-auto-dns)`],
});

/** Each key of a keyfile is a statement of its profile. */
export function parseKeyfileStatements(text: string, file: string): readonly WrittenStatement[] {
  const parsed = parseKeyfile({ path: file, text });
  if (!parsed.ok) return parseLineStatements(text, file);
  const lines = text.split("\n");
  const scope = baseName(file);
  // An interface without addresses only carries others, and `ignore` leaves it as the kernel has it.
  const isBare = textOf(settingOf(parsed.value, "ipv4", []), "method")?.value === "disabled";
  return parsed.value.groups.flatMap((group) =>
    group.entries.map(({ key: name, value, source }): WrittenStatement => {
      const key = `${shortName(group.name)}.${name}`;
      const write: WrittenStatement["write"] = (other) =>
        replaceLines(lines, [source.line, source.line], other === null ? null : `${name}=${other}`);
      return {
        scope,
        block: 0,
        key,
        value: value.replace(/;$/, ""),
        source,
        effect: isBare && key === "ipv6.method" && value === "ignore" ? "none" : effectOf(key, value),
        write,
      };
    }),
  );
}
