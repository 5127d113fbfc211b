import type { Files } from "./plan-files.js";

/** The file of the host `h` in each config format. */
const PATHS = {
  ifupdown: "h/etc/network/interfaces",
  netplan: "h/etc/netplan/50.yaml",
  networkd: "h/etc/systemd/network/e0.network",
} as const;

/** The interface `e0` with the addresses `10.0.0.N/24` and `fd00::N/64`, a default route, and more lines of its IPv4 stanza. */
export function lanStanzas(last: number, ...lines: readonly string[]): string {
  return `auto e0
iface e0 inet6 static
address fd00::${last}/64
iface e0 inet static
address 10.0.0.${last}/24
gateway 10.0.0.1
${lines.join("\n")}
`;
}

/** The same files on both sides of a change. */
export function onBothSides(files: Files): Files {
  const entries = Object.entries(files);
  return Object.fromEntries(
    ["before", "after"].flatMap((side) => entries.map(([path, text]) => [`${side}/${path}`, text])),
  );
}

/** A change of the file of `h`, on a LAN with `pc` (10.0.0.9) and a router (10.0.0.1 and 10.0.0.2). `more` ends the fleet file. */
export function smallSite(format: keyof typeof PATHS, before: string, after: string, more = ""): Files {
  const entry = format === "ifupdown" ? PATHS[format] : PATHS[format].replace(/\/[^/]+$/, "");
  return {
    "pointsman.yaml": `version: 1
name: site
hosts:
  h:
    os: debian
    configuration: [{ ${format}: ${entry} }]
    macs: { e0: "52:54:00:00:00:01", e1: "52:54:00:00:00:02", e2: "52:54:00:00:00:03" }
  pc: { os: debian, configuration: [{ ifupdown: pc/etc/network/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24, 10.0.0.2/24, "fd00::1/64", "fd00::2/64"], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: h, link: e0 }, { host: h, link: e1 }, { host: h, link: e2 }, { host: pc, link: e0 }, { host: gw, link: lan }] }
${more}
`,
    ...onBothSides({ "pc/etc/network/interfaces": lanStanzas(9) }),
    [`before/${PATHS[format]}`]: before,
    [`after/${PATHS[format]}`]: after,
  };
}
