import { hostId, linkName, type Port } from "#model/index.js";
import { type Mac, parseMac } from "#model/ip/index.js";

/** A host that the fleet file has already. */
export interface KnownHost {
  readonly name: string;
  readonly ssh: string | null;
  readonly macs: readonly Mac[];
  readonly isDevice: boolean;
  /** A device's addresses as written in the file: `10.0.0.1/24`. */
  readonly addresses: readonly string[];
  /** The paths of its config files; missing if it has none. */
  readonly paths?: readonly string[];
  /** The export that describes a router; missing for any other host. */
  readonly exported?: string;
}

/** The names assigned in a fleet file, as far as their owners can be identified. */
export interface KnownFleet {
  readonly hosts: readonly KnownHost[];
  readonly operator: string | null;
  /** The ports of each segment, by its name. */
  readonly segments: ReadonlyMap<string, readonly Port[]>;
  /** The hosts of each cluster. */
  readonly clusters: ReadonlyMap<string, readonly string[]>;
}

/**
 * Extracts the names from the plain value of a fleet file. Malformed parts are skipped, because the fleet file reader reports them
 * better.
 */
export function readKnownFleet(value: unknown): KnownFleet {
  const fleet = fieldsOf(value);
  return {
    hosts: Object.entries(fieldsOf(fleet["hosts"])).map(([name, host]) => {
      const { ssh, macs, device, configuration } = fieldsOf(host);
      const [exported] = [configuration].flat().flatMap((entry) => fieldsOf(entry)["routeros"] ?? []);
      const paths = [configuration]
        .flat()
        .flatMap((entry) => Object.entries(fieldsOf(entry)))
        .flatMap(([key, path]) => (key === "at" ? [] : String(path).replaceAll(/^\.\/|\/$/g, "")));
      return {
        name,
        ...(paths.length > 0 && { paths }),
        ssh: typeof ssh === "string" ? ssh : null,
        macs: Object.values(fieldsOf(macs)).flatMap((mac) => parseMac(String(mac)) ?? []),
        isDevice: device !== undefined || exported !== undefined,
        ...(exported === undefined ? {} : { exported: String(exported) }),
        addresses: Object.values(fieldsOf(fieldsOf(device)["links"]))
          .flat()
          .map(String),
      };
    }),
    operator: typeof fleet["operator"] === "string" ? fleet["operator"] : null,
    segments: listsOf(fleet["segments"], ["ports"], ({ host, link, vlan }) => ({
      host: hostId(String(host)),
      link: linkName(String(link)),
      ...(typeof vlan === "number" ? { vlan } : {}),
    })),
    clusters: listsOf(fleet["clusters"], ["servers", "agents"], (member) => String(member["host"])),
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? { ...value } : {};
}

function listsOf<Item>(
  value: unknown,
  keys: readonly string[],
  read: (item: Readonly<Record<string, unknown>>) => Item,
): ReadonlyMap<string, readonly Item[]> {
  return new Map(
    Object.entries(fieldsOf(value)).map(([name, entry]) => {
      const items = keys.flatMap((key): readonly unknown[] => {
        const list = fieldsOf(entry)[key];
        return Array.isArray(list) ? list : [];
      });
      return [name, items.map((item) => read(typeof item === "string" ? { host: item } : fieldsOf(item)))];
    }),
  );
}
