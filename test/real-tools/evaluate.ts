import { spawnSync } from "node:child_process";
import { CONFIG_FORMATS } from "#formats/index.js";
import {
  bootHost,
  type Host,
  hostId,
  type Issue,
  leasesOf,
  linkName,
  operation,
  type Route,
} from "#model/index.js";
import { parseMac, samePrefix } from "#model/ip/index.js";
import { comparable } from "../lab-operations/comparable.js";
import { applyFiles } from "./apply-files.js";
import { portMac, type RealTool, type Trial } from "./trial.js";

/** `lacks-link`: the files create a link type that this kernel lacks. `unknown`: the reader reports that it does not know. */
export interface Evaluation {
  readonly kind: "same" | "different" | "lacks-link" | "unknown";
  /** The differences, and then the reader's issues and what the tool printed. */
  readonly lines: readonly string[];
}

/** Compares what the reader and a boot make of the files with what the real tool makes of them. */
export async function evaluate(tool: RealTool, trial: Trial): Promise<Evaluation> {
  const { host, issues } = bootFiles(tool, trial);
  const said = issues.map(({ severity, code, message }) => `${severity} ${code}: ${message}`);
  const kinds = host.links.map(({ type }) => (type.kind === "other" ? type.name : type.kind));
  if (host.links.some(({ type }) => type.kind === "bridge" && type.isVlanAware)) kinds.push("vlan-aware");
  if (!trial.hasFullKernel && kinds.some(isLacking)) return { kind: "lacks-link", lines: [] };
  if (host.unmodelled.some(({ code }) => code !== "boot/dynamic-address"))
    return { kind: "unknown", lines: said };
  const real = await applyFiles(tool, trial);
  const model = linesOf(host, tool);
  const kernel = linesOf(withoutHanging(real.host, host), tool);
  const lines = [
    ...model.filter((line) => !kernel.includes(line)).map((line) => `model only:  ${line}`),
    ...kernel.filter((line) => !model.includes(line)).map((line) => `kernel only: ${line}`),
  ];
  return lines.length === 0
    ? { kind: "same", lines }
    : { kind: "different", lines: [...lines, ...said, real.log] };
}

/** What the reader and a boot make of the files. */
export function bootFiles(
  tool: Pick<RealTool, "dialect" | "entry" | "host">,
  trial: Trial,
): { readonly host: Host; readonly issues: readonly Issue[] } {
  const id = hostId("h");
  const ports = trial.ports.map((name, index) => ({
    name: linkName(name),
    mac: parseMac(portMac(index)),
    driver: "veth",
  }));
  const files = new Map(Object.entries(trial.files));
  const tree = {
    read: (path: string) => files.get(path) ?? null,
    list: (folder: string) => [...files.keys()].filter((path) => path.startsWith(`${folder}/`)).sort(),
    host: { id, ...tool.host, ports },
  };
  const configuration = CONFIG_FORMATS[tool.dialect].read(tree, tool.entry);
  const hardware = ports.map(({ name, mac }) => operation.link({ name, mac, type: { kind: "ethernet" } }));
  const { host, issues } = bootHost({ id, configuration, hardware, sysctls: new Map() });
  return { host, issues: [...configuration.issues, ...issues] };
}

/** The model leaves the routes of a link open until its lease comes, and no server answers here. */
function withoutHanging(kernel: Host, model: Host): Host {
  const leases = leasesOf(model).filter(({ link }) => !model.addresses.some((one) => one.link === link));
  const isHanging = ({ link, table, destination }: Route): boolean =>
    leases
      .flatMap((lease) => (lease.link === link ? lease.routes : []))
      .some((open) => open.table === table && samePrefix(open.destination, destination));
  return { ...kernel, routes: kernel.routes.filter((route) => !isHanging(route)) };
}

const PROBES: ReadonlyMap<string, string> = new Map([
  ["vlan", "ip link add a type veth peer name b && ip link add link a name x type vlan id 2"],
  ["vlan-aware", "ip link add x type bridge vlan_filtering 1"],
  ["vrf", "ip link add x type vrf table 2"],
  ...["bond", "dummy", "wireguard"].map((kind) => [kind, `ip link add x type ${kind}`] as const),
]);
const lacking = new Map<string, boolean>();

function isLacking(kind: string): boolean {
  const probe = PROBES.get(kind);
  if (probe === undefined) return false;
  const isMissing = lacking.get(kind) ?? spawnSync("unshare", ["--net", "sh", "-c", probe]).status !== 0;
  lacking.set(kind, isMissing);
  return isMissing;
}

/** Link order does not matter; the order of rules, and of addresses within a link, does. */
function linesOf(host: Host, { normalise = (line) => line }: RealTool): readonly string[] {
  const counts = new Map<string, number>();
  return comparable(host)
    .filter((line) => /^(link|address|route|rule|sysctl ip_forward) /.test(line))
    .map((line) => line.replace(/ carrier \w+/, "").replace(/^(link lo loopback) \S+/, "$1"))
    .flatMap((line) => normalise(line) ?? [])
    .map((line) => {
      const list = /^(address \S+|rule) /.exec(line)?.[1];
      if (list === undefined) return line;
      counts.set(list, (counts.get(list) ?? 0) + 1);
      return `${line} #${counts.get(list)}`;
    });
}
