import { startOf } from "#formats/reading/index.js";
import { type Issue, issuesOf, type Source } from "#model/index.js";
import { quotedWith, truncate } from "#model/text/index.js";
import type { ParseFailure } from "./parser-state.js";

const { error, warning, unmodelled } = issuesOf("nixos");

/** Invisible characters that editors and web pages introduce, and that nix rejects outside strings and comments. */
const UNSEEN: ReadonlyMap<string, string> = new Map([
  ["\ufeff", "a byte-order mark, which nix rejects"],
  ["\u00a0", "a no-break space (U+00A0), which nix does not treat as whitespace"],
  ["\u200b", "a zero-width space (U+200B), which nix does not treat as whitespace"],
]);

const WITH_NIX =
  "Install `nix` to evaluate the whole system, or read the live state with `pointsman collect`.";

/** The messages about NixOS modules. */
export const say = {
  // Files that the parser could not read.
  syntax: error("syntax", (failure: ParseFailure) => ({
    message: `Expected ${failure.expected}, found ${UNSEEN.get(failure.found) ?? `\`${truncate(failure.found)}\``}.`,
    hint: "The file was not read. Fix it, and check it with `nix-instantiate --parse`.",
  })),
  duplicate: error("duplicate-attribute", (failure: ParseFailure) => ({
    message: `The attribute \`${truncate(failure.found)}\` is defined twice.`,
    hint: "The file was not read. Remove one of the two definitions.",
  })),
  tooDeep: unmodelled("too-deep", (failure: ParseFailure) => ({
    message: `The expression at \`${truncate(failure.found)}\` is nested more than 300 levels deep.`,
    hint: "The file was not read. Split the expression, or evaluate the module with `nix`.",
  })),
  /** A file that is too large for the static reader. */
  tooLarge: unmodelled.located("too-large", (file: string, size: number, limit: number) => ({
    source: startOf(file),
    message: `The module has ${size} characters, more than the limit of ${limit}.`,
    hint: "The file was not read. Move generated values out of the network module.",
  })),
  /** A configuration file that is not in the config directory. */
  missingFile: error.located("missing-file", (file: string) => ({
    source: startOf(file),
    message: `The NixOS module \`${file}\` does not exist.`,
    hint: "Fix the path in the fleet file.",
  })),
  /** An entry of `imports` whose module could not be read. */
  missingImport: unmodelled("missing-import", (what: string) => ({
    message: `Cannot read the import ${what}.`,
    hint: WITH_NIX,
  })),
  proxmoxGuest: unmodelled("missing-import", (file: string, setting: string) => ({
    message: `\`${file}.nix\` lets Proxmox VE set addresses and routes, unless the host has \`${setting}\`.`,
    hint: "Read the live state with `pointsman collect`.",
  })),
  /** Modules of a flake input, or of another project. */
  unreadInput: unmodelled("missing-import", (name: string) => ({
    message: `Cannot read the imports from \`${name}\`.`,
    hint: WITH_NIX,
  })),
  /** A module, or a part of one, that is not an attribute set. */
  notAModule: unmodelled("not-a-module", (found: string) => ({
    message: `Expected a module (an attribute set, or a function that returns one), found ${found}.`,
    hint: "It was not read. List the module file itself in the fleet file.",
  })),
  /** The budget of the evaluator is spent. */
  budget: unmodelled("evaluation-budget", () => ({
    message: "The module takes too many steps to evaluate.",
    hint: "The rest of the module was not read. Evaluate it with `nix`.",
  })),
  /** A fact that depends on something unknown. */
  unknown: unmodelled("unknown-value", (option: string, reason: string) => ({
    about: [option],
    message: `Cannot determine \`${option}\` from the files: ${reason}.`,
    hint: WITH_NIX,
  })),
  badDnsServer: warning("bad-dns-server", (server: string) => ({
    message: `The DNS server \`${truncate(server)}\` is not an IP address, so the resolver ignores it.`,
    hint: "Write each address in full, as an item of `networking.nameservers`.",
  })),
  /** A value of the wrong type for its option. */
  wrongType: error("wrong-type", (option: string, expected: string, found: string) => ({
    about: [option],
    message: `Expected ${expected} for \`${option}\`, found \`${truncate(found)}\`.`,
    hint: "Fix the value. NixOS would reject this configuration.",
  })),
  /** Two definitions of one option that cannot both hold. */
  conflict: error("conflicting-definitions", (option: string, found: readonly string[]) => ({
    about: [option],
    message: `\`${option}\` has conflicting definitions with the same priority: ${quotedWith(
      found.map((text) => truncate(text)),
      " and ",
    )}.`,
    hint: "Remove one of the definitions, or use `lib.mkForce` on one.",
  })),
  /** An option that is read, but that the model cannot express. */
  unmodelled: unmodelled("unmodelled-option", (option: string, detail: string) => ({
    about: [option],
    message: `Cannot simulate \`${option}\`: ${detail}.`,
    hint: "Results that depend on it are unknown. Check its effect on the host.",
  })),
  /** An option that writes firewall rules. */
  filter: (source: Source | null, option: string): Issue => ({
    ...say.unmodelled(source, option, "these firewall rules are not modelled"),
    concerns: "packet-filter",
  }),
  /** An option name that NixOS does not have. */
  misspelt: error("no-such-option", (option: string, nearest: string | undefined) => ({
    about: [option],
    message: `The NixOS option \`${option}\` does not exist.`,
    hint: `${nearest === undefined ? "Check the spelling." : `Did you mean \`${nearest}\`?`} NixOS would reject it. If one of your modules declares it, add that module to the fleet file.`,
  })),
  /** An option that was removed from NixOS. */
  removed: error("no-such-option", (option: string, instead: string) => ({
    about: [option],
    message: `The option \`${option}\` was removed from NixOS.`,
    hint: `${instead} NixOS would reject this configuration.`,
  })),
  /** An unrecognised name, in a set for which NixOS may have more options than are listed. */
  unknownOption: unmodelled("unknown-option", (option: string, nearest: string | undefined) => ({
    about: [option],
    message: `Pointsman does not recognise the option \`${option}\`.`,
    hint: `${nearest === undefined ? "Check the name" : `Did you mean \`${nearest}\`? Check it`} with \`nixos-rebuild dry-build\`. If the option is valid, results that depend on it are unknown.`,
    ...(/^networking\.(?:firewall|nftables)\./.test(option) ? { concerns: "packet-filter" } : {}),
  })),
  /** DHCP on all links that have no addresses. */
  globalDhcp: warning("dhcp-everywhere", () => ({
    message: "`networking.useDHCP = true` enables DHCP on every Ethernet interface that has no address.",
    hint: "Set `networking.useDHCP = false`, and enable DHCP per interface with `networking.interfaces.NAME.useDHCP`.",
  })),
  ignoredGateway: warning("ignored-gateway", (option: string, isCertain: boolean) => ({
    about: [option],
    message: `NixOS 26.05 and later ignore \`${option}\`: it neither names one of \`networking.interfaces\` nor is in one of their subnets.`,
    hint: `Set \`${option}.interface\` to one of \`networking.interfaces\`.${isCertain ? "" : " The results assume an older release; set `versions.nixos` in the fleet file to say which."}`,
  })),
  /** A systemd-networkd unit whose link the files do not specify. */
  unnamedLink: unmodelled("link-not-named", (option: string) => ({
    about: [option],
    message: `\`${option}\` does not name an interface in the files that were read, so the unit is ignored.`,
    hint: "Set the interface name in `matchConfig`, or in `netdevConfig` for a new interface.",
  })),
  /** JSON that does not come from the shim. */
  evaluationOutput: error.located("evaluation-output", (file: string, detail: string) => ({
    source: startOf(file),
    message: `Expected a JSON object of options from \`nix-instantiate\`, found ${detail}.`,
    hint: "Run the evaluation again and check its error output.",
  })),
  /** A configuration that a NixOS assertion or the module system rejects. */
  refused: error("refused", (message: string) => ({
    message,
    hint: "Fix the configuration. NixOS would reject it.",
  })),
  /** A flake or hive in which the modules of the host are not found. */
  noHost: unmodelled("host-not-found", (what: string, host: string | null, found: string) => ({
    message: `Expected ${host === null ? "one system" : `the system \`${host}\``} in this ${what}, found ${found}.`,
    hint: `Name the host after its system in the fleet file, or list its modules there. If the name is right: ${WITH_NIX}`,
  })),
  /** A system that a framework builds. */
  needsNix: unmodelled("host-not-found", (what: string, reason: string) => ({
    message: `Only nix can evaluate the host's system in this ${what}: ${reason}.`,
    hint: "Install `nix`, run `nix flake archive` in a flake, and omit `--no-nix`. Or read the live state with `pointsman collect`.",
  })),
  /** A system that `nix-instantiate` failed to evaluate; an error if NixOS rejects a network option. */
  systemFailed: (
    { file, host }: { readonly file: string; readonly host: string },
    complaint: string,
  ): Issue => {
    const message = `\`nix-instantiate\` failed to evaluate the system \`${host}\`: ${truncate(complaint, 300)}`;
    const issue = REFUSAL.test(complaint)
      ? error("refused", () => ({ message, hint: "Fix the configuration. NixOS rejects it." }))
      : warning("not-evaluated", () => ({
          message,
          hint: "The files were read without nix instead, so nixpkgs defaults and modules are missing. Pass `--no-nix` to skip the attempt.",
        }));
    return issue(startOf(file));
  },
  /** A file or service that configures the network, bypassing the network options. */
  otherWay: unmodelled("other-way", (option: string, what: string) => ({
    about: [option],
    message: `\`${option}\` ${what}. Network settings outside the standard \`networking\` and \`systemd.network\` options are not modelled.`,
    hint: "Move the settings to those options or to `networking.localCommands`, or check the results on the host.",
  })),
} as const;

/** The error messages of lib/modules.nix and lib/options.nix. */
const REFUSAL =
  /option `(?:networking|systemd\.network|services\.k3s)\..*(?:does not exist|is not of type|has conflicting definition)/;
