import { parseLinks } from "./links.js";
import { isWhole, type Piece } from "./pieces.js";

/** Whether a piece has the output of a command, however that was typed. `isQuoted`: the cause that asks for it quotes this piece. */
export function answers(piece: Piece, command: string, isQuoted: boolean): boolean {
  if (piece.isTold) return false;
  if (piece.command === command) return true;
  if (command.startsWith("journalctl ")) return answersFromLog(piece, command, isQuoted);
  if (answersFromListing(piece, command)) return true;
  const desired = command.split(" ");
  if (desired[0] === "sysctl" && desired.slice(1).every((key) => showsKey(piece, key))) return true;
  // A word in capitals is a placeholder. Its value is known to be correct only for output that the cause quotes.
  const fits = (word: string, at: number): boolean =>
    word === desired[at] || (isQuoted && /^[A-Z][A-Z-]+$/.test(desired[at] ?? ""));
  return commandsOf(piece)
    .map((each) => each.split(" "))
    .some((words) => words.length === desired.length && words.every(fits));
}

/** Whether a piece has output of one kind, by its command or, as that is often left out, by its lines. */
export function shows(piece: Piece, kind: keyof typeof OUTPUTS): boolean {
  const [typed, printed] = OUTPUTS[kind];
  return (
    commandsOf(piece).some((each) => typed.test(each)) ||
    (!piece.isTold && piece.lines.some((line) => printed.test(line.printed))) ||
    (/kernel|k3s/.test(kind) && isWholeJournal(piece))
  );
}

const OUTPUTS = {
  ping: [/(?:^|-- )ping/, /\bicmp_seq=|\d packets transmitted/],
  capture: [/\btcpdump\b/, /\bIP6? \S+ > \S+: |\bARP\b.* (?:who-has|is-at) |\d packets captured/],
  kernel: [
    /\bdmesg\b|\bjournalctl\b.* (?:-[a-z]*k[a-z]*\b(?<!-[a-z]*u[a-z]*)|--dmesg)|\bkern\.log/,
    / kernel: |(?:^| )\[(?: ?\d{1,8}\.\d+|\w{3} \w{3} \d\d? [\d:]{8} \d{4})\] (?![\w.-]+ [\w.-]+\[\d)/,
  ],
  k3s: [
    /\bjournalctl\b.*(?:k3s|rke2)|\b(?:k3s|rke2)[\w-]*\.log|\blogs? .*k3s/,
    /\b(?:k3s|rke2)[\w-]*\[\d+\]: |(?:\blevel=\w+ msg=|\b(?:INFO|WARN|ERRO|FATA)\[\S+\] ).*\b(?:k3s|rke2)\b/,
  ],
} as const;

const SPELLINGS = [
  [/^sudo /, ""],
  [/^ip (?:-\S+ )*r\w{0,4} g(?:et?)? /, "ip route get "],
  [/^nmcli d\w*(?: s(?:t\w*)?)?$/, "nmcli device status"],
  [/ -owide\b/, " -o wide"],
  [/^kubectl get no(?:de)? -o/, "kubectl get nodes -o"],
] as const;

/** The commands after one prompt, each in the spelling that `diagnose` uses. */
function commandsOf({ command }: Piece): readonly string[] {
  return command
    .split(/ ?(?:;|&&) ?/)
    .map((typed) => SPELLINGS.reduce((each, [short, long]) => each.replace(short, long), typed));
}

function answersFromLog(piece: Piece, command: string, isQuoted: boolean): boolean {
  if (commandsOf(piece).includes(command) || isWholeJournal(piece)) return true;
  const isLog = /journalctl/.test(piece.command) || piece.lines.some(({ program }) => program !== null);
  // Without a prompt, a line of the kernel that the cause quotes may have lost its time.
  if (command.includes(" -k ")) return shows(piece, "kernel") || (isQuoted && isBareLog(piece));
  return isQuoted && (isLog || shows(piece, "kernel"));
}

function isBareLog(piece: Piece): boolean {
  return piece.command === "" && parseLinks(piece).length === 0;
}

function isWholeJournal(piece: Piece): boolean {
  return commandsOf(piece).some((each) => /^journalctl(?: -[bqxe]+| --no-pager| -o ?\S+)*$/.test(each));
}

const LISTINGS = [
  ["ip address", "address"],
  ["ip -br address", "address"],
  ["ip route", "route"],
  ["ip rule", "rule"],
  ["ip neigh", "neighbour"],
] as const;

function answersFromListing(piece: Piece, command: string): boolean {
  const { lines } = piece;
  const lists = (kind: Parameters<typeof isWhole>[1]): boolean =>
    commandsOf(piece).some((each) => isWhole({ command: each, lines }, kind));
  const has = (pattern: RegExp): boolean => lines.some(({ text }) => pattern.test(text));
  const isBare = piece.command === "";
  if (/^ip (?:-br )?link$/.test(command)) {
    const isListed = isBare || lists("address") || commandsOf(piece).some((each) => ALL_LINKS.test(each));
    return isListed && has(command === "ip link" ? /> mtu \d/ : /^(?:link\/ether|\S+ [A-Z]+ [\da-f:]{17}) /);
  }
  if (command.startsWith("sysctl ")) return lists("sysctl");
  const kind = LISTINGS.find(([name]) => name === command)?.[1];
  if (kind === "address" && isBare) return parseLinks(piece).some(({ cidr }) => cidr !== null);
  return kind !== undefined && lists(kind);
}

const ALL_LINKS = /^ip (?:-\S+ )*l\w*(?: s\w*| list)?(?: ?\| ?grep (?:-i )?mtu)?$/;

function showsKey({ command, lines }: Piece, key: string): boolean {
  return (
    (/\bsysctl /.test(command) && lines.some(({ text }) => text.startsWith(`${key} = `))) ||
    command.split(/[ ;]/).includes(`/proc/sys/${key.replaceAll(".", "/")}`)
  );
}
