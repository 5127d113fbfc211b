import { baseName, filesIn, parseAddressText } from "#formats/reading/index.js";
import { type ConfigurationTree, linkName, type StatedTunnel, tryRead } from "#model/index.js";

/** wg-quick names the interface after the file, and refuses other names; wireguard-tools, src/wg-quick/linux.bash. */
const FILE = /\/[\w=+.-]{1,15}\.conf$/;
/** A hook that adds an address, or runs a script that may. */
const MAY_ADD_ADDRESS =
  /\bip\s+(?:-\S+\s+)*a\w*\s|\bifconfig\b|(?:^|[;&]\s*)(?:(?:ba)?sh\s|\S*\/(?!(?:ip6?tables|ip|nft|wg|sysctl)\s)[^\s/]+(?:\s|$))/;

/** The tunnels in a copy of /etc. Only root may read these files on a host, so one that cannot be read is no failure. */
export function readWgQuick(tree: ConfigurationTree, etc: string): readonly StatedTunnel[] {
  return (tryRead(() => filesIn(tree, `${etc}/wireguard`, FILE)) ?? []).map((path) => {
    const link = linkName(baseName(path).slice(0, -".conf".length));
    const settings = parseInterface(tryRead(() => tree.read(path)) ?? "");
    const parsed = settings
      .flatMap(([key, value]) => (key === "address" ? (value.match(/[^\s,]+/g) ?? []) : []))
      .map(parseAddressText);
    const hasHook = settings.some(
      ([key, value]) => /^p(?:re|ost)up$/.test(key) && MAY_ADD_ADDRESS.test(value),
    );
    return {
      link,
      addresses: parsed.filter((cidr) => cidr !== null),
      isOpen: hasHook || parsed.length === 0 || parsed.includes(null),
    };
  });
}

/** The settings of `[Interface]`, with keys in lower case: wg-quick ignores their case, and all that follows a `#`. */
function parseInterface(text: string): readonly (readonly [string, string])[] {
  let section = "";
  return text.split("\n").flatMap((line) => {
    const [name = "", ...rest] = (line.split("#")[0] ?? "").split("=");
    const key = name.trim().toLowerCase();
    if (key.startsWith("[")) section = key;
    return section === "[interface]" ? [[key, rest.join("=").trim()] as const] : [];
  });
}
