import { type HostId, networkOf, type Snapshot } from "#model/index.js";
import { contains, parseIp } from "#model/ip/index.js";
import type { RenewalAnswer, RenewalQuestion } from "./ask-answers.js";

/** The kinds of names that only a gate takes. Most are those that a plan has for the same loss. */
const KINDS = [
  ...["dns-record", "search-domain", "local-names", "dhcp-client", "dhcp-server", "dhcp-router", "dhcp-dns"],
  ...["advertisements", "advertised-prefix", "unasked", "untracked", "lowered-mtu"],
];

/** Whether `--accept` takes this name for a gate, although pre-flight does not know it. */
export function isOfRenewals(name: string): boolean {
  return KINDS.some((kind) => name.startsWith(`${kind}:`));
}

/**
 * The name that accepts any answer to a question.
 *
 * @accept `dns-record:NAME`: A gate finds that this name no longer resolves.
 * @accept `dhcp-client:HOST:INTERFACE`: A gate finds that the host's lease would be lost.
 * @accept `advertisements:HOST:INTERFACE`: A gate finds that the host's router advertisements would be lost.
 */
export function waiverOf(host: HostId, question: RenewalQuestion): string {
  if (question.kind === "name") return `dns-record:${question.name}`;
  return `${question.kind === "routers" ? "advertisements" : "dhcp-client"}:${host}:${question.link}`;
}

/** A host that asks. */
interface Asker {
  readonly host: HostId;
  readonly search: readonly string[];
  /** Who serves the link that the question is about, from {@link listServing}. */
  readonly serving: readonly string[];
}

/** Whether that name is accepted, or one for all clients of its server, or for all names in a domain. */
export function isWaived(
  accepted: readonly string[],
  { host, search, serving }: Asker,
  question: RenewalQuestion,
): boolean {
  if (accepted.includes(waiverOf(host, question))) return true;
  if (question.kind === "routers") return false;
  if (question.kind !== "name") return serving.some((each) => accepted.includes(`dhcp-server:${each}`));
  const { name } = question;
  const ofDomains = search.flatMap((domain) => [
    `dns-record:${name}.${domain}`,
    ...(name.includes(".") ? [] : [`search-domain:${domain}`]),
  ]);
  return [...ofDomains, `local-names:${host}`].some((each) => accepted.includes(each));
}

/** The interfaces that may serve a link, as `HOST:LINK`: those in the subnet of its addresses, and those that have answered from afar. */
export function listServing(
  { before, after }: Readonly<Record<"before" | "after", Snapshot>>,
  { question, options }: RenewalAnswer,
): readonly string[] {
  if (question.kind === "name") return [];
  const given =
    question.kind === "routers" ? options.flatMap(({ prefixes }) => prefixes) : [question.address];
  const own = given.flatMap((text) => parseIp(text.replace(/\/.*/, "")) ?? []);
  const senders = options.flatMap(({ from }) => parseIp(from) ?? []);
  return [...before.hosts.values(), ...after.hosts.values()].flatMap(({ id, addresses, ipv6 }) =>
    [...addresses, ...(ipv6?.addresses ?? [])]
      .filter((address) => senders.includes(address.ip) || own.some((ip) => contains(networkOf(address), ip)))
      .map(({ link }) => `${id}:${link}`),
  );
}
