import type { Dialect, HostFacts } from "#model/index.js";
import type { ChosenFile } from "./choose-configuration.js";
import type { TreeMap } from "./fleet-file/described.js";
import type { FoundHost } from "./found.js";

/** The programs that give the files of a dialect their meaning. */
const READERS: Readonly<Partial<Record<Dialect, readonly (keyof HostFacts["versions"])[]>>> = {
  netplan: ["netplan", "systemd"],
  networkd: ["systemd"],
  ifupdown: ["ifupdown", "ifupdown2"],
  nixos: ["nixos", "systemd"],
  uci: ["openwrt"],
};

/** `versions` of a host: those of the programs that read its files. */
export function describeVersions({ survey }: FoundHost, files: readonly ChosenFile[]): TreeMap {
  const programs = new Set<string>(files.flatMap(({ dialect }) => READERS[dialect] ?? []));
  return Object.fromEntries(Object.entries(survey.versions).filter(([program]) => programs.has(program)));
}

/** `Driver=` of systemd, `driver:` of netplan, and the same in Nix, outside of comments. */
const BY_DRIVER = /^[^#\n]*(?<![\w-])driver"?[ \t]*[:=]/im;

/** `drivers` of a host: those of all its ports where a copied file matches by one, for that tells which ports do not fit too. */
export function describeDrivers({ survey, macs }: FoundHost): TreeMap {
  if (![...survey.files.values()].some((text) => BY_DRIVER.test(text))) return {};
  const ports = new Set<string>(macs.keys());
  return Object.fromEntries([...survey.drivers].filter(([link, driver]) => ports.has(link) && driver !== ""));
}
