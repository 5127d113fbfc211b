import { z } from "zod";
import { withoutMark } from "#formats/reading/index.js";
import { grouped, type HostId, tryParseJson } from "#model/index.js";

/** The name of the file in a host's snapshot directory. */
export const PINS_FILE = "pins.json";

/** The purpose of a place, which determines what the operator has to do about it. */
export const PIN_KINDS = [
  "dhcp",
  "nfs-export",
  "access",
  "firewall",
  "network-policy",
  "bgp-peer",
  "corosync",
  "ceph",
  "storage",
  "dns",
  "resolver",
  "hosts",
  "keepalived",
  "kube-vip",
  "metallb",
  "service",
  "calico",
  "cilium",
  "registry",
  "cluster-config",
  "kubeconfig",
  "manifest",
  "socket",
  "guest",
  "other",
  "time",
  "known-hosts",
] as const;

/** One of them. */
export type PinKind = (typeof PIN_KINDS)[number];

const line = z.strictObject({
  kind: z.enum(PIN_KINDS),
  line: z.int().min(1).exactOptional().describe("Omitted if the place is not a file."),
  key: z.string().min(1).exactOptional().describe("The setting; for a socket, its program."),
  addresses: z.array(z.string().min(1)).describe("Addresses, networks and ranges as they are written."),
  links: z.array(z.string().min(1)).exactOptional().describe("Interfaces. A final `*` matches any ending."),
  vlans: z
    .string()
    .min(1)
    .exactOptional()
    .describe("A Proxmox guest's VLANs on that interface, as in `20;40-42`."),
  mtu: z.int().min(1).max(65_535).exactOptional().describe("A Proxmox guest's MTU on that interface."),
  port: z.int().min(1).max(65_535).exactOptional().describe("The port after an address, or that of a mount."),
});

const place = z.strictObject({
  place: z.string().min(1).describe("A path, an object such as `Service web/shop`, a mount or a port."),
  isOfCluster: z.literal(true).exactOptional().describe("A Kubernetes object, which belongs to no host."),
  lines: z.array(line),
});

const unread = z.strictObject({
  place: z.string().min(1),
  why: z.enum(["denied", "large", "no-tool", "failed"]),
});

const scan = z
  .strictObject({
    version: z.literal(1),
    found: z.array(place),
    foundIpv6: z.array(place).exactOptional().describe("The same for IPv6. Omitted if that was not scanned."),
    foundLinks: z.array(place).exactOptional().describe("The same for interfaces."),
    unread: z.array(unread),
  })
  .meta({
    title: "Pointsman pins",
    description: "Hard-coded addresses and interfaces on one host (pins.json in its snapshot directory).",
  });

/** What was found on one host, and what could not be read there. */
export type Scan = Omit<z.infer<typeof scan>, "version" | "foundIpv6" | "foundLinks"> & {
  /** An earlier version made this scan, and looked only for IPv4. */
  readonly lacksIpv6?: true;
  /** An earlier version made this scan, and looked only for addresses. */
  readonly lacksLinks?: true;
};
/** The scans that were run. */
export interface Scans {
  /** A missing host was not scanned. */
  readonly hosts: ReadonlyMap<HostId, Scan>;
  /** The scan of the config directory, with relative paths; null if it was not scanned. */
  readonly tree: Scan | null;
}
/** A file, object, mount or socket that names addresses or interfaces. */
export type ScannedPlace = z.infer<typeof place>;
/** One setting of such a place. */
export type NamingLine = z.infer<typeof line>;
/** A place that was not read, or only partly. */
export type UnreadPlace = z.infer<typeof unread>;

/** Parses `pins.json`; returns null if it is invalid. */
export function parseScan(text: string): Scan | null {
  const { data } = scan.safeParse(tryParseJson(withoutMark(text)));
  if (data === undefined) return null;
  const { found, foundIpv6, foundLinks, unread } = data;
  if (foundIpv6 === undefined) return { found, unread, lacksIpv6: true, lacksLinks: true };
  const places = grouped([...found, ...foundIpv6, ...(foundLinks ?? [])], (each) => each.place);
  return {
    found: places.map((same) => ({ ...same[0], lines: same.flatMap(({ lines }) => lines) })),
    unread,
    ...(foundLinks === undefined && { lacksLinks: true }),
  };
}

/** Writes `pins.json`, one place a line. */
export function renderScan({ found, unread }: Scan): string {
  const list = (items: readonly object[]): string =>
    `[${items.map((item) => `\n${JSON.stringify(item)}`).join(",")}\n]`;
  return `{"version": 1, "found": ${list(ofFamily(found, false))}, "foundIpv6": ${list(ofFamily(found, true))}, "foundLinks": ${list(ofLinks(found))}, "unread": ${list(unread)}}\n`;
}

function ofFamily(found: readonly ScannedPlace[], isIpv6: boolean): readonly ScannedPlace[] {
  return found.flatMap((each) => {
    const lines = each.lines
      .map(({ links: _, vlans: __, mtu: ___, ...one }) => ({
        ...one,
        addresses: one.addresses.filter((word) => word.includes(":") === isIpv6),
      }))
      .filter(({ addresses }) => addresses.length > 0);
    return lines.length === 0 ? [] : { ...each, lines };
  });
}

function ofLinks(found: readonly ScannedPlace[]): readonly ScannedPlace[] {
  return found.flatMap((each) => {
    const lines = each.lines.flatMap(({ port: _, ...one }) =>
      one.links === undefined ? [] : { ...one, addresses: [] },
    );
    return lines.length === 0 ? [] : { ...each, lines };
  });
}

/** As published in schemas/pins.schema.json. */
export function scanJsonSchema(): Readonly<Record<string, unknown>> {
  return z.toJSONSchema(scan, { io: "input", target: "draft-7" });
}
