import { askMember, type ReadyPlan, say as sayOfRuns } from "#apply/prepare/index.js";
import { hasStore, type LabPlaces, type LabSpecification, labKill, labReach } from "#hosts/lab/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import {
  type Cluster,
  err,
  type Failure,
  type Fleet,
  type FleetHost,
  type HostId,
  NODE_PROGRAMS,
  need,
  ok,
  type Result,
} from "#model/index.js";
import { quoted } from "#model/text/index.js";
import { listLoadingHosts } from "#plan/file/index.js";
import { type FleetSource, loadFleet, locateEnds, openTree } from "#workspace/index.js";
import { installSystems } from "../lab/install-systems.js";
import { specifyLab } from "../lab/lab.js";
import { specifyNamespaces } from "../lab/specify.js";
import { withDnsServers } from "./dns-servers.js";
import { findUncopiedAddresses, proxyModeOf, withLiveSettings } from "./live-settings.js";
import { say } from "./messages.js";
import { withStatedRouters } from "./stated-routers.js";

const PROGRAM_UNITS = NODE_PROGRAMS.map((name) => `'${name}*'`).join(" ");

/** The replica for a rehearsal: how to create each run's lab, and the options that `apply` needs for it. */
export interface Replica {
  readonly specification: LabSpecification;
  /** Waits until a new lab is ready for changes or the signal is aborted. Returns the `apply` options for it. */
  readonly makeReady: (signal: AbortSignal) => Promise<readonly string[]>;
}

/**
 * The `apply` options for any lab. A lab lacks foreign machines, DNS servers, the peers in use, the programs that elect the holders of addresses, and routers
 * that are in neither the fleet nor the change file.
 */
const OF_A_LAB = [
  "--log-watch",
  "0",
  ...["new-address", "new-gateway", "new-dns", "peers", "virtual-address"].flatMap((name) => [
    "--skip-check",
    name,
  ]),
];

const OF_A_PARTIAL_COPY = ["--skip-check", "baseline"];

interface ReplicaPlace {
  readonly name: string;
  readonly places: LabPlaces;
}

/** The network that the plan starts from, and nothing else: no services, no etcd, no files. */
export function replicaOfNamespaces({ states }: ReadyPlan, { name }: ReplicaPlace): Result<Replica, Failure> {
  const made = specifyNamespaces(states[0], { name, operator: null });
  if (!made.ok) return err(say.noTwin(made.error));
  const options = ["--persist", "never", ...OF_A_LAB, "--skip-check", "etcd-members"];
  return ok({ specification: made.value, makeReady: async () => options });
}

/** How a replica's hosts boot. */
export interface BootOptions {
  /** The hosts of a kubeadm cluster boot without it. */
  readonly withoutKubernetes?: boolean;
  /** Is told what the replica lacks. */
  readonly warn?: (text: string) => void;
}

/** Hosts that boot from the files that the plan was made from, with services and etcd; what the plan writes is written to their disks. */
export async function replicaOfBootedHosts(
  { plan, ends }: ReadyPlan,
  fleetFile: string,
  place: ReplicaPlace,
  { withoutKubernetes, warn = () => {} }: BootOptions,
): Promise<Result<Replica, Failure>> {
  const loaded = loadFleet(fleetFile);
  if (!loaded.ok) return loaded;
  const { fleet } = loaded.value;
  if (fleet.name !== plan.fleet) return err(sayOfRuns.otherFleet(plan.fleet, fleet.name, fleetFile));
  if (listLoadingHosts(plan).length > 0)
    return err(say.noTwin("hosts that boot from these files have loaded what `plan --load` is to load"));
  const trees = locateEnds(plan, fleetFile, { isAnywhere: true });
  const treeOf = (tree: string): FleetSource => ({
    kind: "fleet",
    file: fleetFile,
    tree,
    nix: trees.nix ?? "auto",
  });
  const specification = await specifyLab({
    name: place.name,
    source: treeOf(trees.from),
    kind: "systemd",
    operator: null,
    kubernetes: withoutKubernetes ? "off" : proxyModeOf(fleet, ends.before),
    warn,
  });
  if (!specification.ok) return specification;
  const start = openTree(fleetFile, trees.from);
  if (!start.ok) return start;
  const whole = withStatedRouters(withDnsServers(specification.value, plan, fleet, start.value), ends.before);
  if (!whole.ok) return err(say.noTwin(whole.error));
  const uncopied = findUncopiedAddresses(fleet, whole.value, ends.before);
  if (uncopied.length > 0)
    warn(
      `The copy lacks the software that sets ${quoted(uncopied, 3)}. Probes that fail before the change are left out.`,
    );
  return ok({
    specification: withLiveSettings(whole.value, ends.before, ends.after),
    makeReady: async (signal) => {
      await waitForClusters(fleet.clusters, place, signal);
      const systems = await systemsOf(fleet, treeOf(trees.to), place);
      await switchOffDownHosts(plan, place);
      return [
        "--fleet",
        fleetFile,
        ...OF_A_LAB,
        ...(uncopied.length > 0 ? OF_A_PARTIAL_COPY : []),
        ...systems,
      ];
    },
  });
}

/** They boot first, so that their cluster knows them as the real one does. */
async function switchOffDownHosts(
  { down = [] }: ReadyPlan["plan"],
  { name, places }: ReplicaPlace,
): Promise<void> {
  for (const { host } of down) await labKill(name, host, places);
}

/** How long the nodes of a cluster that boots may take to find each other. */
const START_MS = 120_000;

/** Prints the node's unit if it is not ready yet. Until then, the host lacks its pod network and forwarding. */
const STARTING = `${TOOL_PATH}
systemctl list-jobs --no-legend ${PROGRAM_UNITS}; systemctl list-units --no-legend --state=activating ${PROGRAM_UNITS}`;

/** A node or an etcd member that is still unhealthy by then is reported by `apply`. */
async function waitForClusters(
  clusters: readonly Cluster[],
  { name, places }: ReplicaPlace,
  signal: AbortSignal,
): Promise<void> {
  const reach = labReach(name, places);
  const sessionOf: SessionOf = (id) => reach.open(id, "probe");
  const untilMs = performance.now() + START_MS;
  const waitFor = async (isReady: () => Promise<boolean>): Promise<void> => {
    while (!signal.aborted && performance.now() < untilMs && !(await isReady()))
      await new Promise((resolve) => setTimeout(resolve, 500));
  };
  try {
    for (const { servers, agents } of clusters) {
      for (const { host } of [...servers, ...agents]) await waitFor(() => hasStarted(sessionOf, host));
      for (const { host } of servers.length > 1 ? servers : [])
        await waitFor(async () => (await askMember(sessionOf, host)).kind === "healthy");
    }
  } finally {
    await reach.close();
  }
}

/** A host without systemd has nothing to wait for. */
async function hasStarted(sessionOf: SessionOf, host: HostId): Promise<boolean> {
  const answer = await askHost(sessionOf, host, { script: STARTING, words: [], timeoutMs: 20_000 });
  return !answer.ok || answer.value.stdout === "";
}

async function systemsOf(fleet: Fleet, source: FleetSource, place: ReplicaPlace): Promise<readonly string[]> {
  const isNixos = (host: FleetHost): boolean => hasStore(host) && host.id !== fleet.operator;
  if (!fleet.hosts.some(isNixos)) return [];
  const systems = await installSystems({ lab: place.name, source, places: place.places });
  return need(systems).flatMap(({ host, system }) => ["--system", `${host}=${system}`]);
}
