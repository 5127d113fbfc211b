import { startOf } from "#formats/reading/index.js";
import { type Issue, issuesOf, type Source } from "#model/index.js";
import { quotedWith, truncate } from "#model/text/index.js";
import type { ParseFailure } from "./parser-state.js";

const { error, warning, unmodelled } = issuesOf("nixos");

/** Characters that editors and web pages bring in, that nix refuses outside of strings and comments, and that do not show. */
const UNSEEN: ReadonlyMap<string, string> = new Map([
  ["\ufeff", "a byte-order mark, which nix does not take"],
  ["\u00a0", "a no-break space (U+00A0), which is no blank to nix"],
  ["\u200b", "a zero-width space (U+200B), which is no blank to nix"],
]);

/** The messages about NixOS modules. */
export const say = {
  // Files that the parser could not read.
  syntax: error("syntax", (failure: ParseFailure) => ({
    message: `Expected ${failure.expected}, found ${UNSEEN.get(failure.found) ?? `\`${truncate(failure.found)}\``}.`,
    hint: "Nothing of this file was read; correct it and check it with `nix-instantiate --parse`.",
  })),
  duplicate: error("duplicate-attribute", (failure: ParseFailure) => ({
    message: `Expected each attribute once, found \`${truncate(failure.found)}\` a second time.`,
    hint: "Nothing of this file was read; remove one of the two definitions.",
  })),
  tooDeep: unmodelled("too-deep", (failure: ParseFailure) => ({
    message: `Expected an expression of at most 300 nested levels, found a deeper one at \`${truncate(failure.found)}\`.`,
    hint: "Nothing of this file was read; split the expression, or evaluate the module with `nix`.",
  })),
  /** A file beyond what the static reader takes. */
  tooLarge: unmodelled.located("too-large", (file: string, size: number, limit: number) => ({
    source: startOf(file),
    message: `Expected a module of at most \`${limit}\` characters, found \`${size}\`.`,
    hint: "Nothing of this file was read; keep generated values out of the network module.",
  })),
  /** A configuration file that is not in the tree. */
  missingFile: error.located("missing-file", (file: string) => ({
    source: startOf(file),
    message: `Expected a NixOS module, found no file \`${file}\`.`,
    hint: "Correct the path in the fleet file.",
  })),
  /** An entry of `imports` whose module could not be read. */
  missingImport: unmodelled("missing-import", (what: string) => ({
    message: `Expected a module that can be read here, found the import ${what}.`,
    hint: "What it sets is not known; add its file to the configuration tree if it configures the network.",
  })),
  /** A module, or a part of one, that is no attribute set. */
  notAModule: unmodelled("not-a-module", (found: string) => ({
    message: `Expected a module (an attribute set, or a function that gives one), found ${found}.`,
    hint: "Nothing of it was read; name the module file itself in the fleet file.",
  })),
  /** The budget of the evaluator is spent. */
  budget: unmodelled("evaluation-budget", () => ({
    message:
      "Expected a module that evaluates in a bounded number of steps, found one that does not end in time.",
    hint: "What is left of it was not read; evaluate the module with `nix`.",
  })),
  /** A fact that depends on something unknown. */
  unknown: unmodelled("unknown-value", (option: string, reason: string) => ({
    about: [option],
    message: `Expected a value for \`${option}\` that the files give, found one that they do not: ${reason}.`,
    hint: "Write the value into the module, or evaluate the whole configuration with `nix`.",
  })),
  /** A value of another type than the option has. */
  wrongType: error("wrong-type", (option: string, expected: string, found: string) => ({
    about: [option],
    message: `Expected ${expected} for \`${option}\`, found \`${truncate(found)}\`.`,
    hint: "NixOS would refuse this configuration; correct the value.",
  })),
  /** Two definitions of one option that cannot both hold. */
  conflict: error("conflicting-definitions", (option: string, found: readonly string[]) => ({
    about: [option],
    message: `Expected one value for \`${option}\`, found ${quotedWith(
      found.map((text) => truncate(text)),
      " and ",
    )} of the same priority.`,
    hint: "Remove one of the definitions, or give one of them `lib.mkForce`.",
  })),
  /** An option that is read and has no words in the model. */
  unmodelled: unmodelled("unmodelled-option", (option: string, detail: string) => ({
    about: [option],
    message: `Expected options whose effect on packets is modelled, found \`${option}\`: ${detail}.`,
    hint: "Verdicts that depend on it stay unknown; check them on the live host.",
  })),
  /** An option that writes rules of a packet filter. */
  filter: (source: Source | null, option: string): Issue => ({
    ...say.unmodelled(source, option, "packet filter rules are not modelled"),
    concerns: "packet-filter",
  }),
  /** An option name that NixOS does not have. */
  misspelt: error("no-such-option", (option: string, nearest: string | undefined) => ({
    about: [option],
    message: `Expected an option that NixOS has, found \`${option}\`.`,
    hint: `${nearest === undefined ? "Correct the name." : `Did you mean \`${nearest}\`?`} NixOS would refuse it. If a module of yours declares it, name that module in the fleet file too.`,
  })),
  /** An option that NixOS had. */
  removed: error("no-such-option", (option: string, instead: string) => ({
    about: [option],
    message: `Expected an option that NixOS has, found \`${option}\`, which was removed.`,
    hint: `NixOS would refuse it. ${instead}`,
  })),
  /** A name that is not among the known ones, of which NixOS may have more. */
  unknownOption: unmodelled("unknown-option", (option: string, nearest: string | undefined) => ({
    about: [option],
    message: `Expected an option that Pointsman knows, found \`${option}\`.`,
    hint: `${nearest === undefined ? "Check the name" : `Did you mean \`${nearest}\`? Check it`} with \`nixos-rebuild dry-build\`. If NixOS has it, verdicts that depend on it stay unknown.`,
    ...(/^networking\.(?:firewall|nftables)\./.test(option) ? { concerns: "packet-filter" } : {}),
  })),
  /** DHCP on all links that have no addresses. */
  globalDhcp: warning("dhcp-everywhere", () => ({
    message:
      "Expected each link that runs DHCP by name, found `networking.useDHCP = true`: every Ethernet link without addresses runs it.",
    hint: "Set `networking.useDHCP = false` and name the links with `networking.interfaces.LINK.useDHCP`.",
  })),
  /** A unit of systemd-networkd of which the files do not say which link it is for. */
  unnamedLink: unmodelled("link-not-named", (option: string) => ({
    about: [option],
    message: `Expected a link named in \`${option}\`, found none in the files read: the unit is left out.`,
    hint: "Name the link in `matchConfig`, or a new link in `netdevConfig`.",
  })),
  /** JSON that does not come from the shim. */
  evaluationOutput: error.located("evaluation-output", (file: string, detail: string) => ({
    source: startOf(file),
    message: `Expected the options as one JSON object from \`nix-instantiate\`, found ${detail}.`,
    hint: "Run the evaluation again and look at what it prints on standard error.",
  })),
  /** What an assertion of NixOS, or its module system, does not let pass. */
  refused: error("refused", (expected: string, found: string) => ({
    message: `Expected ${expected}, found ${found}.`,
    hint: "NixOS would refuse this configuration; correct it.",
  })),
  /** A flake or hive in which the modules of the host are not found. */
  noHost: unmodelled("host-not-found", (what: string, host: string | null, found: string) => ({
    message: `Expected ${host === null ? "one system" : `the system \`${host}\``} in this ${what}, found ${found}.`,
    hint: "Nothing of it was read; give the host the name of its system, or name its module in the fleet file.",
  })),
  /** A system that `nix-instantiate` has not evaluated; an error where NixOS refuses an option of the network. */
  systemFailed: (
    { file, host }: { readonly file: string; readonly host: string },
    complaint: string,
  ): Issue => {
    const message = `Expected \`nix-instantiate\` to evaluate the system \`${host}\`, it said: ${truncate(complaint, 300)}`;
    const issue = REFUSAL.test(complaint)
      ? error("refused", () => ({ message, hint: "NixOS refuses this configuration; correct it." }))
      : warning("not-evaluated", () => ({
          message,
          hint: "The files were read without nix, so without the defaults and modules of nixpkgs. `--no-nix` does so at once.",
        }));
    return issue(startOf(file));
  },
  /** A file or a service that configures the network past the options for it. */
  otherWay: unmodelled("other-way", (option: string, what: string) => ({
    about: [option],
    message: `Expected the network in the options of \`networking\` and \`systemd.network\`, found \`${option}\`, which ${what}.`,
    hint: "Say it in those options or in `networking.localCommands`, or check the verdicts on the live host.",
  })),
} as const;

/** The words of lib/modules.nix and lib/options.nix. */
const REFUSAL =
  /option `(?:networking|systemd\.network|services\.k3s)\..*(?:does not exist|is not of type|has conflicting definition)/;
