import { issueBuilder, startOf } from "#formats/reading/index.js";
import type { Issue, Source } from "#model/index.js";
import { quotedWith, truncate } from "#model/text/index.js";
import type { ParseFailure } from "./parser-state.js";

const issue = issueBuilder("nixos");

/** Characters that editors and web pages bring in, that nix refuses outside of strings and comments, and that do not show. */
const UNSEEN: ReadonlyMap<string, string> = new Map([
  ["\ufeff", "a byte-order mark, which nix does not take"],
  ["\u00a0", "a no-break space (U+00A0), which is no blank to nix"],
  ["\u200b", "a zero-width space (U+200B), which is no blank to nix"],
]);

/** A file that the parser could not read. */
export function syntaxIssue(failure: ParseFailure, source: Source): Issue {
  switch (failure.kind) {
    case "syntax":
      return issue("error", "syntax", source, [
        `Expected ${failure.expected}, found ${UNSEEN.get(failure.found) ?? `\`${truncate(failure.found)}\``}.`,
        "Nothing of this file was read; correct it and check it with `nix-instantiate --parse`.",
      ]);
    case "duplicate":
      return issue("error", "duplicate-attribute", source, [
        `Expected each attribute once, found \`${truncate(failure.found)}\` a second time.`,
        "Nothing of this file was read; remove one of the two definitions.",
      ]);
    case "too-deep":
      return issue("unmodelled", "too-deep", source, [
        `Expected an expression of at most 300 nested levels, found a deeper one at \`${truncate(failure.found)}\`.`,
        "Nothing of this file was read; split the expression, or evaluate the module with `nix`.",
      ]);
    default:
      return failure.kind satisfies never;
  }
}

/** A file beyond what the static reader takes. */
export function tooLargeIssue(file: string, size: number, limit: number): Issue {
  return issue("unmodelled", "too-large", startOf(file), [
    `Expected a module of at most \`${limit}\` characters, found \`${size}\`.`,
    "Nothing of this file was read; keep generated values out of the network module.",
  ]);
}

/** A configuration file that is not in the tree. */
export function missingFileIssue(file: string): Issue {
  return issue("error", "missing-file", startOf(file), [
    `Expected a NixOS module, found no file \`${file}\`.`,
    "Correct the path in the fleet file.",
  ]);
}

/** An entry of `imports` whose module could not be read. */
export function missingImportIssue(what: string, source: Source): Issue {
  return issue("unmodelled", "missing-import", source, [
    `Expected a module that can be read here, found the import ${what}.`,
    "What it sets is not known; add its file to the configuration tree if it configures the network.",
  ]);
}

/** A module, or a part of one, that is no attribute set. */
export function notAModuleIssue(found: string, source: Source): Issue {
  return issue("unmodelled", "not-a-module", source, [
    `Expected a module (an attribute set, or a function that gives one), found ${found}.`,
    "Nothing of it was read; name the module file itself in the fleet file.",
  ]);
}

/** The budget of the evaluator is spent. */
export function budgetIssue(source: Source | null): Issue {
  return issue("unmodelled", "evaluation-budget", source, [
    "Expected a module that evaluates in a bounded number of steps, found one that does not end in time.",
    "What is left of it was not read; evaluate the module with `nix`.",
  ]);
}

/** A fact that depends on something unknown. */
export function unknownIssue(option: string, reason: string, source: Source | null): Issue {
  return issue("unmodelled", "unknown-value", source, [
    `Expected a value for \`${option}\` that the files give, found one that they do not: ${reason}.`,
    "Write the value into the module, or evaluate the whole configuration with `nix`.",
  ]);
}

/** A value of another type than the option has. */
export function wrongTypeIssue(
  option: string,
  expected: string,
  found: string,
  source: Source | null,
): Issue {
  return issue("error", "wrong-type", source, [
    `Expected ${expected} for \`${option}\`, found \`${truncate(found)}\`.`,
    "NixOS would refuse this configuration; correct the value.",
  ]);
}

/** Two definitions of one option that cannot both hold. */
export function conflictIssue(option: string, found: readonly string[], source: Source | null): Issue {
  return issue("error", "conflicting-definitions", source, [
    `Expected one value for \`${option}\`, found ${quotedWith(
      found.map((text) => truncate(text)),
      " and ",
    )} of the same priority.`,
    "Remove one of the definitions, or give one of them `lib.mkForce`.",
  ]);
}

/** An option that is read and has no words in the model. */
export function unmodelledIssue(option: string, detail: string, source: Source | null): Issue {
  return issue("unmodelled", "unmodelled-option", source, [
    `Expected options whose effect on packets is modelled, found \`${option}\`: ${detail}.`,
    "Verdicts that depend on it stay unknown; check them on the live host.",
  ]);
}

/** An option that writes rules of a packet filter. */
export function filterIssue(option: string, source: Source | null): Issue {
  const found = unmodelledIssue(option, "packet filter rules are not modelled", source);
  return { ...found, concerns: "packet-filter" };
}

/** An option name that NixOS does not have. */
export function misspeltIssue(option: string, nearest: string | undefined, source: Source | null): Issue {
  return issue("error", "no-such-option", source, [
    `Expected an option that NixOS has, found \`${option}\`.`,
    `${nearest === undefined ? "Correct the name." : `Did you mean \`${nearest}\`?`} NixOS would refuse it. If a module of yours declares it, name that module in the fleet file too.`,
  ]);
}

/** An option that NixOS had. */
export function removedIssue(option: string, instead: string, source: Source): Issue {
  return issue("error", "no-such-option", source, [
    `Expected an option that NixOS has, found \`${option}\`, which was removed.`,
    `NixOS would refuse it. ${instead}`,
  ]);
}

/** A name that is not among the known ones, of which NixOS may have more. */
export function unknownOptionIssue(
  option: string,
  nearest: string | undefined,
  source: Source | null,
): Issue {
  const found = issue("unmodelled", "unknown-option", source, [
    `Expected an option that Pointsman knows, found \`${option}\`.`,
    `${nearest === undefined ? "Check the name" : `Did you mean \`${nearest}\`? Check it`} with \`nixos-rebuild dry-build\`. If NixOS has it, verdicts that depend on it stay unknown.`,
  ]);
  return /^networking\.(?:firewall|nftables)\./.test(option)
    ? { ...found, concerns: "packet-filter" }
    : found;
}

/** DHCP on all links that have no addresses. */
export function globalDhcpIssue(source: Source | null): Issue {
  return issue("warning", "dhcp-everywhere", source, [
    "Expected each link that runs DHCP by name, found `networking.useDHCP = true`: every Ethernet link without addresses runs it.",
    "Set `networking.useDHCP = false` and name the links with `networking.interfaces.LINK.useDHCP`.",
  ]);
}

/** A unit of systemd-networkd of which the files do not say which link it is for. */
export function unnamedLinkIssue(option: string, source: Source | null): Issue {
  return issue("unmodelled", "link-not-named", source, [
    `Expected a link named in \`${option}\`, found none in the files read: the unit is left out.`,
    "Name the link in `matchConfig`, or a new link in `netdevConfig`.",
  ]);
}

/** JSON that does not come from the shim. */
export function evaluationOutputIssue(file: string, detail: string): Issue {
  return issue("error", "evaluation-output", startOf(file), [
    `Expected the options as one JSON object from \`nix-instantiate\`, found ${detail}.`,
    "Run the evaluation again and look at what it prints on standard error.",
  ]);
}

/** What an assertion of NixOS, or its module system, does not let pass. */
export function refusedIssue(expected: string, found: string, source: Source | null): Issue {
  return issue("error", "refused", source, [
    `Expected ${expected}, found ${found}.`,
    "NixOS would refuse this configuration; correct it.",
  ]);
}

/** A flake or hive in which the modules of the host are not found. */
export function noHostIssue(what: string, host: string | null, found: string, source: Source): Issue {
  return issue("unmodelled", "host-not-found", source, [
    `Expected ${host === null ? "one system" : `the system \`${host}\``} in this ${what}, found ${found}.`,
    "Nothing of it was read; give the host the name of its system, or name its module in the fleet file.",
  ]);
}

/** A system that `nix-instantiate` has not evaluated; an error where NixOS refuses an option of the network. */
export function systemFailedIssue(
  { file, host }: { readonly file: string; readonly host: string },
  complaint: string,
): Issue {
  const message = `Expected \`nix-instantiate\` to evaluate the system \`${host}\`, it said: ${truncate(complaint, 300)}`;
  return REFUSAL.test(complaint)
    ? issue("error", "refused", startOf(file), [message, "NixOS refuses this configuration; correct it."])
    : issue("warning", "not-evaluated", startOf(file), [
        message,
        "The files were read without nix, so without the defaults and modules of nixpkgs. `--no-nix` does so at once.",
      ]);
}

/** The words of lib/modules.nix and lib/options.nix. */
const REFUSAL =
  /option `(?:networking|systemd\.network|services\.k3s)\..*(?:does not exist|is not of type|has conflicting definition)/;

/** A file or a service that configures the network past the options for it. */
export function otherWayIssue(option: string, what: string, source: Source): Issue {
  return issue("unmodelled", "other-way", source, [
    `Expected the network in the options of \`networking\` and \`systemd.network\`, found \`${option}\`, which ${what}.`,
    "Say it in those options or in `networking.localCommands`, or check the verdicts on the live host.",
  ]);
}
