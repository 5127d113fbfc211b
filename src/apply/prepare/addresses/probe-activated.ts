import { askHost, inParallel, TOOL_PATH } from "#hosts/probe/index.js";
import { hostId, linkName } from "#model/index.js";
import { contains, formatIp, parseCidr, prefix } from "#model/ip/index.js";
import type { GuardedStep } from "#plan/file/index.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { askOwners, describeOwner, nameOfConflict, nameOfUnprobed } from "./ask-owners.js";
import type { TakenAddress } from "./list-new-addresses.js";

const SCRIPT = `${TOOL_PATH}\nip -o link show; ip -o -4 addr show`;
const QUESTION_MS = 20_000;

/**
 * A clause for each new address of these guarded steps that another machine has too, or that was never probed. Only their activation shows which interface gets an
 * address, and that may be a new one. A host that does not answer fails its gate anyway.
 */
export async function probeActivated(
  { sessionOf, reach, hostProgram }: OpenedHosts,
  steps: readonly GuardedStep[],
  accepted: readonly string[],
): Promise<readonly string[]> {
  const adding = steps.filter(({ addresses }) => addresses?.added.some((cidr) => !cidr.includes(":")));
  const held = await inParallel(adding, 32, async (step) => {
    const answer = await askHost(sessionOf, hostId(step.host), {
      script: SCRIPT,
      words: [],
      timeoutMs: QUESTION_MS,
    });
    return answer.ok ? locate(step, answer.value.stdout) : [];
  });
  const asked = held.flat().filter(({ ip }) => !accepted.includes(nameOfConflict(ip)));
  const outcomes = await askOwners({ reach, hostProgram, requestTimeoutMs: QUESTION_MS }, asked);
  const inNewSubnets = new Set<TakenAddress>(asked.filter(({ isInNewSubnet }) => isInNewSubnet));
  return outcomes.flatMap((outcome) => {
    const { host, ip } = outcome.address;
    if (outcome.kind === "taken")
      return `${describeOwner(outcome)}. Choose another address, or add \`--accept ${nameOfConflict(ip)}\``;
    // In a subnet that the host had, the probe of pre-flight has reached the segment.
    if (outcome.kind !== "unprobed" || !inNewSubnets.has(outcome.address)) return [];
    return accepted.includes(nameOfUnprobed(ip))
      ? []
      : `\`${host}\` cannot check whether another machine has \`${formatIp(ip)}\`: ${outcome.why}. Fix that, or add \`--accept ${nameOfUnprobed(ip)}\``;
  });
}

/** The host's other NICs on the segment answer too. An address that only gets another prefix length is not new. */
function locate(
  { host, addresses }: GuardedStep,
  stdout: string,
): readonly (TakenAddress & { readonly isInNewSubnet: boolean })[] {
  const expected = [...stdout.matchAll(/link\/ether (\S+)/g)].flatMap(([, mac]) => mac ?? []);
  const withArp = [...stdout.matchAll(/^\d+: ([^\s:@]+)\S*: <(?![^>]*(?:NOARP|LOOPBACK))/gm)].map(
    ([, name]) => name,
  );
  const held = [...stdout.matchAll(/^\d+: (\S+)\s+inet (([\d.]+)\/\d+)/gm)];
  const subnets = [
    ...held.flatMap(([, , text = ""]) => (addresses?.added.includes(text) ? [] : text)),
    ...(addresses?.removed ?? []),
  ].flatMap((text) => parseCidr(text) ?? []);
  return held.flatMap(([, name = "", text = "", bare]) => {
    const cidr = parseCidr(text);
    const isNew =
      addresses?.added.includes(text) && !addresses.removed.some((old) => old.startsWith(`${bare}/`));
    if (cidr === null || !isNew || !withArp.includes(name)) return [];
    const link = linkName(name);
    const { address: ip, length } = cidr;
    const isInNewSubnet = !subnets.some((old) => contains(prefix(old.address, old.length), ip));
    return { host: hostId(host), ip, length, link, askOn: [link], expected, isInNewSubnet };
  });
}
