import { CONFIG_FORMATS } from "#formats/index.js";
import {
  type ConfigurationFile,
  cached,
  chooseUnit,
  DISTRIBUTIONS,
  listK3sUnits,
  NODE_PROGRAM_PATTERN,
  placeOnHost,
  roleOf,
  serviceOfRole,
} from "#model/index.js";
import { clusterFacts, clusterOf, moduleFlags } from "./cluster-facts.js";
import { folderName } from "./copied-files.js";
import { type LabFile, plainFile, programFile } from "./lab-file.js";
import type { PlatformHost } from "./platform-host.js";
import { standinText } from "./standin-text.js";
import { enabledUnit, unitPath } from "./systemd-files.js";

const FOLDER = "/usr/local/lib/k3s-standin";
/** Where a NixOS host keeps the programs that a stock installation lacks. k3s has them on its PATH, as from its wrapper in nixpkgs. */
export const HIDDEN_TOOLS = "/usr/local/lib/nixos-standin/bin";
/** The host program finds the stand-in by its unit's PATH, to save a snapshot. */
const UNIT_PATH = `/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:${FOLDER}`;
const MODULES = [
  "agent",
  "certificates",
  "configuration",
  "datastore",
  "kubelet",
  "leases",
  "pod_network",
  "policies",
  "process",
  "static_pod",
  "supervisor",
];

/**
 * The stand-in for k3s or RKE2 on a node, and its unit as the installer names it; nothing for other hosts. A unit among the host's own files is kept.
 *
 * @param given `copied`: what the host has from its configuration; `isNixos`: it has one unit for both roles, and its facts in its system
 */
export function k3sFiles(
  host: PlatformHost,
  { copied, isNixos }: { readonly copied: readonly LabFile[]; readonly isNixos: boolean },
): readonly LabFile[] {
  const [cluster, facts] = [clusterOf(host), clusterFacts(host)];
  if (cluster === null || facts === null) return [];
  const { distribution } = cluster;
  const role = roleOf(cluster, host.host.id) ?? "server";
  const usual = serviceOfRole(distribution, role, isNixos ? "nixos" : undefined);
  const name = `${chooseUnit(listK3sUnits(host.host, host.configuration.k3s), usual)}.service`;
  const program = `${FOLDER}/${DISTRIBUTIONS[distribution].program}`;
  const started = programOfUnit(copied.find(({ path }) => path === unitPath(name)));
  return [
    started === null
      ? plainFile(unitPath(name), standinUnit(host))
      : plainFile(unitPath(`${name}.d/standin.conf`), lend(program, started)),
    enabledUnit(name, "multi-user.target"),
    programFile(program, standinText("k3s/k3s").replace("/usr/bin", isNixos ? HIDDEN_TOOLS : "/usr/bin")),
    ...(isNixos
      ? [
          plainFile(
            unitPath(`${name}.d/tools.conf`),
            `[Service]\nEnvironment=PATH=${HIDDEN_TOOLS}:${UNIT_PATH}\n`,
          ),
        ]
      : []),
    programFile(`${FOLDER}/flannel`, standinText("k3s/flannel")),
    ...MODULES.map((module) => plainFile(`${FOLDER}/${module}.py`, standinText(`k3s/${module}.py`))),
    ...(isNixos ? [] : [plainFile(`${FOLDER}/cluster`, facts)]),
  ];
}

/** The unit of a node that brings none, with the flags from its NixOS modules if it has such. */
export function standinUnit(host: PlatformHost): string {
  const cluster = clusterOf(host);
  const role = (cluster && roleOf(cluster, host.host.id)) ?? "server";
  const program = cluster && DISTRIBUTIONS[cluster.distribution].program;
  return unit([`${FOLDER}/${program}`, role, ...moduleFlags(host)].join(" "));
}

/** What k3s reads together with the file of an entry: its drop-ins, and the files that a unit names. */
export function filesReadWith({ host, tree }: PlatformHost, entry: ConfigurationFile): readonly LabFile[] {
  if (tree.read(entry.path) === null) return [];
  const texts = new Map<string, string | null>();
  const read = (path: string): string | null => cached(texts, path, () => tree.read(path));
  const { loadedFiles } = CONFIG_FORMATS.k3s.read({ ...tree, read }, entry.path);
  return [...texts].flatMap(([path, text]) => {
    const at = placeOnHost(host, entry, { path, isFolder: false, loadedFiles });
    return path === entry.path || text === null || at === null ? [] : [{ path: at, mode: 0o600, text }];
  });
}

/** Rewrites a `k3s` or `rke2` command to find the stand-in, which is not on the host's PATH. Other commands are unchanged. */
export function findStandIn(words: readonly [string, ...string[]]): readonly [string, ...string[]] {
  if (!Object.values(DISTRIBUTIONS).some(({ program }) => program === words[0])) return words;
  return ["sh", "-c", `PATH=$PATH:${FOLDER}:${HIDDEN_TOOLS} && exec "$@"`, "sh", ...words];
}

/** The path at which a unit expects k3s or RKE2; null if it starts something else. */
function programOfUnit(file: LabFile | undefined): string | null {
  if (file === undefined || "symlink" in file) return null;
  return (
    new RegExp(String.raw`^ExecStart=(/[\w./-]+/${NODE_PROGRAM_PATTERN})\s`, "m").exec(file.text)?.[1] ?? null
  );
}

/** Without an API server, the program exists only during startup: a `k3s` whose kubectl never responds would look like a broken cluster. */
function lend(program: string, path: string): string {
  return `[Service]
Environment=PATH=${UNIT_PATH}
ExecStartPre=/bin/mkdir -p ${folderName(path)}
ExecStartPre=/bin/ln -sf ${program} ${path}
ExecStartPost=/bin/sh -c '[ -e /etc/pointsman-lab/api.json ] || rm ${path}'
`;
}

/** The type, restart policy and limits match the real k3s unit. */
function unit(command: string): string {
  return `[Unit]
Description=Lightweight Kubernetes (stand-in of Pointsman's lab: etcd and the pod network are real, the rest is not there)
After=network-online.target
Wants=network-online.target

[Service]
Type=notify
KillMode=mixed
Delegate=yes
LimitNOFILE=1048576
LimitNPROC=infinity
TasksMax=infinity
TimeoutStartSec=0
Restart=always
RestartSec=5s
ExecStart=${command}

[Install]
WantedBy=multi-user.target
`;
}
