import type { OperatingSystem, Program } from "./platform.js";

/** What differs between config formats, apart from their text. Code that serves several formats decides by these fields. */
interface FormatFacts {
  /** The fleet file lists its files under `configuration`. */
  readonly isListed: boolean;
  /** `apply` writes its files. Otherwise the operator deploys them. */
  readonly isWritten: boolean;
  /** Its files give a host its interfaces, addresses and routes. */
  readonly setsInterfaces: boolean;
  /** The default directory of its files on a host; null if there is no single one. */
  readonly directory: string | null;
  /** The file at which the platform starts to read the network; null if it has none. */
  readonly mainFile: string | null;
  /** Patterns of `case` for the files that get mode 0600 if they are new. */
  readonly privateFiles: readonly string[];
  /** What brings the network up from its files. */
  readonly tool: NetworkTool | null;
  /** Shell patterns for the files that a reload puts into effect, even if a run has not changed them. */
  readonly reloadedFiles: readonly string[];
  /** The programs whose versions decide what its files mean. */
  readonly programs: readonly Program[];
  /** How `init` finds a host's files in a repository; null if it does not, or has code for that. */
  readonly signs: FormatSigns | null;
}

interface FormatSigns {
  /** A file is opened if its path fits, and counts if its text does. */
  readonly path: RegExp;
  readonly text: RegExp;
  /** The likely system of such a host. */
  readonly os: OperatingSystem;
  /** The platform reads every file of a directory, so one that also holds other files cannot be listed whole. */
  readonly readsAnyName?: true;
}

/** A format that is only read, and that adds to a host which other files describe. */
const READ_ONLY = {
  isListed: true,
  isWritten: false,
  setsInterfaces: false,
  directory: null,
  mainFile: null,
  privateFiles: [],
  tool: null,
  reloadedFiles: [],
  programs: [],
  signs: null,
} as const;

const OF_NETWORK = { ...READ_ONLY, isWritten: true, setsInterfaces: true } as const;

/** The schemas list the names in this order. */
const FORMATS = {
  nixos: { ...OF_NETWORK, tool: "nixos", programs: ["nixos", "systemd"] },
  ifupdown: {
    ...OF_NETWORK,
    directory: "/etc/network/interfaces.d",
    mainFile: "/etc/network/interfaces",
    tool: "ifupdown2",
    reloadedFiles: ["/etc/network/interfaces", "/etc/network/interfaces.d/*"],
    programs: ["ifupdown", "ifupdown2"],
    signs: {
      path: /interfaces|network/i,
      text: /^[ \t]*(?:iface[ \t]+\S|source(?:-directory)? \S*interfaces\.d)/m,
      os: "debian",
    },
  },
  uci: {
    ...OF_NETWORK,
    directory: "/etc/config",
    mainFile: "/etc/config/network",
    tool: "uci",
    reloadedFiles: ["/etc/config/network"],
    programs: ["openwrt"],
    signs: {
      path: /network[^/]*$|config\/network(?:\.d)?\//i,
      text: /^config[ \t]+['"]?interface\b/m,
      os: "openwrt",
    },
  },
  netplan: {
    ...OF_NETWORK,
    directory: "/etc/netplan",
    // The files may hold keys.
    privateFiles: ["/etc/netplan/*"],
    tool: "netplan",
    reloadedFiles: ["/etc/netplan/*.yaml"],
    programs: ["netplan", "systemd"],
    signs: {
      path: /\.ya?ml\b[^/]*$|netplan/i,
      text: /^network:(?=[\s\S]{0,4000}?\b(?:ethernets|bonds|bridges|vlans|wifis|renderer):)/m,
      os: "ubuntu",
    },
  },
  networkd: {
    ...OF_NETWORK,
    directory: "/etc/systemd/network",
    tool: "networkd",
    reloadedFiles: ["/etc/systemd/network/*", "/etc/systemd/network/*.d/*.conf"],
    programs: ["systemd"],
    signs: { path: /\.network\b[^/]*$/, text: /^\[Match\]/m, os: "other" },
  },
  networkmanager: {
    ...OF_NETWORK,
    directory: "/etc/NetworkManager/system-connections",
    // It ignores a profile that others can read.
    privateFiles: ["*/NetworkManager/system-connections/*"],
    tool: "networkmanager",
    // A run reapplies only the profiles that it changes.
    reloadedFiles: [],
    signs: {
      path: /\.nmconnection\b[^/]*$|system-connections\//,
      text: /^\[connection\]/m,
      os: "other",
      readsAnyName: true,
    },
  },
  k3s: { ...READ_ONLY, isWritten: true, privateFiles: ["/etc/rancher/*"] },
  // Proxmox VE activates its firewall files on all nodes as soon as they are written.
  proxmox: READ_ONLY,
  // An export is not a file on its router.
  routeros: { ...READ_ONLY, setsInterfaces: true },
  // These are found beside a host's other files.
  sysctl: { ...READ_ONLY, isListed: false, isWritten: true },
  netfilter: { ...READ_ONLY, isWritten: true },
  // To restart these two, one must know how they are run. Only a renumbering writes the files of dnsmasq, in steps of its own.
  dnsmasq: READ_ONLY,
  routing: READ_ONLY,
} as const satisfies Readonly<Record<string, FormatFacts>>;

export type ConfigFormat = keyof typeof FORMATS;

/** One description for each config format. `CONFIG_FORMATS` in `formats` has the code that reads and edits it. */
export const FORMAT_FACTS: Readonly<Record<ConfigFormat, FormatFacts>> = FORMATS;

export const FORMAT_NAMES: readonly ConfigFormat[] = namesOf(FORMATS);

/** The formats that a fleet file can name. */
export const LISTED_FORMATS = namesWith(FORMATS, "isListed");

/** The formats whose files a plan can hold. */
export const WRITTEN_FORMATS = namesWith(FORMATS, "isWritten");

/** The `privateFiles` of all formats, and the files of wg-quick, which are no format. */
export const PRIVATE_FILES: readonly string[] = [
  ...Object.values(FORMAT_FACTS).flatMap(({ privateFiles }) => privateFiles),
  "/etc/wireguard/*",
];

/** Whether `apply` writes files in this config format. */
export function isWrittenFormat(format: ConfigFormat): format is (typeof WRITTEN_FORMATS)[number] {
  return FORMAT_FACTS[format].isWritten;
}

/** Whether an entry configures interfaces and routes, in a format that Pointsman writes. */
export function isNetworkEntry({ dialect }: { readonly dialect: ConfigFormat }): boolean {
  return FORMAT_FACTS[dialect].setsInterfaces && FORMAT_FACTS[dialect].isWritten;
}

/** A daemon that keeps the network as its files say, by the name of its systemd unit. */
export type NetworkDaemon = "systemd-networkd" | "NetworkManager";

/** What differs between the tools of those formats. Guarded steps, journals and the host program know only the tool. */
interface ToolFacts {
  /** A proved step writes its files one by one, and the host then checks that it accepts them. */
  readonly checksFiles: boolean;
  /** Those that may get its files, the default first. They must read them again in a proved step, or they would undo it. */
  readonly daemons: readonly NetworkDaemon[];
  /** A reload deletes the routes that others, such as flannel, have added to its interfaces. */
  readonly deletesForeignRoutes: boolean;
  /** Where NetworkManager has the profiles that come from its files, including a run's trial copies. */
  readonly profiles?: RegExp;
}

/** The schemas list the names in this order. */
const TOOLS = {
  netplan: {
    checksFiles: true,
    daemons: ["systemd-networkd", "NetworkManager"],
    deletesForeignRoutes: true,
    profiles: /^\/run\/NetworkManager\/system-connections\/netplan-/,
  },
  networkd: { checksFiles: true, daemons: ["systemd-networkd"], deletesForeignRoutes: true },
  networkmanager: {
    checksFiles: true,
    daemons: ["NetworkManager"],
    deletesForeignRoutes: true,
    profiles:
      /^\/(?:etc\/NetworkManager\/system-connections\/|run\/NetworkManager\/system-connections\/pointsman-)/,
  },
  ifupdown2: { checksFiles: true, daemons: [], deletesForeignRoutes: false },
  uci: { checksFiles: true, daemons: [], deletesForeignRoutes: false },
  // It installs a whole system, and only that system shows which daemon runs.
  nixos: { checksFiles: false, daemons: [], deletesForeignRoutes: false },
} as const satisfies Readonly<Record<string, ToolFacts>>;

type NetworkTool = keyof typeof TOOLS;

/** One description for each tool that brings a network up. */
export const TOOL_FACTS: Readonly<Record<NetworkTool, ToolFacts>> = TOOLS;

export const NETWORK_TOOLS: readonly NetworkTool[] = namesOf(TOOLS);

/** The tools that a host can ask about the files that it has written. */
export const CHECKING_TOOLS = namesWith(TOOLS, "checksFiles");

/** Whether the tool of an activation brings the network up, as opposed to a firewall or a service. */
export function isNetworkTool(tool: string): tool is NetworkTool {
  return Object.hasOwn(TOOLS, tool);
}

/** The daemons that may get the files of a config format, the default first. */
export function daemonsOf(format: ConfigFormat): readonly NetworkDaemon[] {
  const { tool } = FORMAT_FACTS[format];
  return tool === null ? [] : TOOL_FACTS[tool].daemons;
}

function namesOf<Table extends object>(table: Table): readonly (keyof Table & string)[] {
  return Object.keys(table).filter((name): name is keyof Table & string => name in table);
}

/** The names of the rows in which a fact is true. As a type, they keep the types of the schemas exact. */
type NameWith<Table, Fact extends string> = {
  [Name in keyof Table]: Table[Name] extends Record<Fact, true> ? Name : never;
}[keyof Table] &
  string;

function namesWith<Fact extends string, Table extends Record<keyof Table, Record<Fact, boolean>>>(
  table: Table,
  fact: Fact,
): readonly NameWith<Table, Fact>[] {
  return namesOf(table).filter((name): name is NameWith<Table, Fact> => table[name][fact]);
}
