import { formatIp, type Ip } from "#model/ip/index.js";
import { type Evidence, logged } from "../paste/evidence.js";
import { behind } from "../paste/words.js";
import type { Suspicion } from "./rule.js";

/** A link that may be capturing the packets for an address that its host cannot reach. */
interface Taken {
  readonly host: string;
  readonly link: string | undefined;
  readonly ip: Ip;
}

/** A finding that `ip route get` can confirm. Adds the address to that command, and its output if the paste contains it. */
export function withLookup(finding: Suspicion, evidence: Evidence, { host, link, ip }: Taken): Suspicion {
  const address = formatIp(ip);
  const command = `ip route get ${address}`;
  const answer = logged(evidence, /^[\d.]+ .*\bdev /).findLast(
    ({ text, piece }) =>
      piece.host === host && / g(?:et)? /.test(piece.command) && text.startsWith(`${address} `),
  );
  if (answer === undefined || behind("dev", answer.text) !== link) return { ...finding, command };
  return {
    ...finding,
    command: answer.piece.command,
    lines: [...finding.lines, answer],
    against: `The packets do not get that far: \`${command}\` shows \`${link}\`.`,
  };
}
