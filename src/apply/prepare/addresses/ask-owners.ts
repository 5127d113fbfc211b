import { HostClient, type HostProgram } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { err, groupBy, type HostId, type HostReach, type LinkName, ok, type Result } from "#model/index.js";
import { addressCount, formatIp, hostPart, type Ip, networkPart, offsetIp } from "#model/ip/index.js";
import type { TakenAddress } from "./list-new-addresses.js";

/** The name of the pre-flight check. Skipping it also skips the probes under the rollback timer. */
export const NEW_ADDRESS = "new-address";

/** What `--accept` takes for an address that another machine has, also in `plan`. host/lib/address-owners.sh prints the same. */
export function nameOfConflict(ip: Ip): string {
  return `address-in-use:${formatIp(ip)}`;
}

/** The same for an address that its host cannot probe. */
export function nameOfUnprobed(ip: Ip): string {
  return `unprobed-address:${formatIp(ip)}`;
}

/** How the host program is reached. It sends the probes, because the narrow sudo rule allows nothing else. */
export interface ProbingHosts {
  readonly reach: HostReach;
  readonly hostProgram: HostProgram;
  readonly requestTimeoutMs: number;
}

/** What the probes for one address have shown. */
export type ArpOutcome = { readonly address: TakenAddress } & (
  | { readonly kind: "free" }
  | { readonly kind: "taken" | "proxied"; readonly mac: string; readonly link: LinkName }
  | { readonly kind: "unprobed"; readonly why: string }
);

/** Probes all addresses from all hosts at once. Only an answer takes a second round, which tells an owner from a proxy. Never throws. */
export async function askOwners(
  hosts: ProbingHosts,
  addresses: readonly TakenAddress[],
): Promise<readonly ArpOutcome[]> {
  const found = await inParallel([...groupBy(addresses, ({ host }) => host)], 64, async ([host, own]) => {
    const asked = own.flatMap(({ ip, askOn }) => askOn.map((link) => wordOf(link, ip)));
    const answers = await whoHas(hosts, host, asked);
    const outcomes = own.map((address) => judge(address, answers));
    const others = outcomes.flatMap(listUnusedWords);
    const more = others.length === 0 ? null : await whoHas(hosts, host, others);
    return outcomes.map((outcome): ArpOutcome => {
      if (outcome.kind !== "taken" || more?.ok !== true) return outcome;
      const same = listUnusedWords(outcome).filter((word) => more.value.get(word) === outcome.mac);
      return same.length >= 2 ? { ...outcome, kind: "proxied" } : outcome;
    });
  });
  return found.flat();
}

/** A sentence without its full stop. */
export function describeOwner({ address, mac, link }: Extract<ArpOutcome, { mac: string }>): string {
  const { host, taker = `\`${host}\`` } = address;
  return `${taker} takes \`${formatIp(address.ip)}\`, but ${mac} answers ARP for it on \`${link}\``;
}

/**
 * Three addresses that probably have no owner, to tell proxy ARP from a conflict. A router with proxy ARP answers for
 * every unused address, so its answer for the new one does not show that anyone has it. If the same MAC address answers
 * for two of these too, it counts as a proxy.
 *
 * They lie far apart in the subnet, so that a machine with several addresses will hardly have two of them. A subnet
 * smaller than a /29 has too few, so they come from the /24 around it.
 */
export function pickUnused({ ip, length }: Pick<TakenAddress, "ip" | "length">): readonly Ip[] {
  const around = length > 29 ? 24 : length;
  const usable = addressCount(around) - 2;
  return [0.29, 0.53, 0.79].map((share) =>
    offsetIp(
      networkPart(ip, around),
      1 + ((hostPart(ip, around) + usable - 1 + Math.ceil(share * usable)) % usable),
    ),
  );
}

function listUnusedWords(outcome: ArpOutcome): readonly string[] {
  return outcome.kind === "taken" ? pickUnused(outcome.address).map((ip) => wordOf(outcome.link, ip)) : [];
}

function wordOf(link: LinkName, ip: Ip): string {
  return `${link},${formatIp(ip)}`;
}

type Answers = Result<ReadonlyMap<string, string>, string>;

async function whoHas(hosts: ProbingHosts, host: HostId, words: readonly string[]): Promise<Answers> {
  const client = new HostClient({ ...hosts, host });
  const reply = await client.look(["who-has", ...new Set(words)]);
  await client.renew();
  if (reply.kind !== "done") return err(reply.why);
  const lines = reply.value.split("\n").map((line) => line.split(" "));
  return ok(new Map(lines.map(([word = "", answer = ""]) => [word, answer])));
}

function judge(address: TakenAddress, answers: Answers): ArpOutcome {
  if (!answers.ok) return { address, kind: "unprobed", why: answers.error.replace(/\.$/, "") };
  const heard = address.askOn.map((link) => ({
    link,
    mac: answers.value.get(wordOf(link, address.ip)) ?? "",
  }));
  const owner = heard.find(({ mac }) => mac.includes(":") && !address.expected.includes(mac));
  if (owner !== undefined) return { address, kind: "taken", ...owner };
  const unsent = heard.find(({ mac }) => mac !== "none" && !mac.includes(":"));
  return unsent === undefined
    ? { address, kind: "free" }
    : {
        address,
        kind: "unprobed",
        why: `no ARP request could be sent on \`${unsent.link}\` without \`arping\` or \`perl\``,
      };
}
