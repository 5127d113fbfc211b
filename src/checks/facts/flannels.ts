import {
  familiesOfCluster,
  findFlannels,
  type Host,
  type NodeFlannel,
  tellNetworks,
  tellOwners,
} from "#model/index.js";
import { type Family, IPV4, type Prefix } from "#model/ip/index.js";
import type { CheckInput } from "../findings/rule.js";
import { clustersOf, type MemberView } from "./cluster-view.js";

/** A member on which flannel runs. */
export interface FlannelView extends MemberView {
  readonly flannel: NodeFlannel;
  /** The host before the change, if there is one. Its `owners` say what flannel announces. */
  readonly now: Host;
  /** Those of its cluster. */
  readonly families: readonly Family[];
  readonly podCidr: Prefix;
}

/** The members on which flannel runs. For the target of a change, it is looked for on the hosts as they are now. */
export function flannelsOf(input: CheckInput): readonly FlannelView[] {
  const clusters = clustersOf(input);
  if (clusters.length === 0) return [];
  const { hosts } = tellOwners(input.today ?? input.snapshot, input.fleet?.clusters ?? []);
  const nowOf = ({ host }: MemberView): Host => hosts.get(host.id) ?? host;
  return clusters.flatMap(({ name, members, podCidr }) => {
    const stated = input.fleet?.clusters.find((cluster) => cluster.name === name);
    const distribution = members.some(({ k3s }) => k3s !== null) ? "k3s" : "other";
    const flannels = findFlannels(
      stated ?? { distribution },
      members.map((member) => ({ ...member, host: nowOf(member) })),
    );
    const families = stated ? familiesOfCluster(tellNetworks(stated, input.configurations)) : [IPV4];
    return members.flatMap((member) => {
      const flannel = flannels.get(member.host.id);
      return flannel === undefined ? [] : { ...member, flannel, now: nowOf(member), families, podCidr };
    });
  });
}

/** Whether the snapshot is the state of real hosts, or follows from it. */
export function isLive({ booted, configurations }: CheckInput): boolean {
  return booted !== null || configurations.size === 0;
}
