import { type NamingLine, type Scan, scanText } from "#formats/pins/index.js";
import type { HostId, K3sConfiguration } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import { scanModules } from "./scan-modules.js";

/** Each system of NixOS brings its own copy of these. */
const OF_SYSTEM = /^\/etc\/(?:systemd\/|(?:hosts|fstab|exports)$)/;

const PLAIN_TEXT = { comment: "", keys: "", through: "" };

/** A host's scan without the addresses that NixOS has written there from options, and that the change takes out of these options. */
export function withoutReplacedOptions(scan: Scan, host: HostId, { before, after }: NetworkEnds): Scan {
  if (!scan.found.some(({ place }) => OF_SYSTEM.test(place))) return scan;
  const [was, is] = [listNamed(before, host), listNamed(after, host)];
  const isReplaced = (word: string): boolean => was.has(word) && !is.has(word);
  const rescan = (line: NamingLine): NamingLine => ({
    ...line,
    addresses: line.addresses.filter((address) => !isReplaced(`${line.kind} ${address}`)),
  });
  const found = scan.found.map((one) =>
    OF_SYSTEM.test(one.place) ? { ...one, lines: one.lines.map(rescan) } : one,
  );
  return { ...scan, found };
}

/** The addresses in the options of a NixOS host, each after its kind. */
function listNamed(network: Network, host: HostId): ReadonlySet<string> {
  const { fleet, configurations } = network;
  const own = fleet?.hosts.find(({ id }) => id === host);
  if (fleet === null || !own?.configuration.some(({ dialect }) => dialect === "nixos")) return new Set();
  const configuration = configurations.get(host);
  const alone = {
    fleet: { ...fleet, hosts: [own] },
    configurations: new Map(configuration === undefined ? [] : [[host, configuration]]),
  };
  const lines = scanModules({ ...network, ...alone }).flatMap((one) => one.lines);
  const k3s = configuration?.k3s;
  return new Set([
    ...lines.flatMap(({ kind, addresses }) => addresses.map((address) => `${kind} ${address}`)),
    ...(k3s ? listFlagAddresses(k3s) : []).map((address) => `cluster-config ${address}`),
  ]);
}

/** `tls-san` is left out, because it keeps an old address on purpose. */
function listFlagAddresses(k3s: K3sConfiguration): readonly string[] {
  const { nodeIp, server, otherSettings = [], dualStack = [] } = k3s;
  const others = [...otherSettings, ...dualStack].map(({ value }) => value);
  const values = [nodeIp === null ? "" : formatIp(nodeIp), server ?? "", ...others];
  return scanText(values.join("\n"), PLAIN_TEXT).flatMap(({ addresses }) => addresses);
}
