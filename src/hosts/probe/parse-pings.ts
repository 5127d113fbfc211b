import { say } from "./messages.js";
import type { PairReading } from "./pair-reading.js";
import { NO_SIZE } from "./ping-script.js";

type Entries = readonly (readonly [address: string, PairReading])[];

const DELIVERED: PairReading = { kind: "delivered" };

const FPING_LINE = /^([\da-f:][\da-f.:]*)\s+: (-|[\d.]+)(?:\s|$)/;
/** `ICMP Host Unreachable from 10.0.0.9 for ICMP Echo sent to 10.0.0.2`; a redirect is a hint to the sender and no reason. */
const FPING_SAYS = /^ICMP (?!Redirect)(.+) from (\S+) for ICMP Echo sent to ([\da-f:][\da-f.:]*)/;
/** `10.0.0.2: error while sending ping: No buffer space available` (fping.c, send_ping) */
const FPING_FAILS = /^([\da-f:][\da-f.:]*): error while sending ping: (.+)$/;
const PING_LINE = /^([\da-f:][\da-f.:]*) (\d+) ?(.*)$/;

/**
 * What ping(8) prints if the packet was sent or the kernel refused to send it (no route, an `unreachable`, `blackhole` or `prohibit`
 * route, a firewall). That is a measured loss. Anything else means that ping could not run.
 */
const ASKED = /\bpackets? transmitted\b|\b(?:connect|sendto|sendmsg): |\bping broadcast\b/;

/** The kernel keeps at most gc_thresh3 neighbours (arp(7)). A packet to a further one is not sent, even if the path works. */
const TABLE_FULL = /\bNo buffer space available\b/;

/** A reply line, which identifies the sender. It includes a name if ping resolves names: `64 bytes from b.lan (10.0.0.2): icmp_seq=1`. */
const REPLY = /\bbytes from (?:\S+ \()?([\da-f:][\da-f.:]*)\)?: (?:icmp_)?seq=/;
/** An ICMP error as iputils prints it: `From 10.0.0.9 icmp_seq=1 Time to live exceeded`. A redirect has a colon after the address. */
const PING_SAYS = /\bFrom ([\da-f:.]*[\da-f]) icmp_seq=\d+ (.+?)(?= {2}|$)/;
const KERNEL_SAYS = /\b(?:connect|sendto|sendmsg|local error): (.+?)(?= {2}|$)/;

/**
 * Parses the output of one host's ping script, for these addresses only. Never throws. An address without its own line was not
 * measured, and a reply from a different address does not count. If an address was pinged twice, one reply is enough.
 *
 * @example parsePings("by-fping\n10.0.0.1 : 0.05\n10.0.0.2 : -\n", ["10.0.0.1"]) // 10.0.0.1 delivered
 */
export function parsePings(stdout: string, addresses: readonly string[]): ReadonlyMap<string, PairReading> {
  const [head = "", ...lines] = stdout.split("\n");
  const all = readLines(head.trim(), lines);
  const said = new Map([...all, ...all.filter(([, { kind }]) => kind === "delivered")]);
  const otherwise: PairReading = { kind: "not-measured", why: whySilent(head.trim()) };
  return new Map(addresses.map((address) => [address, said.get(address) ?? otherwise]));
}

function readLines(head: string, lines: readonly string[]): Entries {
  switch (head) {
    case "by-fping":
      return readFping(lines);
    case "by-ping":
      return lines.flatMap(readPingLine);
    default:
      return [];
  }
}

function readFping(lines: readonly string[]): Entries {
  const reasons = new Map(lines.flatMap(readFpingReason));
  return lines.flatMap((line) => {
    const [, address, time] = FPING_LINE.exec(line) ?? [];
    if (address === undefined) return [];
    return [[address, time === "-" ? (reasons.get(address) ?? lost()) : DELIVERED] as const];
  });
}

/** Why an address will not reply, if the line gives a reason. */
function readFpingReason(line: string): Entries {
  const [, words, from, to] = FPING_SAYS.exec(line) ?? [];
  if (words !== undefined && from !== undefined && to !== undefined)
    return [[to, lostWithError(from, words)]];
  const [, target, problem = ""] = FPING_FAILS.exec(line) ?? [];
  return target !== undefined && TABLE_FULL.test(problem)
    ? [[target, { kind: "not-measured", why: say.tableFull }]]
    : [];
}

function readPingLine(line: string): Entries {
  const match = PING_LINE.exec(line);
  if (match === null) return [];
  const [, address = "", code = "", words = ""] = match;
  return [[address, readPing(address, Number(code), words)]];
}

function readPing(address: string, code: number, words: string): PairReading {
  const from = REPLY.exec(words)?.[1];
  if (code === 0 && from === address) return DELIVERED;
  if (from !== undefined && from !== address) return lost(say.otherAddress(from));
  if (words.trim() === NO_SIZE) return { kind: "not-measured", why: say.noSize };
  if (TABLE_FULL.test(words)) return { kind: "not-measured", why: say.tableFull };
  if (code !== 0 && ASKED.test(words) && !/\bsocket: /.test(words)) return readLoss(words);
  return { kind: "not-measured", why: say.pingEnded(code, words) };
}

function readLoss(words: string): PairReading {
  const [, from, said] = PING_SAYS.exec(words) ?? [];
  if (from !== undefined && said !== undefined) return lostWithError(from, said);
  const [, kernel] = KERNEL_SAYS.exec(words) ?? [];
  return kernel === undefined ? lost() : lost(say.notSent(kernel));
}

function lostWithError(from: string, words: string): PairReading {
  return { kind: "lost", why: say.heard(from, words), icmpError: words.trim() };
}

function lost(why: string = say.noReply): PairReading {
  return { kind: "lost", why };
}

function whySilent(head: string): string {
  switch (head) {
    case "by-nothing":
      return say.noPing;
    case "by-fping":
    case "by-ping":
      return say.noLine;
    default:
      return say.otherScript;
  }
}
