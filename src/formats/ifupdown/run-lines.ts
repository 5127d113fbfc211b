import {
  findUnreadIpv6,
  forBothFamilies,
  isRuleScript,
  type RuleDraft,
  readRuleScript,
} from "#formats/netfilter/index.js";
import { baseName, issueIn } from "#formats/reading/index.js";
import {
  operation as build,
  type Issue,
  inFamily,
  linkName,
  type Operation,
  type Source,
} from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import type { Boot } from "./boot-state.js";
import { isLastRefused } from "./command-context.js";
import { isIpv6Command, readCommand } from "./commands.js";
import type { InterfaceOption } from "./document.js";
import { addStep, type StepPlace } from "./draft.js";
import { isHarmlessCommand, isHarmlessLine } from "./harmless-commands.js";
import { canonicalName, type Interface, optionOf, unitOf } from "./interfaces.js";
import { say } from "./messages.js";
import { MAX_LENGTH, parseShell, type ShellCommand } from "./shell.js";

/** Runs the lines of the given names (`up`, `post-up`, ...) in the order of the file. */
export function runLines(boot: Boot, iface: Interface, names: readonly string[]): void {
  for (const option of iface.options) if (names.includes(canonicalName(option))) runLine(boot, iface, option);
}

function runLine(boot: Boot, iface: Interface, option: InterfaceOption): void {
  const { draft } = boot;
  const line = withoutGuard(boot, expand(boot, iface, option.value.text));
  if (writeRules(boot, line, option)) return;
  const commands = parseShell(line, iface.name.text);
  if (typeof commands === "string") {
    draft.issues.push(...reportScript(line, say.command(option, commands), draft.flavour === "ifupdown2"));
    return;
  }
  let isBroken = false;
  for (const command of commands) {
    const before = draft.steps.length;
    const issue = isBroken ? null : runCommand(boot, unitOf(iface), option, command);
    if (issue !== null) draft.issues.push(issue);
    // Even if the stanza continues after a failure, the shell skips the commands after `&&`.
    const goesOn = draft.steps.length > before && draft.steps.at(-1)?.onRefusal === "continue";
    isBroken = command.isChained === true && (isBroken || (goesOn && isLastRefused(draft)));
  }
}

/** The issue of a line that is more than plain commands, for the families that it may touch. */
function reportScript(line: string, issue: Issue, mayFail: boolean): readonly Issue[] {
  if (line.length > MAX_LENGTH) return [issue];
  if (isHarmlessLine(line, mayFail))
    return /net[./]ipv6[./](?:conf|icmp)/.test(line) ? [issueIn(IPV6, issue)] : [];
  return [
    isHarmlessLine(line, mayFail, (words) => isIpv6Command({ words, target: null }))
      ? issueIn(IPV6, issue)
      : issue,
  ];
}

/** The variables that the tools give to commands; interfaces(5). ifupdown2 has no `IF_` ones there (addons/usercmds.py). */
function expand({ draft }: Boot, iface: Interface, line: string): string {
  return line.replace(
    /\$(?:(IFACE|IF_[A-Z]{1,12})\b|\{(IFACE|IF_[A-Z]{1,12})\})/g,
    (all, bare?: string, braced?: string) => {
      const name = bare ?? braced ?? "";
      if (name === "IFACE") return iface.name.text;
      // ifupdown rewrites the address and the netmask before it hands them on.
      const isKept =
        draft.flavour === "ifupdown" && ["IF_GATEWAY", "IF_MTU", "IF_METRIC", "IF_ADDRESS"].includes(name);
      const text = isKept ? optionOf(iface.options, name.slice(3).toLowerCase())?.value.text : undefined;
      return /^([\d.]{1,15})(?:\/\d+)?$/.exec(text ?? "")?.[1] ?? all;
    },
  );
}

const GUARD =
  /^(?:(?:\[|test) -[de] \/sys\/class\/net\/([\w.-]+)(?: \])?|ip link show (?:dev )?([\w.-]+)(?: 2?> ?(?:\/dev\/null|&1))*) \|\| ([^;|]*)$/;

/** `[ -d /sys/class/net/br0 ] || brctl addbr br0` makes a link unless an earlier line has. */
function withoutGuard({ made }: Boot, line: string): string {
  const [, path, shown, rest = ""] = GUARD.exec(line) ?? [];
  const link = path ?? shown ?? "";
  const makesIt = /\b(?:addbr|add)\b/.test(rest) && rest.split(" ").includes(link) && !rest.includes("&");
  return link === "" || !makesIt ? line : made.has(link) ? "true" : rest;
}

/** Whether the line writes firewall rules. ifupdown2 continues after a failed command, and so does a line if `;` follows the command. */
function writeRules({ draft }: Boot, line: string, { value }: InterfaceOption): boolean {
  draft.rules.push(...findUnreadIpv6(line, value.source));
  if (!isRuleScript(line)) return false;
  const own = forBothFamilies((family) => {
    const read: RuleDraft = { rules: [], issues: [] };
    readRuleScript(read, { text: line, family, sourceOf: () => value.source, open: draft.open });
    return read;
  });
  draft.issues.push(...own.issues);
  const goesOn = (draft.flavour === "ifupdown2" || line.includes(";")) && !/&&|-restore/.test(line);
  for (const rule of own.rules) draft.rules.push(goesOn ? { ...rule, isTolerated: true } : rule);
  return true;
}

function runCommand(boot: Boot, unit: string, option: InterfaceOption, command: ShellCommand): Issue | null {
  const { source } = option.value;
  const quoted = command.words.map((word) => `'${word.replaceAll("'", " ")}'`).join(" ");
  if (writeRules(boot, command.isTolerated ? `${quoted} || true` : quoted, option)) return null;
  if (startsOther(boot, command, source)) return null;
  if (makesMesh(boot, command, { unit, source })) return null;
  const read = readCommand(command, { draft: boot.draft, source });
  if (!read.ok) return issueIn(isIpv6Command(command) ? IPV6 : IPV4, say.command(option, read.error));
  const makesLink = read.value.some(({ kind }) => kind === "link-add");
  const early = makesLink ? null : checkTooEarly(boot, command, source);
  if (early !== null) return issueIn(isIpv6Command(command) ? IPV6 : IPV4, early);
  addOperations(boot, read.value, { unit, source, isTolerated: command.isTolerated });
  return null;
}

function addOperations(boot: Boot, operations: readonly Operation[], place: StepPlace): void {
  for (const operation of operations) {
    // Ports start down, and the boot would reject this operation for a port that is not in the wiring.
    if (operation.kind === "link-down" && !boot.ups.has(operation.link)) continue;
    remember(boot, operation);
    addStep(boot.draft, withSource(operation, place.source), place);
  }
}

/** A command fails if it names a link that its stanza creates only after the `pre-up` lines. */
function checkTooEarly(
  { open, made, plans, draft }: Boot,
  command: ShellCommand,
  source: Source,
): Issue | null {
  const { words, isTolerated } = command;
  const link = words.find(
    (word) => open.has(word) && !made.has(word) && (plans.get(word)?.type ?? null) !== null,
  );
  if (link === undefined || isHarmlessCommand(words)) return null;
  const goesOn = isTolerated || draft.flavour === "ifupdown2";
  return { ...say.earlyCommand(source, link), severity: goesOn ? "warning" : "error" };
}

/** Whether the command brings up another interface or a DHCP client. A second `ifup` of ifupdown2 fails on the lock of the first. */
function startsOther(boot: Boot, { words }: ShellCommand, source: Source): boolean {
  const [path = "", name = "", more] = words.filter(
    (word, index) => !/^-(?:v|q|4|6|P|N|nw|b|[pl]f)$/.test(word) && !/^-[pl]f$/.test(words[index - 1] ?? ""),
  );
  const program = baseName(path);
  if (more !== undefined || !/^\w[\w.:-]*$/.test(name)) return false;
  if (program === "dhclient" || program === "dhcpcd") {
    boot.draft.dynamicLinks.push({
      link: linkName(name),
      protocol: words.includes("-6") ? "dhcpv6" : "dhcp",
      source,
    });
    return true;
  }
  const iface = boot.interfaces.byName.get(name);
  if (program !== "ifup" || iface === undefined || boot.draft.flavour === "ifupdown2") return false;
  if (!boot.open.has(name)) boot.bringUp(iface);
  return true;
}

/** `batctl if add LINK` makes `bat0` with its first link; batctl(8). */
function makesMesh(boot: Boot, { words }: ShellCommand, place: StepPlace): boolean {
  const line = [baseName(words[0] ?? ""), ...words.slice(1)].join(" ");
  const match = /^batctl (?:(?:-m|meshif) (\w[\w.-]{0,14}) )?(?:if|interface) add /.exec(line);
  const name = linkName(match?.[1] ?? "bat0");
  if (match === null || boot.made.has(name)) return match !== null;
  boot.made.add(name);
  const link = build.link({ name, type: { kind: "other", name: "batadv" }, source: place.source });
  addStep(boot.draft, { kind: "link-add", link }, place);
  return true;
}

function remember(boot: Boot, operation: Operation): void {
  if (operation.kind === "link-add") boot.made.add(operation.link.name);
  if (operation.kind === "link-up") boot.ups.add(operation.link);
  if (operation.kind === "link-down") boot.ups.delete(operation.link);
  if (operation.kind === "link-mtu") boot.mtus.set(operation.link, operation.mtu);
}

/** The records of an operation carry the line they come from. */
function withSource(operation: Operation, source: Source): Operation {
  switch (operation.kind) {
    case "ipv6":
      return inFamily(withSource(operation.operation, source), IPV6);
    case "address-add":
      return { ...operation, address: { ...operation.address, source } };
    case "route-add":
    case "route-append":
    case "route-replace":
      return { ...operation, route: { ...operation.route, source: operation.route.source ?? source } };
    case "link-add":
      return { ...operation, link: { ...operation.link, source } };
    default:
      return operation;
  }
}
