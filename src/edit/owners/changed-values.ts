import { type BootStep, bareOperation, type HostConfiguration, listRemoteServers } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";

/** One value that a file states. */
export interface StatedValue {
  /** Empty if it belongs to no interface. */
  readonly link: string;
  readonly name: "address" | "gateway" | "route" | "MTU" | "DNS";
  readonly value: string;
}

/** A setting whose values differ between the two sides. */
export interface ChangedValue extends Omit<StatedValue, "value"> {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** The addresses, routes, MTUs and DNS servers that these files of a host state. */
export function listValues(
  configuration: HostConfiguration | undefined,
  paths: readonly string[],
): readonly StatedValue[] {
  if (configuration === undefined) return [];
  const { steps, dynamicLinks, dns } = configuration;
  const isOwn = ({ source }: Pick<BootStep, "source">): boolean => paths.includes(source.file);
  return [
    ...dynamicLinks
      .filter((each) => isOwn(each) && each.protocol === "dhcp")
      .map(({ link }): StatedValue => ({ link, name: "address", value: "dhcp" })),
    ...steps.filter((step) => isOwn(step) && step.habitOf === undefined).flatMap(valuesOfStep),
    ...listRemoteServers(dns)
      .filter(isOwn)
      .map(({ ip }): StatedValue => ({ link: "", name: "DNS", value: formatIp(ip) })),
  ];
}

function valuesOfStep(step: BootStep): readonly StatedValue[] {
  const operation = bareOperation(step.operation);
  if (operation.kind === "link-mtu")
    return [{ link: operation.link, name: "MTU", value: `${operation.mtu}` }];
  if (operation.kind === "address-add") {
    const { link, ip, length, origin } = operation.address;
    return origin === undefined ? [{ link, name: "address", value: `${formatIp(ip)}/${length}` }] : [];
  }
  if (!("route" in operation)) return [];
  const { link, destination, gateway } = operation.route;
  if (gateway !== null && destination.length === 0)
    return [{ link: link ?? "", name: "gateway", value: formatIp(gateway) }];
  const via = gateway === null ? "" : ` via ${formatIp(gateway)}`;
  return [{ link: link ?? "", name: "route", value: `${formatPrefix(destination)}${via}` }];
}

/** The settings that differ, each with only the values that go and come. */
export function compareValues(
  before: readonly StatedValue[],
  after: readonly StatedValue[],
): readonly ChangedValue[] {
  const settings = new Map(
    [...after, ...before].map(({ link, name }) => [`${link} ${name}`, { link, name }]),
  );
  return [...settings.values()].flatMap(({ link, name }) => {
    const valuesIn = (side: readonly StatedValue[]): ReadonlySet<string> =>
      new Set(side.flatMap((each) => (each.link === link && each.name === name ? each.value : [])));
    const [old, young] = [valuesIn(before), valuesIn(after)];
    const from = [...old].filter((value) => !young.has(value));
    const to = [...young].filter((value) => !old.has(value));
    return from.length + to.length === 0 ? [] : { link, name, from, to };
  });
}

/** An interface's addresses and gateways as Proxmox VE's `ipconfigN` and `netN` have them; null if they cannot hold them. */
export function renderProxmoxOptions(values: readonly StatedValue[], link: string): string | null {
  const options = values.flatMap((each) => {
    if (each.link !== link || (each.name !== "address" && each.name !== "gateway")) return [];
    const key = `${each.name === "address" ? "ip" : "gw"}${each.value.includes(":") ? "6" : ""}`;
    return { key, value: each.value };
  });
  const isSingle = new Set(options.map(({ key }) => key)).size === options.length;
  return options.length > 0 && isSingle ? options.map(({ key, value }) => `${key}=${value}`).join(",") : null;
}
