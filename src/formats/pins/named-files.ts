import { FILE_SOURCES, type FileSource, kindOfKey, source, sourceOfPath } from "./files.js";
import type { ScannedPlace } from "./look.js";

/** A setting whose value is the path of another file, of a directory of such files, or a glob. */
export interface FileNaming {
  /** The files that have the setting. */
  readonly from: FileSource;
  /** Its names, as a regular expression. */
  readonly keys: string;
  /** How the named files are written. */
  readonly to: FileSource;
}

/** These have no usual name or location. */
const NO_NAME = /(?!)/;
const RECORDS = source("dns", NO_NAME, "", { comment: "#" });
const RESERVATIONS = source("dhcp", NO_NAME, "", { impliedKey: "dhcp-host" });
const DHCP_OPTIONS = source("dhcp", NO_NAME, "", { impliedKey: "dhcp-option" });

/** Every source of a host's scan, whose script refers to them by index. */
export const HOST_SOURCES: readonly FileSource[] = [...FILE_SOURCES, RECORDS, RESERVATIONS, DHCP_OPTIONS];

/** The settings that a host's scan follows. */
export const FILE_NAMINGS: readonly FileNaming[] = [
  naming("dnsmasq.conf", "conf-file|conf-dir|servers-file"),
  naming("dnsmasq.conf", "addn-hosts|hostsdir", RECORDS),
  naming("dnsmasq.conf", "dhcp-hostsfile|dhcp-hostsdir", RESERVATIONS),
  naming("dnsmasq.conf", "dhcp-optsfile|dhcp-optsdir", DHCP_OPTIONS),
  naming("unbound.conf", "include|include-toplevel"),
  naming("unbound.conf", "zonefile", sourceNamed("lan.zone")),
  naming("named.conf", "include"),
  naming("named.conf", "file", sourceNamed("lan.zone")),
  naming("dhcpd.conf", "include"),
  naming("keepalived.conf", "include[rmwba]?"),
  naming("nginx.conf", "include"),
];

/** Where a program looks for a file with a relative path. */
export interface NamingBase {
  readonly from: FileSource;
  /** `.` is that of the file with the setting. */
  readonly directory: string;
  /** The setting that names another one. */
  readonly key?: string;
}

/** The other programs use their working directory, which is `/` for a service. */
export const NAMING_BASES: readonly NamingBase[] = [
  { from: sourceNamed("unbound.conf"), directory: "/etc/unbound", key: "directory" },
  { from: sourceNamed("named.conf"), directory: "/", key: "directory" },
  { from: sourceNamed("keepalived.conf"), directory: "." },
  { from: sourceNamed("nginx.conf"), directory: "/etc/nginx" },
];

function naming(name: string, keys: string, to = sourceNamed(name)): FileNaming {
  return { from: sourceNamed(name), keys, to };
}

function sourceNamed(name: string): FileSource {
  const found = sourceOfPath(name);
  if (found === undefined) throw new RangeError(`no source has files named ${name}`);
  return found;
}

/**
 * How to read a host's file again that was scanned because another one names it. Undefined if its own path tells. If several sources
 * fit, one without keys is taken: it gives every address the key that the file's lines have, and so misses none that stays.
 */
export function sourceOfNamed({ place, lines }: ScannedPlace): FileSource | undefined {
  const fits = (each: FileSource | undefined): boolean =>
    each !== undefined &&
    lines.every(
      ({ kind, key = "" }) =>
        kindOfKey(each, key) === kind && new RegExp(`^(${each.impliedKey ?? `${each.keys}|`})$`).test(key),
    );
  if (fits(sourceOfPath(place))) return undefined;
  const fitting = FILE_NAMINGS.map(({ to }) => to).filter(fits);
  return fitting.find(({ keys }) => keys === "") ?? fitting[0];
}
