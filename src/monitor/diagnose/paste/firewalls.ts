import type { Line, Piece } from "./pieces.js";

const PROGRAM = /firewalld|firewall-cmd|\bufw\b/i;
/** The lines of `ufw status`, which does not print its own name. */
export const UFW_STATUS = /^Status: active$|^\S.* ALLOW (?:IN )?(?:Anywhere|[\d.]{7})/;
/** `systemctl status` has the words `Active` and `enabled` for a stopped unit too. */
const STOPPED =
  /\b(?:inactive|stopped|not running)\b|^Loaded: |^Active: (?!active)|(?:firewalld|ufw)\W+(?:is )?disabled/i;
const RUNS = /(?<!in|not )\b(?:active|running|enabled|is on)\b|^(?:ports|services|interfaces):|\bALLOW\b/i;
const REFUSES =
  /^(?::INPUT|-P INPUT) DROP|-A INPUT -j (?:DROP|REJECT)|Chain INPUT \(policy DROP|hook input .*policy drop|nixos-fw-(?:log-)?refuse|icmp-host-prohibited|reject with icmpx? (?:type )?admin-prohibited|firewall\.enable = true/;

/** The lines showing that a host has a default-deny firewall. */
export function parseFirewalls({ command, lines }: Piece): readonly Line[] {
  const isAsked = PROGRAM.test(command);
  const runs = (text: string): boolean =>
    (isAsked || PROGRAM.test(text)) && RUNS.test(text) && !STOPPED.test(text);
  return lines.filter(({ text }) => runs(text) || UFW_STATUS.test(text) || REFUSES.test(text));
}

/** A packet that a firewall refused and logged. */
export interface DropFact {
  readonly line: Line;
  readonly from: string;
  readonly to: string;
  /** The incoming link. */
  readonly link: string;
  /** The outgoing link; empty if the packet was for the host itself. */
  readonly onward: string;
  readonly protocol: string;
  readonly port: string;
}

/** Reads netfilter's log lines whose prefix says that the packet was refused. */
export function parseDrops({ lines }: Piece): readonly DropFact[] {
  return lines
    .filter(({ text }) => /(?:block|drop|reject|refuse|den[iy]).{0,30}IN=/i.test(text))
    .map((line) => {
      const [from = "", to = "", link = "", onward = "", protocol = "", port = ""] = FIELDS.map(
        (field) => field.exec(line.text)?.[1],
      );
      return { line, from, to, link, onward, protocol, port };
    });
}

const FIELDS = ["SRC", "DST", "IN", "OUT", "PROTO", "DPT"].map(
  (name) => new RegExp(`(?<!PHYS)${name}=(\\S*)`),
);
