import { CHAT, SYSLOG } from "./rows.js";

/** A shell prompt with its command, or a heading. */
export interface Prompt {
  /** The host that it names, possibly with a remark in parentheses. */
  readonly label: string | undefined;
  readonly command: string;
  /** It has no name, and is not a plain `$` or `#` that people write to continue on the same host. */
  readonly isOtherShell?: boolean;
  /** The line above is part of the prompt. */
  readonly hasTwoLines?: boolean;
}

const PROGRAM =
  /^(?:sudo|ip|ifconfig|route|arp(?:ing)?|bridge|ping6?|trace(?:route|path)|tcpdump|journalctl|dmesg|kubectl|sysctl|cat|ip6?tables\S*|nft|ethtool|conntrack|nmcli|networkctl|systemctl|ufw|firewall-cmd|netstat|ssh|ansible|pdsh|clush|pssh)(?: [^,:]*)?$/;
/** What venv, conda, kube-ps1, a clock or a theme puts before the prompt. */
const ADDITIONS = /^(?:(?:\([^()]*\)|\[[^[\]@]*\]|\d\d?:\d\d(?::\d\d)?(?: ?[AP]M)?|[✔✘✗⚡])[ -]?){1,6}/;
/** `user@host`, then a directory, git branch or exit status, as in bash, zsh and fish. `eth0@if5 <UP>` and systemd units do not match. */
const LOGIN =
  /^\[?(?:[\d:]{5,8} )?[\w.\\-]+(?:@[\w.-]+)?@([\w.-]+)(?<!\.service)(?:(?!: \w)[:\] (](?:\([^()]*\)|[^#$%><(]){0,160})?(?:[#$]|(?<! \d+)%|(?<![-=])>) ?(.*)$/;
const POWERSHELL = /^(?:\[(?:[^\]@]+@)?([\w.-]+)\]: )?(?:\(\S+\) )?(?:PS(?: [^>]*)?|[A-Z]:\\[^>]*)> ?(.*)$/;
const OH_MY_ZSH = /^➜ \S+(?: git:\(\S+\))?(?: ✗)?(?: \(.*?\))? ?(.*)$/;
/** starship, pure and powerline themes, and the second line of Kali's prompt. */
const THEME = /^(?:(.{0,160})[❯\ue0b0]|[└╰][─╼ ]*[#$%>➤λ]?) ?(.*)$/;
/** These signs also occur in output, so a known program must follow. */
const SHORT_PROMPT = /^(?:([\w.-]+)(?::\S* ?| [~/]\S* ?)?|[/~]\S* ?)?[#%>] (.*)$/;
const ZSH = /^([a-z][\w.-]*)%(?: (.*))?$/i;
const NAMED_PROMPT = /^([^\s#$][^$]{0,79})?\$ +(\S.*)$/;
/** How themes show the host: Kali, `user@host`, and starship with and without its globe. */
const THEME_HOSTS = [
  /^┌.*[㉿💀]([\w.-]+)\)/u,
  /^(?:[┌╭]\S*? ?|[~/]\S* (?:\S+ )?|# )?[\w.-]+ ?@ ?([\w.-]+)(?<!\.service)(?:$|[\])]| \ue0b0|(?::| | in | MINGW\d+ )[~/])/,
  /🌐 ?([\w.-]+)/u,
  /^[\w.-]+ (?:in|on|at) ([\w.-]+) in (?:[~/…]|\S+(?: on | via |$))/,
];
const THEME_WITHOUT_HOST = /^(?:[┌╭]|(?:\S+ in )?(?:[~/…][^\s:]*(?: (?:via|took) |$)|\S+ on \W))/;

/** Reads a line as a shell prompt. `above` is the previous line, where two-line prompts name the host. */
export function parsePrompt(line: string, above: string): Prompt | null {
  const prompt = parseLine(line);
  if (prompt === null || prompt.label !== undefined || parseLine(above) !== null) return prompt;
  const label = hostOfTheme(above);
  return {
    ...prompt,
    label,
    hasTwoLines: label !== undefined || (prompt.isOtherShell === true && THEME_WITHOUT_HOST.test(above)),
  };
}

function parseLine(line: string): Prompt | null {
  if (SYSLOG.test(line) || CHAT.test(line)) return null;
  const bare = line.replace(ADDITIONS, "");
  const powershell = POWERSHELL.exec(line);
  if (powershell !== null) return { label: powershell[1], command: powershell[2] ?? "", isOtherShell: true };
  const arrow = OH_MY_ZSH.exec(bare);
  if (arrow !== null) return { label: undefined, command: arrow[1] ?? "", isOtherShell: true };
  // `systemctl status` and `lsblk` draw trees with the same corner.
  const theme = /^└─ ?[\w/]/.test(bare) ? null : THEME.exec(bare);
  if (theme !== null)
    return { label: hostOfTheme(theme[1]?.trim() ?? ""), command: theme[2] ?? "", isOtherShell: true };
  return parseClassic(line, bare);
}

function parseClassic(line: string, bare: string): Prompt | null {
  const short = SHORT_PROMPT.exec(bare);
  const found =
    LOGIN.exec(bare) ?? ZSH.exec(bare) ?? (PROGRAM.test(short?.[2] ?? "") ? short : NAMED_PROMPT.exec(line));
  return found === null ? null : { label: hostOfLabel(found[1] ?? ""), command: found[2] ?? "" };
}

function hostOfTheme(line: string): string | undefined {
  const bare = line.replace(ADDITIONS, "");
  return THEME_HOSTS.map((each) => each.exec(bare)?.[1]).find((name) => name !== undefined);
}

/** Drops additions and the directory. A shell's name, as in `bash-5.2$`, is not a host. */
function hostOfLabel(label: string): string | undefined {
  const name = label
    .replace(/^\[([a-z][\w.-]*)(?:[: ]\S+)?\] ?$/i, "$1")
    .replace(ADDITIONS, "")
    .replace(/(?:^|[: ])[~/].*|(?<=^[\w.-]+):\S+ \w+$/, "")
    .trim();
  return /^(?:-?(?:ba|z)?sh-[\d.]+|nix-shell|)$/.test(name) ? undefined : name;
}

/** Whether a command is one whose output people paste about a network. */
export function isKnownCommand(command: string): boolean {
  return PROGRAM.test(command.split(" ", 1).join());
}

/** Whether an installer gives this name to every host. */
export function isDefaultHostname(name: string): boolean {
  return /^(?:localhost(?:\.localdomain)?|ubuntu|debian|fedora|nixos|kali|raspberrypi|vagrant|archlinux|alpine)$/.test(
    name,
  );
}

/** The start of a line that `ip`, `ping` or a similar tool prints. */
export const TOOL_OUTPUT =
  /^(?:\d+: (?:\S+ <|\S+ inet |from )|\S+ (?:UP|DOWN|UNKNOWN)\b|(?:default|[\d./]{7,}) (?:via|dev) |inet |net\.\S+ = |\S+: flags=|PING |Kernel IP |-[AP] [A-Z]|\[\{")/;

const FRAMED = /^(?:={2,}>?|-{2,}|#{2,}|\*{2,}) ?([^=#*<\s-][^=#*<]{0,99}?):? ?(?:<?={2,}|-{2,}|#+|\*{2,})?$/;
const UNFRAMED = /^(?:# (.{1,80}?):?|(.{1,80}):|\[(\S{1,80})\])$/;
const TITLE =
  /^(?:(?:host|node|server|on|from):? )?(?:\w+@)?(\w[\w.-]*?)(?:\.(?:txt|log|out)|\/\S+)?( \(.*\))?(?::? (?:[-|] )?(.+))?$/i;
/** Headings of issue templates and scripts, interface names and file names. */
const NO_HOST =
  /^(?:(?:route|routing|rule|addr|address|interface|link|neigh(?:bou?r)?|log|journal|output|result|config(?:uration)?|detail|note|step|symptom|version|node|pod|service|error|test|example|command|sysctl|socket|port|vlan|workaround|solution|question)(?:e?s)?|network(?:ing)?|environment|description|summary|problem|context|setup|status|before|after|expected|actual|good|bad|working|broken|update|edit|begin|end|snip|cut|more|truncated|omitted|reboot|ip|arp|fdb|mtu|nftables|kernel|uptime|hostname|date|netplan|flannel|calico|cilium|cni|kubernetes|kubelet|stdout|stderr|ipv[46]|k[38]s|rke2|\d+|(?:eth|en[ops]|wg|br|vmbr|vlan|bond|cni|flannel\.)\d\S*|.*\.(?:conf|ya?ml|json|network|nix))$/i;
/** In lower case, these are common hostnames. */
const TOPIC = /^(?:Firewall|FIREWALL|DNS|DHCP|NAT|Docker|DOCKER|System|SYSTEM)$/;
/** `Node 1` is one name. */
const SPACED_NAME = /^((?:on )?(?:host|node|server|master|worker|agent|vm)) (\d+)(?![\w.@-])/i;

/** Whether a heading or a line prefix can be a host, rather than a topic or an interface. */
export function mayBeHost(name: string): boolean {
  return !NO_HOST.test(name) && !TOPIC.test(name);
}

/** Reads a line such as `=== n1 ===` or `### n1: ip route`. A form that could be prose or a comment counts only if output follows. */
export function parseHeading(line: string, below: string): Prompt | null {
  const framed = FRAMED.exec(line)?.[1];
  const title = (framed ?? UNFRAMED.exec(line)?.slice(1).join(""))?.replaceAll("`", "");
  if (title === undefined) return null;
  const isBeforeOutput = TOOL_OUTPUT.test(below) || parseLine(below) !== null;
  if (PROGRAM.test(title))
    return framed !== undefined && isBeforeOutput ? { label: undefined, command: title } : null;
  const heading = parseTitle(title);
  const isNumbered = /^\S*\d/.test(heading?.label ?? "");
  if (framed === undefined) return isNumbered && isBeforeOutput && heading?.command === "" ? heading : null;
  return isNumbered || isBeforeOutput || /^(?:==.*==|--.*--)$/.test(line) ? heading : null;
}

function parseTitle(title: string): Prompt | null {
  const [, name, remark = "", command = ""] = TITLE.exec(title.replace(SPACED_NAME, "$1-$2")) ?? [];
  const isCommand = PROGRAM.test(command) && command !== "ping statistics";
  return name === undefined || !mayBeHost(name) || (command !== "" && !isCommand)
    ? null
    : { label: name + remark, command };
}

/** The letters are those of the options that take a value: ssh(1). Options may stand behind the host too. */
const OPTIONS =
  /(?: -[46AaCfGgKkMNnqsTtVvXxYy]*(?:[BbcDEeFIiJLlmOoPpQRSWw] ?(?:[^ '"]|'[^']*'|"[^"]*")+)?| --)*/.source;
const SSH = new RegExp(
  `^(?:sudo )?ssh(?:\\.exe)?${OPTIONS} "?(?:ssh://)?(?:[^ @]+@)?([\\w$][\\w.$\\{}-]*)"?(?::\\d+)?${OPTIONS}(?: ['"]?([^-].*?)['"]?)?$`,
);

/** The host and remote command of an `ssh` call. The command is empty for an interactive login. */
export function parseSsh(command: string): { readonly host: string; readonly command: string } | null {
  const [, host, remote = ""] = SSH.exec(command) ?? [];
  return host === undefined ? null : { host, command: remote };
}
