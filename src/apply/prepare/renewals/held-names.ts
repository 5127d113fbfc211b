import { FILE_SOURCES } from "#formats/pins/index.js";
import { distinctBy } from "#model/index.js";

/** The name of a server in a host's file. */
export interface HeldName {
  readonly name: string;
  /** The TCP port that the host connects to, if the file tells. */
  readonly port: number | null;
  readonly file: string;
}

/** Each end of a match is before the options of a mount and the path of a URL, which may hold secrets. */
const MOUNT = "(^|What=|[[:blank:]])(//[A-Za-z0-9_.-]+/|([A-Za-z0-9_.-]+@)?[A-Za-z0-9_.-]+:/)";
const KEYS =
  "server2?|portal|monhost|mon[ _]host|ring[0-7]_addr|peer|pool|NTP|[Ee]ndpoint|K3S_URL|proxy_pass";
const SETTING = `^[[:blank:]-]*(${KEYS})[[:blank:]=:]+["']?([a-z]+://)?[A-Za-z0-9_.:, -]+@?`;

const MOUNTS = /fstab|\/auto\.|\.mount/;
const KINDS = ["storage", "ceph", "corosync", "time", "cluster-config", "kubeconfig"];
const PATHS = [
  ...FILE_SOURCES.flatMap(({ kind, paths }) => (KINDS.includes(kind) ? paths.split(" ") : [])),
  ...["/etc/wireguard/*.conf", "/etc/nginx/conf.d/*.conf", "/etc/nginx/sites-enabled/*"],
];

/** The arguments of `host/read/needs.sh`. */
export const NAME_SEARCH: readonly string[] = [
  PATHS.filter((path) => MOUNTS.test(path)).join(" "),
  MOUNT,
  // A file below /etc/pve may hang without quorum, but then the run has stopped before.
  PATHS.filter((path) => !MOUNTS.test(path)).join(" "),
  SETTING,
];

/** More than a host has, and few enough to look up at once. */
const MAX_NAMES = 40;
const PORTS: Readonly<Record<string, number>> = { http: 80, https: 443 };

/** The names in the matches of that search, each once, and those of mounts first. */
export function parseHeldNames(
  matches: readonly (readonly [file: string, text: string])[],
): readonly HeldName[] {
  const held = matches.flatMap(([file, text]) =>
    (MOUNTS.test(file) ? parseMount(text) : parseSetting(text, file)).map(({ name, port }) => ({
      name: name.toLowerCase(),
      port,
      file,
    })),
  );
  return distinctBy(
    held.filter(({ name }) => /^\w[\w.-]*$/.test(name) && !/^([\d.]+|localhost)$/.test(name)),
    ({ name }) => name,
  ).slice(0, MAX_NAMES);
}

type Server = Omit<HeldName, "file">;

/** `//nas/share` is SMB, `user@nas:/path` SSH, and `nas:/path` NFS. */
function parseMount(text: string): readonly Server[] {
  const [, smb, user, other] = /\/\/([\w.-]+)\/$|([\w.-]+@)?([\w.-]+):\/$/.exec(text) ?? [];
  if (smb !== undefined) return [{ name: smb, port: 445 }];
  return other === undefined ? [] : [{ name: other, port: user === undefined ? 2049 : 22 }];
}

function parseSetting(text: string, file: string): readonly Server[] {
  // What comes before an `@` is a user and a password.
  if (text.endsWith("@")) return [];
  const [, key = "", scheme = "", value = ""] =
    /^[\s-]*(mon host|\w+)[\s=:]+["']?(?:(\w+):\/\/)?(.*)/.exec(text) ?? [];
  const words = value.split(/[ ,]+/).slice(0, /^(mon|NTP)/.test(key) ? undefined : 1);
  return words.flatMap((word) => {
    const [, name, port] = /^([\w.-]+)(?::(\d{1,5}))?$/.exec(word) ?? [];
    const tcp = file.includes("wireguard") ? null : Number(port) || PORTS[scheme];
    return name === undefined ? [] : { name, port: tcp ?? null };
  });
}
