/** Paths above the level of options, where `mkForce { ... }` is handed down to each option below. */
const GROUPS: ReadonlySet<string> = new Set([
  "",
  "boot",
  "boot.kernel",
  "networking",
  "networking.firewall",
  "networking.nat",
  "networking.nftables",
  "networking.wireguard",
  "services",
  "systemd",
  "systemd.network",
]);
const OWN_ROOTS: ReadonlySet<string> = new Set(["boot", "networking", "services", "systemd"]);

/**
 * Whether a path of `config` is above the option level. Nothing is known about options that are not read here, so their priorities are
 * propagated all the way down.
 */
export function isPrefix(path: readonly string[]): boolean {
  const [root = "", second, , fourth] = path;
  if (path.length > 0 && !OWN_ROOTS.has(root)) return true;
  if (GROUPS.has(path.join("."))) return true;
  if (root === "services") return path.length === 2 || second !== "k3s";
  const isFamily = fourth === "ipv4" || fourth === "ipv6";
  return root === "networking" && second === "interfaces" && path.length === 4 && isFamily;
}

/** Whether this is one interface or unit, which NixOS declares as a submodule. */
export function isOfOneLink(path: readonly string[]): boolean {
  return /^(?:networking\.(?:interfaces|bonds|bridges)|systemd\.network\.(?:networks|netdevs))$/.test(
    path.slice(0, -1).join("."),
  );
}

/** Whether NixOS takes a string for `{ address = STRING; }` here (`types.coercedTo`). */
export function isGateway(path: readonly string[]): boolean {
  return path.length === 2 && /^networking\.defaultGateway6?$/.test(path.join("."));
}

const LINES: ReadonlySet<string> = new Set([
  "networking.extraHosts",
  "networking.localCommands",
  "networking.dhcpcd.runHook",
  "networking.firewall.extraCommands",
  "networking.firewall.extraStopCommands",
  "networking.firewall.extraInputRules",
  "networking.firewall.extraForwardRules",
  "networking.firewall.extraReversePathFilterRules",
  "networking.nat.extraCommands",
  "networking.nat.extraStopCommands",
  "networking.nftables.ruleset",
  "networking.nftables.preCheckRuleset",
  "networking.nftables.extraDeletions",
]);

/** Whether definitions of an option are joined line by line (`types.lines`). */
export function isLines(path: readonly string[]): boolean {
  return (
    LINES.has(path.join(".")) ||
    path.at(-1) === "extraConfig" ||
    (path[1] === "nftables" && path[4] === "content")
  );
}

/** Whether `isLines` knows the type of this option. */
export function hasKnownType(path: readonly string[]): boolean {
  return /^(?:networking(?!\.(?:wireguard|wg-quick)\.)|systemd\.network|boot\.kernel\.sysctl|services\.k3s)\./.test(
    path.join("."),
  );
}

/** Whether the definitions of an option of flake-parts are modules, which are imported together (`types.deferredModule`). */
export function holdsModules([root, group, name, ...more]: readonly string[]): boolean {
  if (root !== "flake" || name === undefined) return false;
  if (group === "modules") return more.length === 1;
  return more.length === 0 && (group === "nixosModules" || (group === "colmena" && name !== "meta"));
}
