import {
  type FoundFleet,
  hasOwnSettings,
  isNode,
  type KnownFleet,
  readKnownFleet,
  removeHost,
} from "#hosts/discover/index.js";
import { formatIp } from "#model/ip/index.js";
import type { InitFindings } from "./findings.js";
import { isSpoilt } from "./fleet-problems.js";
import { say } from "./messages.js";

/** What decides which hosts leave the fleet file. */
export interface RemovalRequest {
  readonly text: string;
  readonly known: KnownFleet;
  readonly found: FoundFleet;
  readonly last: InitFindings | null;
  /** The hosts that the operator named with `--remove`. */
  readonly asked: readonly string[];
}

/** The fleet file without them. */
export interface RemovedHosts {
  readonly text: string;
  readonly names: readonly string[];
  /** Why each was removed, or has stayed although it left its cluster. */
  readonly notes: readonly string[];
}

/**
 * Removes the hosts that the operator named, what is left of those whose entry was deleted by hand, and nodes that are gone for good.
 * A node is gone if it does not answer and its cluster no longer lists it. One that is only switched off is still listed.
 */
export function removeHosts(request: RemovalRequest): RemovedHosts {
  const written = request.last?.fleet.comments ?? [];
  const names: string[] = [];
  const notes: string[] = [];
  let { text } = request;
  for (const name of new Set([...request.asked, ...findDeleted(request)])) {
    const without = removeHost(text, name, written);
    if (without !== text) names.push(name);
    text = without;
  }
  for (const name of findGone(request).filter((one) => !names.includes(one))) {
    const without = removeHost(text, name, written);
    if (hasOwnSettings(text, name) || isSpoilt(text, without)) notes.push(say.goneButEdited(name));
    else {
      notes.push(say.gone(name));
      names.push(name);
      text = without;
    }
  }
  return { text, names, notes };
}

/** A host whose MAC address is in another entry was renamed. */
function findDeleted({ known, last }: RemovalRequest): readonly string[] {
  return readKnownFleet(last?.fleet.tree)
    .hosts.filter((old) =>
      known.hosts.every(({ name, macs }) => name !== old.name && !macs.some((mac) => old.macs.includes(mac))),
    )
    .map(({ name }) => name);
}

function findGone({ known, found, last }: RemovalRequest): readonly string[] {
  const wereFound = [...readKnownFleet(last?.fleet.tree).clusters.values()].flat();
  const isAlive = (name: string): boolean =>
    found.hosts.some(({ id }) => id === name) ||
    found.devices.some(({ id, answers }) => id === name && answers);
  return [...known.clusters.values()].flatMap((members) => {
    const nodes = found.hosts.flatMap((host) => {
      const listed = host.survey.kubernetes.nodes;
      return members.includes(host.id) && listed.some((node) => isNode(host, node)) ? listed : [];
    });
    const silentNodes = nodes.filter((node) => !found.hosts.some((host) => isNode(host, node)));
    const mayBeListed = (name: string): boolean => {
      const facts = last?.states[name];
      return silentNodes.some(
        (node) =>
          facts === undefined ||
          node.name.split(".")[0] === name ||
          node.addresses.some((ip) => facts.some((fact) => fact.startsWith(`${formatIp(ip)}/`))),
      );
    };
    return nodes.length === 0
      ? []
      : members.filter((name) => wereFound.includes(name) && !isAlive(name) && !mayBeListed(name));
  });
}
