import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { PlanResult } from "#commands/index.js";
import { plan } from "#commands/index.js";
import { PINS_FILE, renderScan, type Scan } from "#formats/pins/index.js";
import { type Host, mapHosts, need } from "#model/index.js";
import { parseIp } from "#model/ip/index.js";
import { openNetwork } from "#workspace/index.js";
import { acceptingLostUses } from "./accept-all.js";
import { type Files, withFiles } from "./plan-files.js";

/** What a site has besides `a`, which changes, `b`, which does not, and three routers. */
export interface Site {
  /** More lines of the fleet file. */
  readonly fleet?: string;
  /** The nftables rules of `a` and the other changed hosts, before and after. */
  readonly rules?: readonly [string, string?];
  /** Such as `10.0.0.11 10.20.0.5 2049`, as `a` reports them. One that ends with `in` was opened to `a`. */
  readonly connections?: readonly string[];
  /** The TCP ports on which `a` listens at all addresses. */
  readonly listeners?: readonly number[];
  readonly udpListeners?: readonly number[];
  /** Defaults to whether the rules or the other files change. */
  readonly guarded?: boolean;
  /** How many more hosts change like `a`. */
  readonly more?: number;
  /** More files of both config directories, and what replaces them in the target. */
  readonly files?: readonly [Files, Files?];
  /** What a scan found on `a`. The config directory is not scanned then. */
  readonly scanned?: Scan["found"];
  /** The names for `--accept`. Missing: those of all lost uses. */
  readonly accepted?: readonly string[];
}

/** Lines of ifupdown, separated by semicolons. `N` is the number of the host. */
export function eth0(more = "", address = "10.0.0.N/24", gateway = "10.0.0.1"): string {
  return `auto eth0;iface eth0 inet static;address ${address};gateway ${gateway};${more}`;
}

/** The files of a site on which `a` goes from one `interfaces` to another. */
export function writeSite(
  before: string,
  after: string,
  { fleet = "", rules, more = 0, files = [{}] }: Site,
): Files {
  const hosts = ["a", "b", ...Array.from({ length: more }, (_, index) => `n${index}`)];
  const filter = (host: string): string =>
    rules && host !== "b" ? ", { netfilter: a/etc/nftables.conf }" : "";
  const side = (name: string, text: string, table = "") => [
    ...hosts.map((host, index) => [
      `${name}/${host}/etc/network/interfaces`,
      `${(host === "b" ? eth0() : text).replaceAll(";", "\n").replace(/\bN\b/g, `${11 + index}`)}\n`,
    ]),
    ...(rules ? [[`${name}/a/etc/nftables.conf`, `flush ruleset\ntable ip own {\n${table}\n}\n`]] : []),
  ];
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
${hosts.map((host) => `  ${host}: { os: debian, configuration: [{ ifupdown: ${host}/etc/network/interfaces }${filter(host)}] }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.0.0.1/24], wan: [] }, routes: { 10.20.0.0/16: wan, default: wan } } }
  vpn: { role: router, device: { links: { lan: [10.0.0.2/24], wan: [] }, routes: { 10.50.0.0/16: wan } } }
  gw2: { role: router, device: { links: { lan: [10.0.0.4/24], wan: [] }, routes: { 10.20.0.0/16: wan, 10.50.0.0/16: wan, default: wan } } }
segments:
  lan:
    ports: [${hosts.map((host) => `{ host: ${host}, link: eth0 }`)}, { host: gw, link: lan }, { host: vpn, link: lan }, { host: gw2, link: lan }]
  side: { ports: [{ host: a, link: eth1 }] }
${fleet}
`,
    ...Object.fromEntries([
      ...side("before", before, rules?.[0]),
      ...side("after", after, rules?.[1] ?? rules?.[0]),
      ...Object.entries(files[0]).map(([path, text]) => [`before/${path}`, text]),
      ...Object.entries({ ...files[0], ...files[1] }).map(([path, text]) => [`after/${path}`, text]),
    ]),
  };
}

/** The result of `plan` for those files. */
export function planSite(before: string, after: string, site: Site = {}): PlanResult {
  const connections = (site.connections ?? []).flatMap((text) => {
    const [client, server] = text.split(" ").map((word) => parseIp(word));
    const port = { protocol: "tcp", number: Number(text.split(" ")[2]) } as const;
    const direction = text.endsWith(" in") ? "in" : "out";
    return client && server ? ({ direction, client, server, port, count: 1 } as const) : [];
  });
  const listeners = [
    ...(site.listeners ?? []).map((number) => ({ protocol: "tcp", number }) as const),
    ...(site.udpListeners ?? []).map((number) => ({ protocol: "udp", number }) as const),
  ].map((port) => ({ address: null, port }));
  const traffic = { connections, listeners, unlisted: { public: 0, overLimit: 0 } };
  const withTraffic = (host: Host): Host => (host.id === "a" ? { ...host, traffic } : host);
  return withFiles(writeSite(before, after, site), (folder) => {
    const directory = site.scanned && join(folder, "snapshot");
    if (directory !== undefined) {
      mkdirSync(join(directory, "hosts/a"), { recursive: true });
      writeFileSync(
        join(directory, "hosts/a", PINS_FILE),
        renderScan({ found: site.scanned ?? [], unread: [] }),
      );
    }
    const open = (tree: string) => {
      const network = need(
        openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }),
      );
      return {
        kind: "open",
        network: {
          ...network,
          ...(directory && { directory }),
          snapshot: mapHosts(network.snapshot, withTraffic),
        },
      } as const;
    };
    const planWith = (accepted: readonly string[]) =>
      need(
        plan({
          from: open("before"),
          to: open("after"),
          accepted,
          guarded: site.guarded ?? (site.rules ?? site.files)?.[1] !== undefined,
        }),
      );
    return site.accepted ? planWith(site.accepted) : acceptingLostUses(planWith);
  });
}
