import { CONFIG_FORMATS } from "#formats/index.js";
import { allFilesIn, baseName, filesIn } from "#formats/reading/index.js";
import { ROUTE_SOURCE } from "#formats/routing/index.js";
import { findUnsupportedSetting, isUnsupportedFile } from "#formats/unsupported/index.js";
import {
  type ConfigFormat,
  FORMAT_FACTS,
  FORMAT_NAMES,
  type Group,
  groupBy,
  grouped,
  type OperatingSystem,
} from "#model/index.js";
import { formatPrefix, prefix } from "#model/ip/index.js";
import { folderOf, isExample, type Repository, type Sighting, type SkippedFile } from "./candidate.js";
import { say } from "./messages.js";
import { homeOf, nameByPath } from "./name-files.js";

/** Prose and programs, which may quote a config file. */
export const NO_CONFIG =
  /\.(?:md|mdx|rst|adoc|org|html|tex|sh|bash|py|rb|pl|go|rs|[ch]|[jt]sx?|json|nix|tf|patch|diff|log|png|jpe?g|svg|pdf)$/i;
const TEMPLATE_NAME = /\.(?:j2|jinja2?|erb|epp|tm?pl|tftpl|template|in)(?:\.[^/.]+)?$/;
const TEMPLATE_TEXT =
  /^[^#\n]*(?:\{\{|\{%|<%)|^[ \t-]*(?:address(?:es)?|gateway4?|via|option ipaddr)\b[^#\n]*[$<]/im;

interface SignedFile {
  readonly dialect: ConfigFormat;
  readonly path: string;
}

/** Finds the hosts whose files have the `signs` of a config format. */
export function findFileHosts(repository: Repository): readonly Sighting[] {
  const { paths, tree, matches } = repository;
  const skipped: Sighting[] = [];
  const files = paths.flatMap((path): readonly SignedFile[] => {
    if (NO_CONFIG.test(path)) return [];
    if (isUnsupportedFile(path) && !isExample(path) && findUnsupportedSetting(tree, path) !== null)
      skipped.push({ path, reason: isTemplate(path, matches) ? "template" : "unsupported" });
    const dialect = findFormat(path, matches);
    if (dialect === undefined) return [];
    const reason = whySkipped({ dialect, path }, matches);
    if (reason === null) return [{ dialect, path }];
    skipped.push({ path, reason });
    return [];
  });
  const extras = groupBy(
    paths.filter((path) => extraFormat(path, matches) !== null && !isExample(path)),
    (path) => homeOf(path.replace(DAEMON_FOLDER, "")),
  );
  const hosts = grouped(files, ({ dialect, path }) => `${dialect} ${folderOf(path)}`).flatMap((group) => {
    const [{ dialect }] = group;
    const sets = splitFolder(repository, group);
    return sets.map(([path = "", ...more]): Sighting => {
      const named = nameByPath(
        repository,
        tree.read(path) === null ? folderOf(group[0].path) : path,
        sets.length === 1,
      );
      if (isRole(repository, named)) return { path, reason: "role" };
      const others = (named.home === undefined ? [] : (extras.get(named.home) ?? []))
        .filter((one) => !matches(one, TEMPLATE_TEXT))
        .map((one) => ({ dialect: extraFormat(one, matches) ?? dialect, path: one }))
        .map((one) => ({ ...one, ...placeOf(one, matches) }));
      const entries = [
        ...[path, ...more].map((one) => ({
          dialect,
          path: one,
          ...placeOf({ dialect, path: one }, matches),
        })),
        ...others,
      ];
      return { ...named, path, entries, os: osOf(dialect, tree.read(path) ?? ""), notes: [say.byPath] };
    });
  });
  return [...hosts, ...skipped];
}

/** Whether a host would be named after an Ansible role. A role may also have a file or directory for each host. */
function isRole({ paths }: Repository, { name, home = "" }: ReturnType<typeof nameByPath>): boolean {
  return `/${home}`.endsWith(`/roles/${name}/`) && paths.some((path) => path.startsWith(`${home}tasks/`));
}

function findFormat(path: string, matches: Repository["matches"]): ConfigFormat | undefined {
  // A playbook or a cloud-init file may quote the text of any other format.
  const formats = /\.ya?ml$/.test(path) ? (["netplan"] as const) : FORMAT_NAMES;
  return formats.find((format) => {
    const { signs } = FORMAT_FACTS[format];
    return signs?.path.test(path) && matches(path, signs.text);
  });
}

function whySkipped(
  { dialect, path }: SignedFile,
  matches: Repository["matches"],
): SkippedFile["reason"] | null {
  // UCI has no drop-ins, so a build step must join these.
  const isPart = dialect === "uci" && /config\/network(?:\.d)?\//i.test(path) && !/network[^/]*$/i.test(path);
  if (isPart || isTemplate(path, matches)) return "template";
  return isExample(path) ? "example" : null;
}

/** Whether a file must be rendered before a host can use it. */
export function isTemplate(path: string, matches: Repository["matches"]): boolean {
  return TEMPLATE_NAME.test(path) || matches(path, TEMPLATE_TEXT);
}

/** A main file that was saved under another name. Without `at`, a plan would write it beside the real one. */
function placeOf({ dialect, path }: SignedFile, matches: Repository["matches"]): { readonly at?: string } {
  const name = baseName(path);
  if (dialect === "k3s" && /^k3s.config/.test(name)) return { at: "/etc/rancher/k3s/config.yaml" };
  if (dialect === "uci") {
    const kind = /(?:dhcp|firewall)$/.exec(name)?.[0] ?? "network";
    return name === kind ? {} : { at: `/etc/config/${kind}` };
  }
  const isRenamed = dialect === "ifupdown" && name !== "interfaces" && !path.includes("interfaces.d/");
  return isRenamed && matches(path, /^[ \t]*(?:iface[ \t]+lo\s|source\b)/m)
    ? { at: "/etc/network/interfaces" }
    : {};
}

const K3S_KEY = /^(?:node-ip|cluster-init|flannel-[a-z]+|tls-san):|^server: *["']?https:.*:6443/m;

const DAEMON_FOLDER = /(?<=^|\/)(?:frr|quagga|zebra|bird)\/(?=[^/]+\.conf$)/;
const DAEMON_FILE = /^(?:frr|Quagga|zebra|(?:bgp|ospf6?|rip(?:ng)?|isis|eigrp|static)d|bird6?)\.conf$/;

/** The format of a file that adds to the host in whose directory it is. */
function extraFormat(path: string, matches: Repository["matches"]): ConfigFormat | null {
  if (/^(?:k3s[-_])?config\.yaml$/.test(baseName(path)) && matches(path, K3S_KEY)) return "k3s";
  if (/(?:(?:k3s|rke2)\/config\.yaml|\bk3s(?:-agent|-node|-server)?\.service)$/.test(path)) return "k3s";
  if (DAEMON_FILE.test(baseName(path)) && matches(path, ROUTE_SOURCE)) return "routing";
  return /(?:^|\/)(?:host|cluster)\.fw$/.test(path) ? "proxmox" : null;
}

/** The entries of each host in a directory: its files are either the parts of one host, or one host each. */
function splitFolder({ tree }: Repository, group: Group<SignedFile>): readonly (readonly string[])[] {
  const paths = group.map(({ path }) => path);
  const folder = folderOf(group[0].path);
  const whole = folder.slice(0, -1) || ".";
  switch (group[0].dialect) {
    case "uci":
      return paths.map((path) => {
        const beside = ["dhcp", "firewall"].map((kind) => path.replace(/network$/, kind));
        return [path, ...beside.filter((one) => one !== path && tree.read(one) !== null)];
      });
    case "ifupdown":
      if (baseName(whole) !== "interfaces.d") return paths.map((path) => [path]);
      return tree.read(whole.slice(0, -".d".length)) === null ? [paths] : [];
    case "netplan":
      return splitNetplan(tree, group, whole);
    default:
      return splitUnits(tree, group, whole);
  }
}

function splitUnits(
  tree: Repository["tree"],
  group: Group<SignedFile>,
  folder: string,
): readonly (readonly string[])[] {
  const paths = group.map(({ path }) => path);
  if (!`/${folder}`.includes("/etc/") && areRivals(tree, group)) return paths.map((path) => [path]);
  const isMixed =
    FORMAT_FACTS[group[0].dialect].signs?.readsAnyName && allFilesIn(tree, folder, /./).length > paths.length;
  return [isMixed ? paths : [folder]];
}

function splitNetplan(
  tree: Repository["tree"],
  group: Group<SignedFile>,
  folder: string,
): readonly (readonly string[])[] {
  const paths = group.map(({ path }) => path);
  const merged = filesIn(tree, folder, /\.yaml$/);
  const isPure = merged.length > 0 && merged.every((path) => paths.includes(path));
  if (isPure && `/${folder}`.endsWith("/etc/netplan")) return [[folder]];
  const isNumbered = paths.length > 1 && paths.every((path) => /^\d/.test(baseName(path)));
  if (!isNumbered || areRivals(tree, group)) return paths.map((path) => [path]);
  return [isPure ? [folder] : paths];
}

/** Whether two files give addresses to one interface, or in one subnet. */
function areRivals(tree: Repository["tree"], files: readonly SignedFile[]): boolean {
  const claims = files.flatMap(({ dialect, path }) => [
    ...new Set(
      CONFIG_FORMATS[dialect].read(tree, path).steps.flatMap(({ operation }) => {
        if (operation.kind !== "address-add") return [];
        const { link, ip, length } = operation.address;
        return [link, formatPrefix(prefix(ip, length))];
      }),
    ),
  ]);
  return new Set(claims).size < claims.length;
}

function osOf(dialect: ConfigFormat, text: string): OperatingSystem {
  if (dialect === "ifupdown" && /^[ \t]*iface vmbr\d/m.test(text)) return "proxmox";
  return FORMAT_FACTS[dialect].signs?.os ?? "other";
}
