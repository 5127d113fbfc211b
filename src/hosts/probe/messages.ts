import { fewQuoted } from "#model/text/index.js";

/** Messages about a host's result for one address, worded to follow a colon. */
export const say = {
  noReply: "no reply",
  heard: (from: string, words: string): string => `\`${from}\` reports ${words.trim()}`,
  notSent: (words: string): string => `not sent: ${words.trim()}`,
  otherAddress: (from: string): string => `the reply came from \`${from}\``,
  tableFull:
    "the host's ARP table is full: raise `net.ipv4.neigh.default.gc_thresh3` above the number of addresses on its segments",
  refused: "the connection was refused",
  noPing: "the host has neither fping nor ping",
  noConnector: "the host has neither bash nor nc",
  noDnsTool: "the host has neither bash nor a usable nslookup",
  noResolver: "the host has no resolver settings of its own",
  noAddress: (text: string): string => `\`${text}\` is not an IP address`,
  dnsSilent: (servers: readonly string[]): string =>
    servers.length === 0 ? "none is configured" : `no reply from ${fewQuoted(servers)}`,
  noSize: "the host's ping cannot set the don't-fragment bit",
  noLine: "the host returned no result for this address",
  otherScript: "the ping probe returned unexpected output",
  cutShort: "one of its probes was killed",
  otherConnector: "the TCP probe returned unexpected output",
  pingEnded: (code: number, words: string): string => `ping exited ${code}: ${words.trim() || "no output"}`,
  connectorEnded: (code: number, words: string): string =>
    `nc exited ${code}: ${words.trim() || "no output"}`,
} as const;
