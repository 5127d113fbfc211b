import { findConfigFile, listHarmlessFlags, readK3sValues } from "#formats/commands/index.js";
import { MAX_ISSUES, startOf } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  type K3sConfiguration,
  type K3sStart,
  k3sLists,
  unreadConfigFile,
} from "#model/index.js";
import {
  dropInFor,
  type FileText,
  type FoundFiles,
  findFiles,
  findMisnamedFiles,
  nameOf,
  placesOf,
  withDropIns,
} from "./files.js";
import { say } from "./messages.js";
import { readSettings } from "./settings.js";
import { readUnit, type UnitSettings } from "./unit.js";

/** Server-only flags; a node that sets one is a server. https://docs.k3s.io/cli/server */
const SERVER_KEYS: ReadonlySet<string> = new Set([
  "cluster-init",
  "cni",
  "cluster-cidr",
  "service-cidr",
  "cluster-dns",
  "cluster-domain",
  "service-node-port-range",
  "flannel-backend",
  "flannel-ipv6-masq",
  "flannel-external-ip",
  "egress-selector-mode",
  "tls-san",
  "advertise-address",
  "advertise-port",
  "disable",
  "disable-kube-proxy",
  "disable-network-policy",
  "disable-cloud-controller",
  "disable-apiserver",
  "disable-etcd",
  "datastore-endpoint",
  "write-kubeconfig",
  "write-kubeconfig-mode",
  "secrets-encryption",
  "etcd-expose-metrics",
  "kube-controller-manager-arg",
  "kube-scheduler-arg",
  "kube-apiserver-arg",
]);

/**
 * Reads one node's k3s settings from the files at a path. The path is a `config.yaml` (read with its drop-ins), a directory containing
 * one, a systemd unit (with its drop-ins, and the environment and configuration files that it names) or an environment file. k3s's
 * precedence: environment, then `config.yaml`, then drop-ins in name order, then the command line.
 *
 * @example readK3s(tree, "etc/rancher/k3s/config.yaml").k3s?.flannelBackend // "host-gw"
 */
export function readK3s(tree: ConfigurationTree, path: string): HostConfiguration {
  const node = readNode(tree, path);
  const { files, unit, unreadConfig, loadedFiles } = node;
  const first = files.yaml[0] ?? files.unit[0] ?? files.environment[0];
  const skipped = findMisnamedFiles(tree, path)
    .filter((file) => !files.yaml.includes(file))
    .map((file) => say.ignoredFile(startOf(file), file));
  if (first === undefined)
    return { ...emptyConfiguration(), issues: [say.missingFile(startOf(path), path), ...skipped] };
  const settings = readSettings(files.yaml.map((file) => textOf(tree, file)));
  const given = [...settings.values, ...unit.values];
  const defaults = unit.environment.filter(({ key }) => !given.some((value) => value.key === key));
  const values = [...defaults, ...given];
  const isServer = values.some(({ key, value }) => SERVER_KEYS.has(key) && value !== "false");
  const source = unit.role?.source ?? values[0]?.source ?? { file: first, line: 1, column: 1 };
  const read = readK3sValues(
    { values, unread: unit.unread, issues: [] },
    { role: roleOf(unit, isServer), source },
  );
  const isServerFromEnvironment = defaults.some(({ key }) => key === "server");
  const k3s = withUnit(read.k3s, node, isServerFromEnvironment);
  const missing = unreadConfig.map((file) => say.configNotRead(file.source, file.path));
  return {
    ...emptyConfiguration(),
    k3s: settings.lateSans === null ? k3s : { ...k3s, lateSans: settings.lateSans },
    ...(loadedFiles.size === 0 ? {} : { loadedFiles }),
    issues: [
      ...[...settings.issues, ...unit.issues].slice(0, MAX_ISSUES),
      ...missing,
      ...skipped,
      ...read.issues,
    ],
  };
}

/** The flags of the same node that are not about the network. Their values may be secrets, and are only for comparing. */
export function readOtherK3sFlags(tree: ConfigurationTree, path: string): ReadonlyMap<string, string> {
  const { files, unit } = readNode(tree, path);
  const { values } = readSettings(files.yaml.map((file) => textOf(tree, file)));
  return listHarmlessFlags([...unit.environment, ...values, ...unit.values]);
}

/** The unit of a node, and the files that k3s gets its settings from. */
interface Node {
  readonly files: FoundFiles;
  readonly unit: UnitSettings;
  readonly configFile: K3sStart["configFile"];
  /** That file, if the config directory contains neither it nor its drop-ins. */
  readonly unreadConfig: readonly NonNullable<K3sStart["configFile"]>[];
  /** The files that the unit names: maps the path in the config directory to the path on the host. */
  readonly loadedFiles: ReadonlyMap<string, string>;
}

/** Follows the unit at a path to the files that it names. */
export function readNode(tree: ConfigurationTree, path: string): Node {
  const found = findFiles(tree, path);
  const near = found.unit[0] ?? found.environment[0] ?? path;
  const loadedFiles = new Map<string, string>();
  const texts = (files: readonly string[]): readonly FileText[] => files.map((file) => textOf(tree, file));
  const unit = readUnit({ unit: texts(found.unit), environment: texts(found.environment) }, (named) => {
    const onHost = withUnitName(named, near);
    const file = placesOf(onHost, near).find((place) => tree.read(place) !== null);
    if (file !== undefined && !loadedFiles.has(file)) loadedFiles.set(file, onHost);
    return file === undefined ? null : textOf(tree, file);
  });
  const environment = [...new Set([...found.environment, ...loadedFiles.keys()])];
  // Unlike all other variables, this one overrides its flag.
  const configFile = findConfigFile([...unit.environment, ...unit.values]);
  const node = { files: { ...found, environment }, unit, configFile, unreadConfig: [], loadedFiles };
  if (configFile === null) return withDropInOfUnit(tree, node);
  const place = placesOf(configFile.path, near).find((each) => withDropIns(tree, each).length > 0);
  if (place === undefined) return { ...node, files: { ...node.files, yaml: [] }, unreadConfig: [configFile] };
  const yaml = withDropIns(tree, place);
  for (const file of yaml) loadedFiles.set(file, configFile.path + file.slice(place.length));
  return { ...node, files: { ...node.files, yaml } };
}

function withDropInOfUnit(tree: ConfigurationTree, node: Node): Node {
  const { files, loadedFiles } = node;
  const own = files.unit[0] === undefined ? null : dropInFor(files.unit[0]);
  if (own === null || tree.read(own.file) === null) return node;
  const yaml = [...new Set([...files.yaml, own.file])];
  return {
    ...node,
    files: { ...files, yaml },
    loadedFiles: new Map([...loadedFiles, [own.file, own.onHost]]),
  };
}

function textOf(tree: ConfigurationTree, file: string): FileText {
  return { file, text: tree.read(file) ?? "" };
}

/** The installers write `EnvironmentFile=-/etc/default/%N`; systemd.unit(5), "Specifiers". */
function withUnitName(path: string, unit: string): string {
  const name = nameOf(unit.replace(/\.d\/[^/]+$/, ""));
  return path.replace(/%[nNp]/g, (specifier) => (specifier === "%n" ? name : name.replace(/\.service$/, "")));
}

function roleOf({ role }: UnitSettings, hasServerKey: boolean): K3sConfiguration["role"] {
  if (role !== null) return role.text === "server" ? "server" : "agent";
  return hasServerKey ? "server" : null;
}

function withUnit(k3s: K3sConfiguration, node: Node, isServerFromEnvironment: boolean): K3sConfiguration {
  const { files, unit, configFile, unreadConfig } = node;
  if (files.unit.length + files.environment.length === 0) return k3s;
  return {
    ...k3s,
    ...k3sLists({
      opaque: [...(k3s.opaque ?? []), ...unit.opaque],
      unread: [...(k3s.unread ?? []), ...unreadConfig.map(unreadConfigFile)],
    }),
    start: { configFile, isServerFromEnvironment, missingEnvironment: unit.missingEnvironment },
  };
}
