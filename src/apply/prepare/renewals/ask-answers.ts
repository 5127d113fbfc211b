import { HostClient } from "#apply/engine/index.js";
import { distinctBy, err, type HostId, ok, type Result } from "#model/index.js";
import { formatIp, parseIp } from "#model/ip/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { parseAdvertisement, parseDhcp, parseLease, type ServedOptions } from "./parse-options.js";

/** Something that a host asks for. `offer` is the DHCPDISCOVER of its next boot, and `inform` stands for a renewal. */
export type RenewalQuestion =
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "offer"; readonly link: string; readonly address: string }
  | { readonly kind: "inform"; readonly link: string; readonly address: string; readonly server?: string }
  | { readonly kind: "routers"; readonly link: string; readonly awaited: readonly string[] };

/** A question and what came back, which may be nothing. */
export interface RenewalAnswer {
  readonly question: RenewalQuestion;
  /** The host has no tool for it. */
  readonly isUnsent: boolean;
  /** For a name. */
  readonly addresses: readonly string[];
  /** For the others: one for each server. */
  readonly options: readonly ServedOptions[];
}

/** Why a host has not asked. */
export interface Unasked {
  readonly why: string;
  /** Its host program does not know these questions. */
  readonly isRefused: boolean;
}

/** A second DHCP client gets 20 s. */
const QUESTIONS_MS = 30_000;

/** Asks all at once. The host program sends them, because that needs root, and the narrow sudo rule allows nothing else. */
export async function askAnswers(
  { reach, hostProgram }: Pick<OpenedHosts, "reach" | "hostProgram">,
  host: HostId,
  questions: readonly RenewalQuestion[],
): Promise<Result<readonly RenewalAnswer[], Unasked>> {
  if (questions.length === 0) return ok([]);
  const client = new HostClient({ reach, hostProgram, host, requestTimeoutMs: QUESTIONS_MS });
  const reply = await client.look(["ask", ...new Set(questions.map(wordOf))]);
  await client.renew();
  if (reply.kind !== "done")
    return err({ why: reply.why.replace(/\.$/, ""), isRefused: reply.kind === "refused" });
  const lines = reply.value.split("\n");
  return ok(
    questions.map((question) => {
      const start = `${wordOf(question)} `;
      return parseAnswer(
        question,
        lines.flatMap((line) => (line.startsWith(start) ? line.slice(start.length) : [])),
      );
    }),
  );
}

function wordOf(question: RenewalQuestion): string {
  switch (question.kind) {
    case "name":
      return `name,${question.name}`;
    case "offer":
      return `offer,${question.link},${question.address}`;
    case "inform":
      return ["inform", question.link, question.address, question.server ?? []].flat().join();
    case "routers":
      return ["routers", question.link, ...question.awaited].join();
  }
}

function parseAnswer(question: RenewalQuestion, lines: readonly string[]): RenewalAnswer {
  const parse = question.kind === "routers" ? parseAdvertisement : parseDhcp;
  const packets = lines.flatMap((line) => {
    const [, sender = "", hex] = /^([\da-f.:]+) ([\da-f]+)$/.exec(line) ?? [];
    return (hex !== undefined && parse(sender, Buffer.from(hex, "hex"))) || [];
  });
  const lease = parseLease(lines.flatMap((line) => /^lease (.*)/.exec(line)?.[1] ?? []));
  return {
    question,
    isUnsent: lines.includes("unsent"),
    addresses: lines.flatMap((line) => parseIp(line) ?? []).map(formatIp),
    options: distinctBy(lease === null ? packets : [lease], (each) => JSON.stringify(each)),
  };
}
