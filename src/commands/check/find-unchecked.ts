import { distinctBy, type Issue, isUnread, type NotRead } from "#model/index.js";
import { isUnparsedFirewall, NOT_READ, nameNotRead } from "#model/inputs/index.js";
import type { Unchecked } from "#output/results/index.js";
import type { Network } from "#simulate/boot/index.js";

/** The inputs in which a check can find an error. Only plans look at the others. */
const CHECKED: ReadonlySet<NotRead["input"]> = new Set(["tunnel", "pools", "pod-network", "vrrp"]);

/**
 * The hosts without a result, and the inputs that may hide an error, unless the fleet file accepts them.
 *
 * @accept `no-result:HOST`: `check` has no result for this host, and exits 8. Only `accept` in the fleet file takes
 * this name.
 */
export function findUnchecked({ snapshot, issues, fleet }: Network): readonly Unchecked[] {
  // Only its owner can read a workstation, and a nightly job must not fail for that.
  const workstation = fleet?.hosts.find(({ isWorkstation }) => isWorkstation)?.id;
  const hosts = [...snapshot.hosts.values()].filter((host) => host.id !== workstation || !isUnread(host));
  const ofHosts = hosts.flatMap(({ id, unmodelled, filter }) => {
    const general = unmodelled.find(({ concerns }) => concerns === undefined);
    if (general !== undefined) return describe(`no-result:${id}`, general);
    return filter && isUnparsedFirewall(filter.issue)
      ? describe(`${NOT_READ}:firewall:${id}`, filter.issue)
      : [];
  });
  const ofInputs = issues
    .flatMap(nameNotRead)
    .filter(({ input, isNote }) => CHECKED.has(input) && !isNote)
    .map(({ subject, issue }) => describe(`${NOT_READ}:${subject}`, issue));
  return distinctBy([...ofHosts, ...ofInputs], ({ name }) => name).filter(
    ({ name }) => !fleet?.accept?.includes(name),
  );
}

function describe(name: string, { message }: Issue): Unchecked {
  return { name, why: message };
}
