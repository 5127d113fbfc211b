import type { PlanFile } from "#commands/index.js";
import type { PlanRequest } from "../../src/commands/plan/plan-request.js";
import { planFiles } from "./plan-files.js";

/** A stanza of ifupdown2. */
export function stanza(link: string, ...options: readonly string[]): string {
  const method = options.some((option) => option.startsWith("address")) ? "static" : "manual";
  return `auto ${link}\niface ${link} inet ${method}\n${options.map((option) => `  ${option}\n`).join("")}`;
}

/** The address of a host in 10.NETWORK.0.0/24. Host 1 is the gateway of the others. */
export function on(link: string, network: number, host: number, ...options: readonly string[]): string {
  const gateway = host === 1 ? [] : [`gateway 10.${network}.0.1`];
  return stanza(link, `address 10.${network}.0.${host}/24`, ...gateway, ...options);
}

/** Hosts `h1`, `h2` and so on, whose `eth0` is in the segment `lan`. */
export interface SwitchSite {
  readonly hosts: readonly number[];
  /** By default, each is in network 1 on `eth0`. */
  readonly before?: (host: number) => string;
  readonly after: (host: number) => string;
  /** The segment of each `eth1`. */
  readonly second?: "lan" | "san";
  readonly device?: { readonly links: object; readonly ports: readonly object[] };
  readonly nativeVlan?: number;
  readonly clusters?: object;
  readonly sysctls?: object;
  readonly strategy?: PlanRequest["strategy"];
}

/** The plan of a site; throws if there is none. */
export function planSite(site: SwitchSite): PlanFile {
  const { hosts, before = (host) => on("eth0", 1, host), after, second, device, clusters } = site;
  const describe = (host: number): object => ({
    os: "debian",
    versions: { ifupdown2: "3.0.0" },
    configuration: [{ ifupdown: `h${host}/interfaces` }],
    sysctls: { ...site.sysctls, ...(host === 1 && { "net.ipv4.ip_forward": 1 }) },
  });
  const ports = (nic: number): readonly object[] =>
    hosts.map((host) => ({ host: `h${host}`, link: `eth${nic}`, switchPort: `Gi${nic}/${host}` }));
  const fleet = {
    version: 1,
    name: "site",
    hosts: {
      ...Object.fromEntries(hosts.map((host) => [`h${host}`, describe(host)])),
      ...(device && { gw: { role: "router", device: { links: device.links } } }),
    },
    segments: {
      lan: {
        nativeVlan: site.nativeVlan,
        ports: [...ports(0), ...(second === "lan" ? ports(1) : []), ...(device?.ports ?? [])],
      },
      ...(second === "san" && { san: { ports: ports(1) } }),
    },
    clusters,
  };
  const files = hosts.flatMap((host) => [
    [`before/h${host}/interfaces`, before(host)],
    [`after/h${host}/interfaces`, after(host)],
  ]);
  const given = { "pointsman.yaml": JSON.stringify(fleet), ...Object.fromEntries(files) };
  const { file, outcome } = planFiles(given, site.strategy);
  if (file === null)
    throw new Error(
      `${outcome.kind}: ${"why" in outcome ? outcome.why : "advice" in outcome ? outcome.advice : ""}`,
    );
  return file;
}
