import type { HostId } from "#model/index.js";
import type { RenewalQuestion } from "./ask-answers.js";

/** The kinds of names that these gates and the tracking of connections take. Most are those that a plan has for the same loss. */
const KINDS = [
  ...["dns-record", "search-domain", "local-names", "dhcp-client", "dhcp-server", "dhcp-router", "dhcp-dns"],
  ...["advertisements", "advertised-prefix", "unasked", "untracked"],
];

/** Whether `--accept` takes this name for a gate, although pre-flight does not know it. */
export function isOfRenewals(name: string): boolean {
  return KINDS.some((kind) => name.startsWith(`${kind}:`));
}

/** The name that accepts any answer to a question. */
export function waiverOf(host: HostId, question: RenewalQuestion): string {
  if (question.kind === "name") return `dns-record:${question.name}`;
  return `${question.kind === "routers" ? "advertisements" : "dhcp-client"}:${host}:${question.link}`;
}

/** Whether that name is accepted, or one for all clients of a server, or for all names in a domain. */
export function isWaived(
  accepted: readonly string[],
  { host, search }: { readonly host: HostId; readonly search: readonly string[] },
  question: RenewalQuestion,
): boolean {
  if (accepted.includes(waiverOf(host, question))) return true;
  if (question.kind === "routers") return false;
  if (question.kind !== "name") return accepted.some((name) => name.startsWith("dhcp-server:"));
  const { name } = question;
  const ofDomains = search.flatMap((domain) => [
    `dns-record:${name}.${domain}`,
    ...(name.includes(".") ? [] : [`search-domain:${domain}`]),
  ]);
  return [...ofDomains, `local-names:${host}`].some((each) => accepted.includes(each));
}
