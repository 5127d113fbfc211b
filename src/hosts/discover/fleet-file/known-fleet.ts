import { type Mac, parseMac } from "#model/ip/index.js";

/** A host that the fleet file has already. */
export interface KnownHost {
  readonly name: string;
  readonly ssh: string | null;
  readonly macs: readonly Mac[];
  readonly isDevice: boolean;
  /** Of a device, as they stand there: `10.0.0.1/24`. */
  readonly addresses: readonly string[];
  /** The export that describes a router; missing for any other host. */
  readonly exported?: string;
}

/** What names a fleet file has given, as far as it can be told whose they are. */
export interface KnownFleet {
  readonly hosts: readonly KnownHost[];
  readonly operator: string | null;
  /** By name, the ports as `HOST LINK`. */
  readonly segments: ReadonlyMap<string, readonly string[]>;
  /** By name, the hosts. */
  readonly clusters: ReadonlyMap<string, readonly string[]>;
}

/** Reads the names out of the plain value of a fleet file; what has another shape is passed over, for its reader says that better. */
export function readKnownFleet(value: unknown): KnownFleet {
  const fleet = fieldsOf(value);
  return {
    hosts: Object.entries(fieldsOf(fleet["hosts"])).map(([name, host]) => {
      const { ssh, macs, device, configuration } = fieldsOf(host);
      const [exported] = [configuration].flat().flatMap((entry) => fieldsOf(entry)["routeros"] ?? []);
      return {
        name,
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
    segments: listsOf(fleet["segments"], ["ports"], (port) => `${port["host"]} ${port["link"]}`),
    clusters: listsOf(fleet["clusters"], ["servers", "agents"], (member) => String(member["host"])),
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? { ...value } : {};
}

function listsOf(
  value: unknown,
  keys: readonly string[],
  nameOf: (item: Readonly<Record<string, unknown>>) => string,
): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(fieldsOf(value)).map(([name, entry]) => {
      const items = keys.flatMap((key): readonly unknown[] => {
        const list = fieldsOf(entry)[key];
        return Array.isArray(list) ? list : [];
      });
      return [name, items.map((item) => (typeof item === "string" ? item : nameOf(fieldsOf(item))))];
    }),
  );
}
