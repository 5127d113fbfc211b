import { DNSMASQ_FORMAT } from "#formats/dnsmasq/index.js";
import { findUnsupportedSetting, isUnsupportedFile } from "#formats/unsupported/index.js";
import { type ConfigFormat, DISTRIBUTIONS, factsOfService, treeOf } from "#model/index.js";
import type { HostSurvey } from "./survey/host-survey.js";

/** One entry of `configuration`, with its path on the host. */
export interface ChosenFile {
  readonly dialect: ConfigFormat;
  /** The absolute path of a file or directory. */
  readonly at: string;
}

/** The files that configure a host, with notes about them. */
export interface ChosenConfiguration {
  readonly files: readonly ChosenFile[];
  /** Notes for the fleet file about guesses, and about configuration that is in use but not read. */
  readonly notes: readonly string[];
}

const KEYFILES = "/etc/NetworkManager/system-connections";
const INTERFACES = "/etc/network/interfaces";

/** In the order of nixos-rebuild. */
const NIXOS_TOPS = ["/etc/nixos/flake.nix", "/etc/nixos/configuration.nix"];

interface Candidate {
  readonly file: ChosenFile;
  /** A daemon or a state file says that this configures a link now. */
  readonly isProved: boolean;
}

/**
 * Chooses the files that actually configure a host: those that a daemon reports using for a link, or that a tool has recorded as
 * applied. Without such evidence, falls back to the files that exist and notes that this is a guess. If one of the chosen files was not
 * read, none is listed: the rest would pass for the host's whole configuration. `hasOwnFiles`: the operator's directory describes its
 * interfaces.
 */
export function chooseConfiguration(survey: HostSurvey, hasOwnFiles = false): ChosenConfiguration {
  const candidates = [...networkCandidates(survey)];
  const proved = candidates.filter(({ isProved }) => isProved);
  const chosen = (proved.length > 0 ? proved : candidates).map(({ file }) => file);
  const left = candidates.filter(({ file }) => !chosen.includes(file)).map(({ file }) => file.at);
  const isGuessed = proved.length === 0 && chosen.length > 0 && !isWholePlatform(chosen);
  const isWhole = !chosen.some((file) => hasUnreadPart(survey, file));
  const k3s = k3sFiles(survey, survey.os === "nixos" && (hasOwnFiles || chosen.length > 0));
  const isK3sWhole = !survey.unread.some((path) => K3S_SETTINGS.test(path));
  return {
    files: [
      ...(isWhole ? chosen : []),
      ...firewallFiles(survey),
      ...dnsmasqFiles(survey),
      ...(isK3sWhole ? k3s : []),
    ],
    notes: [
      ...(isGuessed && isWhole ? [say.guessed(chosen.map(({ at }) => at))] : []),
      ...(left.length > 0 ? [say.leftOut(left)] : []),
      ...notesOf(survey, hasOwnFiles || chosen.length > 0),
    ],
  };
}

/** Not the unit's environment file, which is always root's alone and usually holds only the token. */
const K3S_SETTINGS = /^\/etc\/(?:rancher\/|systemd\/system\/k3s.*\.(?:service|conf)$)/;

/** Where a format keeps files apart from the path that the fleet file lists. */
const INCLUDED: Readonly<Partial<Record<ConfigFormat, string>>> = {
  ifupdown: "/etc/network/interfaces.d",
  nixos: "/etc/nixos",
};

function hasUnreadPart({ unread }: HostSurvey, { dialect, at }: ChosenFile): boolean {
  const places = [at, INCLUDED[dialect] ?? at];
  return unread.some((path) => places.some((place) => isWithin(path, place) || isWithin(place, path)));
}

function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

function* networkCandidates(survey: HostSurvey): Iterable<Candidate> {
  const paths = [...survey.files.keys(), ...survey.unread];
  const has = (pattern: RegExp): boolean => paths.some((path) => pattern.test(path));
  const daemonFiles = [...survey.networkd.values(), ...survey.networkManager.values()];
  if (has(/^\/etc\/config\/network$/)) {
    yield { file: { dialect: "uci", at: "/etc/config/network" }, isProved: true };
    if (has(/^\/etc\/config\/dhcp$/))
      yield { file: { dialect: "uci", at: "/etc/config/dhcp" }, isProved: true };
    return;
  }
  if (survey.os === "nixos") {
    const at = NIXOS_TOPS.find((top) => paths.includes(top));
    if (at !== undefined) yield { file: { dialect: "nixos", at }, isProved: true };
    return;
  }
  const isByNetplan = daemonFiles.some((path) => /\/\d*-?netplan-/.test(path));
  if (has(/^\/etc\/netplan(?:\/[^/]+\.yaml)?$/))
    yield { file: { dialect: "netplan", at: "/etc/netplan" }, isProved: isByNetplan };
  if (has(/^\/etc\/systemd\/network(?:\/[^/]+\.network)?$/))
    yield {
      file: { dialect: "networkd", at: "/etc/systemd/network" },
      // Until it next reads its files, networkd names the trial copy that a run has given it.
      isProved: daemonFiles.some((path) => /^\/etc\/systemd\/network\/|\.0pointsman\.network$/.test(path)),
    };
  yield* keyfileCandidates(survey);
  if (configuresLinks(survey.files.get(INTERFACES)) || survey.unread.includes(INTERFACES))
    yield {
      file: { dialect: "ifupdown", at: INTERFACES },
      isProved: survey.hasIfupdown2 || survey.ifupdown.length > 0,
    };
}

function keyfileCandidates({ files, unread, networkManager }: HostSurvey): readonly Candidate[] {
  const paths = [...files.keys(), ...unread].filter((path) => isWithin(path, KEYFILES));
  if (paths.length === 0) return [];
  const isProved = [...networkManager.values()].some((used) => paths.some((path) => isWithin(used, path)));
  return [{ file: { dialect: "networkmanager", at: KEYFILES }, isProved }];
}

/** On a fresh Debian the file contains only the loopback link, but sourced files may contain more. */
function configuresLinks(text: string | undefined): boolean {
  return text !== undefined && /^\s*(?:iface\s+(?!lo\s)|source)/m.test(text);
}

function isWholePlatform(chosen: readonly ChosenFile[]): boolean {
  return chosen.every(({ dialect }) => dialect === "uci" || dialect === "nixos");
}

/** Each counts only if the file that it is read with is present too. */
function firewallFiles({ files }: HostSurvey): readonly ChosenFile[] {
  const cluster = "/etc/pve/firewall/cluster.fw";
  const known = [
    ["uci", "/etc/config/firewall", "/etc/config/network"],
    ["proxmox", cluster, cluster],
    ["proxmox", "/etc/pve/local/host.fw", cluster],
  ] as const;
  return known.flatMap(([dialect, at, needed]) =>
    files.has(at) && files.has(needed) ? [{ dialect, at }] : [],
  );
}

/** One entry reads all files, as dnsmasq does. Files that are not understood in full stay plain copies, so that they make no host unknown. */
function dnsmasqFiles({ files }: HostSurvey): readonly ChosenFile[] {
  const [main, folder] = ["/etc/dnsmasq.conf", "/etc/dnsmasq.d"];
  const used = [main, folder].filter((place) =>
    [...files].some(([path, text]) => isWithin(path, place) && /^\s*\w/m.test(text)),
  );
  const [only] = used;
  if (only === undefined) return [];
  const includes = /^\s*conf-dir=\/etc\/dnsmasq\.d/m.test(files.get(main) ?? "");
  const at = used.length === 1 || includes ? only : "/etc";
  const tree = treeOf(new Map([...files].map(([path, text]) => [path.slice(1), text])));
  const { issues } = DNSMASQ_FORMAT.read(tree, at.slice(1));
  return issues.every(({ severity }) => severity === "warning") ? [{ dialect: "dnsmasq", at }] : [];
}

/** The unit comes first, because the command line overrides `config.yaml`. On NixOS the module defines everything. */
function k3sFiles({ files, active, enabled }: HostSurvey, isInModule: boolean): readonly ChosenFile[] {
  const installed = [...files.keys()].filter((path) =>
    /^\/etc\/systemd\/system\/k3s[^/]*\.service$/.test(path),
  );
  // A node that had the other role before may still have that unit.
  const used = installed.filter((path) =>
    [...active, ...enabled].some((unit) => path.endsWith(`/${unit}.service`)),
  );
  const units = used.length > 0 ? used : installed;
  // A host that went from one to the other may still have both files.
  const programOf = (names: ReadonlySet<string>) =>
    [...names].flatMap((unit) => factsOfService(unit).program ?? []).at(-1);
  const program = programOf(active) ?? programOf(enabled) ?? "k3s";
  const own = units.filter((path) => path.includes(`/${program}`));
  const settings = `${DISTRIBUTIONS[program].configDir}/config.yaml`;
  const dropIns = [...files.keys()].some((path) => path.startsWith(`${settings}.d/`))
    ? [`${settings}.d`]
    : [];
  return [...(isInModule ? [] : own), ...(files.has(settings) ? [settings] : dropIns)].map((at) => ({
    dialect: "k3s",
    at,
  }));
}

function notesOf(survey: HostSurvey, hasFiles: boolean): readonly string[] {
  const { unread, os } = survey;
  const profiles = [...survey.networkManager].filter(
    ([, path]) =>
      (!survey.files.has(path) || isUnsupportedFile(path)) &&
      !unread.some((place) => isWithin(path, place)) &&
      !path.includes("/netplan-"),
  );
  const others = [...survey.networkd].filter(([, path]) => /^\/(?:usr\/)?lib\//.test(path));
  const early = [...survey.files.keys()].filter((path) => /^\/(?:run|lib)\/netplan\//.test(path));
  const unsupported = [...survey.files.keys()].filter(
    (path) =>
      findUnsupportedSetting(treeOf(survey.files), path) !== null &&
      !profiles.some(([, own]) => own === path),
  );
  return [
    ...profiles.map(([link, path]) => say.networkManager(link, path)),
    ...(unsupported.length > 0 ? [say.unsupported(unsupported)] : []),
    ...(unread.length > 0 ? [say.unread(unread)] : []),
    ...(early.length > 0 ? [say.early(early)] : []),
    ...(others.length > 0 && !hasFiles ? [say.defaults(others.map(([link]) => link))] : []),
    ...(os === "nixos" && !hasFiles ? [say.noModules] : []),
    ...(!hasFiles && os !== "nixos" ? [say.nothing] : []),
  ];
}

const say = {
  guessed: (files: readonly string[]): string =>
    `Guessed from ${files.join(" and ")}: no running service shows what configures the interfaces.`,
  leftOut: (files: readonly string[]): string =>
    `Also present, but not used for any interface: ${files.join(" and ")}.`,
  networkManager: (link: string, file: string): string =>
    `NetworkManager configures ${link} from ${file || "a profile without a file"}, which Pointsman does not read. ${file.includes("/ifcfg-") ? "`nmcli connection migrate`" : "`nmcli connection modify NAME autoconnect yes`"} saves it as a keyfile in ${KEYFILES}.`,
  unsupported: (files: readonly string[]): string =>
    `In use, but in a format that is not read: ${files.join(", ")}. Without a snapshot, this host is unknown.`,
  unread: (files: readonly string[]): string =>
    `Not read (permission denied, or too large): ${files.join(", ")}. Log in as root or with passwordless sudo.`,
  early: (files: readonly string[]): string =>
    `Also read by netplan, but not listed here: ${files.join(", ")}.`,
  defaults: (links: readonly string[]): string =>
    `${links.join(", ")}: configured by the defaults of systemd-networkd, which are not read.`,
  noModules:
    "Its NixOS modules are neither in /etc/nixos nor below this directory. Run `pointsman init` in the directory of its flake, or add `nixos: PATH` under `configuration`, relative to this file.",
  nothing: "No config file in a supported format was found.",
} as const;
