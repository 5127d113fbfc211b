import {
  findDamagedDocuments,
  findPodNetworkSetups,
  findUnreadSettings,
  POD_NETWORK_FILE,
  type PodNetworkSettings,
  readPodNetworkSettings,
} from "#formats/pins/index.js";
import { originalTree } from "#formats/secrets/index.js";
import {
  DISTRIBUTIONS,
  grouped,
  type Host,
  type HostId,
  type Issue,
  isSameValue,
  mapHosts,
  memoized,
  notRead,
  type PodNetworkSetup,
} from "#model/index.js";
import { type ClusterNode, chooseSetup, findMovedSubnets, findNodes, modesOf } from "#model/nodes/index.js";
import { backendOf, type Network, type NetworkEnds, type OpenedChange } from "#simulate/boot/index.js";
import { readCollectedInputs } from "./collected-inputs.js";
import { openManifestFiles } from "./manifest-files.js";
import { noteIssues } from "./note-issues.js";

type Setups = ReadonlyMap<HostId, PodNetworkSetup>;

/** A network whose nodes know how their pod network runs: by the cluster's objects, else by manifests and by their interfaces. */
export function withPodNetworks(network: Network): Network {
  const { setups, issues } = findSetups(network, network);
  return noteIssues(withSetups(network, setups), issues);
}

/** The same for a change. No plan deploys a pod network, so the settings of the start hold at both ends. */
export function withPodNetworksAtEnds(change: OpenedChange): OpenedChange {
  const { before, after } = change;
  const [start, next] = [findSetups(before, before), findSetups(before, after, false)];
  const stated = findSetups(before, before, false);
  const now = new Map([...next.setups, ...start.setups]);
  const edited = findEdited(stated.setups, next.setups);
  const isNew = (issue: Issue): boolean => !stated.issues.some(({ message }) => message === issue.message);
  const unread = [...start.issues, ...next.issues.filter(isNew)];
  const target = noteIssues(withSetups(after, withTunnelsInUse(now, { before, after })), unread);
  return {
    ...change,
    before: noteIssues(withSetups(before, now), start.issues),
    after: target,
    editedPodNetworks: edited,
  };
}

function withSetups(network: Network, setups: Setups): Network {
  if (setups.size === 0) return network;
  const snapshot = mapHosts(network.snapshot, (host) => {
    const podNetwork = setups.get(host.id);
    return podNetwork === undefined ? host : { ...host, podNetwork };
  });
  return { ...network, snapshot };
}

/** A target without the manifests is a partial copy. */
function findEdited(old: Setups, next: Setups): readonly PodNetworkSetup[] {
  const differs = (one: PodNetworkSetup, other: PodNetworkSetup): boolean =>
    one.isPartlyRead === other.isPartlyRead && !isSameValue({ ...one, origin: "" }, { ...other, origin: "" });
  return [
    ...new Set([...next].flatMap(([id, setup]) => (differs(setup, old.get(id) ?? setup) ? setup : []))),
  ];
}

/** While nodes move to another subnet, a tunnel that is only for other subnets is needed between all of them. */
function withTunnelsInUse(setups: Setups, { before, after }: NetworkEnds): Setups {
  const nodes = [...setups.keys()].flatMap((id) => {
    const [old, next] = [before.snapshot.hosts.get(id), after.snapshot.hosts.get(id)];
    return old && next ? [[old, next] as const] : [];
  });
  if (!nodes.some((node) => findMovedSubnets([node]).length > 1)) return setups;
  return new Map(
    [...setups].map(([id, setup]) => {
      const modes = modesOf(setup).flatMap(({ name, isOnlyAcrossSubnets }) =>
        isOnlyAcrossSubnets ? [] : name,
      );
      return [id, { ...setup, modes }];
    }),
  );
}

/** The setup of each node of `network`, with the manifests of `files`, and the issues of the settings that were not read. */
function findSetups(
  network: Network,
  files: Network,
  usesCluster = true,
): { readonly setups: Setups; readonly issues: readonly Issue[] } {
  const nodes = findNodes(network.snapshot.hosts, network.fleet?.clusters ?? []);
  const [setups, issues] = [new Map<HostId, PodNetworkSetup>(), [] as Issue[]];
  for (const own of grouped([...nodes.values()], ({ cluster }) => cluster)) {
    const hosts = own.map(({ host }) => host);
    const ids = hosts.map(({ id }) => id);
    const read = usesCluster ? readCollected(network, hosts, issues) : [];
    const ofCluster = withHostFirewall(read, () => readStated(files, own[0]));
    const collected = findPodNetworkSetups(ofCluster, "the cluster's objects");
    const stated = collected.length > 0 ? [] : readStated(files, own[0]);
    const setup = chooseSetup([...collected, ...findPodNetworkSetups(stated)], hosts, collected.length > 0);
    const used = [...ofCluster, ...stated].filter(({ program }) => program === (setup?.name ?? program));
    issues.push(...findUnreadSettings(used, ids));
    if (setup !== null) for (const id of ids) setups.set(id, setup);
  }
  return { setups, issues };
}

const HOST_FIREWALL = "enable-host-firewall";

/** Release 0.4.0 did not collect that key, so its absence does not outrank a manifest that turns Cilium's host firewall on. */
function withHostFirewall(
  collected: readonly PodNetworkSettings[],
  readManifests: () => readonly PodNetworkSettings[],
): readonly PodNetworkSettings[] {
  const own = collected.filter(({ program }) => program === "Cilium");
  if (own.length === 0 || own.some(({ values }) => values[HOST_FIREWALL])) return collected;
  const stating = readManifests().find(({ values }) => values[HOST_FIREWALL] === "true");
  return stating ? [...collected, { ...stating, values: { [HOST_FIREWALL]: "true" } }] : collected;
}

function readCollected(
  { directory }: Network,
  hosts: readonly Host[],
  issues: Issue[],
): readonly PodNetworkSettings[] {
  if (directory === undefined) return [];
  const ids = hosts.map(({ id }) => id);
  const settings = readCollectedInputs(directory, ids, POD_NETWORK_FILE, "pod-network").flatMap(
    ({ file, text }) => {
      const issue = text.ok ? findYamlDamage(text.value, file) : text.error;
      if (issue !== null) issues.push(issue);
      return text.ok && issue === null ? readPodNetworkSettings(text.value, file) : [];
    },
  );
  // Canal's `net-conf.json` may hold a key, so only its backend is collected, with flannel's objects.
  const backend = hosts.find(({ flannel }) => flannel?.daemonSet)?.flannel?.daemonSet?.backend;
  return settings.map((each) =>
    each.program === "Canal" && backend ? { ...each, values: { ...each.values, backend } } : each,
  );
}

/** All that a server reports is about the pod network, so any mistake in it counts. */
function findYamlDamage(text: string, file: string): Issue | null {
  const [damaged] = findDamagedDocuments(text, file);
  return damaged === undefined ? null : notRead({ input: "pod-network" }, damaged, "the file is damaged");
}

/** Among several clusters, a manifest belongs to the one that a directory in its path is named after. */
function readStated(network: Network, node: ClusterNode): readonly PodNetworkSettings[] {
  const { fleet, configurations } = network;
  const cluster = fleet?.clusters.find(({ name }) => name === node.cluster);
  if (cluster === undefined) return [];
  if (DISTRIBUTIONS[cluster.distribution].hasFlannel && backendOf({ cluster, configurations }) !== "none")
    return [];
  const all = readSettings(network).filter(({ program }) => !cluster.statesFlannel || program === "Canal");
  return fleet?.clusters.length === 1
    ? all
    : all.filter(({ file }) => file.split("/").includes(cluster.name));
}

const readSettings = memoized(({ tree, fleet }: Network) =>
  tree === null
    ? []
    : [...openManifestFiles(originalTree(tree), fleet).texts].flatMap(([file, text]) =>
        readPodNetworkSettings(text, file),
      ),
);
