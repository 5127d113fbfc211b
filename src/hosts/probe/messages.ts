/** What a host has to say of one address, in words that stand behind a colon. */
export const say = {
  noReply: "no reply",
  heard: (from: string, words: string): string => `\`${from}\` says ${words.trim()}`,
  notSent: (words: string): string => `not sent: ${words.trim()}`,
  otherAddress: (from: string): string => `the reply came from \`${from}\``,
  tableFull:
    "the host's neighbour table is full: raise `net.ipv4.neigh.default.gc_thresh3` there above the number of addresses on its segments",
  refused: "the connection was refused",
  noPing: "the host has neither fping nor ping",
  noConnector: "the host has neither bash nor nc",
  noSize: "the host's ping cannot send a packet that must not be cut",
  noLine: "the host gave no line for this address",
  otherScript: "the host's answer is none of the ping script",
  otherConnector: "the host's answer is none of the script for TCP ports",
  pingEnded: (code: number, words: string): string =>
    `ping ended with ${code}: ${words.trim() || "no words"}`,
  connectorEnded: (code: number, words: string): string =>
    `nc ended with ${code}: ${words.trim() || "no words"}`,
} as const;
