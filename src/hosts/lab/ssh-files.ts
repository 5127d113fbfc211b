import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFile } from "./platforms/index.js";
import { isHostName } from "./prepare-host.js";
import { requireSuccess, runWords } from "./run-words.js";
import type { LabSpecification, SystemdHost } from "./specification.js";

/** The keys of a lab: the operator's, one per host, and the etcd signing keys. They grant no access outside the lab. */
export interface LabKeys {
  /** What a host needs to have on disk before it boots. */
  readonly filesOf: ReadonlyMap<SystemdHost["id"], readonly LabFile[]>;
  /** The path of the SSH configuration, or null if no host is reached over SSH. */
  readonly configuration: string | null;
}

/** Makes the keys and writes `config`, `known_hosts` and the operator's key below `folder`. */
export async function makeKeys(specification: LabSpecification, folder: string): Promise<LabKeys> {
  const hosts = specification.hosts.filter((host) => host.kind === "systemd");
  if (hosts.length === 0) return { filesOf: new Map(), configuration: null };
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const operator = await makeKey(join(folder, "id_ed25519"), `operator of ${specification.name}`);
  const filesOf = new Map<SystemdHost["id"], readonly LabFile[]>();
  const known: string[] = [];
  const authorities = ["server-ca", "peer-ca"].map(authorityKey);
  for (const [index, host] of hosts.entries()) {
    const key = await makeKey(join(folder, `host-${index}`), "");
    filesOf.set(host.id, [...hostFiles(key, operator.public), ...authorities]);
    // `init` connects to discovered neighbours by address.
    const addresses = host.keyAddresses ?? (host.address === null ? [] : [host.address]);
    known.push(`${[aliasOf(host, index), ...addresses].join(",")} ${key.public}`);
  }
  writeFileSync(join(folder, "known_hosts"), known.join(""), { mode: 0o600 });
  const configuration = join(folder, "config");
  writeFileSync(configuration, configurationText(hosts, folder), { mode: 0o600 });
  return { filesOf, configuration };
}

/** The stand-in for k3s signs its certificates with it; real servers get theirs from the first one. */
function authorityKey(name: string): LabFile {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const text = privateKey.export({ type: "pkcs8", format: "pem" }).toString();
  return { path: `/etc/pointsman-lab/${name}.key`, mode: 0o600, text };
}

interface Key {
  readonly private: string;
  /** One line. */
  readonly public: string;
}

async function makeKey(path: string, comment: string): Promise<Key> {
  const made = await runWords(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path]);
  requireSuccess("an SSH key", made);
  return { private: readFileSync(path, "utf8"), public: readFileSync(`${path}.pub`, "utf8") };
}

function hostFiles(key: Key, operator: string): readonly LabFile[] {
  return [
    { path: "/etc/ssh/ssh_host_ed25519_key", mode: 0o600, text: key.private },
    { path: "/etc/ssh/ssh_host_ed25519_key.pub", mode: 0o644, text: key.public },
    { path: "/root/.ssh/authorized_keys", mode: 0o600, text: operator },
  ];
}

/** Names with a special meaning in ssh_config(5) are omitted; such a host is reached through its console. */
function configurationText(hosts: readonly SystemdHost[], folder: string): string {
  const blocks = hosts.flatMap((host, index) => {
    const names = [host.id, ...host.sshNames].filter(isHostName);
    if (host.address === null || names.length === 0) return [];
    return [
      `Host ${[...new Set(names)].join(" ")}\n  HostName ${host.address}\n  HostKeyAlias ${aliasOf(host, index)}\n`,
    ];
  });
  return `${blocks.join("")}Host *
  User root
  IdentityFile "${join(folder, "id_ed25519")}"
  IdentitiesOnly yes
  UserKnownHostsFile "${join(folder, "known_hosts")}"
  GlobalKnownHostsFile /dev/null
  StrictHostKeyChecking yes
  UpdateHostKeys no
  BatchMode yes
  # The default takes many times the CPU, and this traffic stays on one machine.
  KexAlgorithms curve25519-sha256
`;
}

function aliasOf(host: SystemdHost, index: number): string {
  return isHostName(host.id) ? host.id : `pointsman-lab-host-${index}`;
}
