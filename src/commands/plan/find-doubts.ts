import { findRuleFaults } from "#edit/firewall/index.js";
import { covers, parseIpCidr } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import { isClusterEvaluated } from "#output/results/index.js";
import { type Caveat, describePin, type LostUse, type PlanFile } from "#plan/file/index.js";
import type { DecidedChange } from "#verdict/index.js";

const MAX_DOUBTS = 10;

/** Issues that only advise against an option that works, and whose effect is modelled. */
const DISCOURAGED: readonly string[] = ["netplan/gateway4-deprecated", "nixos/dhcp-everywhere"];

/** Why `--strict` refuses a plan, one sentence per reason. Empty if it passes or there is no plan. */
export function findDoubts(result: DecidedChange, allowsGuarded = false): readonly string[] {
  const { file, change, whole: { after } = change } = result;
  const { before } = change;
  if (file === null) return [];
  const caveats = (file.caveats ?? []).filter(({ isAccepted }) => !isAccepted);
  const doubts = [
    ...(isClusterEvaluated({ caveats }) ? [] : ["the effect on the cluster is unknown."]),
    ...(file.result === "guarded" && !allowsGuarded
      ? ["the plan has steps that are not proved. To accept them, add `--allow-guarded`."]
      : []),
    ...caveats.filter((caveat) => !isOnlyOfAccepted(caveat, file)).flatMap(namePossibleLoss),
    ...(file.down ?? []).flatMap(({ host, onReturn }) =>
      onReturn.result === "broken" ? `the change causes problems when \`${host}\` returns.` : [],
    ),
    ...nameWarnings(file, result.checked),
    ...findRuleFaults(before, after),
  ];
  const more = doubts.length - MAX_DOUBTS;
  return more > 0 ? [...doubts.slice(0, MAX_DOUBTS), `${more} more reasons.`] : doubts;
}

/** Whether the packets or frames of a caveat are all those of uses that were accepted. */
function isOnlyOfAccepted(
  { packets, frames, uses, unreachable }: Caveat,
  { lostUses = [] }: PlanFile,
): boolean {
  const accepted = new Set(lostUses.filter(({ isAccepted }) => isAccepted).map(({ name }) => name));
  if (frames !== undefined)
    return frames
      .flatMap(
        ({ host, bridge, vlans }) =>
          vlans?.split(" ").map((vlan) => `${host}-${bridge}.${vlan}`) ?? `${host}-${bridge}`,
      )
      .every((name) => accepted.has(name));
  if (packets === undefined) return false;
  if (uses !== undefined && unreachable === undefined) return uses.every(({ isAccepted }) => isAccepted);
  const isInside = (hosts: readonly string[], networks: readonly string[] | undefined): boolean =>
    networks?.every((network) => hosts.every((host) => isInAccepted(network, host, [...accepted]))) === true;
  return packets.every(({ hosts, sources, to }) => isInside(hosts, sources) || isInside(hosts, to));
}

/** The name of a host's network, such as `a-10.5.0.0/24`, also accepts the loss of a part of it. */
function isInAccepted(network: string, host: string, names: readonly string[]): boolean {
  const part = parseIpCidr(network);
  return names.some((name) => {
    const whole =
      name.startsWith(`${host}-`) && name.includes("/") && parseIpCidr(name.slice(host.length + 1));
    return whole && part !== null && covers(whole, part);
  });
}

function namePossibleLoss({ kind, message, packets, frames, pins, uses }: Caveat): readonly string[] {
  const open = uses?.filter(({ isAccepted }) => !isAccepted) ?? [];
  if (pins !== undefined && pins.kind !== "interface") return open.map(describeStale);
  const accept =
    open.length === 0
      ? ""
      : ` To accept it once, pass ${fewQuoted(open.map(({ name }) => `--accept ${name}`))}.`;
  if (packets ?? frames)
    return kind === "freed"
      ? []
      : [`${message} If that is intended, add an invariant with \`expect: free\`.${accept}`];
  return (uses === undefined ? kind === "loss" : open.length > 0) ? [message + accept] : [];
}

function describeStale({ what, replacement, name, ...place }: LostUse): string {
  const names = [{ old: what, ...(replacement !== undefined && { new: replacement }) }];
  return `${describePin({ ...place, names }, fewQuoted)}, which the change removes. Update or delete the reference, or pass \`--accept ${name}\`.`;
}

/** A plan file has the new findings in their order, with paths in the repository but without fixes. */
function nameWarnings(
  { findings = [] }: PlanFile,
  { newFindings }: DecidedChange["checked"],
): readonly string[] {
  return newFindings
    .map((finding, index) => ({ ...finding, ...findings[index] }))
    .filter(({ severity, code = "" }) => severity !== "note" && !DISCOURAGED.includes(code))
    .map(({ severity, rule, source = null, message, wayOut }) => {
      const place = source === null ? "" : `${source.file}:${source.line}: `;
      return `the change introduces the ${severity} \`${rule}\`. ${place}${message} ${wayOut}`;
    });
}
