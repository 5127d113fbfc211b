import { baseName, filesIn, printable } from "#formats/reading/index.js";
import { type ConfigurationTree, type Issue, issuesOf } from "#model/index.js";

/** One kind of file. Its patterns are tried on each line. */
interface UnsupportedKind {
  /** The first group, if there is one, is the interface. */
  readonly path: RegExp;
  /** A line that sets an address or a route, or asks for a lease. */
  readonly sets: RegExp;
  /** A line that names the interface. */
  readonly link?: RegExp;
  /** How to get files that can be read. */
  readonly advice: string;
}

const MIGRATE = "convert it (`nmcli connection migrate` does so for NetworkManager)";

const KINDS: readonly UnsupportedKind[] = [
  {
    // dhcpcd, if-options.c. Without these lines, it only serves the interfaces that it is started for.
    path: /(?:^|\/)dhcpcd\.conf$/,
    sets: /^\s*(?:static\s+(?:ip6?_address|routers|(?:(?:ms_)?(?:classless_)?static_)?routes)=\s*|inform\s+)[\da-f:]/i,
    link: /^\s*interface\s+([\w.-]{1,15})\s*$/,
    advice: "move its settings to a supported format",
  },
  {
    // NetworkManager's ifcfg-rh plugin, and ifcfg(5) of wicked.
    path: /(?:^|\/)ifcfg-(?!lo$)([^/]+)$/,
    sets: /^\s*(?:(?:IPADDR\w*|IPV6ADDR\w*|GATEWAY\d*|IPV6_DEFAULTGW)=["']?[^\s"'#]|BOOTPROTO=["']?(?:dhcp|bootp))/i,
    link: /^\s*DEVICE=["']?([\w.-]{1,15})["']?\s*$/,
    advice: MIGRATE,
  },
  {
    path: /(?:^|\/)(?:network-scripts\/(?:route|rule)6?-|sysconfig\/network\/(?:if(?:route|rule)-|routes$))([^/]*)$/,
    sets: /^\s*[^\s#]/,
    advice: MIGRATE,
  },
];

/** Copies that both ifcfg programs skip. */
const BACKUP = /(?:~|\.(?:bak|old|orig|rpmnew|rpmorig|rpmsave))$/;
const NOT_AT_BOOT = /^[ \t]*(?:ONBOOT=["']?(?:no|false)|STARTMODE=["']?(?:off|manual))\b/im;

const notRead = issuesOf("unsupported").unmodelled("file", (name: string, advice: string, link: string) => ({
  message: `\`${name}\` sets an address or a route, but Pointsman does not read its format.`,
  hint: `Pass \`--snapshot\`, or ${advice}. If the host does not use the file, delete it from the config directory.`,
  about: link === "" ? [] : [link],
}));

/** An issue for each such file in a copy of /etc. That a file is there is taken to mean that its program runs. */
export function readUnsupported(tree: ConfigurationTree, etc: string): readonly Issue[] {
  const folders = ["network-scripts", "network"].map((name) => `${etc}/sysconfig/${name}`);
  return [`${etc}/dhcpcd.conf`, ...folders.flatMap((folder) => filesIn(tree, folder, /./))].flatMap(
    (path) => findUnsupportedSetting(tree, path) ?? [],
  );
}

/** Whether a path is that of such a file. */
export function isUnsupportedFile(path: string): boolean {
  return kindOf(path) !== undefined;
}

/** The first line of such a file that sets an address or a route at boot; null if it has none. `about` is its interface, if known. */
export function findUnsupportedSetting(tree: ConfigurationTree, path: string): Issue | null {
  const kind = kindOf(path);
  if (kind === undefined) return null;
  const lines = (tree.read(path) ?? "").split("\n");
  const index = lines.findIndex((line) => kind.sets.test(line));
  if (index === -1) return null;
  const suffix = kind.path.exec(path)?.[1] ?? "";
  const ifcfg = `${path.slice(0, -baseName(path).length)}ifcfg-${suffix}`;
  if (suffix !== "" && NOT_AT_BOOT.test(tree.read(ifcfg) ?? "")) return null;
  const named = (suffix === "" ? lines.slice(0, index) : lines).flatMap(
    (line) => kind.link?.exec(line)?.[1] ?? [],
  );
  const source = { file: path, line: index + 1, column: 1 };
  return notRead(source, printable(baseName(path)), kind.advice, named.at(-1) ?? suffix);
}

function kindOf(path: string): UnsupportedKind | undefined {
  return BACKUP.test(path) ? undefined : KINDS.find((kind) => kind.path.test(path));
}
