import { maskAsConfig, maskSecrets } from "#formats/secrets/index.js";
import { PROGRAMS } from "#model/index.js";
import { type Prefix, parseIPv4, parseIp, parseIpPrefix, parseMac } from "#model/ip/index.js";
import type { HostSurvey, KubernetesNode, KubernetesSurvey, SurveyedLease } from "./host-survey.js";
import { findStockFiles } from "./stock-files.js";

interface Part {
  readonly key: string;
  readonly rest: string;
  readonly lines: string[];
  endsInNewline: boolean;
}

/** Parses the survey output of one host. Returns null if the survey did not finish. Never throws on any input. */
export function parseSurvey(stdout: string): HostSurvey | null {
  const parts = splitParts(stdout);
  if (parts.at(-1)?.key !== "end") return null;
  const all = (key: string): readonly string[] =>
    parts.flatMap((part) => (part.key === key && part.rest !== "" ? [part.rest] : []));
  const [id = "", osVersion = ""] = (all("os")[0] ?? "").split(" ");
  const texts = new Map(
    parts.flatMap((part) =>
      part.key === "file" && isPlainPath(part.rest) ? [[part.rest, textOf(part)] as const] : [],
    ),
  );
  const unread = [...new Set([...all("unreadable"), ...all("large")])].filter(isPlainPath);
  const uncopied = findUncopied(all("named"), texts, unread);
  const files = new Map(
    [...texts].flatMap(([path, text]) =>
      uncopied.includes(path) ? [] : [[path, maskSecrets(path, text)] as const],
    ),
  );
  const privateFiles = all("private").filter((path) => files.has(path));
  const stock = findStockFiles(files, all("md5"), all("conffile"));
  const linkedFlake = all("flake").find(isPlainPath);
  return {
    hostname: all("hostname")[0] ?? "",
    // OpenWrt derivatives have their own names but the same files.
    os: files.has("/etc/config/network") ? "openwrt" : id,
    osVersion,
    versions: readVersions([...all("version").map(splitOnce), [id, osVersion]]),
    isProxmox: parts.some(({ key }) => key === "proxmox"),
    ...(all("disowned").length > 0 && { disowned: all("disowned") }),
    active: new Set(all("active")),
    enabled: new Set(all("enabled")),
    hardware: new Set(all("hardware")),
    drivers: new Map(all("driver").map(splitOnce)),
    networkd: new Map(all("networkd").map(splitOnce)),
    networkManager: new Map(all("networkmanager").map(splitOnce)),
    ifupdown: all("ifupdown").filter((name) => name !== "lo"),
    hasIfupdown2: parts.some(({ key }) => key === "ifupdown2"),
    files,
    ...(stock.size > 0 && { stock }),
    ...(privateFiles.length > 0 && { privateFiles }),
    ...(linkedFlake !== undefined && { linkedFlake }),
    unread: unread.filter((path) => !uncopied.includes(path)),
    leases: all("lease").flatMap(readLease),
    kubernetes: readKubernetes(all),
  };
}

/** A host path is mapped into the working directory and must not escape it. */
function isPlainPath(path: string): boolean {
  return /^(?:\/[^/\p{Cc}\\]+)+$/u.test(path) && !/\/\.\.?(?:\/|$)/.test(path);
}

/**
 * The files that a flake names and that are left out. The host builds from its originals. A build from the copy must fail, rather than
 * use a placeholder in place of a secret, or a part of a directory.
 */
function findUncopied(
  named: readonly string[],
  texts: ReadonlyMap<string, string>,
  unread: readonly string[],
): readonly string[] {
  const isExact = (path: string): boolean => {
    const text = texts.get(path);
    return text !== undefined && !text.includes("\ufffd") && maskAsConfig(path, text) === text;
  };
  const others = [...texts.keys(), ...unread].filter((path) => !path.endsWith(".nix"));
  const spoilt = named
    .map((place) => others.filter((path) => `${path}/`.startsWith(`${place}/`)))
    .filter((paths) => !paths.every(isExact));
  return [...new Set(spoilt.flat())];
}

function splitParts(stdout: string): readonly Part[] {
  const parts: Part[] = [];
  for (const line of stdout.split("\n")) {
    const last = parts.at(-1);
    if (line.startsWith(" ")) last?.lines.push(line.slice(1));
    else if (line !== "") {
      const [key, rest] = splitOnce(line);
      parts.push({ key, rest, lines: [], endsInNewline: false });
    } else if (last !== undefined) last.endsInNewline = last.lines.length > 0;
  }
  return parts;
}

function splitOnce(line: string): readonly [string, string] {
  const at = line.search(/[ \t]/);
  return at === -1 ? [line, ""] : [line.slice(0, at), line.slice(at + 1).trim()];
}

function textOf({ lines, endsInNewline }: Part): string {
  return lines.join("\n") + (endsInNewline ? "\n" : "");
}

/** Packages and systems known by another name. Other OpenWrt derivatives number their releases differently. */
const PROGRAM_OF: ReadonlyMap<string, string> = new Map([
  ["netplan.io", "netplan"],
  ["netplan-generator", "netplan"],
  ["lede", "openwrt"],
  ["immortalwrt", "openwrt"],
]);

/** The upstream part of each version: `1:3.2.0-1+pmx9` is `3.2.0` (deb-version(7)). A snapshot of OpenWrt has none. */
function readVersions(said: readonly (readonly [string, string])[]): HostSurvey["versions"] {
  return Object.fromEntries(
    PROGRAMS.flatMap((program) => {
      const [, text = ""] = said.find(([name]) => (PROGRAM_OF.get(name) ?? name) === program) ?? [];
      const version = /^(?:\d+:)?(\d+(?:\.\d+)*)/.exec(text)?.[1];
      return version === undefined ? [] : [[program, version]];
    }),
  );
}

function readLease(line: string): readonly SurveyedLease[] {
  const [macText = "", ipText = "", name = ""] = line.split(" ");
  const [mac, ip] = [parseMac(macText), parseIPv4(ipText)];
  return mac === null || ip === null ? [] : [{ mac, ip, name: name === "*" ? "" : name }];
}

function readKubernetes(all: (key: string) => readonly string[]): KubernetesSurvey {
  const flags = all("flag").map((flag) => flag.split("="));
  const flag = (name: string): readonly Prefix[] =>
    flags.flatMap(([key, value = ""]) => (key === name ? readNetworks(value) : []));
  const cilium = all("cilium").map((line) => line.split("|"));
  const calico = all("calico").map((line) => line.split(" "));
  const ciliumPools = cilium.flatMap(([network = ""]) => readNetworks(network));
  return {
    nodes: all("node").flatMap(readNode),
    vips: all("vip").flatMap((line) =>
      line
        .split(/\s+/)
        .slice(1)
        .flatMap((word) => parseIp(word) ?? []),
    ),
    podNetworks: uniqueNetworks([
      ...ciliumPools,
      ...calico.flatMap(([network = ""]) => readNetworks(network)),
      ...all("flannel").flatMap(readNetworks),
      ...flag("cluster-cidr"),
    ]),
    ...(ciliumPools.length > 0 && { ciliumPools }),
    serviceNetworks: uniqueNetworks(flag("service-cluster-ip-range")),
    cni: ciliumWords(cilium[0]) ?? calicoWords(calico[0]),
  };
}

/** Reads `10.42.0.0/16,fd00::/56`. */
function readNetworks(text: string): readonly Prefix[] {
  return text.split(/[, ]/).flatMap((part) => parseIpPrefix(part) ?? []);
}

function uniqueNetworks(networks: readonly Prefix[]): readonly Prefix[] {
  return [...new Map(networks.map((one) => [`${one.address}/${one.length}`, one])).values()];
}

/** Until 1.14, `tunnel` covered both settings: https://github.com/cilium/cilium/pull/24561 */
function ciliumWords(words: readonly string[] | undefined): string | null {
  if (words === undefined) return null;
  const [, mode = "", protocol = "", tunnel = ""] = words;
  const isNative = mode === "" ? tunnel === "disabled" : mode === "native";
  return `Cilium, ${isNative ? "native routing" : `tunnel ${protocol || tunnel || "vxlan"}`}`;
}

function calicoWords(words: readonly string[] | undefined): string | null {
  if (words === undefined) return null;
  const [, vxlan = "Never", ipip = "Never"] = words;
  if (vxlan !== "Never") return "Calico, VXLAN";
  return ipip === "Never" ? "Calico, no tunnel" : "Calico, IP in IP";
}

const SERVER = /node-role\.kubernetes\.io\/(?:control-plane|master)|microk8s-controlplane/;
const ETCD = /node-role\.kubernetes\.io\/etcd/;

function readNode(line: string): readonly KubernetesNode[] {
  const [
    name = "",
    addresses = "",
    podCidr = "",
    version = "",
    flannelBackend = "",
    labels = "",
    system = "",
  ] = line.split("\t");
  if (name === "") return [];
  return [
    {
      name,
      addresses: addresses.split(" ").flatMap((text) => parseIp(text) ?? []),
      podCidrs: uniqueNetworks(readNetworks(podCidr)),
      version,
      flannelBackend,
      isServer: SERVER.test(labels),
      hasEtcd: ETCD.test(labels),
      ...(system.startsWith("Talos") ? { isTalos: true as const } : {}),
    },
  ];
}
