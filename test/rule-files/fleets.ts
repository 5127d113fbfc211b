import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { type NetworkSource, trace } from "#commands/index.js";
import type { FlowResult } from "#simulate/dataplane/index.js";
import { openWholeNetwork } from "#workspace/index.js";
import { writeFiles } from "../cli/snapshot-files.js";

export type Files = Readonly<Record<string, string>>;

/** A directory that contains these files until the test ends. */
export function folderOf(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-rules-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, files);
  return folder;
}

/** The network of a config directory with its fleet file. */
export function open(files: Files): Extract<NetworkSource, { readonly kind: "open" }> {
  const network = openWholeNetwork({
    kind: "fleet",
    file: join(folderOf(files), "pointsman.yaml"),
    tree: null,
    nix: "never",
  });
  if (!network.ok) throw new Error(network.error.message);
  return { kind: "open", network: network.value };
}

/** Follows `FROM TO` or `FROM TO tcp PORT`. */
export function follow(source: NetworkSource, flow: string): FlowResult {
  const [from = "", to = "", protocol, port] = flow.split(" ");
  const result = trace({
    source,
    from,
    to,
    size: null,
    ...(protocol === "udp" ? { udp: port } : { tcp: port }),
  });
  if (!result.ok) throw new Error(result.error.message);
  return result.value.flow;
}

/** The verdicts of the flows that are the keys. */
export function evaluate(files: Files, flows: Files): Files {
  const source = open(files);
  return Object.fromEntries(Object.keys(flows).map((flow) => [flow, follow(source, flow).verdicts.join()]));
}

/** The same files from an editor that writes a byte order mark and CRLF. */
export function fromWindows(files: Files, ...paths: readonly string[]): Files {
  return {
    ...files,
    ...Object.fromEntries(paths.map((path) => [path, `\ufeff${files[path]?.replaceAll("\n", "\r\n")}`])),
  };
}

export function stanza(link: string, address: string, ...lines: readonly string[]): string {
  return `auto ${link}\niface ${link} inet static\n${[`address ${address}/24`, ...lines].map((line) => `  ${line}\n`).join("")}`;
}

/** `a` (10.0.0.2) and `b` (10.0.0.3) on `eth0` of `r` (10.0.0.1), and `w` (10.9.0.2) on its `eth1` (10.9.0.1). */
function around(router: string, files: Files, ofA = ""): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  r: { role: router, ${router} }
  a: { role: other, os: debian, configuration: [{ ifupdown: a }${ofA}] }
  b: { role: other, os: debian, configuration: [{ ifupdown: b }] }
  w: { role: other, os: debian, configuration: [{ ifupdown: w }] }
segments:
  lan: { ports: [{ host: r, link: eth0 }, { host: a, link: eth0 }, { host: b, link: eth0 }] }
  wan: { ports: [{ host: r, link: eth1 }, { host: w, link: eth0 }] }
`,
    a: stanza("eth0", "10.0.0.2", "gateway 10.0.0.1"),
    b: stanza("eth0", "10.0.0.3", "gateway 10.0.0.1"),
    w: stanza("eth0", "10.9.0.2", "gateway 10.9.0.1"),
    ...files,
  };
}

/** These options begin in line 2. */
function nixosModule(options: string, ...addresses: readonly string[]): string {
  const links = addresses.map(
    (address, index) =>
      `  networking.interfaces.eth${index}.ipv4.addresses = [ { address = "${address}"; prefixLength = 24; } ];\n`,
  );
  return `{ pkgs, elsewhere, ... }: {\n${options}\n  networking.useDHCP = false;\n${links.join("")}}\n`;
}

export function withNixos(options: string): Files {
  const text = nixosModule(
    `${options}\n  boot.kernel.sysctl."net.ipv4.ip_forward" = 1;`,
    "10.0.0.1",
    "10.9.0.1",
  );
  return around("os: nixos, configuration: [{ nixos: r.nix }]", { "r.nix": text });
}

/** Three servers of k3s, from 10.0.0.1 on, that share `common.nix`. */
export function withCluster(options: string, backend = "vxlan"): Files {
  const names = ["s1", "s2", "s3"];
  const own = `  imports = [ ./common.nix ];\n  networking.defaultGateway = "10.0.0.254";\n  services.k3s = { enable = true; role = "server"; extraFlags = [ "--flannel-backend=${backend}" ]; };`;
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
${names.map((name) => `  ${name}: { role: node, os: nixos, configuration: [{ nixos: ${name}.nix }] }`).join("\n")}
segments:
  lan: { ports: [${names.map((name) => `{ host: ${name}, link: eth0 }`).join(", ")}] }
clusters:
  c: { servers: [s1, s2, s3] }
`,
    "common.nix": `{\n${options}\n}\n`,
    ...Object.fromEntries(
      names.map((name, index) => [`${name}.nix`, nixosModule(own, `10.0.0.${index + 1}`)]),
    ),
  };
}

function interfaces(commands: readonly string[]): string {
  return (
    stanza("eth0", "10.0.0.1", ...commands.map((line) => `post-up ${line}`)) +
    stanza("eth1", "10.9.0.1", "up sysctl net.ipv4.ip_forward=1")
  );
}

/** These commands begin in line 4. */
export function withIfupdown(commands: readonly string[], files: Files = {}): Files {
  return around("os: debian, configuration: [{ ifupdown: etc/network/interfaces }]", {
    "etc/network/interfaces": interfaces(commands),
    ...files,
  });
}

/** `TYPE NAME=VALUE ...` as a section of UCI. */
export function uci(...sections: readonly string[]): string {
  return sections
    .map((section) => `config ${section.replace(/ (\w+)=(\S+)/g, "\n\toption $1 '$2'")}\n\n`)
    .join("");
}

/** The zones of a fresh OpenWrt. */
export const ZONES = uci(
  "defaults input=REJECT output=ACCEPT forward=REJECT",
  "zone name=lan network=lan input=ACCEPT output=ACCEPT forward=ACCEPT",
  "zone name=wan network=wan input=REJECT output=ACCEPT forward=REJECT masq=1",
  "forwarding src=lan dest=wan",
);

export function withOpenwrt(firewall: string, files: Files = {}): Files {
  return around("os: openwrt, configuration: [{ uci: etc/config/network }, { uci: etc/config/firewall }]", {
    "etc/config/network": uci(
      "interface lan device=eth0 proto=static ipaddr=10.0.0.1/24",
      "interface wan device=eth1 proto=static ipaddr=10.9.0.1/24",
    ),
    "etc/config/firewall": firewall,
    ...files,
  });
}

export const ENABLED = "[OPTIONS]\nenable: 1\n";

/** `r` is the node and `a` a guest. */
export function withProxmox(cluster: string, host = "", guest = ""): Files {
  return around(
    "os: proxmox, configuration: [{ ifupdown: r }, { proxmox: pve/nodes/r/host.fw }, { proxmox: pve/firewall/cluster.fw }]",
    {
      r: interfaces([]),
      "pve/firewall/cluster.fw": cluster,
      "pve/nodes/r/host.fw": host,
      "pve/firewall/101.fw": guest,
    },
    ", { proxmox: pve/firewall/101.fw }",
  );
}
